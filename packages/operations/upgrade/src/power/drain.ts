import { controllerOf } from '@trireme/api-machinery';
import { isNodeReady } from '@trireme/rules/nodes';
import { claimNamesOf, isMirrorPod, isPodActive, isPodReady, isPodTerminal } from '@trireme/rules/pods';
import type { Node, Pod } from '@trireme/schema/types/core/v1';

export const cordonAnnotation = 'trireme.dev/cordoned-for-reboot';
export const cordonManager = 'trireme-reboot';

/** False for a user's cordon, also if an interrupted run has left its annotation before. */
export function hasOwnCordon({ metadata, spec }: Node): boolean {
  const isOfUser = metadata.managedFields?.some(
    ({ manager, fieldsV1 }) =>
      manager !== cordonManager && JSON.stringify(fieldsV1 ?? {}).includes('"f:unschedulable"'),
  );
  return spec?.unschedulable === true && metadata.annotations?.[cordonAnnotation] !== undefined && !isOfUser;
}

export function isOnlyNode(nodes: readonly Node[], name: string): boolean {
  const takesPods = (node: Node) => isNodeReady(node) && (!node.spec?.unschedulable || hasOwnCordon(node));
  return !nodes.some((node) => node.metadata.name !== name && takesPods(node));
}

export const namespacesOf = (pods: readonly Pod[]): readonly string[] => [
  ...new Set(pods.flatMap(({ metadata }) => metadata.namespace ?? [])),
];

export const podLabel = ({ metadata }: Pod): string => `pod ${metadata.namespace}/${metadata.name}`;

/** The pods of a node whose budgets must allow its reboot. */
export function disruptedPods(pods: readonly Pod[], name: string): readonly Pod[] {
  return pods.filter(
    (pod) =>
      pod.spec.nodeName === name && !isPodTerminal(pod) && !isMirrorPod(pod) && controllerOf(pod)?.kind !== 'DaemonSet',
  );
}

/** Nothing would replace a pod without a controller, and no pod could return to a node that the user has cordoned. */
export function leavingPods(pods: readonly Pod[], node: Node): readonly Pod[] {
  if (node.spec?.unschedulable && !hasOwnCordon(node)) return [];
  return disruptedPods(pods, node.metadata.name).filter((pod) => controllerOf(pod));
}

/** Pods with claims go last, because a local volume keeps its pod down until the machine is back. */
export function nextEvictions(leaving: readonly Pod[]): readonly Pod[] {
  const free = leaving.filter((pod) => claimNamesOf(pod).length === 0);
  return (free.length > 0 ? free : leaving).filter(isPodActive);
}

/** The number of ready pods of each workload, by the uid of its controller or its only pod. */
export type ReadyCounts = Readonly<Record<string, number>>;

const workloadOf = (pod: Pod): string => controllerOf(pod)?.uid ?? pod.metadata.uid ?? '';

/** For the workloads with a ready pod on this node. Default: on any. */
export function readyCounts(pods: readonly Pod[], name?: string): ReadyCounts {
  const workloads = [...Map.groupBy(pods.filter(isPodActive).filter(isPodReady), workloadOf)];
  const wanted = workloads.filter(([, own]) => name === undefined || own.some(({ spec }) => spec.nodeName === name));
  return Object.fromEntries(wanted.map(([uid, own]) => [uid, own.length]));
}

/** The pods that must become ready before their workloads are as strong as `before`. */
export function awaitedPods(pods: readonly Pod[], before: ReadyCounts = {}): readonly Pod[] {
  const now = readyCounts(pods);
  const isWeaker = (uid: string): boolean => (now[uid] ?? 0) < (before[uid] ?? 0);
  return pods.filter((pod) => isPodActive(pod) && !isPodReady(pod) && isWeaker(workloadOf(pod)));
}

export function isUnschedulable({ status }: Pod): boolean {
  return status?.conditions?.some((each) => each.type === 'PodScheduled' && each.status === 'False') === true;
}
