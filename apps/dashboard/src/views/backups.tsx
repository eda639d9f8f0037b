import { read, writeHost } from '../api/request.ts';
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

const newestFirst = (a: { takenAtMs: number }, b: { takenAtMs: number }): number => b.takenAtMs - a.takenAtMs;

async function readFiles(signal: AbortSignal): Promise<readonly Backup[]> {
  type File = { path: string; takenAtMs: number; sizeBytes: number };
  const { files } = await read<{ files: File[] }>(`${backupPath}/files`, { signal });
  return files.sort(newestFirst).map(({ path, takenAtMs, sizeBytes }) => ({
    name: path.replace(/.*\//, ''),
    takenAtMs,
    note: bytesText(sizeBytes),
  }));
}

/** The newest copy of each member and claim. */
async function readCopies(signal: AbortSignal): Promise<readonly Backup[]> {
  type Snapshot = { takenAtMs: number; tags: { member?: string; claim?: string; taken?: string } };
  const { snapshots } = await read<{ snapshots: Snapshot[] }>(`${backupPath}/copies`, { signal });
  // A member's backup can be much older than its upload.
  const own = snapshots
    .filter(({ tags }) => tags.member ?? tags.claim)
    .map(({ tags, takenAtMs }) => ({ tags, takenAtMs: Number(tags.taken) || takenAtMs }))
    .sort(newestFirst);
  const series = Map.groupBy(own, ({ tags }) => (tags.claim ? `Claim ${tags.claim}` : `Member ${tags.member}`));
  return [...series].map(([name, all]) => ({
    name,
    takenAtMs: all[0]?.takenAtMs ?? 0,
    note: countText(all.length, 'copy', 'copies'),
  }));
}

/** The backups of the member that answers, the newest first. */
export const useBackupFiles = (): Loaded<readonly Backup[]> => useLoad('files', readFiles, refreshes.value);

function BackupList({ value, error, none }: Loaded<readonly Backup[]> & { readonly none: string }) {
  if (!value && !error) return <Loading />;
  return (
    <ul class="lines">
      {!value?.length && <li class="muted">{error ? `Unknown: ${error.message}` : none}</li>}
      {value?.map(({ name, takenAtMs, note }) => (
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
        The member that answers saves the cluster's objects and keys, without the data of volumes. As with a scheduled
        backup, the repository gets a copy, and the oldest file beyond --backup-keep is deleted.
      </p>
    </Confirm>
  );
}

export function BackupLists({ files }: { readonly files: Loaded<readonly Backup[]> }) {
  // Each read opens the repository.
  const copies = useLoad('copies', readCopies, Math.floor(refreshes.value / 6));
  const save = atMs.value === undefined && (
    <button type="button" class="button" onClick={() => showDialog(<Save />)}>
      Save now
    </button>
  );
  return (
    <div class="columns">
      <Card title="Backups on this member" aside={save}>
        <BackupList {...files} none="None yet" />
      </Card>
      <Card title="Newest copies in the repository">
        <BackupList {...copies} none="None" />
      </Card>
    </div>
  );
}
