import type { ApiObject, ResourceRef } from '@trireme/schema';
import * as api from '@trireme/schema/resources';
import { labelOf, objectsOf } from '@trireme/what-if';
import { expect, it } from 'vitest';
import type { Flags } from './finding.ts';
import { planAdoption } from './plan-adoption.ts';

type Item = readonly [ref: ResourceRef<ApiObject>, key: string, fields?: object, metadata?: object];

function plan(items: readonly Item[], flags: Flags = {}) {
  const resources = [...Map.groupBy([node('a'), ...items], ([ref]) => ref)].map(([ref, all]) => ({
    ref,
    objects: all.map(([, key, fields, more]) => {
      const [name = '', namespace] = key.split('/').reverse();
      const metadata = { name, namespace, uid: name, ...more };
      return { apiVersion: `${ref.group}/v1`.replace(/^\//, ''), kind: ref.kind, metadata, spec: {}, ...fields };
    }),
  }));
  return planAdoption({ takenAtMs: 0, resources, unread: [] }, flags);
}

const status = { conditions: [{ type: 'Ready', status: 'True' }] };
const node = (name: string, metadata = {}): Item => [
  api.nodes,
  name,
  { spec: { podCIDRs: ['10.42.3.0/24'] }, status },
  metadata,
];
const custom = (group: string, kind: string) => ({ group, version: 'v1', resource: kind, kind, namespaced: true });
const ownedBy = (uid: string) => ({ ownerReferences: [{ uid }] });
const service = (name: string, ip: string): Item => [api.services, `default/${name}`, { spec: { clusterIPs: [ip] } }];
const podAt = (path: string): Item => [
  api.pods,
  'x/p',
  { spec: { containers: [], volumes: [{ hostPath: { path } }] } },
];
function volume(name: string, host: string): Item {
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [host] }];
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
  const spec = { hostPath: { path: '/data/v' }, nodeAffinity, persistentVolumeReclaimPolicy: 'Delete' };
  return [
    api.persistentvolumes,
    name,
    { spec },
    { annotations: { 'pv.kubernetes.io/provisioned-by': 'rancher.io/local-path' } },
  ];
}
const chart: Item = [custom('helm.cattle.io', 'HelmChart'), 'kube-system/traefik', {}, { uid: 'chart' }];
const traefik: Item = [api.deployments, 'kube-system/traefik'];
const route: Item = [custom('traefik.io', 'IngressRoute'), 'x/r'];
const server = { labels: { 'node-role.kubernetes.io/control-plane': 'true' } };
const encrypted = { annotations: { 'flannel.alpha.coreos.com/backend-type': 'wireguard' } };
const attachment: Item = [api.volumeattachments, 'x', { spec: { source: { persistentVolumeName: 'v' } } }];

it.each<[string, readonly Item[], Flags, string]>([
  ['two servers', [node('b', server), node('c', server)], {}, 'obstacle the control plane'],
  ['a silent node', [[api.nodes, 'b']], {}, 'obstacle node/b'],
  ['encrypted traffic', [node('b', encrypted)], {}, 'obstacle node/b'],
  ['another range', [service('s', '10.43.0.9')], { 'service-cidr': '10.96.0.0/16' }, 'obstacle default/service/s'],
  ['Cilium', [[api.daemonsets, 'x/cilium']], {}, 'obstacle x/daemonset/cilium'],
  ['Cilium as the network', [[api.daemonsets, 'x/cilium']], { 'pod-network': 'off' }, ''],
  ['an attached volume', [[api.persistentvolumes, 'v'], attachment], {}, 'obstacle persistentvolume/v'],
  ['a second way to a volume', [volume('v', 'a'), podAt('/data/v/db')], {}, 'obstacle x/pod/p'],
  ['a volume without a node', [volume('v', 'z')], {}, 'different persistentvolume/v'],
  ['the socket of k3s', [podAt('/run/k3s/containerd')], {}, 'different x/pod/p'],
  ['an IngressRoute', [chart, traefik, route], {}, 'different x/ingressroute/r'],
  ['a TLSStore', [chart, traefik, [custom('traefik.io', 'TLSStore'), 'x/s']], {}, ''],
  [
    'the old group',
    [chart, traefik, [custom('traefik.containo.us', 'Middleware'), 'x/m']],
    {},
    'different x/middleware/m',
  ],
  ['an IngressRoute that keeps Traefik', [chart, traefik, route], { ingress: 'off' }, ''],
  ["an IngressRoute of the user's Traefik", [traefik, route], {}, ''],
])('judges %s', (_, items, flags, expected) => {
  expect(
    plan(items, flags)
      .findings.map(({ effect, object }) => `${effect} ${object}`)
      .join(),
  ).toBe(expected);
});

it('leaves out an add-on with its dependents, but never a claim', () => {
  const { leftOut, objects } = plan([
    [api.pods, 'kube-system/p', { spec: { containers: [] } }, ownedBy('set')],
    [api.replicasets, 'kube-system/set', {}, ownedBy('coredns')],
    [api.deployments, 'kube-system/coredns'],
    [api.deployments, 'x/coredns', {}, { uid: 'other' }],
    [api.persistentvolumeclaims, 'kube-system/c', {}, ownedBy('p')],
  ]);
  expect(leftOut.CoreDNS).toHaveLength(3);
  expect(objectsOf(objects, api.deployments).map(labelOf)).toEqual(['x/deployment/coredns']);
  expect(objectsOf(objects, api.persistentvolumeclaims)).toMatchObject([{ metadata: { ownerReferences: [] } }]);
});

it('finds the ranges, retains the volumes, and adds no default class', () => {
  const { flags, objects } = plan([service('s', '10.107.1.1'), service('kubernetes', '10.96.0.1'), volume('v', 'a')]);
  expect(flags).toEqual({ 'node-paths': 'own', 'pod-cidr': '10.42.0.0/16', 'service-cidr': '10.96.0.0/12' });
  expect(objectsOf(objects, api.persistentvolumes)[0]?.spec.persistentVolumeReclaimPolicy).toBe('Retain');
  expect(objectsOf(objects, api.storageclasses).map(({ metadata }) => metadata.annotations)).toEqual([
    undefined,
    undefined,
  ]);
});
