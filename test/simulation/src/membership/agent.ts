import { isRefusal, requestJson } from '@trireme/client';
import { type AgentJoinAnswer, joinPaths, renewPath } from '@trireme/membership';
import { followMembers, join } from '@trireme/membership/host';
import { sleep } from '@trireme/ports';
import { type Cluster, printJoinLine } from './operator.ts';
import { connectFrom } from './server.ts';

export const agentAddress = '10.0.0.100';

/** A node, for which rotations of the CAs wait. It joins with a token, and renews its certificates when the CAs change. */
export async function runAgent(cluster: Cluster): Promise<void> {
  const { world } = cluster;
  const { loop: time, pki } = world;
  const logger = world.logger.with({ on: 'node' });
  const host = { address: agentAddress, time, isAlive: () => true };
  const { key, request } = pki.createRequest();
  const body = {
    nodeName: 'node',
    addresses: [agentAddress],
    kubeletClient: request,
    kubeletServing: request,
    proxyClient: request,
  };
  const joinWithToken = async (): Promise<AgentJoinAnswer> => {
    for (;;) {
      const options = { ...(await printJoinLine(cluster, 'agent')), path: joinPaths.agent, body, timeoutMs: 3000 };
      const answer = await join<AgentJoinAnswer>({ time, logger, connect: connectFrom(world, host) }, options).catch(
        () => undefined,
      );
      if (answer) return answer;
      await sleep(time, 1000);
    }
  };
  let own = await joinWithToken();
  let { trustId } = own;
  const addresses = () => cluster.checks.members().map(({ process }) => process.address);
  const transport = world.network.connect(host, addresses, () => ({ ca: own.caPem, cert: own.kubeletClient, key }));
  void followMembers(
    { transport, time, logger },
    own.endpoints,
    () => undefined,
    new AbortController().signal,
    (answer) => {
      trustId = answer.trustId ?? trustId;
    },
  );
  for (;;) {
    await sleep(time, 2000);
    const server = cluster.checks.members()[0];
    const isRefused =
      server && typeof pki.verify({ cert: own.kubeletClient, key }, server.apiTls().clientCa, time.now()) === 'string';
    try {
      if (isRefused) {
        world.note('nodes that needed a new token');
        own = await joinWithToken();
      } else if (trustId !== own.trustId) {
        own = await requestJson<AgentJoinAnswer>(transport, { what: 'renew', method: 'POST', path: renewPath, body });
        world.note('renewals of the node');
      }
      trustId = own.trustId;
    } catch (error) {
      if (isRefusal(error)) world.note('refused renewals');
    }
  }
}
