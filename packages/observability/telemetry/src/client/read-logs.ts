import { StatusError } from '@trireme/api-machinery';
import { messageOf } from '@trireme/base';
import { type Body, sleep } from '@trireme/ports';
import { type LogItem, type LogsQuery, logsPath } from '../logs.ts';
import { readLines } from '../queries/text-lines.ts';
import { isUnknownRoute, openBody, type ReaderDeps } from './api-reader.ts';
import { createLogPosition } from './log-position.ts';
import { logsOfLivingPods } from './logs-of-living-pods.ts';

const retryMs = 1000;

/** Lines in the order of their times. With `follow` it goes on after the loss of a server, until `signal` aborts. */
export async function* readLogs(
  deps: ReaderDeps,
  namespace: string,
  query: LogsQuery,
): AsyncGenerator<readonly LogItem[]> {
  const position = createLogPosition(query, deps.time.now());
  let body: Body | undefined = await openBody(deps, logsPath(namespace, query)).catch((error: unknown) => {
    if (isUnknownRoute(error)) return undefined;
    throw error;
  });
  if (!body) {
    deps.note('this cluster keeps no logs of its own, so these are of living pods only, from pods/log');
    return yield* logsOfLivingPods(deps, namespace, query);
  }
  while (body) {
    try {
      for await (const lines of readLines(body)) {
        const items = lines.map((line) => JSON.parse(line) as LogItem);
        yield query.follow ? items.filter(position.take) : items;
      }
    } catch (cause) {
      if (!query.follow) throw new Error(`the answer broke off, so lines are missing: ${messageOf(cause)}`, { cause });
    }
    if (!query.follow || deps.signal?.aborted) return;
    deps.note('the connection has ended; connecting again');
    body = await reconnect(deps, logsPath(namespace, position.resume()));
  }
}

/** Undefined when `signal` has aborted. */
async function reconnect(deps: ReaderDeps, path: string): Promise<Body | undefined> {
  for (;;) {
    await sleep(deps.time, retryMs, deps.signal);
    if (deps.signal?.aborted) return undefined;
    try {
      return await openBody(deps, path);
    } catch (error) {
      if (error instanceof StatusError && [400, 401, 403].includes(error.status.code ?? 0)) throw error;
    }
  }
}
