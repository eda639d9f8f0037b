import { StatusError } from '@trireme/api-machinery';
import { withTimeout } from '@trireme/async';
import { CodedError, emptyBytes } from '@trireme/base';
import { errorOfResponse, requestJson } from '@trireme/client';
import { recordsRoot } from '@trireme/history-client/wire';
import { type Body, type CancelSignal, type HttpTransport, readBody, type Time } from '@trireme/ports';

export interface ReaderDeps {
  readonly transport: HttpTransport;
  readonly time: Time;
  /** Tells the user what the answer lacks. */
  note(text: string): void;
  /** Ends all reading. */
  readonly signal?: CancelSignal | undefined;
}

const answerMs = 60_000;

function late(): never {
  throw new CodedError('timeout', `the server did not answer within ${answerMs / 1000} seconds`);
}

/** The body of a GET. Throws a StatusError if the server refuses it. */
export async function openBody({ transport, time, signal }: ReaderDeps, path: string): Promise<Body> {
  const request = { method: 'GET', path, headers: {}, signal };
  const { status, body } = await withTimeout(time, answerMs, transport.request(request), late);
  if (status === 200) return body;
  throw errorOfResponse(status, (await readBody(body, 64 * 1024)) ?? emptyBytes, request);
}

export function readInTime<T>({ transport, time, signal }: ReaderDeps, path: string): Promise<T> {
  return withTimeout(time, answerMs, requestJson<T>(transport, { path, signal }), late);
}

/** Another Kubernetes does not know the routes. It answers 404, or 403 for their group to a user who is no administrator. */
export function isUnknownRoute(error: unknown): boolean {
  if (!(error instanceof StatusError)) return false;
  const group = error.status.details?.group;
  return error.status.code === 404 || (error.status.code === 403 && recordsRoot.startsWith(`/apis/${group}/`));
}
