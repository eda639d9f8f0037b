import { offeringNode } from '@trireme/rules/testing';
import { type Replica, type Replicas, replicasOf, replicatedDriver, withReplicas } from '@trireme/rules/volumes';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { planForce } from './force-copy.ts';
import { newDirectoryVolume } from './move/move-objects.ts';
import type { Move } from './move/move-record.ts';
import { nextCopyStep } from './move/next-copy-step.ts';
import { nextStep } from './move/next-step.ts';
import { planMove, type StartFacts } from './move/plan-move.ts';

const apiVersion = 'v1';
const namespace = 'shop';
const nodes = ['a', 'b', 'c', 'off'].map((name) => offeringNode(name, name === 'off' ? 'Unknown' : 'True'));

function copy(
  node: string,
  condition: NonNullable<Replica['state']>['condition'],
  is?: 'outdated' | 'primary',
): Replica {
  return {
    node,
    id: 1,
    state: { condition, isPrimary: is === 'primary' },
    outdatedSinceMs: is === 'outdated' ? 0 : undefined,
  };
}

/** The replicated claims `data` and `logs`. */
function factsWith(copies: readonly Replica[], more: Partial<Replicas> = {}): StartFacts {
  const record: Replicas = { port: 17_000, serial: 1, revision: 1, phase: 'ready', copies, retired: [], ...more };
  const names = ['data', 'logs'];
  const claims = names.map(
    (name): PersistentVolumeClaim => ({
      apiVersion,
      kind: 'PersistentVolumeClaim',
      metadata: { namespace, name, uid: name },
      spec: { volumeName: name },
    }),
  );
  const volumes = names.map((name) => {
    const spec = { csi: { driver: replicatedDriver, volumeHandle: name }, claimRef: { namespace, name, uid: name } };
    return withReplicas({ apiVersion, kind: 'PersistentVolume', metadata: { name }, spec }, record);
  });
  const standard = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'standard' },
    provisioner: 'trireme.dev/local-path',
  } as const;
  return { claims, volumes, nodes, classes: [standard], pods: [], quotas: [], workloads: [] };
}

function outcomeOf(plan: () => unknown): string {
  try {
    return JSON.stringify(plan()) ?? 'done';
  } catch (error) {
    return `${error}`;
  }
}

const lost = copy('off', 'Unpaired', 'primary');
const pair = [copy('a', 'Paired', 'primary'), copy('b', 'Paired')];

it.each([
  [
    'since 1970-01-01T00:00:00Z will be lost. They are only on off',
    factsWith([lost, copy('b', 'Unconfirmed', 'outdated')]),
  ],
  ['unknown whether and since when off has written', factsWith([lost, copy('b', 'Unconfirmed')])],
  ['The cluster was restored', factsWith([lost, copy('b', 'Unpaired')], { confirmedBy: ['b'] })],
  ['The copy on off will be deleted', factsWith([lost], { retired: [copy('b', 'Starting', 'outdated')] })],
  ['may be incomplete', factsWith([lost], { retired: [copy('b', 'Starting', 'outdated')] })],
  ['the copy is incomplete', factsWith([lost, copy('b', 'Incomplete', 'outdated')])],
  ['the copy is missing', factsWith([lost, copy('b', 'Missing', 'outdated')])],
  ['has not reported', factsWith([lost, { node: 'b', id: 1 }])],
  ['the copy on a is good', factsWith([copy('a', 'Unpaired'), copy('b', 'Unconfirmed', 'outdated')])],
  ['the copy on a is starting', factsWith([copy('a', 'Starting'), copy('b', 'Unconfirmed', 'outdated')])],
  ['that node has no copy', factsWith([lost])],
])('force says: %s', (text, facts) => {
  expect(outcomeOf(() => planForce(facts, { namespace, name: 'data', node: 'b' }).losses)).toContain(text);
});

it.each([
  ['{"from":"b","to":"c"}', pair, 'c', undefined],
  ['{"from":"off","to":"c"}', [copy('off', 'Paired'), copy('b', 'Unpaired')], 'c', undefined],
  ['on a is in use', pair, 'c', 'a'],
  ['would keep no good copy', [lost, copy('b', 'Unpaired')], 'c', 'b'],
  ['off cannot take a copy: not ready', pair, 'off', undefined],
  ['two good copies', [copy('a', 'Unpaired'), copy('c', 'Incomplete', 'outdated')], 'c', 'b'],
  ['done', pair, 'b', undefined],
])('the move of a copy: %s', (text, copies, to, from) => {
  const plan = () => {
    const step = nextCopyStep({ name: 'data', to, from }, factsWith(copies), 0);
    const [action] = step?.actions ?? [];
    return action?.type === 'update' ? replicasOf(action.object as PersistentVolume)?.move : step?.waitsFor;
  };
  expect(outcomeOf(plan)).toContain(text);
});

function usedBy(kind: string | undefined, claims = ['data'], nodeSelector = {}): { pods: Pod[] } {
  const ownerReferences = kind ? [{ apiVersion, kind, name: 'db', uid: 'db', controller: true }] : [];
  const volumes = claims.map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  const spec = { nodeName: 'a', containers: [], volumes, nodeSelector };
  return { pods: [{ apiVersion, kind: 'Pod', metadata: { name: 'db', ownerReferences }, spec }] };
}

const hard = { 'standard.storageclass.storage.k8s.io/persistentvolumeclaims': '0' };

it.each<[string, Partial<StartFacts>]>([
  ['"phase":"copying"', usedBy('Cluster')],
  ['no controller would create the pod db', usedBy(undefined)],
  ['of a Job', usedBy('Job')],
  ['Add them to the command: shop/logs', usedBy('ReplicaSet', ['data', 'logs'])],
  ['Change its nodeSelector', usedBy('ReplicaSet', ['data'], { disk: 'ssd' })],
  ['ResourceQuota q', { quotas: [{ apiVersion, kind: 'ResourceQuota', metadata: { name: 'q' }, spec: { hard } }] }],
])('the plan of a move: %s', (text, more) => {
  const request = { namespace, names: ['data'], node: 'c', className: 'standard' };
  expect(outcomeOf(() => planMove(request, { ...factsWith(pair), ...more }, 'id'))).toContain(text);
});

it('an abort spares a volume that a person has restored on the target meanwhile', () => {
  const facts = factsWith(pair);
  const move = planMove({ namespace, names: ['data'], node: 'c', className: 'standard' }, facts, 'id') as Move;
  const volumes = move.parts.map((part) => newDirectoryVolume(move, part, nodes[2] as Node));
  const { actions } = nextStep({ ...move, phase: 'finishing', isAborted: true }, { ...facts, volumes });
  expect(actions.map(({ type }) => type)).toEqual(['delete', 'delete', 'discard', 'delete']);
});
