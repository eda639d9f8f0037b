import type { Bytes } from '@trireme/base';
import type { CancelSignal, HttpResponse } from '@trireme/ports';
import type { MeasuredRequest } from './request-metrics.ts';

/** Ends the measurement with the last byte of the answer, or when the client disconnects. */
export function measureAnswer(
  response: HttpResponse,
  measured: MeasuredRequest,
  signal: CancelSignal | undefined,
): HttpResponse {
  const { status, body } = response;
  if (status !== 101 && body instanceof Uint8Array) {
    measured.end(status, body.length);
    return response;
  }
  let sizeBytes = 0;
  const end = (): void => {
    signal?.removeEventListener('abort', end);
    measured.end(status, sizeBytes);
  };
  signal?.addEventListener('abort', end);
  if (signal?.aborted || (status === 101 && !signal)) end();
  if (body instanceof Uint8Array) return response;
  const count = (next: IteratorResult<Bytes>): IteratorResult<Bytes> => {
    if (next.done) end();
    else sizeBytes += next.value.length;
    return next;
  };
  const fail = (error: unknown): never => {
    end();
    throw error;
  };
  const counted = (): AsyncIterator<Bytes> => {
    const source = body[Symbol.asyncIterator]();
    return {
      next: (returned?: Bytes) => source.next(returned).then(count, fail),
      async return() {
        end();
        return (await source.return?.()) ?? { done: true, value: undefined };
      },
    };
  };
  return { ...response, body: { [Symbol.asyncIterator]: counted } };
}
