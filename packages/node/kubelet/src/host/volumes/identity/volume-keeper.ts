import { parseTime, timeText } from '@trireme/api-machinery';
import { KeyedMutex } from '@trireme/async';
import { CodedError, messageOf } from '@trireme/base';
import type { Logger, NodeFiles } from '@trireme/ports';
import { unusedVolumeId, volumeIdAnnotation } from '@trireme/rules/volumes';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { anyFormerId, decideVolume, isUnused, type VolumeFacts } from '../../../volumes/decide-volume.ts';
import { isUndeleted, type VolumeUser } from '../../../volumes/volume-history.ts';
import { problemReport, restoredEvent, unusedReport } from '../../../volumes/volume-reports.ts';
import { createDiskAge, type DiskAge } from './disk-age.ts';
import { guardOwnPath } from './guard-own-path.ts';
import { createVolumeDisk, type VolumeDisk, type VolumePlaces } from './volume-disk.ts';
import { createVolumeLedger, type LedgerDeps, type VolumeLedger } from './volume-ledger.ts';

/** Keeps pods from a volume of the built-in provisioner unless its directory is that very volume. Volumes go by their names. */
export interface VolumeKeeper {
  /** Creates, fetches or checks the directory for a pod. Throws with cause and remedy if the pod must wait. */
  open(name: string, user: VolumeUser): Promise<OpenedVolume>;
  /** Checks an opened volume again, without the API. Notes whether it has files, because its pods may delete them all. */
  recheck(name: string): Promise<boolean>;
  /** Does `recheck` for the opened volumes that have become empty, or have got files. Records the volumes that a person has restored. */
  followOpened(): Promise<void>;
  /** Records and reports the state of all volumes of the node, also of those without a pod. On a new disk it fetches them. */
  checkAll(): Promise<void>;
  /**
   * The directories with data that no PersistentVolume of this node named at the last `checkAll`. A restore of the store can have taken
   * back their creation or their move, so that the claim now uses an empty or older volume on another node.
   */
  strays(): readonly string[];
  readonly age: Pick<DiskAge, 'share'>;
  /** Throws unless the directory is the volume. A copy of any other directory would count as the newest. */
  requireIntact(name: string): Promise<void>;
  /** For a person's restore: the directory at `path` is about to be renamed to that of the volume. */
  expectRestored(name: string, path: string): Promise<void>;
  /** For other volumes that are a path of the node. Throws if the path has lost its files, and else notes that it has some. */
  guardOwnPath(volume: PersistentVolume, path: string): Promise<void>;
  /** A person's decision that the directory is the volume from now on. `isEmpty` must be true if, and only if, it has no files. */
  accept(name: string, options: { readonly isEmpty: boolean }): Promise<void>;
}

export interface OpenedVolume {
  readonly path: string;
  /** For an event, if the directory is a copy that the node has fetched. */
  readonly loss?: string | undefined;
}

/** The cluster's knowledge of this node's volumes, and their copies. */
export interface VolumeSource {
  /** The volumes that belong on this node. */
  names(): Promise<readonly string[]>;
  /**
   * Downloads the newest whole copy beside the volume's directory, calls `beforeSwap`, and renames it unless that throws. Never
   * throws, and answers within seconds, while the download goes on.
   */
  fetch(name: string, beforeSwap: (path: string, takenAtMs: number) => Promise<void>): Promise<FetchAnswer>;
  /** A person has given up the former data. The copies from now on must not push out those with that data. */
  startAgain(name: string): void;
}

export interface FetchAnswer {
  /** After a finished download, also `coming`. */
  readonly copy: Exclude<VolumeFacts['copy'], 'not-asked'>;
  /** A clause for the event of a waiting pod. */
  readonly why: string;
}

export interface KeeperDeps extends LedgerDeps {
  readonly files: NodeFiles;
  readonly copies: VolumeSource;
  readonly logger: Logger;
}

interface Parts extends KeeperDeps {
  readonly disk: VolumeDisk;
  readonly ledger: VolumeLedger;
  /** By the name of the volume. It is not held during a download. */
  readonly mutex: KeyedMutex;
}

export function createVolumeKeeper(deps: KeeperDeps, places: VolumePlaces): VolumeKeeper {
  const disk = createVolumeDisk(deps.files, places);
  const ledger = createVolumeLedger(deps, disk);
  const mutex = new KeyedMutex();
  const parts = { ...deps, disk, ledger, mutex };
  /** Whether each opened volume was empty at the last look. */
  const opened = new Map<string, boolean | undefined>();
  const restored = new Set<string>();

  const age = createDiskAge(deps, places.directory);
  let wasOpened = false;
  let strays: readonly string[] = [];

  const recheck = (name: string): Promise<boolean> =>
    mutex.run(name, async () => {
      const facts = await ledger.facts(name);
      if (!facts.marker || decideVolume(facts).type !== 'use') return false;
      await ledger.refresh(name, facts);
      return true;
    });

  const checkOne = (name: string): Promise<void> =>
    check(parts, name).catch((error: unknown) => {
      deps.logger.log('warn', 'checking a volume failed', { volume: name, error: messageOf(error) });
    });

  return {
    async open(name, user) {
      const first = await openOnce(parts, name, user);
      const result =
        'path' in first ? first : await openOnce(parts, name, user, await fetchCopy(parts, first.volume, user));
      if (!('path' in result)) throw new CodedError('no-volume', `the volume ${name} changed while it was fetched`);
      opened.set(name, undefined);
      wasOpened = true;
      return result;
    },
    recheck,
    async followOpened() {
      for (const name of restored) if ((await recheck(name)) && restored.delete(name)) await checkOne(name);
      for (const [name, wasEmpty] of opened) {
        const isEmpty = (await disk.look(disk.pathOf(name)))?.isEmpty;
        if (isEmpty === wasEmpty) continue;
        await recheck(name);
        if (opened.has(name)) opened.set(name, isEmpty);
      }
    },
    async checkAll() {
      for (const name of opened.keys()) if (!(await disk.marker(name))) opened.delete(name);
      const isUsed = wasOpened || (await Promise.all((await disk.names()).map(disk.isMounted))).includes(true);
      wasOpened = false;
      await age
        .check(isUsed, (stateAtMs) => markOlder(parts, stateAtMs))
        .catch((error: unknown) => {
          deps.logger.log('warn', 'recording the age of the volumes failed', { error: messageOf(error) });
        });
      const names = await deps.copies.names();
      for (const name of names) await checkOne(name);
      strays = await findStrays(parts, new Set(names));
    },
    strays: () => strays,
    age,
    requireIntact: (name) =>
      mutex.run(name, async () => {
        const decision = decideVolume(await ledger.facts(name, await deps.records.read(name)));
        if (decision.type === 'use') return;
        throw new CodedError('no-volume', `${disk.pathOf(name)} does not have the volume's data. See trireme status`);
      }),
    async expectRestored(name, path) {
      await mutex.run(name, () => ledger.renew(name, path, anyFormerId));
      restored.add(name);
    },
    guardOwnPath: (volume, path) => mutex.run(volume.metadata.name, () => guardOwnPath(disk, volume, path)),
    accept: (name, { isEmpty }) => mutex.run(name, () => accept(parts, name, isEmpty)),
  };
}

async function readVolume({ records }: Parts, name: string): Promise<PersistentVolume> {
  const volume = await records.read(name);
  if (volume) return volume;
  throw new CodedError('no-volume', `the node cannot read the PersistentVolume ${name}`);
}

/** Resolves to the volume alone if the repository must be asked first. */
function openOnce(
  parts: Parts,
  name: string,
  user: VolumeUser,
  answer?: FetchAnswer,
): Promise<OpenedVolume | { readonly volume: PersistentVolume }> {
  const { disk, ledger, time } = parts;
  return parts.mutex.run(name, async () => {
    const volume = await readVolume(parts, name);
    const facts = { ...(await ledger.facts(name, volume, user)), ...(answer && { copy: answer.copy }) };
    const decision = decideVolume(facts);
    const path = disk.pathOf(name);
    if (decision.type === 'fetch') return { volume };
    if (decision.type === 'wait') {
      const unused = answer && isUnused(facts) ? unusedReport(volume, answer.why) : undefined;
      const report = unused ?? problemReport(decision.problem, volume, path);
      // The event must name the cause also if this write fails.
      await ledger.report(volume, report).catch(() => undefined);
      const backup = answer && !unused ? ` Backup: ${answer.why}.` : '';
      throw new CodedError('no-volume', `${report.message}${backup} ${report.remedy}`);
    }
    if (decision.type === 'create')
      await makeVolumeDirectory(parts.files, path, user.pod.spec.securityContext?.fsGroup);
    const marker = await ledger.refresh(name, facts);
    await ledger.record(volume, marker);
    return { path, loss: restoredEvent(volume, marker, time.now()) };
  });
}

/** Containers of any user can write. A program may restrict its directory later, so only a new one gets a mode. */
export async function makeVolumeDirectory(files: NodeFiles, path: string, fsGroup?: number): Promise<void> {
  await files.makeDirectory(path, fsGroup === undefined ? { mode: 0o777 } : { mode: 0o2777, gid: fsGroup });
}

function fetchCopy(
  { copies, mutex, ledger }: Parts,
  volume: PersistentVolume,
  user?: VolumeUser,
): Promise<FetchAnswer> {
  const { name, annotations } = volume.metadata;
  const recordedId = annotations?.[volumeIdAnnotation];
  const isFirstUse = user !== undefined && isUndeleted(user) && recordedId === unusedVolumeId;
  const undeletedMs = parseTime(user?.claim.metadata.creationTimestamp) ?? 0;
  // `undelete` has told the person the age of its copy. A younger one shows a use that a restore of the store has taken back.
  const isChosen = (takenAtMs: number): boolean => isFirstUse && takenAtMs < undeletedMs + 1000;
  return copies.fetch(name, (path, takenAtMs) =>
    mutex.run(name, async () => {
      const facts = await ledger.facts(name, volume);
      // The disk can have come back, or a person can have accepted an empty directory.
      if (decideVolume({ ...facts, history: 'unknown' }).type !== 'fetch')
        throw new CodedError('in-use', 'its directory appeared during the download');
      await ledger.renew(name, path, recordedId, isChosen(takenAtMs) ? undefined : takenAtMs);
    }),
  );
}

async function check(parts: Parts, name: string): Promise<void> {
  const { records, disk, ledger, mutex } = parts;
  const lost = await mutex.run(name, async () => {
    const volume = await records.read(name);
    if (!volume) return undefined;
    const facts = await ledger.facts(name, volume);
    const decision = decideVolume(facts);
    if (decision.type === 'use') return void (await ledger.record(volume, await ledger.refresh(name, facts)));
    if (decision.type !== 'wait' && isUnused(facts)) return undefined;
    const problem = decision.type === 'wait' ? decision.problem : 'Missing';
    await ledger.report(volume, problemReport(problem, volume, disk.pathOf(name)));
    // If the marker is still there, a person may be moving the directory. The next pod fetches it.
    return decision.type === 'fetch' && !facts.marker && !facts.isMounted ? volume : undefined;
  });
  if (lost) await fetchCopy(parts, lost);
}

async function markOlder({ disk, mutex, logger }: Parts, stateAtMs: number): Promise<void> {
  logger.log('warn', 'the disk of the volumes was put back to an older state', { time: timeText(stateAtMs) });
  for (const name of await disk.names())
    await mutex.run(name, async () => {
      const marker = await disk.marker(name);
      if (marker && marker.copyTakenAtMs === undefined)
        await disk.mark(name, { ...marker, copyTakenAtMs: stateAtMs, isOfWholeDisk: true });
    });
}

async function findStrays({ disk, records }: Parts, known: ReadonlySet<string>): Promise<readonly string[]> {
  const paths: string[] = [];
  for (const name of (await disk.names()).filter((each) => !known.has(each)))
    if (!(await records.read(name)) && (await disk.look(disk.pathOf(name)))?.isEmpty === false)
      paths.push(disk.pathOf(name));
  return paths;
}

async function accept(parts: Parts, name: string, wantsEmpty: boolean): Promise<void> {
  const { disk, ledger, logger } = parts;
  const volume = await readVolume(parts, name);
  const facts = await ledger.facts(name, volume);
  const path = disk.pathOf(name);
  const isEmpty = facts.directory?.isEmpty ?? true;
  if (wantsEmpty && !isEmpty)
    throw new CodedError('refused', `${path} has files, and this command deletes none. To use them, leave out --empty`);
  if (decideVolume(facts).type === 'use') {
    const marker = facts.marker && { ...facts.marker, copyTakenAtMs: undefined, isOfWholeDisk: undefined };
    if (marker) await disk.mark(name, marker);
    return ledger.record(volume, await ledger.refresh(name, { ...facts, marker }));
  }
  if (isEmpty && !wantsEmpty)
    throw new CodedError('refused', `${path} has no files. To start again without the data, add --empty`);
  if (isEmpty) {
    parts.copies.startAgain(name);
    await makeVolumeDirectory(parts.files, path);
  }
  await ledger.record(volume, await ledger.renew(name, path, facts.recordedId));
  logger.log('warn', 'a person accepted the directory of a volume', { path, isEmpty });
}
