import { join } from 'node:path';
import { createRestic } from '@trireme/adapter-restic';
import { type Rehearsed, sampleOfClaims } from '@trireme/backup-schedule';
import { CodedError, mebibyte, messageOf } from '@trireme/base';
import type { RehearsalJob } from '@trireme/server';
import { withBackup } from './archive/open-backup.ts';
import { restore } from './engine/engine.ts';
import { dataIn } from './engine/plan-recovery.ts';
import { machinePorts } from './machine-ports.ts';
import { createRepositoryBackups } from './repository-backups.ts';

const sampleBytes = 256 * mebibyte;

/**
 * Does what a person would do after the loss of all servers: opens the repository with the passphrase, and restores its latest backup
 * into an empty directory. It uses no cache, so every byte comes from the repository.
 */
export async function rehearse(job: RehearsalJob, signal: AbortSignal): Promise<Rehearsed> {
  const { host, passphrases, scratch } = job;
  const passphrase = { text: passphrases.at(-1) ?? '', isGenerated: false, former: passphrases.slice(0, -1) };
  const restic = createRestic({ ...job.repository, password: passphrase.text }, { signal });
  const snapshots = await restic.snapshots(host);
  const backups = createRepositoryBackups(restic, snapshots, passphrase, scratch);
  const ports = machinePorts();
  const directory = join(scratch, 'server');
  const { copy } = await backups.choose('latest');
  const restored = await backups
    .withFile(copy, (file) =>
      withBackup({ file, passphrase, scratchDirectory: scratch }, async ({ snapshot, contents }) => {
        const destination = { type: 'server', directory } as const;
        const { report } = await restore(ports, { destination, snapshot, given: { secrets: contents.secrets } });
        if ((await ports.revisionIn(dataIn(directory).state)) !== report.revision)
          throw new CodedError('damaged', 'the restored store does not open');
        return { revision: report.restoredRevision, takenAtMs: snapshot.facts.takenAtMs ?? copy.takenAtMs };
      }),
    )
    .catch(failureOf(`restore the backup ${copy.id.slice(0, 8)}`));
  const sample = sampleOfClaims(snapshots, () => ports.random.float());
  for (const { id, tags } of sample)
    await restic.readSample(id, sampleBytes).catch(failureOf(`read the copy ${id.slice(0, 8)} of ${tags.claim}`));
  return { ...restored, copyId: copy.id, claims: sample.map(({ tags }) => tags.claim ?? '').toSorted() };
}

function failureOf(what: string): (cause: unknown) => never {
  return (cause) => {
    throw new CodedError('rehearsal-failed', `${what}: ${messageOf(cause)}`, { cause });
  };
}
