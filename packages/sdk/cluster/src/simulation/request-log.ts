import type { Clock, HttpTransport } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import { isWrite } from './api-links.ts';
import { type ApiRequest, objectIn, readRequest } from './api-request.ts';
import type { ObjectChange } from './cluster-state.ts';
import { isRoutine } from './describe-change.ts';

export type Author = 'operator' | 'scenario';

/** A request as the API has answered it. A fault may have kept the answer from the client. */
export interface LoggedRequest extends ApiRequest {
  readonly author: Author;
  readonly atMs: number;
  readonly status: number;
}

export interface LoggedChange extends ObjectChange {
  readonly atMs: number;
  /** The request that caused it. Undefined for the writes of other clients, such as the cluster's controllers. */
  request(): LoggedRequest | undefined;
}

/** What the operator and the scenario have asked for in one run, and what that has changed. */
export interface RequestLog {
  readonly requests: readonly LoggedRequest[];
  /** Without routine changes. */
  readonly changes: readonly LoggedChange[];
  /** A transport that records each request with its answer. */
  recording(author: Author, api: HttpTransport): HttpTransport;
  onChange(change: ObjectChange): void;
}

export function createRequestLog(clock: Clock): RequestLog {
  const requests: LoggedRequest[] = [];
  const changes: LoggedChange[] = [];
  /** By the version that a request has written, or by the object that it has deleted. */
  const causes = new Map<string, LoggedRequest>();
  let revision = 0;
  return {
    requests,
    changes,
    recording: (author, api) => ({
      async request(http) {
        const before = revision;
        const response = await api.request(http);
        const request = { ...readRequest(http), author, atMs: clock.monotonic(), status: response.status };
        requests.push(request);
        const written = isWrite(request) && response.status < 300 ? objectIn(response) : undefined;
        if (!written) return response;
        const version = Number(written.metadata.resourceVersion);
        // A write that changes nothing returns the version of an earlier one.
        if (version > before && !causes.has(`${version}`)) causes.set(`${version}`, request);
        if (request.verb === 'delete') causes.set(uidOf(written), request);
        return response;
      },
    }),
    onChange(change) {
      const { uid = '', resourceVersion = '' } = change.object.metadata;
      revision = Math.max(revision, Number(resourceVersion));
      if (isRoutine(change)) return;
      const key = change.type === 'deleted' ? uid : resourceVersion;
      changes.push({ ...change, atMs: clock.monotonic(), request: () => causes.get(key) });
    },
  };
}

/** The answer to a deletion is the object or a Status. */
function uidOf(answer: ApiObject & { readonly details?: { readonly uid?: string } }): string {
  return answer.metadata.uid ?? answer.details?.uid ?? '';
}
