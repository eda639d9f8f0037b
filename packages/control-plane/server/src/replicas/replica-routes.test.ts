import { fromUtf8, utf8 } from '@trireme/base';
import { createCluster } from '@trireme/cluster/node';
import type { MemberRequest } from '@trireme/membership/host';
import { replicasOf, replicatedDriver, withReplicas } from '@trireme/rules/volumes';
import { configmaps, persistentvolumes } from '@trireme/schema/resources';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { createReplicaArbiter } from './replica-arbiter.ts';
import { replicaRoutes } from './replica-routes.ts';

it('answers only the nodes of a volume, and lets one of two write alone', async () => {
  await using cluster = await createCluster({ time: 'virtual', nodes: 0, controllers: 'off' });
  const { client } = cluster;
  const copies = ['a', 'b'].map((node) => ({ node, id: 1 }));
  const record = { port: 17_000, serial: 1, revision: 0, phase: 'ready', copies, retired: [] } as const;
  const spec = {
    accessModes: ['ReadWriteOnce' as const],
    capacity: { storage: '1Gi' },
    csi: { driver: replicatedDriver, volumeHandle: 'v' },
  };
  const metadata = { name: 'v', labels: { [replicatedDriver]: 'true' } };
  await client
    .resource(persistentvolumes)
    .create(withReplicas({ apiVersion: 'v1', kind: 'PersistentVolume', metadata, spec }, record));
  const later = await client
    .resource(configmaps)
    .create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'default', name: 'later' } });
  const [, route] = replicaRoutes(
    createReplicaArbiter({ client, time: createVirtualTime(), random: createSeededRandom(1) }),
  );
  const ask = async (node: string, { group = 'system:nodes', condition = 'Unpaired', serial = 1 } = {}) => {
    const report = { id: 1, condition, isPrimary: false, needsMark: true };
    const body = utf8(
      JSON.stringify({ volume: 'v', known: { record: { ...record, serial }, secret: 'guessed' }, report }),
    );
    const peer = { certificate: { commonName: `system:node:${node}`, organizations: [group] } };
    const answer = await route?.answer({ peer, body, note: () => undefined } as unknown as MemberRequest);
    return answer?.status === 200 ? JSON.parse(fromUtf8(answer.body as never)) : answer?.status;
  };
  expect([
    await ask('a', { group: 'users' }),
    await ask('a', { condition: 'Fine' }),
    await ask('c', { serial: 9 }),
  ]).toEqual([403, 400, {}]);

  const answers = await Promise.all([ask('a'), ask('b')]);
  const stored = replicasOf(await client.resource(persistentvolumes).get({ name: 'v' }));
  expect(answers.map(({ mayWriteAlone }) => mayWriteAlone).sort()).toEqual([false, true]);
  expect(stored?.copies.map(({ outdatedSinceMs }) => outdatedSinceMs === undefined)).toEqual(
    answers.map(({ mayWriteAlone }) => mayWriteAlone),
  );
  // Only the revision of the whole store shows the leap of a restore.
  expect(stored?.revision).toBeGreaterThanOrEqual(Number(later.metadata.resourceVersion));
});
