import { readContext, readKubeconfig } from '@trireme/adapter-credentials';
import { createHttpsTransport } from '@trireme/adapter-http';
import { createSystemTime } from '@trireme/adapter-system';
import { CodedError, messageOf } from '@trireme/base';
import { isRefusal, type JsonRequest, requestJson } from '@trireme/client';
import { readMemberRecord } from '@trireme/membership/node';
import { type HttpTransport, sleep } from '@trireme/ports';
import { adminTransport } from './admin-client.ts';
import { connectContext, memberConnectTimeoutMs } from './connect-cluster.ts';
import type { Cluster } from './find-cluster.ts';
import { homeOf } from './home.ts';

const patienceMs = 15_000;
const retryMs = 300;

/**
 * Asks a member's own API as an administrator. Waits some seconds for a cluster that is starting. `port` chooses a member of a
 * cluster of `up`.
 */
export async function askMember<Answer>(cluster: Cluster, request: JsonRequest, port?: number): Promise<Answer> {
  const time = createSystemTime();
  const deadlineMs = time.monotonic() + patienceMs;
  const transport = transportTo(cluster, port);
  try {
    for (;;) {
      try {
        return await requestJson<Answer>(transport, { ...request, signal: AbortSignal.timeout(patienceMs) });
      } catch (error) {
        if (isRefusal(error)) throw error;
        if (time.monotonic() > deadlineMs) {
          const why = `${request.what}: no member of ${cluster.clusterName} is ready (${messageOf(error)})`;
          throw new CodedError('not-ready', `${why}. See ./trireme status, or the log of the server`);
        }
        await sleep(time, retryMs);
      }
    }
  } finally {
    await transport.close?.();
  }
}

/** An administrator's connection. The caller closes it. */
export function transportTo(cluster: Cluster, port?: number): HttpTransport {
  if (cluster.by === 'up') return adminTransport(homeOf(cluster.clusterName), port ?? cluster.spec.port);
  if (cluster.by === 'kubeconfig') return connectContext(cluster.kubeconfig, cluster.clusterName).transport;
  const { server, ...tls } = readKubeconfig(cluster.adminKubeconfig, cluster.clusterName);
  // The kubeconfig may name the virtual address, which no machine has while there is no majority.
  const isVirtual = readMemberRecord(cluster.dataDir)?.network.virtualAddress !== undefined;
  if (!isVirtual) return createHttpsTransport({ endpoints: [server], tls });
  const endpoints = [server, `https://127.0.0.1:${new URL(server).port || 443}`];
  return createHttpsTransport({ endpoints, tls, connectTimeoutMs: memberConnectTimeoutMs });
}

/** As `transportTo`, but to the first of the members at `urls` that answers. */
export function transportToMembers(
  cluster: Cluster,
  urls: readonly string[],
  connectTimeoutMs = memberConnectTimeoutMs,
): HttpTransport {
  if (cluster.by === 'kubeconfig')
    return connectContext(cluster.kubeconfig, cluster.clusterName, urls, connectTimeoutMs).transport;
  const { server: _, ...tls } = readKubeconfig(cluster.adminKubeconfig, cluster.clusterName);
  return createHttpsTransport({ endpoints: urls, tls, connectTimeoutMs });
}

/** The URL of the API in the cluster's kubeconfig. */
export function serverOf(cluster: Cluster): string {
  if (cluster.by === 'kubeconfig') return readContext(cluster.kubeconfig, cluster.clusterName).url;
  return readKubeconfig(cluster.adminKubeconfig, cluster.clusterName).server;
}
