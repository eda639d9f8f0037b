import { KeyedMutex, Semaphore } from '@trireme/async';
import { fromUtf8, messageOf, utf8 } from '@trireme/base';
import type { Clock, Logger, NodeFiles } from '@trireme/ports';
import type { PodDescription, PodFilter } from '@trireme/telemetry/queries';
import { type RetainedLog, surplusLogs } from '../../records/log-retention.ts';
import { diskBytes } from './file-pieces.ts';
import { type LogFile, listLogFiles } from './log-file.ts';

/** The logs of containers that the node has removed: earlier restarts, and deleted pods. */
export interface KeptLogs {
  /**
   * Keeps the logs in the directory of a container, or only those of one restart. The caller removes the directory's files
   * afterwards. Never rejects, because a full disk must not keep a pod on its node.
   */
  keep(pod: PodDescription, directory: string, restart?: number): Promise<void>;
  /** `isWanted` spares the reading of descriptions. `sequence` counts the logs that this process has kept. */
  list(pods: PodFilter, isWanted: (log: KeptLog) => boolean): Promise<readonly LogFile[]>;
  readonly sequence: number;
  /** Removes the logs beyond the limits of age and size. */
  prune(): Promise<void>;
  /** Removes half of the logs, for a disk that is nearly full. False if there are none. */
  giveWay(): Promise<boolean>;
}

export interface KeptLog extends Omit<LogFile, 'pod'>, RetainedLog {
  readonly uid: string;
  readonly sequence: number;
}

export interface KeptLogsDeps {
  readonly files: NodeFiles;
  readonly time: Clock;
  readonly logger: Logger;
  isDiskShort(): boolean;
}

const defaultMaxBytes = 256 * 2 ** 20;
const keepMs = 7 * 86_400_000;
/** Bounds memory and inodes: each file counts as at least this fraction of the size. */
const maxFiles = 5000;
/** The most that the description of a pod and the entries in the directory take. */
const descriptionBytes = 3 * 4096;
/** Smaller files do not wait for the compression of others. */
const largeBytes = 2 ** 20;

/** FIRST_LAST_SIZE_RESTART_CONTAINER_NAMESPACE_UID.log.gz. The description of the pod is in UID.json. */
const keptName = /^(\d+)_(\d+)_(\d+)_(\d+)_([^_]+)_([^_]+)_(.+)\.log(?:\.gz)?$/;

export function createKeptLogs(deps: KeptLogsDeps, directory: string, maxBytes = defaultMaxBytes): KeptLogs {
  const { files, time, logger } = deps;
  const [mutex, large] = [new KeyedMutex(), new Semaphore(1)];
  const descriptionPath = (uid: string): string => `${directory}/${uid}.json`;
  let logs: readonly KeptLog[] | undefined;
  let sequence = 0;

  const entryOf = async (name: string): Promise<KeptLog | undefined> => {
    const [, first, last, size, restart, container = '', namespace = '', uid] = keptName.exec(name) ?? [];
    const path = `${directory}/${name}`;
    const stat = uid === undefined ? undefined : await files.stat(path);
    if (!stat || uid === undefined) return undefined;
    const costBytes = Math.max(diskBytes(stat.sizeBytes) + descriptionBytes, Math.floor(maxBytes / maxFiles));
    const extent = { firstMs: Number(first), lastMs: Number(last), sizeBytes: Number(size) };
    return { ...extent, restart: Number(restart), container, namespace, uid, path, costBytes, sequence };
  };
  const load = (): Promise<readonly KeptLog[]> => loadLogs(files, directory, entryOf);
  const change = <T>(task: (known: readonly KeptLog[]) => Promise<T>): Promise<T> =>
    mutex.run('', async () => {
      logs ??= await load();
      return await task(logs);
    });

  const shrink = async (known: readonly KeptLog[], limitBytes: number): Promise<void> => {
    const surplus = new Set(surplusLogs(known, limitBytes, time.now() - keepMs));
    logs = known.filter((log) => !surplus.has(log));
    if (surplus.size === 0) return;
    const used = new Set(logs.map(({ uid }) => uid));
    for (const { path, uid } of surplus) {
      await files.remove(path);
      if (!used.has(uid)) await files.remove(descriptionPath(uid));
    }
  };

  const keepFile = async ({ pod, container, restart, firstMs, lastMs, sizeBytes, path }: LogFile): Promise<void> => {
    const stem = [firstMs, lastMs, sizeBytes, restart, container, pod.namespace, pod.uid].join('_');
    const name = files.copyCompressed ? `${stem}.log.gz` : `${stem}.log`;
    const target = `${directory}/${name}`;
    const copy = () => (files.copyCompressed ? files.copyCompressed(path, target) : files.rename(path, target));
    await (sizeBytes < largeBytes ? copy() : large.run(copy));
    await change(async (known) => {
      try {
        const entry = await entryOf(name);
        if (!entry || entry.costBytes > maxBytes) throw new Error('it is larger than --logs-max-size');
        // The description of a pod whose API object is lost has less than an earlier one.
        if (pod.revision !== undefined || !known.some(({ uid }) => uid === pod.uid))
          await files.writeFile(descriptionPath(pod.uid), utf8(JSON.stringify(pod)), { mode: 0o600 });
        sequence += 1;
        await shrink([...known.filter((log) => log.path !== target), { ...entry, sequence }], maxBytes);
      } catch (error) {
        await files.remove(target);
        throw error;
      }
    });
  };

  return {
    async keep(pod, from, restart) {
      if (maxBytes === 0 || deps.isDiskShort()) return;
      const container = from.slice(from.lastIndexOf('/') + 1);
      const warn = (error: unknown): void =>
        logger.log('warn', 'keeping a log failed', {
          pod: `${pod.namespace}/${pod.name}`,
          container,
          error: messageOf(error),
        });
      const found = await change(() => listLogFiles(files, from, { pod, container })).catch(warn);
      for (const file of found ?? []) if ((restart ?? file.restart) === file.restart) await keepFile(file).catch(warn);
    },
    async list(pods, isWanted) {
      const known = logs ?? (await change(async (loaded) => loaded));
      const wanted = known.filter((log) => pods.mayMatch(log.namespace) && isWanted(log));
      const found: LogFile[] = [];
      for (const [uid, own] of Map.groupBy(wanted, (log) => log.uid)) {
        const pod = await readDescription(files, descriptionPath(uid));
        if (pod && pods.matches(pod)) found.push(...own.map((log) => ({ ...log, pod })));
      }
      return found;
    },
    get sequence() {
      return sequence;
    },
    prune: () => change((known) => shrink(known, maxBytes)),
    giveWay: () =>
      change(async (known) => {
        await shrink(known, Math.floor(known.reduce((sum, { costBytes }) => sum + costBytes, 0) / 2));
        return known.length > 0;
      }),
  };
}

/** Removes what a crash has left: unfinished files, logs without a description, and descriptions without a log. */
async function loadLogs(
  files: NodeFiles,
  directory: string,
  entryOf: (name: string) => Promise<KeptLog | undefined>,
): Promise<readonly KeptLog[]> {
  await files.makeDirectory(directory, { mode: 0o700 });
  const names = new Set(await files.list(directory));
  const logs: KeptLog[] = [];
  const used = new Set<string>();
  for (const name of names) {
    const log = await entryOf(name);
    if (!log || !names.has(`${log.uid}.json`)) continue;
    logs.push(log);
    used.add(name).add(`${log.uid}.json`);
  }
  for (const name of names) if (!used.has(name)) await files.remove(`${directory}/${name}`);
  return logs;
}

/** Undefined if a power failure has torn the file. Nobody then knows who may read the logs. */
async function readDescription(files: NodeFiles, path: string): Promise<PodDescription | undefined> {
  const bytes = await files.readFile(path, descriptionBytes);
  try {
    return bytes && (JSON.parse(fromUtf8(bytes)) as PodDescription);
  } catch {
    return undefined;
  }
}
