import { createCluster } from '@trireme/cluster/node';
import { services } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';

it('Services that are created together get different addresses of a pool', async () => {
  await using cluster = await createCluster({ time: 'virtual', loadBalancerAddresses: ['10.1.0.1-10.1.0.5'] });
  const api = cluster.client.resource(services);
  const create = (name: string): Promise<Service> => {
    const metadata = { name, namespace: 'default' };
    const spec = { type: 'LoadBalancer', ports: [{ port: 80 }] } as const;
    return api.create({ apiVersion: 'v1', kind: 'Service', metadata, spec });
  };
  const addressOf = (name: string): Promise<string> =>
    cluster.waitFor(`an address for ${name}`, async () => {
      const { status } = await api.get({ name, namespace: 'default' });
      return status?.loadBalancer?.ingress?.[0]?.ip;
    });
  // Creation times have whole seconds, so their order is not that of the names.
  const names = ['e', 'a', 'd', 'b', 'c'];
  await cluster.run(Promise.all(names.map(create)));
  const addresses = [];
  for (const name of names) addresses.push(await addressOf(name));
  expect(addresses.toSorted()).toEqual([1, 2, 3, 4, 5].map((last) => `10.1.0.${last}`));

  await create('f');
  await api.delete({ name: 'a', namespace: 'default' });
  expect(await addressOf('f')).toBe(addresses[1]);
});
