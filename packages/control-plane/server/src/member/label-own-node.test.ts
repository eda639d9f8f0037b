import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createFakeApi } from '@trireme/client/testing';
import { silentLogger } from '@trireme/ports';
import { nodes } from '@trireme/schema/resources';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { labelOwnNode, nodesIn } from './label-own-node.ts';

const label = 'node-role.kubernetes.io/control-plane';

it('labels only the nodes that have joined this cluster from this machine', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-label-'));
  const ending = new AbortController();
  onTestFinished(() => {
    ending.abort();
    rmSync(directory, { recursive: true });
  });
  for (const [name, caPem] of Object.entries({ gone: 'ours', own: 'old ours', kubeadm: 'ours', namesake: 'theirs' })) {
    mkdirSync(join(directory, 'nodes', name), { recursive: true });
    writeFileSync(join(directory, 'nodes', name, 'node.json'), JSON.stringify({ caPem }));
  }
  const world = { time: createVirtualTime(), random: createSeededRandom(1), logger: silentLogger };
  const client = createFakeApi(world);
  void labelOwnNode({ ...world, client, ownNodes: () => nodesIn(directory, 'ours') }, ending.signal);
  for (const [name, labels] of Object.entries({ own: {}, kubeadm: { [label]: '' }, namesake: {}, far: {} }))
    await client.resource(nodes).create({ apiVersion: 'v1', kind: 'Node', metadata: { name, labels } });
  await world.time.advance(30_000);
  const { items } = await client.resource(nodes).list();
  expect(Object.fromEntries(items.map(({ metadata }) => [metadata.name, metadata.labels?.[label]]))).toEqual({
    own: 'true',
    kubeadm: '',
  });
});
