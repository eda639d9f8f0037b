import type { AnswerSign } from '@trireme/telemetry';
import type { BackendFailure } from '../backend/backend-stream.ts';
import type { ClientPlace, ClientRequest } from '../client/client-stream.ts';
import type { Decision } from '../decide.ts';

export interface FinishedRequest {
  readonly place: ClientPlace;
  /** Undefined if the head was refused. */
  readonly request: ClientRequest | undefined;
  readonly decision: Decision | undefined;
  /** 499, as in nginx: the client left before the answer began. */
  readonly status: number;
  /** Of the answer's body. */
  readonly sentBytes: number;
  /** From the end of the request's head to the end of the answer, or to the switch to another protocol. */
  readonly durationMs: number;
  /** Of the last attempt: '10.244.0.5:8080'. */
  readonly endpoint: string | undefined;
  /** Set if the data path gave the answer itself. */
  readonly ownText?: string | undefined;
  readonly sign?: AnswerSign | undefined;
}

export type BackendError = BackendFailure['type'] | 'no-endpoint';

/** Is told what happens to requests. */
export interface Observer {
  /** Called once for each request. */
  onFinished(request: FinishedRequest): void;
  /** Called for each attempt that fails, even if the next one succeeds. `backend`: 'default/web:80'. */
  onBackendError(backend: string, error: BackendError): void;
}

export function refusedRequest(place: ClientPlace, status: number): FinishedRequest {
  return { place, request: undefined, decision: undefined, status, sentBytes: 0, durationMs: 0, endpoint: undefined };
}
