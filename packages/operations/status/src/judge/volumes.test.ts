import { utf8 } from '@trireme/base';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { askNodes } from '../ask-nodes.ts';
import { claimStatusesOf } from '../claim-status.ts';
import type { ClusterFacts } from '../cluster-status.ts';
import { judge } from './judge.ts';
import { checkVolumes } from './volumes.ts';

function factsOf(node: string, report?: string): ClusterFacts {
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }] as const;
  const annotations = {
    'pv.kubernetes.io/provisioned-by': 'trireme.dev/local-path',
    ...(report && { 'trireme.dev/volume-report': report }),
  };
  const volume: PersistentVolume = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'pvc-1', annotations },
    spec: {
      claimRef: { namespace: 'shop', name: 'db' },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
    status: { phase: 'Bound' },
  };
  const claims = claimStatusesOf([volume], () => undefined);
  return { claims, nodes: [{ name: 'm1', ready: true }], members: [], processes: [] } as unknown as ClusterFacts;
}

const reportOf = (reason: string): string =>
  JSON.stringify({ reason, message: 'The cause.', remedy: 'Run: trireme volume' });

it.each([
  [
    'm1',
    reportOf('Missing'),
    'shop/db does not have its data, so no pod starts on it. The cause. Run: ./trireme volume',
  ],
  ['m1', reportOf('Restored'), 'shop/db has lost data. The cause.'],
  ['m1', '{', 'cannot be read'],
  ['m2', undefined, 'shop/db is on m2, which is no node of the cluster'],
])('warns for a volume on %s with the report %s', (node, report, text) => {
  const finding = { level: 'warning', topic: 'claim', message: expect.stringContaining(text) };
  expect(judge(factsOf(node, report), 0).findings).toContainEqual(finding);
});

it('has no finding for a volume with its data', () => {
  expect(checkVolumes(factsOf('m1'), 0)).toEqual([]);
});

const held = {
  metadata: { name: 'pvc-1' },
  spec: { claimRef: { namespace: 'shop', name: 'Lost', uid: 'volume-move-1' } },
};

it.each([
  ['has lost its PersistentVolume pvc-1', []],
  ['is being moved', [held]],
])('says that a claim in the phase Lost %s', async (text, volumes) => {
  const claims = ['Lost', 'Bound'].map((phase) => ({
    metadata: { namespace: 'shop', name: phase },
    spec: { volumeName: 'pvc-1' },
    status: { phase },
  }));
  const asked = await askNodes({
    request: async ({ path }) => ({
      status: 200,
      headers: {},
      body: utf8(JSON.stringify({ items: path.endsWith('claims') ? claims : path.endsWith('volumes') ? volumes : [] })),
    }),
  });
  expect(judge({ ...factsOf('m1'), ...asked }, 0).findings.filter(({ topic }) => topic === 'claim')).toMatchObject([
    { level: 'warning', message: expect.stringContaining(`shop/Lost ${text}`) },
  ]);
});
