import { replicatedDriver } from '@trireme/rules/volumes';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import { describe, expect, it } from 'vitest';
import { type ClaimFacts, movedVolume, planClaimRestore } from './plan-claim-restore.ts';

const node = (name: string, status = 'True', spec = {}) =>
  ({
    metadata: {
      name,
      labels: { 'kubernetes.io/hostname': name },
      annotations: { 'trireme.dev/volumes-directory': `/${name}` },
    },
    spec,
    status: { conditions: [{ type: 'Ready', status }] },
  }) as unknown as Node;
const pod = (nodeName: string | undefined, phase: string) =>
  ({
    metadata: { name: 'db-0' },
    spec: { nodeName, volumes: [{ persistentVolumeClaim: { claimName: 'data' } }] },
    status: { phase },
  }) as unknown as Pod;
const claim = (volumeName?: string) =>
  ({ metadata: { namespace: 'shop', name: 'data' }, spec: { volumeName } }) as PersistentVolumeClaim;
const volumeOf = (provisioner: string) =>
  movedVolume(
    {
      metadata: { name: 'pvc-1', annotations: { 'pv.kubernetes.io/provisioned-by': provisioner } },
      spec: {},
    } as unknown as PersistentVolume,
    node('b'),
  );
const copies = [
  { node: 'a', id: 1 },
  { node: 'b', id: 2, state: { isPrimary: true } },
];
const record = JSON.stringify({ port: 17_000, serial: 1, revision: 1, phase: 'ready', copies, retired: [] });
const replicated = (volumeMode: string) =>
  ({
    metadata: { name: 'pvc-db', annotations: { 'trireme.dev/replicas': record } },
    spec: { volumeMode, csi: { driver: replicatedDriver } },
  }) as unknown as PersistentVolume;
const base: ClaimFacts = {
  claim: claim('pvc-1'),
  volume: volumeOf('trireme.dev/local-path'),
  pods: [],
  nodes: [node('a'), node('b')],
};

describe('planClaimRestore', () => {
  it.each<[string, Partial<ClaimFacts>, string | undefined, string]>([
    ['on the node of the volume', {}, undefined, 'b nothing'],
    [
      'despite pods that wait or have ended',
      { pods: [pod(undefined, 'Pending'), pod('b', 'Succeeded'), pod('removed', 'Running')] },
      undefined,
      'b nothing',
    ],
    [
      'on that node, whatever the labels of another say',
      { nodes: [{ ...node('b'), metadata: { ...node('b').metadata, name: 'a' } }, node('b')] },
      undefined,
      'b nothing',
    ],
    ['on the wanted node', {}, 'a', 'a move'],
    [
      'on a usable node if its own is gone',
      { nodes: [node('a', 'Unknown'), node('c', 'True', { unschedulable: true }), node('d')] },
      undefined,
      'd move',
    ],
    ['for a claim that was created again', { claim: claim(), volume: undefined }, undefined, 'a provision'],
  ])('restores %s', (_, facts, wanted, expected) => {
    const { node, next } = planClaimRestore({ ...base, ...facts }, wanted);
    expect(`${node.metadata.name} ${next}`).toBe(expected);
  });

  it('deletes the pods of a removed node, and no others', () => {
    const pods = [pod(undefined, 'Pending'), pod('b', 'Running'), pod('b', 'Succeeded')];
    expect(planClaimRestore({ ...base, pods, nodes: [node('a')] }, undefined).orphans).toEqual([pods[1]]);
  });

  it.each<[Partial<ClaimFacts>, string | undefined, string]>([
    [{ pods: [pod('b', 'Pending')] }, undefined, 'in use by the pod db-0'],
    [{ nodes: [node('a'), node('b', 'Unknown')] }, undefined, 'the node b is not Ready'],
    [{}, 'x', 'there is no node x'],
    [{ volume: volumeOf('csi.example.com') }, undefined, 'not of the built-in class'],
    [{ volume: undefined }, undefined, 'its volume is gone'],
  ])('refuses case %#', (facts, wanted, message) => {
    expect(() => planClaimRestore({ ...base, ...facts }, wanted)).toThrow(message);
  });
});

it('restores a replicated volume only where it is', () => {
  const facts = { ...base, volume: replicated('Filesystem') };
  expect(planClaimRestore(facts, undefined)).toMatchObject({ node: node('b'), next: 'nothing' });
  expect(() => planClaimRestore(facts, 'a')).toThrow('Leave out --node');
  expect(() => planClaimRestore({ ...facts, nodes: [node('a')] }, undefined)).toThrow('not available');
  expect(() => planClaimRestore({ ...facts, volume: replicated('Block') }, undefined)).toThrow('raw block');
  const unbound = { ...base, claim: claim(), volume: undefined, provisioner: replicatedDriver };
  expect(() => planClaimRestore(unbound, undefined)).toThrow('no volume yet');
});

it('leaves a volume to its move', () => {
  const volume = volumeOf('trireme.dev/local-path');
  const held = { ...volume, spec: { ...volume.spec, claimRef: { uid: 'volume-move-1' } } };
  expect(() => planClaimRestore({ ...base, volume: held }, 'a')).toThrow('--abort');
});
