import { type Labels, selectorOf } from '@trireme/api-machinery';
import type { NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort } from '@trireme/schema/types/networking/v1';
import { nftName } from '../names.ts';
import { type Family, isOfFamily } from '../rule-set.ts';
import type { SetDefinition, SetElement } from '../rule-table.ts';
import type { AddressedPod } from './addressed-pod.ts';

/** Ingress: to the policy's pods. Egress: from them. */
export const directions = ['egress', 'ingress'] as const;
export type Direction = (typeof directions)[number];

/** Rules and their sets. Only the elements of the sets depend on pods. The labels of an unknown namespace are undefined. */
interface Allowance {
  /** Each ends in `return` for the packets that it allows. */
  readonly rules: readonly string[];
  readonly sets: readonly SetDefinition[];
  /** The elements that a pod of any node has in `sets`. */
  elementsOf(pod: AddressedPod, namespaceLabels: Labels | undefined): readonly SetElement[];
  /** False if no pod of this namespace has elements. */
  looksAt(namespace: string, labels: Labels | undefined): boolean;
}

/** The traffic that a policy allows in one direction. */
export interface AllowedTraffic extends Allowance {
  /** Unique for the policy and the direction. The names of its sets begin with this name. */
  readonly name: string;
  readonly policyName: string;
  readonly direction: Direction;
  /** True for the pods of this node that the policy selects. */
  isolates(pod: AddressedPod): boolean;
}

interface Context extends Pick<AllowedTraffic, 'direction' | 'isolates'> {
  readonly namespace: string;
  readonly family: Family;
}

export const addressType = (family: Family): string => (family === 'ip' ? 'ipv4_addr' : 'ipv6_addr');

export function restrictedDirections({ policyTypes, egress }: NetworkPolicy['spec']): readonly Direction[] {
  const types = policyTypes ?? ['Ingress', ...(egress ? ['Egress'] : [])];
  return directions.filter((direction) => types.includes(direction === 'ingress' ? 'Ingress' : 'Egress'));
}

/** One for each direction that the policy restricts. */
export function allowedTraffic({ metadata, spec }: NetworkPolicy, family: Family): readonly AllowedTraffic[] {
  const { namespace = '', name: policyName } = metadata;
  const selector = selectorOf(spec.podSelector ?? {});
  const isolates = (pod: AddressedPod): boolean =>
    pod.isLocal && pod.namespace === namespace && selector.matches(pod.labels);
  const rulesOf = {
    ingress: (spec.ingress ?? []).map(({ from, ports }) => ({ peers: from, ports })),
    egress: (spec.egress ?? []).map(({ to, ports }) => ({ peers: to, ports })),
  };
  return restrictedDirections(spec).map((direction): AllowedTraffic => {
    const name = nftName(direction, namespace, policyName);
    const made = rulesOf[direction].map(({ peers = [], ports = [] }, i) =>
      allowedByRule({ direction, isolates, namespace, family }, nftName(name, String(i)), peers, ports),
    );
    return {
      name,
      policyName,
      direction,
      isolates,
      rules: made.flatMap(({ rules }) => rules),
      sets: made.flatMap(({ sets }) => sets),
      elementsOf: (pod, labels) => made.flatMap((each) => each.elementsOf(pod, labels)),
      looksAt: (other, labels) => made.some((each) => each.looksAt(other, labels)),
    };
  });
}

function allowedByRule(
  { direction, isolates, namespace, family }: Context,
  name: string,
  peers: readonly NetworkPolicyPeer[],
  ports: readonly NetworkPolicyPort[],
): Allowance {
  const side = `${family} ${direction === 'ingress' ? 'saddr' : 'daddr'}`;
  const selecting = peers.filter(({ ipBlock }) => !ipBlock).map((peer) => peerSelector(peer, namespace));
  const from = [
    ...(peers.length === 0 ? [''] : []),
    ...(selecting.length > 0 ? [`${side} @${name} `] : []),
    ...peers.flatMap((peer) => blockMatch(side, family, peer)),
  ];
  const named = ports.filter(({ port }) => typeof port === 'string');
  const namedSet = { name: nftName(name, 'ports'), type: `${addressType(family)} . inet_proto . inet_service` };
  const to = [
    ...(ports.length === 0 ? [''] : []),
    ...numberMatches(ports),
    ...(named.length > 0 ? [`${family} daddr . meta l4proto . th dport @${namedSet.name} `] : []),
  ];
  return {
    rules: from.flatMap((peer) => to.map((port) => `${peer}${port}return`)),
    sets: [
      ...(selecting.length > 0 ? [{ name, type: addressType(family) }] : []),
      ...(named.length > 0 ? [namedSet] : []),
    ],
    elementsOf(pod, labels) {
      if (pod.address === undefined || (pod.isSourceOnly && direction === 'egress')) return [];
      const isPeer = selecting.some((peer) => peer.hasNamespace(pod.namespace, labels) && peer.hasPod(pod.labels));
      // A port name is resolved on the pod that receives the packet.
      const receives = direction === 'ingress' ? isolates(pod) : isPeer || peers.length === 0;
      const portKeys = receives ? named.flatMap((port) => portKeysOf(pod, port)) : [];
      const ofPorts = portKeys.map((key) => ({ set: namedSet.name, key, value: '' }));
      return isPeer ? [{ set: name, key: pod.address, value: '' }, ...ofPorts] : ofPorts;
    },
    looksAt: (other, labels) =>
      selecting.some((peer) => peer.hasNamespace(other, labels)) ||
      (named.length > 0 && (direction === 'ingress' ? other === namespace : peers.length === 0)),
  };
}

export function peerSelector({ podSelector = {}, namespaceSelector }: NetworkPolicyPeer, policyNamespace: string) {
  const [pods, namespaces] = [selectorOf(podSelector), namespaceSelector && selectorOf(namespaceSelector)];
  return {
    hasPod: (labels: Labels): boolean => pods.matches(labels),
    hasNamespace: (name: string, labels: Labels | undefined): boolean =>
      namespaces ? labels !== undefined && namespaces.matches(labels) : name === policyNamespace,
  };
}

function blockMatch(side: string, family: Family, { ipBlock }: NetworkPolicyPeer): readonly string[] {
  if (!ipBlock || !isOfFamily(ipBlock.cidr, family)) return [];
  const { cidr, except = [] } = ipBlock;
  return [`${side} ${cidr} ${except.map((range) => `${side} != ${range} `).join('')}`];
}

function portKeysOf(
  { address, namedPorts }: AddressedPod,
  { port, protocol = 'TCP' }: NetworkPolicyPort,
): readonly string[] {
  return namedPorts
    .filter((each) => each.name === port && (each.protocol ?? 'TCP') === protocol)
    .map(({ containerPort }) => `${address} . ${protocol.toLowerCase()} . ${containerPort}`);
}

/** 'tcp dport { 80, 8000-8080 } ' for each protocol, or 'meta l4proto tcp ' if a port of the policy has no number. */
function numberMatches(ports: readonly NetworkPolicyPort[]): readonly string[] {
  const byProtocol = Map.groupBy(
    ports.filter(({ port }) => typeof port !== 'string'),
    ({ protocol = 'TCP' }) => protocol.toLowerCase(),
  );
  return [...byProtocol].map(([protocol, all]) =>
    all.some(({ port }) => port === undefined)
      ? `meta l4proto ${protocol} `
      : `${protocol} dport { ${merged(all).join(', ')} } `,
  );
}

/** Ranges that do not overlap, as the kernel requires. */
function merged(ports: readonly NetworkPolicyPort[]): readonly string[] {
  const ranges = ports
    .map(({ port, endPort }): [number, number] => [Number(port), endPort ?? Number(port)])
    .sort(([a], [b]) => a - b);
  const apart: [number, number][] = [];
  for (const [first, last] of ranges) {
    const before = apart.at(-1);
    if (before && first <= before[1] + 1) before[1] = Math.max(before[1], last);
    else apart.push([first, last]);
  }
  return apart.map(([first, last]) => (first === last ? String(first) : `${first}-${last}`));
}
