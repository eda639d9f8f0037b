import { isWrite } from '../api-links.ts';
import { describeChange, describeObject } from '../describe-change.ts';
import type { Violation } from '../journal.ts';
import type { LoggedRequest, RequestLog } from '../request-log.ts';
import { identityOf } from './results.ts';

const hotLoop = { writes: 30, requests: 200, windowMs: 5000 };
const maxConflicts = 3;
const restless = { changesOfOne: 10, changes: 1000 };

/** Finds a request that is repeated without pause although nothing changes. Clients that limit their rate stay below the limit for reads. */
export function findHotLoop(log: RequestLog, nowMs: number): Violation | undefined {
  for (const [text, all] of repetitionsOf(log)) {
    const recent = all.filter(({ atMs }) => atMs > nowMs - hotLoop.windowMs);
    const useless = all.filter((request) => isWrite(request) && request.status < 300);
    if (recent.length < hotLoop.requests && useless.length < hotLoop.writes) continue;
    const seconds = ((nowMs - (all[0]?.atMs ?? 0)) / 1000).toFixed(1);
    const what = `the operator sent ${text} ${all.length} times within ${seconds} s, while nothing changed`;
    return { checker: 'no-hot-loop', what, object: objectOf(log, all) };
  }
  return undefined;
}

/** Finds an object that the operator has changed many times since `sinceMs`, and still changes `limitMs` later. */
export function findRestlessObject({ changes }: RequestLog, sinceMs: number, limitMs: number): Violation | undefined {
  const own = changes.filter((change) => change.atMs >= sinceMs && change.request()?.author === 'operator');
  const last = own.at(-1);
  if (!last || last.atMs - sinceMs <= limitMs) return undefined;
  const object = identityOf(last.object);
  const count = own.filter((change) => identityOf(change.object) === object).length;
  if (count < restless.changesOfOne && own.length < restless.changes) return undefined;
  const what = `the operator still changes objects after ${limitMs / 1000} s: ${describeChange(last)}`;
  return { checker: 'no-hot-loop', what, object };
}

/** Finds a write that fails with 409 again and again. While nothing changes, no retry can succeed. */
export function findEndlessRetry(log: RequestLog): Violation | undefined {
  for (const [text, all] of repetitionsOf(log)) {
    if (all[0]?.status !== 409 || all.length < maxConflicts) continue;
    const advice =
      all[0].verb === 'create' ? 'Expect that the object exists already' : 'Read the object again before a retry';
    const what = `the operator sent ${text} ${all.length} times, while nothing changed. ${advice}`;
    return { checker: 'retries-end', what, object: objectOf(log, all) };
  }
  return undefined;
}

/** The operator's requests after the last change, by their text and result. */
function repetitionsOf({ requests, changes }: RequestLog) {
  const sinceMs = changes.at(-1)?.atMs ?? 0;
  const recent = requests.slice(requests.findLastIndex(({ atMs }) => atMs <= sinceMs) + 1);
  const own = recent.filter(
    ({ author, resource }) => author === 'operator' && resource !== 'events' && resource !== 'leases',
  );
  return Map.groupBy(own, ({ text, status }) => `"${text}" with the result ${status}`);
}

function objectOf({ changes }: RequestLog, [first]: readonly LoggedRequest[]): string | undefined {
  const change = changes.findLast((each) => {
    const { resource, namespace, name } = each.request() ?? {};
    return resource === first?.resource && namespace === first?.namespace && name === first?.name;
  });
  return change && describeObject(change.object);
}
