import { createHttpsTransport } from '@trireme/adapter-http';
import { clockOffsetOfDate, httpsUrl } from '@trireme/adapter-system';
import { livingMembers } from '@trireme/apiserver';
import { type Clock, type Kv, readBody } from '@trireme/ports';

/** A scrape waits this long for the store and for other members. */
export const probeTimeoutMs = 1000;

export interface ProbedMember {
  readonly name: string | undefined;
  readonly url: string;
  /** The member's clock minus this one's. Undefined if it does not answer. */
  readonly clockOffsetMs: number | undefined;
}

/** Asks the API of all other members for the time. Needs no majority. */
export async function probeMembers(
  { time, kv, caPem }: { readonly time: Clock; readonly kv: Kv; readonly caPem: string },
  ownName: string,
): Promise<readonly ProbedMember[]> {
  const read = { serializable: true, signal: AbortSignal.timeout(probeTimeoutMs) };
  const members = await livingMembers(kv, read).catch(() => []);
  return Promise.all(
    members.map(async ({ name, ip, port }) => {
      const url = httpsUrl({ host: ip, port });
      return { name, url, clockOffsetMs: name === ownName ? 0 : await askTime(time, url, caPem) };
    }),
  );
}

async function askTime(time: Clock, url: string, ca: string): Promise<number | undefined> {
  const transport = createHttpsTransport({ endpoints: [url], tls: { ca } });
  try {
    const sentMs = time.now();
    const signal = AbortSignal.timeout(probeTimeoutMs);
    const { headers, body } = await transport.request({ method: 'GET', path: '/livez/ping', headers: {}, signal });
    const offsetMs = clockOffsetOfDate(headers.date, { sentMs, receivedMs: time.now() });
    await readBody(body, 4096);
    return offsetMs;
  } catch {
    return undefined;
  } finally {
    await transport.close?.();
  }
}
