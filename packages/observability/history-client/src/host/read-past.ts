import { isStatus } from '@trireme/api-machinery';
import { CodedError } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { type HttpTransport, readBody, type Time } from '@trireme/ports';
import { type ApiObject, parseExactJson, type ResourceRef } from '@trireme/schema';
import {
  atHeader,
  type Change,
  type ChangeList,
  type ChangeQuery,
  changesPath,
  type HistoryStatus,
  historyPath,
  type Moment,
  pathAt,
} from '../wire.ts';

export interface PastDeps {
  readonly transport: HttpTransport;
  readonly time: Time;
}

function noHistory(): CodedError {
  return new CodedError(
    'no-history',
    'read the past: this cluster keeps no history. Trireme keeps one, unless its servers run with --history-max-size 0',
  );
}

/** Throws 'no-history' if the cluster has none. */
export function readHistoryStatus(transport: HttpTransport): Promise<HistoryStatus> {
  return requestJson<HistoryStatus>(transport, { path: historyPath }).catch((error: unknown) => {
    throw isStatus(error, 'NotFound') ? noHistory() : error;
  });
}

/** All pages of the feed. `limit` is the size of a page. */
export async function* readChanges(
  transport: HttpTransport,
  query: ChangeQuery,
  onWarning?: (text: string) => void,
): AsyncGenerator<Change> {
  let next: string | undefined;
  do {
    const path = changesPath({ limit: 500, ...query, continue: next });
    const page = await requestJson<ChangeList>(transport, { path, parse: parseExactJson });
    if (page.warning && !next) onWarning?.(page.warning);
    yield* page.items;
    next = page.continue;
  } while (next);
}

export function resourceOf({ group, version, resource, kind, namespace }: Change): ResourceRef<ApiObject> {
  return { group, version, resource, kind, namespaced: namespace !== '' };
}

/** A change of the feed with its `before` and `after`. */
export async function withObjects(transport: HttpTransport, change: Change): Promise<Change> {
  const { group, resource, name, uid, time, revision } = change;
  const since = new Date(Date.parse(time) - 1).toISOString();
  const query = {
    group,
    resource,
    namespace: change.namespace || undefined,
    name,
    uid,
    since,
    until: time,
    objects: true,
  };
  for await (const each of readChanges(transport, query)) if (each.revision === revision) return each;
  return change;
}

/** Reads objects as they were. Discovery is that of today. Rejects if the server answers with the present. */
export function transportAt(transport: HttpTransport, moment: Moment): HttpTransport {
  return {
    async request(request) {
      if (/^\/apis?$/.test(request.path)) return await transport.request(request);
      const response = await transport.request({ ...request, path: pathAt(request.path, moment) });
      if (response.status !== 200 || response.headers[atHeader]) return response;
      await readBody(response.body, 0);
      throw noHistory();
    },
  };
}

/** The transport and the clock of a reader that lives at a past moment. `atMs`: the time of that moment. */
export function readAt({ transport, time }: PastDeps, moment: Moment, atMs: number): PastDeps {
  return {
    transport: transportAt(transport, moment),
    time: {
      now: () => atMs,
      monotonic: () => time.monotonic(),
      after: (delayMs, callback) => time.after(delayMs, callback),
    },
  };
}
