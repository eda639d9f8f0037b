import { mkdtemp, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createRestic, type Repository, type Restic, type Snapshot } from '@trireme/adapter-restic';
import { chooseLatest, type Latest } from '@trireme/backup-schedule/host';
import { CodedError, hasCode } from '@trireme/base';
import type { BackupSetup } from '@trireme/membership';
import { type KnownPassphrases, withBackup } from './archive/open-backup.ts';
import { scratchDirectory } from './cluster-backups.ts';

/** Chooses among snapshots, the oldest first, by the beginning of an id or by 'latest'. `what`: the action, for errors. */
function chooseSnapshot(snapshots: readonly Snapshot[], wanted: string, what: string): Snapshot {
  const refuse = (why: string): Error => new CodedError('no-snapshot', `${what}: ${why}. See ./trireme backup list`);
  const matching = snapshots.filter(({ id }) => wanted === 'latest' || id.startsWith(wanted));
  const newest = matching.at(-1);
  if (!newest)
    throw refuse(wanted === 'latest' ? 'the repository has no backup of it' : `it has no backup with the id ${wanted}`);
  if (wanted !== 'latest' && matching.length > 1) throw refuse(`several ids begin with ${wanted}`);
  const hosts = new Set(matching.map(({ host }) => host));
  if (hosts.size > 1)
    throw refuse(`the repository has backups of several clusters (${[...hosts].join(', ')}). Give an id`);
  return newest;
}

/** The backups of clusters among the snapshots of a repository. */
export function createRepositoryBackups(
  restic: Restic,
  snapshots: readonly Snapshot[],
  passphrase: KnownPassphrases,
  scratch: string,
) {
  const backups = snapshots.filter(({ tags }) => tags.member !== undefined);
  /** Downloads a backup, and deletes the file when `use` is done. */
  const withFile = async <T>({ id }: Snapshot, use: (file: string) => Promise<T>): Promise<T> => {
    const directory = await mkdtemp(join(scratch, 'trireme-download-'));
    try {
      const file = join(directory, id.slice(0, 8));
      const handle = await open(file, 'w', 0o600);
      await restic.restoreFile(id, handle).finally(() => handle.close());
      return await use(file);
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  };
  const inspect = (copy: Snapshot) =>
    withFile(copy, (file) =>
      withBackup({ file, passphrase, scratchDirectory: scratch }, async ({ snapshot, contents }) => ({
        revision: snapshot.facts.revision ?? 0,
        setup: contents.secrets.backup,
      })),
    );
  const latestOf = (host: string): Promise<Latest<Snapshot>> =>
    chooseLatest(
      backups.filter((each) => each.host === host),
      async (copy) => (await inspect(copy)).revision,
    );
  return {
    withFile,
    async choose(wanted: string): Promise<Latest<Snapshot>> {
      const copy = chooseSnapshot(backups, wanted, 'fetch the cluster');
      return wanted === 'latest' ? latestOf(copy.host) : { copy, notes: [] };
    },
    newestSetup: async (host: string) => (await inspect((await latestOf(host)).copy)).setup,
  };
}

export interface Download {
  readonly file: string;
  readonly passphrase: KnownPassphrases;
  /** The repository and keys of the cluster's latest backup, if this one is from before a change of the passphrase. */
  readonly newestSetup?: BackupSetup | undefined;
  readonly notes: readonly string[];
}

/** Downloads the backup of a cluster, and deletes the file when `use` is done. `use` runs again after it has thrown 'wrong-passphrase'. */
export async function withDownload<T>(
  repository: Omit<Repository, 'password'>,
  passphrase: KnownPassphrases,
  wanted: string,
  use: (download: Download) => Promise<T>,
): Promise<T> {
  const restic = createRestic({ ...repository, password: passphrase.text });
  const backups = createRepositoryBackups(restic, await restic.snapshots(), passphrase, scratchDirectory());
  const { copy, notes } = await backups.choose(wanted);
  return backups.withFile(copy, (file) =>
    use({ file, passphrase, notes }).catch(async (error: unknown) => {
      const newestSetup =
        hasCode(error, 'wrong-passphrase') && (await backups.newestSetup(copy.host).catch(() => false as const));
      if (!newestSetup) throw error;
      return use({ file, passphrase: { ...passphrase, former: newestSetup.formerPassphrases }, newestSetup, notes });
    }),
  );
}
