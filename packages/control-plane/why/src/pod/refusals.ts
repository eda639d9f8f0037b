import { matchesTerm, resourceCount, untoleratedTaint, validResources } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { heldRequests, hostPortKeys, hostPortsOf, isHostPortUsed } from '@trireme/rules/pods';
import type { NodeRefusal } from '@trireme/scheduler';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import type { RefusedNode } from '../finding.ts';
import { labelsText } from '../wording.ts';

interface Filter {
  readonly next: string;
  /** Adds the figures and names that the scheduler's own text lacks. `neighbours` are the pods on the node. */
  detail?(pod: Pod, node: Node, neighbours: readonly Pod[], reason: string): string | undefined;
}

/** By the name of the plugin, in the order in which `tryNodes` asks them. */
const filters: Readonly<Record<string, Filter>> = {
  NodeAffinity: { next: "Correct the pod's nodeSelector or node affinity, or label a node.", detail: missingLabels },
  NodeUnschedulable: { next: 'Uncordon a node.', detail: () => 'is cordoned' },
  TaintToleration: { next: 'Add a toleration to the pod, or remove the taint from a node.', detail: taintText },
  NodePorts: { next: 'Use a Service instead of hostPort, or another port.', detail: portUser },
  NodeDeclaredFeatures: { next: 'Upgrade the kubelet of a node, or remove the rule RestartAllContainers.' },
  NodeResourcesFit: {
    next: "Lower the pod's requests, remove other pods, or add a node with enough room.",
    detail: shortage,
  },
  VolumeRestrictions: { next: 'Stop the other pod that uses the volume, or give this pod its own.' },
  NodeVolumeLimits: {
    next: 'Install the storage driver on a node, move pods with volumes away from one, or add a node.',
  },
  VolumeBinding: {
    next: 'Let the pod run on a node that can reach its volumes, or provide a volume or free storage on another node.',
  },
  VolumeZone: { next: 'Let the pod run in the zone that the labels of its volumes name, or add a node there.' },
  PodTopologySpread: {
    next: 'Relax topologySpreadConstraints, or add a node that has the label of their topologyKey.',
  },
  InterPodAffinity: {
    next: 'Make the affinity or anti-affinity to other pods preferred instead of required, or add a node that meets it.',
  },
  DynamicResources: {
    next: 'Let the pod run on a node that has free devices for all of its claims, or free devices on another node.',
  },
};

const maxReasons = 5;

export function refusalText(
  { plugin, reasons }: Pick<NodeRefusal, 'plugin' | 'reasons'>,
  pod: Pod,
  node: Node,
  neighbours: readonly Pod[],
): string {
  return reasons
    .slice(0, maxReasons)
    .map((reason) => getOwn(filters, plugin)?.detail?.(pod, node, neighbours, reason) ?? reason.replace('node(s) ', ''))
    .join('; ');
}

/** The advice for the node that passed the most filters. */
export function adviceFor(refusals: readonly RefusedNode[]): string | undefined {
  return Object.entries(filters).findLast(([name]) => refusals.some(({ filter }) => filter === name))?.[1].next;
}

function taintText(pod: Pod, { spec }: Node): string | undefined {
  const taint = untoleratedTaint(pod, spec?.taints, ['NoSchedule', 'NoExecute']);
  return taint && `has the taint ${taint.key}${taint.value ? `=${taint.value}` : ''}:${taint.effect}`;
}

function missingLabels({ spec }: Pod, node: Node): string {
  const { metadata } = node;
  const missing = Object.entries(spec.nodeSelector ?? {}).filter(([key, value]) => metadata.labels?.[key] !== value);
  const terms = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const unmet = (terms[0]?.matchExpressions ?? []).filter((each) => !matchesTerm({ matchExpressions: [each] }, node));
  const keys = missing.length > 0 ? missing.map(([key]) => key) : unmet.map(({ key }) => key);
  const own = Object.entries(metadata.labels ?? {}).filter(([key]) => keys.includes(key));
  const has = own.length > 0 ? ` (it has ${labelsText(Object.fromEntries(own))})` : '';
  if (missing.length > 0) return `lacks the label ${labelsText(Object.fromEntries(missing))}${has}`;
  const needs = unmet.map(({ key, operator, values = [] }) => `: ${key} ${operator} ${values.join()}`.trimEnd());
  return `does not match the required node affinity${needs[0] ?? ''}${has}`;
}

function portUser(pod: Pod, _: Node, neighbours: readonly Pod[]): string | undefined {
  for (const other of neighbours) {
    const used = new Set(hostPortKeys(other));
    const port = hostPortsOf(pod).find((each) => isHostPortUsed(each, used));
    if (port) return `port ${port.hostPort} is used by the pod ${other.metadata.namespace}/${other.metadata.name}`;
  }
  return undefined;
}

function shortage(pod: Pod, { status }: Node, neighbours: readonly Pod[], reason: string): string | undefined {
  const [, resource] = /^Insufficient (.+)/.exec(reason) ?? [];
  if (!resource) return undefined;
  const requestOf = (each: Pod): number => resourceCount(heldRequests(each), resource);
  const total = resourceCount(validResources(status?.allocatable), resource);
  const free = Math.max(
    0,
    neighbours.reduce((left, other) => left - requestOf(other), total),
  );
  const text = (amount: number): string => {
    if (resource === 'cpu') return String(amount / 1000);
    return /^(memory|ephemeral-storage|hugepages-)/.test(resource)
      ? `${Math.floor(amount / 2 ** 20)}Mi`
      : String(amount);
  };
  const init = pod.spec.initContainers?.find(
    (each) => requestOf({ ...pod, spec: { containers: [each] } }) >= requestOf(pod),
  );
  return `${reason}: needs ${text(requestOf(pod))}${init ? ` for the init container "${init.name}"` : ''}, ${text(free)} of ${text(total)} free`;
}
