import { invariant, utf8 } from '@trireme/base';
import type { Suspension } from '@trireme/kubelet/host';
import { probe } from '@trireme/membership/node';
import { type CancelSignal, type HttpTransport, readBody, silentLogger, sleep, type Time } from '@trireme/ports';
import type { Pod } from '@trireme/schema/types/core/v1';
import { adminTransport } from '../admin-client.ts';
import { type ClusterSpec, presentNodes } from '../cluster-spec.ts';
import { startDnsRelay } from '../daemon/dns-relay.ts';
import { driverOf } from '../driver-of.ts';
import type { Home } from '../home.ts';
import { endAgents } from './end-processes.ts';

const apiTimeoutMs = 2000;
const renewMs = 10_000;

/**
 * Ends the agents and stops all pods, while the API, Services and DNS continue. The keeper must have ended. SIGINT ends the
 * waiting for pods.
 */
export async function suspendCluster(time: Time, home: Home, spec: ClusterSpec, limitMs: number): Promise<Suspension> {
  const driver = driverOf(home, spec);
  invariant(driver, 'only real nodes have pods to stop');
  const controller = new AbortController();
  const { signal } = controller;
  const abort = (): void => controller.abort();
  process.once('SIGINT', abort);
  // The relay has ended with the keeper.
  const relay = await startDnsRelay(spec, silentLogger);
  const api = adminTransport(home, spec.port);
  try {
    await endAgents(time, home);
    void renewLeases(time, api, spec, signal);
    const readPod = (namespace: string, name: string) =>
      probe<Pod>(api, `/api/v1/namespaces/${namespace}/pods/${name}`, apiTimeoutMs);
    return await driver.stopPods(time, spec.nodes, { limitMs, signal, readPod });
  } finally {
    abort();
    process.off('SIGINT', abort);
    await relay?.stop();
  }
}

/** Without heartbeats, the controllers would take slow pods out of their Services, or replace them. */
async function renewLeases(time: Time, api: HttpTransport, spec: ClusterSpec, signal: CancelSignal): Promise<void> {
  for (await sleep(time, renewMs, signal); !signal.aborted; await sleep(time, renewMs, signal)) {
    const renewTime = new Date(time.now()).toISOString().replace('Z', '000Z');
    const renewals = presentNodes(spec).map(async ({ name }) => {
      const response = await api.request({
        method: 'PATCH',
        path: `/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${name}`,
        headers: { 'content-type': 'application/merge-patch+json' },
        body: utf8(JSON.stringify({ spec: { renewTime } })),
        signal: AbortSignal.timeout(apiTimeoutMs),
      });
      await readBody(response.body, 1 << 20);
    });
    // Controllers cannot act without the API either.
    await Promise.allSettled(renewals);
  }
}
