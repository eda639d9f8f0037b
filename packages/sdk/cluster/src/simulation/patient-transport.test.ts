import { expect, it } from 'vitest';
import { createApiClient, type HttpTransport } from '../client.ts';
import { createCluster } from '../node/index.ts';
import { configmaps } from '../resources.ts';
import { breakConnection } from './faults/fault-effects.ts';
import { createPatientTransport } from './patient-transport.ts';

it('hides lost answers of creations and deletions', async () => {
  await using cluster = await createCluster({ time: 'virtual', nodes: 0 });
  let count = 0;
  const transport: HttpTransport = {
    request: (request) =>
      cluster.transport.request(request).then((answer) => (++count % 2 ? breakConnection() : answer)),
  };
  const maps = createApiClient(createPatientTransport({ ...cluster, transport }), cluster).resource(configmaps);
  const metadata = { name: 'a', namespace: 'default' };
  expect(await cluster.run(maps.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata }))).toMatchObject({ metadata });
  expect(await cluster.run(maps.delete(metadata))).toMatchObject({ status: 'Success' });
  await expect(cluster.run(maps.get(metadata))).rejects.toThrow('not found');
});
