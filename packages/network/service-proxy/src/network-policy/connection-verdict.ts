import { type Labels, selectorOf } from '@trireme/api-machinery';
import { cidrContains, isCidr, parseCidr, parseIp } from '@trireme/base';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort } from '@trireme/schema/types/networking/v1';
import { namedPortsOf } from './addressed-pod.ts';
import { type Direction, peerSelector, restrictedDirections } from './allowed-traffic.ts';

/** One end of a connection, after a Service's address is replaced by that of an endpoint. */
export interface ConnectionEnd {
  /** Absent: the end is no pod. */
  readonly pod?: Pod | undefined;
  readonly namespaceLabels?: Labels | undefined;
  /** Absent: unknown, so that any `ipBlock` may have it. */
  readonly address?: string | undefined;
}

export interface Connection {
  readonly from: ConnectionEnd;
  readonly to: ConnectionEnd;
  /** Absent: unknown, so that any port of a rule may be it. */
  readonly port?: number | undefined;
  readonly protocol: string;
}

export interface PolicyRule {
  readonly policy: NetworkPolicy;
  /** Empty: all peers. */
  readonly peers: readonly NetworkPolicyPeer[];
  /** Empty: all ports. */
  readonly ports: readonly NetworkPolicyPort[];
}

/** The policies that restrict one direction of a pod, and their rules for it. Without policies, everything is allowed. */
export interface Isolation {
  readonly policies: readonly NetworkPolicy[];
  readonly rules: readonly PolicyRule[];
}

export interface Denial extends Isolation {
  readonly direction: Direction;
  /** A rule admits the peer, but at other ports. */
  readonly isByPort: boolean;
}

/** The directions in which policies deny a connection. Empty if they allow it. `policies`: at least those of both namespaces. */
export function connectionDenials(connection: Connection, policies: readonly NetworkPolicy[]): readonly Denial[] {
  const { from, to, port, protocol } = connection;
  if (from.pod && to.pod && isAlwaysAllowed(from.pod, to.pod)) return [];
  const sides = [
    ['egress', from.pod, to],
    ['ingress', to.pod, from],
  ] as const;
  return sides.flatMap(([direction, pod, peer]) => {
    const isolation = pod && isolationOf(pod, direction, policies);
    if (!isolation?.policies.length) return [];
    const forPeer = isolation.rules.filter((rule) => admitsPeer(rule, peer));
    if (forPeer.some((rule) => admitsPort(rule, to.pod, port, protocol))) return [];
    return [{ ...isolation, direction, isByPort: forPeer.length > 0 }];
  });
}

/** A pod reaches itself, and a node reaches its pods. */
function isAlwaysAllowed(from: Pod, to: Pod): boolean {
  const isSame = from.metadata.namespace === to.metadata.namespace && from.metadata.name === to.metadata.name;
  return isSame || (from.spec.hostNetwork === true && from.spec.nodeName === to.spec.nodeName);
}

export function isolationOf(pod: Pod, direction: Direction, all: readonly NetworkPolicy[]): Isolation {
  const policies = all.filter(
    ({ metadata, spec }) =>
      !pod.spec.hostNetwork &&
      metadata.namespace === pod.metadata.namespace &&
      restrictedDirections(spec).includes(direction) &&
      selectorOf(spec.podSelector ?? {}).matches(pod.metadata.labels ?? {}),
  );
  const rules = policies.flatMap((policy) =>
    direction === 'ingress'
      ? (policy.spec.ingress ?? []).map(({ from = [], ports = [] }) => ({ policy, peers: from, ports }))
      : (policy.spec.egress ?? []).map(({ to = [], ports = [] }) => ({ policy, peers: to, ports })),
  );
  return { policies, rules };
}

/** `receiver`: the pod on which the names of ports are resolved. */
export function admitsPort(
  { ports }: PolicyRule,
  receiver: Pod | undefined,
  number: number | undefined,
  protocol: string,
): boolean {
  const matches = ({ protocol: own = 'TCP', port, endPort }: NetworkPolicyPort): boolean => {
    if (own !== protocol) return false;
    if (port === undefined || number === undefined) return true;
    if (typeof port !== 'string') return port <= number && number <= (endPort ?? port);
    return (receiver ? namedPortsOf(receiver) : []).some(
      (each) => each.name === port && each.containerPort === number && (each.protocol ?? 'TCP') === protocol,
    );
  };
  return ports.length === 0 || ports.some(matches);
}

function admitsPeer({ policy, peers }: PolicyRule, { pod, namespaceLabels, address }: ConnectionEnd): boolean {
  const matches = (peer: NetworkPolicyPeer): boolean => {
    if (peer.ipBlock) return address === undefined || hasAddress(peer, address);
    if (!pod || pod.spec.hostNetwork) return false;
    const selector = peerSelector(peer, policy.metadata.namespace ?? '');
    return (
      selector.hasNamespace(pod.metadata.namespace ?? '', namespaceLabels) && selector.hasPod(pod.metadata.labels ?? {})
    );
  };
  return peers.length === 0 || peers.some(matches);
}

export function hasAddress({ ipBlock }: NetworkPolicyPeer, text: string): boolean {
  const address = parseIp(text);
  const isIn = (range: string): boolean =>
    address !== undefined && isCidr(range) && cidrContains(parseCidr(range), address);
  return ipBlock !== undefined && isIn(ipBlock.cidr) && !ipBlock.except?.some(isIn);
}
