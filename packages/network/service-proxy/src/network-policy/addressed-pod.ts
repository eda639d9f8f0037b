import type { Labels } from '@trireme/api-machinery';
import { isPodTerminal } from '@trireme/rules/pods';
import type { ContainerPort, Pod } from '@trireme/schema/types/core/v1';
import { type Family, isOfFamily } from '../rule-set.ts';

/** The parts of a pod that policies look at. */
export interface AddressedPod {
  readonly namespace: string;
  readonly labels: Labels;
  /** Undefined while the pod starts. */
  readonly address: string | undefined;
  readonly namedPorts: readonly ContainerPort[];
  /** It runs on this node. */
  readonly isLocal: boolean;
  /** The address belongs to a node, so no egress rule may open it. */
  readonly isSourceOnly?: boolean;
}

export function namedPortsOf({ spec }: Pod): readonly ContainerPort[] {
  // Sidecars are init containers that go on running.
  const containers = [...spec.containers, ...(spec.initContainers ?? [])];
  return containers.flatMap(({ ports = [] }) => ports.filter(({ name }) => name));
}

/** Undefined unless the pod has, or will have, an address of its own. */
export function addressedPod(pod: Pod, nodeName: string, family: Family): AddressedPod | undefined {
  const { metadata, spec, status } = pod;
  if (spec.hostNetwork || !spec.nodeName || isPodTerminal(pod)) return undefined;
  const addresses = status?.podIPs?.map(({ ip }) => ip) ?? [status?.podIP];
  return {
    namespace: metadata.namespace ?? '',
    labels: metadata.labels ?? {},
    address: addresses.find((address) => address && isOfFamily(address, family)),
    namedPorts: namedPortsOf(pod),
    isLocal: spec.nodeName === nodeName,
  };
}
