import { createApiServer, createDirectTransport } from '@trireme/apiserver';
import { type ApiClient, createApiClient } from '@trireme/client';
import { builtinKinds } from '@trireme/kinds';
import { silentLogger } from '@trireme/ports';
import { builtinTypes } from '@trireme/schema';
import { nodes } from '@trireme/schema/resources';
import { createMemoryKv, createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { beforeEach, expect, it } from 'vitest';
import { nodeKeyAnnotation } from '../../admission/node-claim.ts';
import { claimNode } from './claim-node.ts';

let client: ApiClient;
const [first, second] = ['key-1', 'key-2'];
const claim = (nodeKey: string, hasCertificate = false, podCidr?: string) =>
  claimNode(client, { nodeName: 'n1', nodeKey, hasCertificate, podCidr, caMark: 'a' });
const keyOf = async () => (await client.resource(nodes).get({ name: 'n1' })).metadata.annotations?.[nodeKeyAnnotation];

beforeEach(async () => {
  const time = createVirtualTime();
  const world = { time, random: createSeededRandom(1), logger: silentLogger };
  const kv = createMemoryKv({ time });
  const server = createApiServer({ ...world, kv, kinds: builtinKinds, types: builtinTypes, auth: {} });
  await time.advanceUntil(() => server.ready(), 10_000, 'a ready server');
  const certificate = { commonName: 'system:apiserver', organizations: ['system:masters'], fingerprint: '' };
  client = createApiClient(createDirectTransport(server.handler, { address: '127.0.0.1', certificate }), { time });
});

it('a name belongs to the first machine that claims it, until its Node is deleted', async () => {
  await claim(first);
  await claim(first);
  await expect(claim(second)).rejects.toThrow('the name "n1" belongs to another machine');
  await client.resource(nodes).delete({ name: 'n1' });
  await claim(second);
  // The first machine has a certificate for the name, but no longer owns the name.
  await expect(claim(first, true)).rejects.toThrow('kubectl delete node n1');
});

it('an expired certificate serves only the machine that the Node still names', async () => {
  const expired = (nodeKey: string) =>
    claimNode(client, { nodeName: 'n1', nodeKey, hasCertificate: true, mustOwnName: true, caMark: 'a' });
  await expect(expired(first)).rejects.toThrow(/no longer the node n1.*trireme token/);
  await claim(first);
  await expired(first);
  await expect(expired(second)).rejects.toThrow('no longer the node n1');
});

it('one of two concurrent claims succeeds', async () => {
  const results = await Promise.allSettled([claim(first), claim(second)]);
  expect(results.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
});

it('the Node of an older cluster belongs to the machine with a certificate for it', async () => {
  await client.resource(nodes).create({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'n1', labels: { a: 'b' } } });
  await expect(claim(first)).rejects.toThrow('another machine');
  expect(await keyOf()).toBeUndefined();
  await claim(first, true);
  expect(await keyOf()).toBe(first);
  await expect(claim(second, true)).rejects.toThrow('another machine');
});

it('a new Node has the pod range that the machine chose', async () => {
  await claim(first, false, '10.244.7.0/24');
  expect((await client.resource(nodes).get({ name: 'n1' })).spec).toMatchObject({ podCIDR: '10.244.7.0/24' });
});
