import { type JsonRequest, requestText } from '@trireme/client';
import type { HttpTransport } from '@trireme/ports';

/** How long the check waits for one answer. A missing answer fails a check, so the limit must suffice on a busy machine. */
export const timeoutMs = 30_000;

/** The answer with any status. Undefined if none comes. */
export function observe(transport: HttpTransport, request: JsonRequest) {
  const sent = { headers: { accept: '*/*' }, ...request, signal: AbortSignal.timeout(timeoutMs) };
  return requestText(transport, sent).catch(() => undefined);
}
