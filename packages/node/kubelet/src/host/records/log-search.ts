import { messageOf } from '@trireme/base';
import { type CancelSignal, sleep, type Time } from '@trireme/ports';
import type { LogLine } from '@trireme/telemetry';
import {
  createLastLines,
  type LastLines,
  type LogBatches,
  logTimeAt,
  mergeLogs,
  type NodeLogItem,
  type PodFilter,
} from '@trireme/telemetry/queries';
import { podContainers } from '../../identity.ts';
import { type PodPaths, podLogDirectory } from '../../pod-paths.ts';
import { descriptionOf } from '../../records/pod-description.ts';
import type { PodManager } from '../pods/pod-manager.ts';
import type { RuntimeView } from '../runtime/runtime-view.ts';
import type { KeptLog, KeptLogs } from './kept-logs.ts';
import { type ExtentCache, firstTimeMs, type LogFile, listLogFiles, logKey } from './log-file.ts';
import { type LineReading, lineAfter, linesOf, type OpenLog, offsetsAround } from './log-lines.ts';

export interface LogSearch extends LineReading {
  readonly time: Time;
  readonly settings: PodPaths;
  readonly pods: Pick<PodManager, 'list'>;
  readonly view: Pick<RuntimeView, 'known'>;
  readonly keptLogs: KeptLogs;
  readonly podFilter: PodFilter;
  readonly signal: CancelSignal;
}

interface Search extends LogSearch {
  readonly extents: ExtentCache;
  /** Not yet reported. */
  readonly problems: string[];
}

type Batch = readonly NodeLogItem[];

/** The answer of a node to a query of logs. Yields empty batches while it searches or waits. */
export async function* searchLogs(given: LogSearch): AsyncGenerator<Batch> {
  const search: Search = { ...given, extents: new Map(), problems: [] };
  const { since, until, tail, follow } = search.filter;
  const overlaps = ({ firstMs, lastMs }: Pick<LogFile, 'firstMs' | 'lastMs'>): boolean =>
    logTimeAt(lastMs + 1) > since && logTimeAt(firstMs) <= until;
  const { sequence } = search.keptLogs;
  const logs = await findLogs(search, overlaps);
  const wanted = logs.filter(overlaps);
  if (tail === undefined) yield* mergeLogs(wanted.map((log) => sourceOf(search, log, 0)));
  else if (tail > 0) yield* lastLines(search, wanted, tail);
  yield [...unread(search), { end: true }];
  if (follow) yield* newLines(search, logs, sequence);
}

function unread({ problems, node }: Search): Batch {
  return problems.splice(0).map((message) => ({ unread: { node, message } }));
}

/** In the order in which they were written. */
async function findLogs(search: Search, isWanted: (log: KeptLog) => boolean): Promise<readonly LogFile[]> {
  const { files, settings, podFilter, filter, extents } = search;
  const hasName = (name: string): boolean => (filter.container ?? name) === name;
  const found: LogFile[] = [];
  for (const { pod: object, uid } of search.pods.list()) {
    if (!podFilter.mayMatch(object.metadata.namespace ?? '')) continue;
    const observed = object.metadata.creationTimestamp ? undefined : await search.view.known(uid);
    const pod = descriptionOf(object, observed, search.time.now());
    if (!podFilter.matches(pod)) continue;
    for (const container of podContainers(object)
      .map((each) => each.container.name)
      .filter(hasName)) {
      found.push(
        ...(await listLogFiles(
          files,
          `${podLogDirectory(settings, object)}/${container}`,
          { pod, container },
          extents,
        )),
      );
    }
  }
  // A file is kept before it is removed, so this order misses none.
  const kept = await search.keptLogs.list(podFilter, (log) => hasName(log.container) && isWanted(log));
  const unique = new Map([...found, ...kept].map((log) => [logKey(log), log]));
  return [...unique.values()].sort((a, b) => a.firstMs - b.firstMs || a.restart - b.restart);
}

/** The file can have been rotated, compressed or kept since it was found. */
async function openLog(search: Search, log: LogFile): Promise<OpenLog | undefined> {
  const openAt = async (path: string): Promise<OpenLog | undefined> => {
    const file = await search.files.open(path);
    if (!file) return undefined;
    const firstMs = await firstTimeMs(search.files, { file, path }).catch(() => undefined);
    if (firstMs === log.firstMs) return { log, file, path };
    await file.close();
    return undefined;
  };
  const opened = await openAt(log.path);
  if (opened) return opened;
  const moved = (await findLogs(search, ({ uid }) => uid === log.pod.uid)).find((each) => logKey(each) === logKey(log));
  return moved && (await openAt(moved.path));
}

/** A file that cannot be read does not end the answer. */
async function* withLog(search: Search, log: LogFile, read: (opened: OpenLog) => LogBatches): LogBatches {
  let opened: OpenLog | undefined;
  try {
    opened = await openLog(search, log);
    if (!opened) throw new Error('the file is damaged, or was removed meanwhile');
    yield* read(opened);
  } catch (error) {
    search.problems.push(`lines of ${log.pod.name}/${log.container} are missing: ${messageOf(error)}`);
  } finally {
    await opened?.file.close();
  }
}

function sourceOf(search: Search, log: LogFile, from: number) {
  async function* read(opened: OpenLog): LogBatches {
    const start = from || (await offsetsAround(opened, search.filter.since)).low;
    yield* linesOf(search, opened, start, log.sizeBytes);
  }
  return { since: logTimeAt(log.firstMs), open: () => withLog(search, log, read) };
}

/** Reads the newest files first, and leaves out those that are too old to matter. */
async function* lastLines(search: Search, logs: readonly LogFile[], count: number): AsyncGenerator<Batch> {
  const last = createLastLines(count);
  for (const [position, log] of [...logs.entries()].sort(([, a], [, b]) => b.lastMs - a.lastMs)) {
    if (logTimeAt(log.lastMs + 1) <= (last.oldest ?? '')) break;
    yield* withLog(search, log, (opened) => readBackwards(search, opened, last, position));
  }
  if (last.shortfall) search.problems.push(last.shortfall);
  yield* last.batches();
}

/** Adds ever larger parts from the end of a file, until the rest is too old. */
async function* readBackwards(search: Search, opened: OpenLog, last: LastLines, position: number): LogBatches {
  const { since, until } = search.filter;
  let to = (await offsetsAround(opened, until)).high;
  for (let length = 64 * 1024, part = 0; to > 0; length *= 2, part++) {
    const line = to > length ? await lineAfter(opened, to - length) : undefined;
    if (!line && to > length) continue;
    const from = Math.min(to, line?.offset ?? 0);
    for await (const lines of linesOf(search, opened, from, to)) {
      last.add(lines, position * 64 - part);
      yield [] satisfies LogLine[];
    }
    to = from;
    const restBefore = logTimeAt((line?.ms ?? 0) + 1);
    if (restBefore <= since || restBefore <= (last.oldest ?? '')) return;
  }
}

const [leastPollMs, mostPollMs] = [250, 2000];
/** A file that rotation is moving can be missing from one list. */
const forgetAfterPolls = 20;

/** Polls the sizes of the files. `sequence`: that of the kept logs before `known` was listed. */
async function* newLines(search: Search, known: readonly LogFile[], sequence: number): AsyncGenerator<Batch> {
  const { time, signal } = search;
  const offsets = new Map(known.map((log) => [logKey(log), { sizeBytes: log.sizeBytes, seenInPoll: 0 }]));
  let [seenSequence, pollMs] = [sequence, leastPollMs];
  for (let poll = 1; ; poll++) {
    await sleep(time, pollMs, signal);
    if (signal.aborted) return;
    const [startedMs, after] = [time.monotonic(), seenSequence];
    seenSequence = search.keptLogs.sequence;
    const logs = await findLogs(search, (log) => log.sequence > after);
    // Polling takes a tenth of the time at most, also on a node with many pods.
    pollMs = Math.min(mostPollMs, Math.max(leastPollMs, 10 * (time.monotonic() - startedMs)));
    const sources = logs.flatMap((log) => {
      const from = offsets.get(logKey(log))?.sizeBytes ?? 0;
      offsets.set(logKey(log), { sizeBytes: Math.max(from, log.sizeBytes), seenInPoll: poll });
      return log.sizeBytes > from ? sourceOf(search, log, from) : [];
    });
    for (const [key, { seenInPoll }] of offsets) if (poll - seenInPoll > forgetAfterPolls) offsets.delete(key);
    if (search.extents.size > 1000 + 2 * logs.length) search.extents.clear();
    yield* mergeLogs(sources);
    yield unread(search);
  }
}
