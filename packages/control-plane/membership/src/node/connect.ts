import { createHttpsTransport } from '@trireme/adapter-http';
import { memberUrl } from '@trireme/adapter-system';
import { requestJson } from '@trireme/client';
import type { HttpTransport } from '@trireme/ports';
import type { ConnectToMembers } from '../host/ports.ts';

export const connectToMembers: ConnectToMembers = (addresses, credentials) =>
  createHttpsTransport({
    endpoints: addresses.map(memberUrl),
    ...(credentials ? { tls: { ca: credentials.caPem }, token: credentials.token } : { tls: { insecure: true } }),
  });

/** For a server that may be down. Undefined if no answer comes within `timeoutMs`, or if the answer is an error. */
export function probe<T>(transport: HttpTransport, path: string, timeoutMs: number): Promise<T | undefined> {
  return requestJson<T>(transport, { path, signal: AbortSignal.timeout(timeoutMs) }).catch(() => undefined);
}
