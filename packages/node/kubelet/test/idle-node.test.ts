import { createCluster } from '@trireme/cluster/node';
import { expect, it } from 'vitest';

it('lets an idle node write nothing but its lease', async () => {
  const written = new Set<string | undefined>();
  await using cluster = await createCluster({
    time: 'virtual',
    onRequest({ user, verb, objectRef }) {
      if (user.username === 'system:node:node-1' && verb !== 'get') written.add(objectRef?.resource);
    },
  });
  await cluster.sleep(5000);
  written.clear();
  await cluster.sleep(25_000);
  expect([...written]).toEqual(['leases']);
});
