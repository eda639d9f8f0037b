import { type ClusterMember, createCluster } from '@trireme/cluster/node';
import { expect, it } from 'vitest';

it('a member stays ready during an election, and is not ready once it has lost its majority', async () => {
  await using cluster = await createCluster({ members: 3, nodes: 0, time: 'virtual' });
  const readiness = async (member: ClusterMember): Promise<number> => {
    let status: number | undefined;
    const answer = member.handler({ method: 'GET', path: '/readyz', headers: {} }, { address: 'balancer' });
    void answer.then((response) => {
      status = response.status;
    });
    return await cluster.waitFor('the answer', () => status);
  };
  const leader = cluster.members.find((member) => member.isLeader());
  const [one, other] = cluster.members.filter((member) => member !== leader) as [ClusterMember, ClusterMember];
  leader?.kill();
  expect(await readiness(one)).toBe(200);
  other.kill();
  expect(await readiness(one)).toBe(500);
});
