import { createApiServer, createDirectTransport } from '@trireme/apiserver';
import { type ApiClient, createApiClient } from '@trireme/client';
import { builtinKinds } from '@trireme/kinds';
import { type StoreMemberInfo, silentLogger } from '@trireme/ports';
import { builtinTypes } from '@trireme/schema';
import { nodes } from '@trireme/schema/resources';
import { createMemoryKv, createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { nodeKeyAnnotation } from '../../admission/node-claim.ts';
import { membersPath, nodesPath } from '../../messages.ts';
import { followRemovedMachines, machineGroup, type RemovedMachines } from '../machines/removed-machines.ts';
import { answerMachineRequest } from './machine-routes.ts';

const [machine, other] = ['a'.repeat(16), 'b'.repeat(16)];
let client: ApiClient;
let removed: RemovedMachines;
let members: StoreMemberInfo[];

beforeEach(async () => {
  const time = createVirtualTime();
  const world = { time, random: createSeededRandom(1), logger: silentLogger };
  const kv = createMemoryKv({ time });
  const server = createApiServer({ ...world, kv, kinds: builtinKinds, types: builtinTypes, auth: {} });
  await time.advanceUntil(() => server.ready(), 10_000, 'a ready server');
  const certificate = { commonName: 'system:apiserver', organizations: ['system:masters'], fingerprint: '' };
  client = createApiClient(createDirectTransport(server.handler, { address: '127.0.0.1', certificate }), { time });
  const stopping = new AbortController();
  onTestFinished(() => stopping.abort());
  removed = followRemovedMachines({ kv, time, logger: silentLogger }, stopping.signal);
  const info = { peerUrls: [], clientUrls: [], isLearner: false };
  members = [1n, 2n, 3n].map((id) => ({ id, name: `m${id}`, ...info }));
});

const ask = async (method: string, path: string): Promise<number> => {
  const store = {
    id: 1n,
    members: async () => members,
    snapshot: () => Promise.reject(new Error('not asked here')),
    async removeMember(id: bigint) {
      members = members.filter((each) => each.id !== id);
    },
  };
  return (await answerMachineRequest({ client, store, removed }, { method, path, headers: {} })).status;
};
const refuses = (commonName: string, ...organizations: string[]): boolean =>
  removed.refuses({ commonName, organizations, fingerprint: '' });

it('removes a node, and refuses all certificates of its machine', async () => {
  const metadata = { name: 'n1', annotations: { [nodeKeyAnnotation]: machine.repeat(4) } };
  await client.resource(nodes).create({ apiVersion: 'v1', kind: 'Node', metadata });
  expect([await ask('DELETE', `${nodesPath}/n1`), await ask('DELETE', `${nodesPath}/n1`)]).toEqual([200, 404]);
  await expect(client.resource(nodes).get({ name: 'n1' })).rejects.toThrow('not found');
  expect(refuses('system:node:n1', 'system:nodes', machineGroup(machine))).toBe(true);
  expect(refuses('system:kube-proxy', machineGroup(machine))).toBe(true);
  // Certificates of older versions do not name the machine.
  expect(refuses('system:node:n1', 'system:nodes')).toBe(true);
  // Another machine that gets the name.
  expect(refuses('system:node:n1', 'system:nodes', machineGroup(other))).toBe(false);
  expect(refuses('kubernetes-admin', 'system:masters')).toBe(false);
});

it('refuses the removed node of another kubelet, which would otherwise register again', async () => {
  await client.resource(nodes).create({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'n2' } });
  await ask('DELETE', `${nodesPath}/n2`);
  expect(['n1', 'n2'].map((name) => refuses(`system:node:${name}`, 'system:nodes'))).toEqual([false, true]);
});

it('removes a member by name or id, but not itself and not the last one', async () => {
  expect(await ask('DELETE', `${membersPath}/m1`)).toBe(409);
  expect([await ask('DELETE', `${membersPath}/m2`), await ask('DELETE', `${membersPath}/m2`)]).toEqual([200, 404]);
  expect(await ask('DELETE', `${membersPath}/3`)).toBe(200);
  expect(members.map(({ name }) => name)).toEqual(['m1']);
  expect(await ask('DELETE', `${membersPath}/m1`)).toBe(409);
});
