import { createDiscovery } from '@trireme/client';
import { createCluster, type SimulatedCluster } from '@trireme/cluster/node';
import { configmaps, deployments } from '@trireme/cluster/resources';
import type { ApiObject } from '@trireme/schema';
import { createVirtualTime } from '@trireme/testkit';
import { demoImages, registry } from './demo-images.ts';
import { firstObjects, refunds } from './demo-objects.ts';
import { administrator, clientOf, type ServedCluster, serveCluster } from './served-cluster.ts';

export interface Demo extends ServedCluster {
  readonly cluster: SimulatedCluster;
}

/** Creates objects as a user. */
export async function createAs(cluster: SimulatedCluster, name: string, objects: readonly object[]): Promise<void> {
  const client = clientOf(cluster, administrator(name));
  const served = await createDiscovery(client).read();
  for (const object of objects as readonly ApiObject[]) {
    const { ref } = served.find((each) => each.ref.kind === object.kind) ?? {};
    if (!ref) throw new Error(`create ${object.kind}: the cluster does not serve that kind`);
    await client.resource(ref).create(object, { fieldManager: 'kubectl-create' });
  }
}

/** The changes of the story, each with the share of the history that passes before it. */
function storyOf(cluster: SimulatedCluster): readonly (readonly [share: number, act: () => Promise<unknown>])[] {
  const as = (name: string) => clientOf(cluster, administrator(name));
  const change = (user: string, namespace: string, name: string, spec: object) => () =>
    as(user)
      .resource(deployments)
      .patch(
        { namespace, name },
        { type: 'strategic', body: { spec } as never },
        { fieldManager: user === 'deploy-bot' ? 'helm' : 'kubectl-edit' },
      );
  const container = (name: string, fields: object) => ({ template: { spec: { containers: [{ name, ...fields }] } } });
  const settings = { type: 'merge', body: { data: { FREE_SHIPPING_FROM: '35' } } } as const;
  return [
    [0, () => createAs(cluster, 'deploy-bot', firstObjects)],
    [0.2, change('payments-admin', 'payments', 'ledger', { replicas: 3 })],
    [
      0.16,
      change('deploy-bot', 'shop', 'storefront', container('storefront', { image: `${registry}/storefront:3.2.0` })),
    ],
    [
      0.16,
      () => as('shop-admin').resource(configmaps).patch({ namespace: 'shop', name: 'checkout-settings' }, settings),
    ],
    [0.1, change('shop-admin', 'shop', 'storefront', { replicas: 5 })],
    [0.14, () => as('shop-admin').resource(deployments).delete({ namespace: 'shop', name: 'coupons' })],
    [0.1, () => createAs(cluster, 'payments-admin', refunds)],
    [
      0.09,
      change(
        'deploy-bot',
        'shop',
        'checkout',
        container('checkout', { image: `${registry}/checkout:2.5.0`, resources: { limits: { memory: '128Mi' } } }),
      ),
    ],
  ];
}

/** A shop with a past of about `historyMs` that ends now: a deleted Deployment, a missing Secret, and a broken rollout. */
export async function startDemo(app: string, historyMs: number): Promise<Demo> {
  const troubleMs = Math.max(150_000, Math.min(historyMs * 0.05, 480_000));
  const time = createVirtualTime(Date.now() - historyMs * 0.95 - troubleMs);
  const cluster = await createCluster({
    nodes: 3,
    time,
    images: demoImages(time),
    capacity: { cpus: 4, memoryBytes: 8 * 2 ** 30 },
  });
  for (const [share, act] of storyOf(cluster)) {
    await cluster.sleep(Math.round(share * historyMs));
    await cluster.run(act());
  }
  await cluster.sleep(troubleMs);
  return { cluster, ...(await serveCluster(cluster, time, app)) };
}

/** A new cluster without workloads. */
export async function startEmpty(app: string, gatewayApi: 'on' | 'off' = 'off'): Promise<Demo> {
  const time = createVirtualTime(Date.now());
  const cluster = await createCluster({ time, gatewayApi, images: demoImages(time) });
  return { cluster, ...(await serveCluster(cluster, time, app)) };
}
