import { StatusError } from '@trireme/api-machinery';
import { withTimeout } from '@trireme/async';
import type { JsonValue } from '@trireme/base';
import { requestJson } from '@trireme/client';
import type { Headers, HttpTransport, Time } from '@trireme/ports';

const timeoutMs = 5000;
const limitBytes = 32 << 20;

/** Reads a JSON document of another server. Undefined if it has none. Other errors leave out its answer, which clients must not see. */
export function readDocument(
  time: Time,
  transport: HttpTransport,
  path: string,
  headers: Headers = {},
): Promise<JsonValue | undefined> {
  const read = (signal: AbortSignal) => requestJson<JsonValue>(transport, { path, headers, signal, limitBytes });
  return withTimeout(time, timeoutMs, read, () => {
    throw new Error('context deadline exceeded');
  }).catch((error: unknown) => {
    if (!(error instanceof StatusError)) throw error;
    if (error.status.code !== 404) throw new Error(`bad status from ${path}: ${error.status.code}`);
    return undefined;
  });
}
