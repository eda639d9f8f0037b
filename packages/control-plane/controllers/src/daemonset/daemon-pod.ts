import { nodeMatchesPod, selectorOf, untoleratedTaint } from '@trireme/api-machinery';
import { daemonsets } from '@trireme/schema/resources';
import type { DaemonSet } from '@trireme/schema/types/apps/v1';
import type { Affinity, Node, Pod, PodSpec, Toleration } from '@trireme/schema/types/core/v1';
import type { OwnerKind } from '../workload/owner-kind.ts';
import { podFromTemplate } from '../workload/pods.ts';

/** 'run': the node needs a pod. 'keep': it gets no pod, but a running pod stays. 'leave': it must have no pod. */
export type Placement = 'run' | 'keep' | 'leave';

export const daemonSetKind: OwnerKind<DaemonSet> = {
  ref: daemonsets,
  selectorOf: ({ spec }) => selectorOf(spec.selector),
};

/** The label of pods and revisions with the hash of their template. */
export const hashLabel = 'controller-revision-hash';

const noExecute = ['not-ready', 'unreachable'];
const noSchedule = ['disk-pressure', 'memory-pressure', 'pid-pressure', 'unschedulable'];

/** A pod of the set that fits no particular node yet. It tolerates the problems of a node that its daemons may have to solve. */
export function daemonPod(set: DaemonSet): Pod {
  const pod = podFromTemplate(daemonSetKind, set, set.spec.template);
  return { ...pod, spec: { ...pod.spec, tolerations: daemonTolerations(pod.spec) } };
}

/** The scheduler binds the pod, and its node affinity leaves only this node. */
export function withNode(pod: Pod, nodeName: string): Pod {
  const matchFields = [{ key: 'metadata.name', operator: 'In', values: [nodeName] }] as const;
  const affinity: Affinity = {
    ...pod.spec.affinity,
    nodeAffinity: {
      ...pod.spec.affinity?.nodeAffinity,
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchFields }] },
    },
  };
  return { ...pod, spec: { ...pod.spec, affinity } };
}

/** The node that the pod runs on, or that its affinity names. */
export function nodeNameOf({ spec }: Pod): string | undefined {
  if (spec.nodeName) return spec.nodeName;
  const required = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const fields = required?.nodeSelectorTerms.flatMap(({ matchFields = [] }) => matchFields);
  return fields?.find(({ key, operator }) => key === 'metadata.name' && operator === 'In')?.values?.[0];
}

/** Scheduled pods first, then the oldest. */
export function compareDaemonPods(a: Pod, b: Pod): number {
  const order = Number(!a.spec.nodeName) - Number(!b.spec.nodeName);
  if (order !== 0) return order;
  const [aText, bText] = [a, b].map(({ metadata }) => `${metadata.creationTimestamp} ${metadata.name}`) as [
    string,
    string,
  ];
  return aText < bText ? -1 : 1;
}

function daemonTolerations({ tolerations = [], hostNetwork }: PodSpec): readonly Toleration[] {
  const automatic = [
    ...noExecute.map((problem) => tolerationOf(problem, 'NoExecute')),
    ...[...noSchedule, ...(hostNetwork ? ['network-unavailable'] : [])].map((problem) =>
      tolerationOf(problem, 'NoSchedule'),
    ),
  ];
  // An automatic toleration has no time limit, and replaces the template's own for the same taint.
  const own = tolerations.filter((each) => !automatic.some((other) => isSameToleration(each, other)));
  return [...own, ...automatic];
}

function tolerationOf(problem: string, effect: 'NoExecute' | 'NoSchedule'): Toleration {
  return { key: `node.kubernetes.io/${problem}`, operator: 'Exists', effect };
}

function isSameToleration(a: Toleration, b: Toleration): boolean {
  return a.key === b.key && a.operator === b.operator && a.effect === b.effect && !a.value;
}

/** Decides for each node whether it runs a pod of the set. */
export function placementOf(set: DaemonSet): (node: Node) => Placement {
  const pod = daemonPod(set);
  const { nodeName } = pod.spec;
  return (node) => {
    if (nodeName && nodeName !== node.metadata.name) return 'leave';
    if (!nodeMatchesPod(pod, node)) return 'leave';
    const taints = node.spec?.taints;
    if (untoleratedTaint(pod, taints, ['NoExecute'])) return 'leave';
    return untoleratedTaint(pod, taints, ['NoSchedule']) ? 'keep' : 'run';
  };
}
