import { type StatusError, statusErrors } from '@trireme/api-machinery';
import { type Bytes, CodedError, hasCode, type JsonObject, utf8 } from '@trireme/base';
import type { HttpResponse, HttpTransport } from '@trireme/ports';
import { builtinTypes, encodeProtobuf, encodeWatchFrame } from '@trireme/schema';

export const conflictAnnotation = 'trireme.dev/simulated-conflict';

/** Changes the object of a request as another client. Null removes the annotation. */
export function annotateTarget(
  transport: HttpTransport,
  { path, subresource }: { readonly path: string; readonly subresource: string },
  value: string | null,
): Promise<HttpResponse> {
  const headers = { 'content-type': 'application/merge-patch+json', 'user-agent': 'simulation' };
  const body = utf8(JSON.stringify({ metadata: { annotations: { [conflictAnnotation]: value } } }));
  const object = subresource ? path.slice(0, path.lastIndexOf('/')) : path;
  return transport.request({ method: 'PATCH', path: object, headers, body });
}

/** The event that ends a watch with 410 Gone. */
export function expiredEvent(form: 'json' | 'protobuf'): Bytes {
  const { status } = statusErrors.watchExpired();
  if (form === 'json') return utf8(`${JSON.stringify({ type: 'ERROR', object: status })}\n`);
  return encodeWatchFrame('ERROR', encodeProtobuf(builtinTypes, status as unknown as JsonObject));
}

export function answerOfError({ status }: StatusError): HttpResponse {
  const seconds = status.details?.retryAfterSeconds;
  const headers = { 'content-type': 'application/json', ...(seconds ? { 'retry-after': String(seconds) } : {}) };
  return { status: status.code ?? 500, headers, body: utf8(JSON.stringify(status)) };
}

/** Lets a process start while the next faults happen, which may kill it again. */
export function startInBackground(starting: Promise<void>): void {
  starting.catch((error: unknown) => {
    if (!hasCode(error, 'broken-off')) throw error;
  });
}

export function breakConnection(): never {
  throw new CodedError('broken-off', 'the connection was reset');
}
