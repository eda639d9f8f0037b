import type { JsonObject } from '@trireme/base';
import { objectPath } from '@trireme/client';
import { createCluster, type SimulatedCluster } from '@trireme/cluster/node';
import { deployments } from '@trireme/schema/resources';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { returnFields } from '../src/host/index.ts';

let cluster: SimulatedCluster;
beforeAll(async () => {
  cluster = await createCluster({ time: 'virtual', nodes: 0 });
});
afterAll(() => cluster.stop());

const container = (fields: object) => ({
  template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'app', image: 'a', ...fields }] } },
});
const port = (containerPort: number) => container({ ports: [{ name: 'http', containerPort }] });
const probe = (handler: string) => container({ readinessProbe: { [handler]: { port: 80 } } });

/** The spec that the owner applies, the repair, the owner's next spec, and what is left of the repair then. */
it.each<[string, object, object, object, object?]>([
  ['changed', container({}), container({ image: 'b' }), container({ image: 'c' })],
  ['scaled', { replicas: 1 }, { replicas: 2 }, { replicas: 3 }],
  ['added', {}, { minReadySeconds: 2, replicas: 2 }, { minReadySeconds: 3 }, { replicas: 2 }],
  ['dropped', { replicas: 2 }, { replicas: 3 }, {}, { replicas: 1 }],
  ['port', port(80), port(81), port(82)],
  ['probe', probe('httpGet'), probe('tcpSocket'), probe('httpGet')],
  [
    'type',
    { strategy: { type: 'Recreate' } },
    { strategy: { type: 'RollingUpdate' } },
    { strategy: { type: 'Recreate' } },
  ],
])('lets the owner apply after a repair: %s', async (name, first, repair, next, left = {}) => {
  const [client, metadata] = [cluster.client.resource(deployments), { namespace: 'default', name }];
  const apply = (fields: object) => {
    const spec = { selector: { matchLabels: { app: 'web' } }, ...container({}), ...fields };
    const body = { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec };
    return client.patch(metadata, { type: 'apply', body }, { fieldManager: 'helm' });
  };
  const former = await apply(first);
  const options = { fieldManager: 'trireme-dashboard', ...(name === 'scaled' && { subresource: 'scale' }) };
  await client.patch(metadata, { type: 'merge', body: { spec: repair as JsonObject } }, options);
  await cluster.run(returnFields(cluster.transport, objectPath(deployments, metadata), former));
  expect((await apply(next)).spec).toMatchObject({ ...next, ...left });
});
