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
    const usual = await messagesIn(10_000);
    expect(await messagesIn(10_000)).toBeLessThan(usual / 2);
    const old = cluster.leader();
    fault();
    await cluster.sleep(3000);
    expect(cluster.members.filter((member) => member !== old && member.isLeader())).toHaveLength(1);
  }
});
