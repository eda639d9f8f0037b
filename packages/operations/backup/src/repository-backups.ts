import { mkdtemp, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createRestic, type Repository, type Snapshot } from '@trireme/adapter-restic';
import { CodedError } from '@trireme/base';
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

/** Downloads the backup of a cluster, and deletes the file when `use` is done. */
export async function withDownload<T>(
  repository: Repository,
  wanted: string,
  use: (file: string) => Promise<T>,
): Promise<T> {
  const restic = createRestic(repository);
  const ofMembers = (await restic.snapshots()).filter(({ tags }) => tags.member !== undefined);
  const { id } = chooseSnapshot(ofMembers, wanted, 'fetch the cluster');
  const directory = await mkdtemp(join(scratchDirectory(), 'trireme-download-'));
  try {
    const file = join(directory, id.slice(0, 8));
    const handle = await open(file, 'w', 0o600);
    await restic.restoreFile(id, handle).finally(() => handle.close());
    return await use(file);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
