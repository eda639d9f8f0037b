import { isStatus } from '@trireme/api-machinery';
import { CodedError, messageOf } from '@trireme/base';
import { objectPath } from '@trireme/client';
import { sleep } from '@trireme/ports';
import { containerStatusesOf } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import type { ContainerStatus, Pod } from '@trireme/schema/types/core/v1';
import { type LogItem, type LogLine, type LogsQuery, logsPath } from '../logs.ts';
import { createLastLines } from '../queries/last-lines.ts';
import { type LogFilter, logTime, logTimeAt, readLogFilter } from '../queries/log-filter.ts';
import { byTime, mergeLogs } from '../queries/merge-logs.ts';
import { readLines } from '../queries/text-lines.ts';
import { openBody, type ReaderDeps } from './api-reader.ts';
import { listPods } from './living-pods.ts';

/** Each takes a connection. */
const maxContainers = 200;
const [tickMs, listMs] = [200, 2000];
const maxHeldLines = 10_000;

interface Container {
  readonly pod: Pod;
  readonly status: ContainerStatus;
}

interface Reading {
  readonly deps: ReaderDeps;
  readonly filter: LogFilter;
  /** Not yet yielded. */
  readonly notices: LogItem[];
  /** The time of the last line that was read, by `keyOf`. */
  readonly newest: Map<string, string>;
  containers(): Promise<readonly Container[]>;
}

const keyOf = ({ pod, status }: Container): string => `${pod.metadata.uid}/${status.name}`;

/** Does the work of the merged route in the client, with pods/log. That route does not tell stdout from stderr. */
export async function* logsOfLivingPods(
  deps: ReaderDeps,
  namespace: string,
  query: LogsQuery,
): AsyncGenerator<readonly LogItem[]> {
  const filter = readLogFilter(new URLSearchParams(logsPath(namespace, query).split('?')[1]));
  const containers = async (): Promise<readonly Container[]> => {
    const living = await listPods<Pod>(deps, '/api/v1', namespace, query);
    const all = living.flatMap((pod) => containerStatusesOf(pod).map((status) => ({ pod, status })));
    const chosen = all.filter(({ status }) => (filter.container ?? status.name) === status.name);
    if (chosen.length <= maxContainers) return chosen;
    throw new CodedError(
      'too-many',
      `${chosen.length} containers match, but at most ${maxContainers} can be read. Choose fewer with -l or -c`,
    );
  };
  const reading: Reading = { deps, filter, notices: [], newest: new Map(), containers };
  const startedAt = logTimeAt(deps.time.now());
  const found = await containers();
  if (filter.tail !== 0) yield* pastLines(reading, found);
  if (filter.follow) yield* newLines(reading, startedAt);
}

async function* pastLines(reading: Reading, containers: readonly Container[]): AsyncGenerator<readonly LogItem[]> {
  const { tail, grep, since, until } = reading.filter;
  const limits = { ...(tail && !grep && until === '9' && { tailLines: String(tail) }) };
  const sources = containers.flatMap((container) => {
    const { state, lastState } = container.status;
    const runs = [
      ...(lastState?.terminated ? ['true'] : []),
      ...(state?.running || state?.terminated ? ['false'] : []),
    ];
    return runs.map((previous) => ({
      since: '',
      open: () => linesOf(reading, container, since, { ...limits, previous }),
    }));
  });
  const last = tail === undefined ? undefined : createLastLines(tail);
  for await (const lines of mergeLogs(sources)) {
    last?.add(lines);
    yield [...reading.notices.splice(0), ...(last ? [] : lines)];
  }
  if (last?.shortfall) reading.deps.note(last.shortfall);
  yield reading.notices.splice(0);
  if (last) yield* last.batches();
}

/** Lists the pods again and again, and follows each run of a container. */
async function* newLines(reading: Reading, startedAt: string): AsyncGenerator<readonly LogItem[]> {
  const { time, signal } = reading.deps;
  const held: LogLine[] = [];
  const open = new Set<string>();
  /** The run that has ended and was read to its end, by `keyOf`. */
  const finished = new Map<string, string>();
  const follow = async (container: Container): Promise<void> => {
    const { state, lastState, restartCount } = container.status;
    const [key, run] = [keyOf(container), `${restartCount}`];
    if (open.has(key) || finished.get(key) === run || !(state?.running || state?.terminated || lastState?.terminated))
      return;
    open.add(key);
    // A short run can have ended between two lists.
    for (const more of [...(lastState?.terminated ? [{ previous: 'true' }] : []), { follow: 'true' }]) {
      const after = reading.newest.get(key);
      for await (const lines of linesOf(reading, container, after ?? startedAt, more)) {
        for (const line of lines) if (line.time !== after) held.push(line);
        while (held.length > maxHeldLines && !signal?.aborted) await sleep(time, tickMs, signal);
      }
    }
    if (!state?.running) finished.set(key, run);
    open.delete(key);
  };
  for (let tick = 0; !signal?.aborted; tick++) {
    if (tick % (listMs / tickMs) === 0) {
      const containers = await reading.containers().catch((error: unknown) => {
        if (
          isStatus(error, 'Forbidden') ||
          isStatus(error, 'Unauthorized') ||
          (error instanceof CodedError && error.code === 'too-many')
        )
          throw error;
        return [];
      });
      // `follow` does not reject, and ends with `signal`.
      for (const container of containers) void follow(container);
    }
    await sleep(time, tickMs, signal);
    yield [...reading.notices.splice(0), ...held.splice(0).sort(byTime)];
  }
}

async function* linesOf(
  { deps, filter, notices, newest }: Reading,
  chosen: Container,
  since: string,
  more: Readonly<Record<string, string>>,
): AsyncGenerator<readonly LogLine[]> {
  const { metadata, spec } = chosen.pod;
  const own = { pod: metadata.name, uid: metadata.uid ?? '', container: chosen.status.name, node: spec.nodeName ?? '' };
  const query = new URLSearchParams({ container: own.container, timestamps: 'true', ...more });
  if (since !== '0') query.set('sinceTime', `${since.slice(0, 19)}Z`);
  try {
    for await (const texts of readLines(await openBody(deps, `${objectPath(pods, metadata, 'log')}?${query}`))) {
      const lines = texts.flatMap((entry): LogLine[] => {
        const space = entry.indexOf(' ');
        const time = logTime(entry.slice(0, space));
        return time && time >= since ? [{ time, ...own, stream: 'stdout', text: entry.slice(space + 1) }] : [];
      });
      const last = lines.at(-1)?.time ?? '';
      if (last > (newest.get(keyOf(chosen)) ?? '')) newest.set(keyOf(chosen), last);
      yield lines.filter(({ time, text }) => time <= filter.until && (filter.grep?.(text) ?? true));
    }
  } catch (error) {
    // The pod was deleted meanwhile, or the log of its last run was.
    const isGone = isStatus(error, 'NotFound') || (more.previous === 'true' && isStatus(error, 'BadRequest'));
    if (!isGone && !deps.signal?.aborted)
      notices.push({ unread: { node: own.node, message: `${own.pod}/${own.container}: ${messageOf(error)}` } });
  }
}
