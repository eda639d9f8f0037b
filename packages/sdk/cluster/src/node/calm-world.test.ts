import { leases } from '@trireme/schema/resources';
import { expect, it } from 'vitest';
import { createCluster } from './create-cluster.ts';

it('sends few heartbeats while nothing fails, and fails over as fast as ever', async () => {
  await using cluster = await createCluster({ members: 3, nodes: 0, controllers: 'off', time: 'virtual', seed: 3 });
  const messagesIn = async (ms: number): Promise<number> => {
    const before = cluster.network.delivered;
    await cluster.sleep(ms);
    return cluster.network.delivered - before;
  };
  const idOfLeader = (): bigint => BigInt(cluster.members.findIndex((member) => member.isLeader()) + 1);
  const faults = [
    () => cluster.network.partition([1n, 2n, 3n].filter((id) => id !== idOfLeader())),
    () => cluster.leader()?.kill(),
  ];
  for (const fault of faults) {
    cluster.network.heal();
    const usual = await messagesIn(30_000);
    expect(await messagesIn(30_000)).toBeLessThan(usual / 4);
    const old = cluster.leader();
    fault();
    await cluster.sleep(3000);
    expect(cluster.members.filter((member) => member !== old && member.isLeader())).toHaveLength(1);
  }
});

it('renews the Lease of the scheduler seldom but in time, and replaces a lost holder as fast as ever', async () => {
  await using cluster = await createCluster({ members: 3, nodes: 0, time: 'virtual', seed: 4 });
  const holders = () => cluster.members.filter(({ leads }) => leads.scheduler);
  await cluster.sleep(40_000);
  const [first] = holders();
  const renewals = new Set<number>();
  for (let second = 0; second < 120; second++) {
    await cluster.sleep(1000);
    const { spec } = await cluster.client.resource(leases).get({ name: 'kube-scheduler', namespace: 'kube-system' });
    const renewedMs = Date.parse(spec.renewTime ?? '');
    renewals.add(renewedMs);
    expect(cluster.time.now() - renewedMs).toBeLessThan(15_000);
    expect(holders()).toEqual([first]);
  }
  expect(renewals.size).toBeLessThan(15);
  first?.kill();
  await cluster.sleep(12_000);
  expect(holders()).toHaveLength(0);
  await cluster.sleep(13_000);
  expect(holders()).toHaveLength(1);
});
