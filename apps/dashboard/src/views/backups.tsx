import { read, readHost, writeHost } from '../api/request.ts';
import { Confirm } from '../dialogs/confirm.tsx';
import { bytesText, countText, momentText, spanText } from '../model/format.ts';
import { kubectl } from '../model/operations.ts';
import { Card } from '../parts/card.tsx';
import { Loading } from '../parts/empty.tsx';
import { Name } from '../parts/text.tsx';
import { nowMs, refreshes } from '../state/cluster.ts';
import { atMs } from '../state/location.ts';
import { showDialog, type Toast } from '../state/overlays.ts';
import { type Loaded, useLoad } from '../state/use-load.ts';

const backupPath = '/trireme/v1/backup';

interface Backup {
  readonly name: string;
  readonly takenAtMs: number;
  readonly note: string;
}

interface Listing {
  readonly backups: readonly Backup[];
  /** Why some may be missing. */
  readonly gap?: string | undefined;
}

const newestFirst = (a: { takenAtMs: number }, b: { takenAtMs: number }): number => b.takenAtMs - a.takenAtMs;

async function readFiles(signal: AbortSignal): Promise<Listing> {
  type File = { path: string; takenAtMs: number; sizeBytes: number };
  const { files, unknown } = await readHost<{ files: File[]; unknown: string[] }>('./backups', { signal });
  // Members can share a directory.
  const byName = new Map(files.sort(newestFirst).map((file) => [file.path.replace(/.*\//, ''), file]));
  const backups = [...byName].map(([name, { takenAtMs, sizeBytes }]) => ({
    name,
    takenAtMs,
    note: bytesText(sizeBytes),
  }));
  return { backups, gap: unknown.length > 0 ? `no answer from ${unknown.join(', ')}` : undefined };
}

/** The newest copy of each member and claim. */
async function readCopies(signal: AbortSignal): Promise<Listing> {
  type Snapshot = { takenAtMs: number; tags: { member?: string; claim?: string; taken?: string } };
  const { snapshots } = await read<{ snapshots: Snapshot[] }>(`${backupPath}/copies`, { signal });
  // A member's backup can be much older than its upload.
  const own = snapshots
    .filter(({ tags }) => tags.member ?? tags.claim)
    .map(({ tags, takenAtMs }) => ({ tags, takenAtMs: Number(tags.taken) || takenAtMs }))
    .sort(newestFirst);
  const series = Map.groupBy(own, ({ tags }) => (tags.claim ? `Claim ${tags.claim}` : `Member ${tags.member}`));
  const backups = [...series].map(([name, all]) => ({
    name,
    takenAtMs: all[0]?.takenAtMs ?? 0,
    note: countText(all.length, 'copy', 'copies'),
  }));
  return { backups };
}

/** The backups of all members, the newest first. */
export const useBackupFiles = (): Loaded<Listing> => useLoad('files', readFiles, refreshes.value);

function BackupList({ value, error }: Loaded<Listing>) {
  if (!value && !error) return <Loading />;
  const { backups = [], gap = error?.message } = value ?? {};
  return (
    <ul class="lines">
      {(gap || backups.length === 0) && <li class="muted">{gap ? `Unknown: ${gap}` : 'None'}</li>}
      {backups.map(({ name, takenAtMs, note }) => (
        <li key={name}>
          <span class="grow">
            <Name text={name} />
          </span>
          <span class="muted">{note}</span>
          <span class="slot short" title={momentText(takenAtMs, nowMs.value)}>
            {spanText(nowMs.value - takenAtMs)} ago
          </span>
        </li>
      ))}
    </ul>
  );
}

function Save() {
  const run = async (): Promise<Toast> => {
    await writeHost(`./k8s${backupPath}/save`, { method: 'POST' });
    return { text: 'Saved and verified a backup' };
  };
  return (
    <Confirm
      title="Save a backup"
      verb="Save"
      command={kubectl(undefined, 'create', '--raw', `${backupPath}/save`, '-f', '/dev/null')}
      trial={{ isPassed: true, text: 'The cluster keeps running' }}
      run={run}
    >
      <p class="muted">
        One member saves the cluster's objects and keys, without the data of volumes. As with a scheduled backup, the
        repository gets a copy, and the oldest file beyond --backup-keep is deleted.
      </p>
    </Confirm>
  );
}

export function BackupLists({ files }: { readonly files: Loaded<Listing> }) {
  // Each read opens the repository.
  const copies = useLoad('copies', readCopies, Math.floor(refreshes.value / 6));
  const save = atMs.value === undefined && (
    <button type="button" class="button" onClick={() => showDialog(<Save />)}>
      Save now
    </button>
  );
  return (
    <div class="columns">
      <Card title="Backups on the members" aside={save}>
        <BackupList {...files} />
      </Card>
      <Card title="Newest copies in the repository">
        <BackupList {...copies} />
      </Card>
    </div>
  );
}
