import { fromUtf8 } from '@trireme/base';
import { createCluster } from '@trireme/cluster/node';
import { readBody } from '@trireme/ports';
import { expect, it } from 'vitest';

it('/metrics of a member shows its apiserver, controllers and leases, also after a restart', async () => {
  await using cluster = await createCluster({ nodes: 1, time: 'virtual' });
  const read = async (): Promise<string> => {
    const { body } = await cluster.client.raw({ method: 'GET', path: '/metrics', headers: {} });
    return fromUtf8((await readBody(body, 1 << 24)) ?? new Uint8Array());
  };
  const isLeader = /leader_election_master_status\{name="kube-controller-manager"\} 1/;
  for (const family of ['apiserver_request_total', 'workqueue_adds_total']) expect(await read()).toContain(family);
  expect(await read()).toMatch(isLeader);
  await cluster.members[0]?.restart();
  await cluster.waitFor('the lease', async () => isLeader.test(await read()), { timeoutMs: 60_000 });
});
