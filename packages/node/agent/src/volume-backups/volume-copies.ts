import { join } from 'node:path';
import { timeInName } from '@trireme/adapter-system';
import { CodedError, hourMs, minuteMs } from '@trireme/base';
import type { BackedUpVolume, VolumeBackupWork } from '@trireme/membership';
import type { Clock } from '@trireme/ports';
import {
  type ClaimCopy,
  copiesOfClaim,
  copiesOfVolume,
  type ListedCopy,
  lastWholeCopy,
  namedCopy,
} from '@trireme/rules/volumes';
import { type CopyPorts, systemCopyPorts } from './copy-ports.ts';
import { type CopyProblem, type CopyRecord, type CopyRecords, openCopyRecords } from './copy-records.ts';
import type { Instants, Upload } from './instant/instants.ts';
import { createReplicatedData, type ReplicatedData } from './replicated-data.ts';

type Named = Pick<BackedUpVolume, 'name' | 'isReplicated'>;

/** Copies the directories of a node's volumes to the repository and back. One call at a time for each volume. */
export interface VolumeCopies {
  pathOf(volume: Named): string;
  hasData(volume: Named): boolean;
  recordOf(volume: Named): CopyRecord;
  isDue(volume: Named, intervalMs: number): boolean;
  recordProblem(volume: Named, problem: CopyProblem): void;
  /** The volume has other data from now on. Its copies are a new series, which pushes out none of the former. */
  startAgain(volume: Named): void;
  /** The volume has come from another node, whose copies had this generation. */
  continueSeries(volume: Named, generation: string | undefined): void;
  /** Takes back the time of a copy that the repository does not have, as after a change of the repository. Learns of copies by other nodes. */
  compare(work: VolumeBackupWork): Promise<void>;
  /** The copies of the volume's claim, the oldest first. */
  snapshots(work: VolumeBackupWork, volume: BackedUpVolume): Promise<readonly ClaimCopy[]>;
  /**
   * The last whole copy of this volume, not of an earlier claim of the same name, unless the claim asks for that. Undefined if it has no
   * copy at all. Throws if a person must choose. For a replicated volume: the copy that it still waits for.
   */
  newest(work: VolumeBackupWork, volume: BackedUpVolume): Promise<ClaimCopy | undefined>;
  /** `confirm` runs after the upload. If it throws, the copy does not count. */
  save(work: VolumeBackupWork, volume: BackedUpVolume, options?: SaveOptions): Promise<void>;
  /** Returns where the former data is kept. `beforeSwap` runs after the download, and stops the restore by throwing. */
  restore(
    work: VolumeBackupWork,
    volume: BackedUpVolume,
    id: string,
    beforeSwap?: (downloaded: string) => Promise<void>,
  ): Promise<string | undefined>;
  /** For a replicated volume. Throws unless it is empty. */
  fill(work: VolumeBackupWork, volume: BackedUpVolume, id: string): Promise<void>;
}

interface SaveOptions {
  readonly signal?: AbortSignal | undefined;
  readonly confirm?: (() => Promise<void>) | undefined;
}

export interface VolumePlace {
  /** The node's directory. */
  readonly root: string;
  readonly volumesDirectory: string;
}

interface CopyExtras {
  readonly instants?: Instants | undefined;
  readonly replicated?: ReplicatedData | undefined;
  /** Whether the node backs up a replicated volume of this name. */
  readonly isListed?: (name: string) => boolean;
}

export function createVolumeCopies(
  clock: Pick<Clock, 'now'>,
  { root, volumesDirectory }: VolumePlace,
  signal: AbortSignal,
  { disk, resticOf }: CopyPorts = systemCopyPorts,
  extras: CopyExtras = {},
): VolumeCopies {
  const { instants, isListed, replicated = createReplicatedData(() => 'this node is simulated') } = extras;
  const pathOf = ({ name }: Named): string => join(volumesDirectory, name);
  const hasData = (volume: Named): boolean => volume.isReplicated || disk.exists(pathOf(volume));
  const records = openCopyRecords(disk, root, (name) => isListed?.(name) || hasData({ name }));
  const restic = ({ repository }: VolumeBackupWork, ended = signal) =>
    resticOf(repository, { cacheDirectory: join(root, 'restic-cache'), signal: ended });
  const list = (work: VolumeBackupWork) => restic(work).snapshots(work.host, { withIncomplete: true });
  const copiesAmong = (all: readonly ListedCopy[], work: VolumeBackupWork, { name, claim }: BackedUpVolume) =>
    copiesOfClaim(
      withKnownFailures(all, name, records.get(name).savedAtMs, work.intervalMs),
      claim,
      work.intervalMs,
      clock.now(),
    );
  const snapshots: VolumeCopies['snapshots'] = async (work, volume) => copiesAmong(await list(work), work, volume);
  const withDownload = async <T>(
    work: VolumeBackupWork,
    volume: BackedUpVolume,
    id: string,
    use: (restored: string) => Promise<T>,
  ): Promise<T> => {
    const record = recordAfterRestore(await snapshots(work, volume), volume, id);
    const download = `${pathOf(volume)}.restoring`;
    await disk.remove(download);
    disk.makeDirectory(download);
    try {
      await restic(work).restoreDirectory(id, download);
      const [restored, ...more] = disk.pathsIn(download);
      if (!restored || more.length > 0)
        throw new CodedError('no-volume', `restore ${id}: it is not the snapshot of a volume`);
      await disk.settle(restored);
      const result = await use(restored);
      records.change(volume.name, record);
      return result;
    } finally {
      await disk.remove(download);
    }
  };
  return {
    pathOf,
    hasData,
    snapshots,
    recordOf: ({ name }) => records.get(name),
    isDue(volume, intervalMs) {
      const { savedAtMs = 0, wasEmpty, problem } = records.get(volume.name);
      const isOld = savedAtMs === 0 || Math.abs(clock.now() - savedAtMs) >= intervalMs;
      // A replicated volume must be mounted for a look.
      const mayHaveFiles = () =>
        volume.isReplicated ? clock.now() - savedAtMs >= hourMs : !disk.isEmpty(pathOf(volume));
      return hasData(volume) && (isOld || problem !== undefined || (wasEmpty === true && mayHaveFiles()));
    },
    recordProblem: ({ name }, problem) => records.change(name, { problem }),
    startAgain: ({ name }) =>
      records.change(name, { savedAtMs: 0, generation: timeInName(clock.now()), problem: undefined }),
    continueSeries: ({ name }, generation) => records.change(name, { savedAtMs: 0, generation, problem: undefined }),
    async compare(work) {
      const before = work.volumes.map((volume) => ({ volume, record: records.get(volume.name) }));
      const all = await list(work);
      for (const { volume, record } of before.filter((each) => each.record === records.get(each.volume.name))) {
        const last = lastWholeCopy(copiesAmong(all, work, volume), volume.name);
        const savedAtMs = last?.takenAtMs ?? 0;
        if (volume.isReplicated && savedAtMs > (record.endedAtMs ?? record.savedAtMs ?? -1))
          records.change(volume.name, recordOfForeignCopy(last));
        if (savedAtMs < (record.savedAtMs ?? 0) - minuteMs) records.change(volume.name, { savedAtMs });
      }
    },
    newest: async (work, volume) =>
      (volume.isReplicated ? awaitedCopy : copyToFetch)(
        await snapshots(work, volume),
        volume,
        records.get(volume.name),
      ),
    save(work, volume, { signal: ended = signal, confirm } = {}) {
      const save = (path: string) =>
        saveDirectory({ clock, disk, records, instants, restic }, work, volume, path, { signal: ended, confirm });
      if (!volume.isReplicated) return save(pathOf(volume));
      return replicated.read(volume.name, async (path) => {
        if (volume.restoreFrom && disk.isEmpty(path) && awaitedCopy(await snapshots(work, volume), volume))
          throw new CodedError('no-volume', `${volume.claim} gets the data of its former claim when a pod starts`);
        return save(path);
      });
    },
    fill: (work, volume, id) => withDownload(work, volume, id, (restored) => replicated.fill(volume.name, restored)),
    restore: (work, volume, id, beforeSwap) =>
      withDownload(work, volume, id, async (restored) => {
        if (!volume.isReplicated) await beforeSwap?.(restored);
        const kept = hasData(volume) ? `${pathOf(volume)}.before-restore-${timeInName(clock.now())}` : undefined;
        if (volume.isReplicated && kept)
          await replicated.replace(volume.name, restored, kept, async () => beforeSwap?.(restored));
        else disk.replace(pathOf(volume), restored, kept);
        return kept;
      }),
  };
}

interface SaveDeps extends Pick<CopyExtras, 'instants'>, Pick<CopyPorts, 'disk'> {
  readonly clock: Pick<Clock, 'now'>;
  readonly records: CopyRecords;
  restic(work: VolumeBackupWork, signal: AbortSignal): ReturnType<CopyPorts['resticOf']>;
}

async function saveDirectory(
  { clock, disk, records, instants, restic }: SaveDeps,
  work: VolumeBackupWork,
  volume: BackedUpVolume,
  path: string,
  { signal: ended, confirm }: SaveOptions & { readonly signal: AbortSignal },
): Promise<void> {
  const { name, claim } = volume;
  const [startMs, wasEmpty] = [clock.now(), disk.isEmpty(path)];
  const { savedAtMs, generation } = records.get(name);
  if (savedAtMs === undefined) records.change(name, { savedAtMs: 0 });
  const tags = { claim, volume: name, ...(generation && { generation }), ...(wasEmpty && { empty: 'true' }) };
  const upload: Upload = ({ signal: stopped, launcher, judge }) =>
    restic(work, stopped).saveDirectory(
      path,
      { host: work.host, tags },
      async () => {
        await confirm?.();
        return judge();
      },
      launcher,
    );
  // No pod is paused for a repository that is away.
  if (instants) await restic(work, ended).identify();
  const outcome = await (instants && work.repository.readOnly === undefined
    ? instants.save(volume, path, upload, ended)
    : upload({ signal: ended, judge: async () => ({ isMixed: false }) }).then(() => undefined));
  const hadMount = await disk.hasMountInside(path);
  records.change(name, { savedAtMs: startMs, endedAtMs: clock.now(), wasEmpty, outcome, hadMount, problem: undefined });
}

/** For a replicated volume, whose last whole copy another node has made. */
function recordOfForeignCopy(copy: ClaimCopy | undefined): CopyRecord {
  const outcome = copy?.isMixed
    ? ({ mixed: { reason: 'failed', detail: 'another node made it' } } as const)
    : undefined;
  return { savedAtMs: copy?.takenAtMs ?? 0, wasEmpty: copy?.isEmpty, outcome };
}

/**
 * 0.3 did not mark incomplete copies, but recorded when the last whole one began. So its later copies have failed, unless one was followed
 * by a whole interval's rest: then the record is outdated.
 */
function withKnownFailures(
  snapshots: readonly ListedCopy[],
  volume: string,
  savedAtMs: number | undefined,
  intervalMs = Number.POSITIVE_INFINITY,
): readonly ListedCopy[] {
  if (!savedAtMs) return snapshots;
  const since = snapshots.filter(({ tags, takenAtMs }) => tags.volume === volume && takenAtMs >= savedAtMs);
  const later = since.slice((since[0]?.takenAtMs ?? 0) - savedAtMs < minuteMs ? 1 : 0);
  const hasRested = later.some((each, at) => (later[at + 1]?.takenAtMs ?? 0) - each.takenAtMs >= intervalMs);
  const failed = new Set(hasRested ? [] : later.filter(({ sizeBytes }) => sizeBytes === undefined));
  return snapshots.map((each) => (failed.has(each) ? { ...each, isIncomplete: true } : each));
}

function copyToFetch(
  copies: readonly ClaimCopy[],
  { name, claim, restoreFrom }: BackedUpVolume,
  { generation }: CopyRecord,
): ClaimCopy | undefined {
  const own = copiesOfVolume(copies, name);
  const last = own.findLast(({ state }) => state !== 'incomplete');
  // A volume that was started empty and has no copy since: those before are of the data that a person gave up.
  const isGivenUp = generation !== undefined && !copies.some((copy) => copy.generation === generation);
  // The first copy of a new volume can precede its first file.
  if (last?.isEmpty)
    throw new CodedError('which-copy', 'the last whole copy has no files, and pods may have written since');
  if (last?.state === 'whole' && !isGivenUp) return last;
  const first = last || isGivenUp ? undefined : namedCopy(copies, restoreFrom);
  if (first || own.length === 0) return first;
  throw new CodedError(
    'which-copy',
    `no copy is known to be whole and the latest. Scale the workload to 0, and choose one: trireme backup restore-claim ${claim}`,
  );
}

/** The first data of an undeleted replicated claim. A volume with a copy of its own has had them, so its pods have emptied it. */
function awaitedCopy(copies: readonly ClaimCopy[], { name, restoreFrom }: BackedUpVolume): ClaimCopy | undefined {
  if (!restoreFrom || copies.some(({ volume }) => volume === name)) return undefined;
  const copy = namedCopy(copies, restoreFrom);
  if (!copy) throw new CodedError('no-snapshot', `the repository has no whole copy ${restoreFrom}`);
  return copy.isEmpty ? undefined : copy;
}

/** If a fetch would take other data than was restored, the volume counts as not copied yet. */
function recordAfterRestore(copies: readonly ClaimCopy[], { name, claim }: BackedUpVolume, id: string): CopyRecord {
  const copy = copies.find((each) => each.id === id);
  if (!copy) throw new CodedError('no-snapshot', `${id} is no snapshot of ${claim}`);
  const [own, last] = [copiesOfVolume(copies, name), lastWholeCopy(copies, name)];
  const { generation } = (copy.volume === name ? copy : own.at(-1)) ?? {};
  const savedAtMs = own.includes(copy) && last?.isEmpty === copy.isEmpty ? last.takenAtMs : 0;
  return { savedAtMs, generation, wasEmpty: copy.isEmpty, problem: undefined };
}
