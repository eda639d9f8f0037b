import { readFileSync } from 'node:fs';
import { createHttpsTransport } from '@trireme/adapter-http';
import { createSystemTime } from '@trireme/adapter-system';
import { fromUtf8 } from '@trireme/base';
import { type ApiClient, createApiClient } from '@trireme/client';
import { readBody } from '@trireme/ports';
import { events } from '@trireme/schema/resources';
import { sleep } from '../load/window.ts';

/** A client for a kubeconfig that the product wrote. `server` replaces the address in the file. */
export function connectAdministrator(kubeconfigFile: string, server?: string): ApiClient {
  return createApiClient(transportOf(kubeconfigFile, server), { time: createSystemTime() });
}

/** Sends a request for each number below `count`, several at a time. */
export async function sendAll(
  count: number,
  send: (index: number) => Promise<unknown>,
  parallelRequests = 50,
): Promise<void> {
  let next = 0;
  const loop = async (): Promise<void> => {
    while (next < count) await send(next++);
  };
  await Promise.all(Array.from({ length: parallelRequests }, loop));
}

/** By kind, such as 'POST pods/binding 201'. */
export type RequestCounts = ReadonlyMap<string, number>;

/** The requests for resources that these API servers have answered, less those of `before`. */
export async function countRequests(servers: readonly ApiClient[], before?: RequestCounts): Promise<RequestCounts> {
  const counts = new Map([...(before ?? [])].map(([kind, count]) => [kind, -count]));
  for (const server of servers) {
    const { status, body } = await server.raw({ method: 'GET', path: '/metrics', headers: {} });
    const text = await readBody(body, Number.POSITIVE_INFINITY);
    if (status !== 200 || !text) throw new Error(`read /metrics: status ${status}`);
    for (const [, labels = '', count] of fromUtf8(text).matchAll(/^apiserver_request_total\{(.*)\} (\d+)$/gm)) {
      const label = (name: string): string => new RegExp(`\\b${name}="(.*?)"`).exec(labels)?.[1] ?? '';
      if (label('resource') === '') continue;
      const path = [label('resource'), label('subresource')].filter(Boolean).join('/');
      const kind = `${label('verb')} ${path} ${label('code')}`;
      counts.set(kind, (counts.get(kind) ?? 0) + Number(count));
    }
  }
  return counts;
}

/**
 * Events are written in the background, and belong to the cost of a workload. Waits until no further one comes, two minutes at most.
 * Returns when the last one was noticed, by `performance.now`.
 */
export async function untilEventsWritten(client: ApiClient): Promise<number> {
  let last = { written: -1, atMs: 0 };
  for (let look = 0; look < 240; look++) {
    const written = (await client.resource(events).list({ limit: 1 })).metadata.remainingItemCount ?? 0;
    if (written === last.written) break;
    last = { written, atMs: performance.now() };
    await sleep(500);
  }
  return last.atMs;
}

export const totalOf = (counts: RequestCounts): number => [...counts.values()].reduce((sum, count) => sum + count, 0);

/** The most frequent kinds, for the output during a run. */
export function describeRequests(counts: RequestCounts): string {
  const frequent = [...counts].filter(([, count]) => count > totalOf(counts) / 200).sort(([, a], [, b]) => b - a);
  return frequent.map(([kind, count]) => `${count} ${kind}`).join(', ');
}

function transportOf(kubeconfigFile: string, server: string | undefined) {
  const config = JSON.parse(readFileSync(kubeconfigFile, 'utf8')) as {
    readonly clusters: readonly [{ readonly cluster: Readonly<Record<string, string>> }];
    readonly users: readonly [{ readonly user: Readonly<Record<string, string>> }];
  };
  const [{ cluster }] = config.clusters;
  const [{ user }] = config.users;
  const decode = (text: string | undefined): string => Buffer.from(text ?? '', 'base64').toString();
  return createHttpsTransport({
    endpoints: [server ?? cluster.server ?? ''],
    http2: true,
    // A cluster in one process can be busy for seconds.
    ...{ connectTimeoutMs: 60_000, pingMs: 60_000 },
    tls: {
      ca: decode(cluster['certificate-authority-data']),
      cert: decode(user['client-certificate-data']),
      key: decode(user['client-key-data']),
    },
  });
}
