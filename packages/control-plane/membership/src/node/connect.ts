import { createHttpsTransport } from '@trireme/adapter-http';
import { memberUrl } from '@trireme/adapter-system';
import { fromUtf8 } from '@trireme/base';
import { type HttpTransport, readBody } from '@trireme/ports';
import type { ConnectToMembers } from '../host/ports.ts';

export const connectToMembers: ConnectToMembers = (addresses, credentials) =>
  createHttpsTransport({
    endpoints: addresses.map(memberUrl),
    ...(credentials ? { tls: { ca: credentials.caPem }, token: credentials.token } : { tls: { insecure: true } }),
  });

/** GETs JSON. Undefined if no answer comes within `timeoutMs`, or if the answer is an error. */
export async function getJson<T>(transport: HttpTransport, path: string, timeoutMs: number): Promise<T | undefined> {
  try {
    const response = await transport.request({
      method: 'GET',
      path,
      headers: { accept: 'application/json' },
      signal: AbortSignal.timeout(timeoutMs),
    });
    const body = await readBody(response.body, 64 * 1024 * 1024);
    if (response.status !== 200 || !body) return undefined;
    return JSON.parse(fromUtf8(body)) as T;
  } catch {
    return undefined;
  }
}
