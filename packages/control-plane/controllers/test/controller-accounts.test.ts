import { createCluster } from '@trireme/cluster/node';
import { clusterroles, roles } from '@trireme/schema/resources';
import { expect, it } from 'vitest';
import { accountOf, createControllers } from '../src/index.ts';

it('each controller has an account with a role', async () => {
  await using cluster = await createCluster({ nodes: 1, time: 'virtual' });
  const { items } = await cluster.client.resource(clusterroles).listAll();
  const namespaced = await cluster.client.resource(roles).listAll();
  const names = [...items, ...namespaced.items].map(({ metadata }) => metadata.name);
  const controllers = createControllers({ rootCa: '', nodeIpam: { clusterCidrs: ['10.0.0.0/16'], reservedCidrs: [] } });
  const without = controllers.filter((each) => !names.includes(`system:controller:${accountOf(each)}`));
  // As in upstream, the controller that issues tokens has the rights of the controller manager itself.
  expect(without.map(({ name }) => name)).toEqual(['tokens']);
});
