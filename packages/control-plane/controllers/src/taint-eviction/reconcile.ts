import {
  boundedSeconds,
  getCondition,
  objectKey,
  parseTime,
  setCondition,
  splitObjectKey,
  timeText,
  tolerates,
} from '@trireme/api-machinery';
import type { JsonObject } from '@trireme/base';
import { adoptionOf } from '@trireme/rules/nodes';
import { isPodTerminal } from '@trireme/rules/pods';
import { nodes, pods } from '@trireme/schema/resources';
import type { Pod, PodCondition, Taint, Toleration } from '@trireme/schema/types/core/v1';
import { eventAction, targetOf } from '../actions.ts';
import { type Action, type Controller, type Gone, nothing, type Plan, type View, watchOf } from '../controller.ts';
import { podsOnNode } from '../lookups.ts';
import { lostNodeTaints } from '../node-lifecycle/taints.ts';

/** Deletes pods from nodes with NoExecute taints once their tolerations have expired. */
export function createTaintEvictionController(): Controller {
  let startedMs: number | undefined;
  return {
    name: 'taint-eviction',
    reads: [nodes, pods],
    watches: [
      watchOf(pods, (pod, view) =>
        view.get(nodes, pod.spec.nodeName ?? '')?.spec?.taints?.length ? [objectKey(pod)] : [],
      ),
      watchOf(nodes, (node, view, old) => {
        const before = JSON.stringify(old?.spec?.taints);
        if (old && before === JSON.stringify(node.spec?.taints) && adoptionOf(old) === adoptionOf(node)) return [];
        return podsOnNode(view, node.metadata.name).map(objectKey);
      }),
    ],
    reconcile(key, view, nowMs) {
      startedMs ??= nowMs;
      return reconcileTaints(key, view, nowMs, startedMs);
    },
  };
}

/** The time for a node to boot and report, after all machines were off. */
const bootMs = 120_000;

/** The time in which no controller ran is not the time of a lost node: its pods wait `bootMs`, or as long as they tolerate. */
function afterBootMs(taints: readonly Taint[], tolerations: readonly Toleration[], startedMs: number): number {
  if (!taints.every(({ key }) => lostNodeTaints.has(key))) return 0;
  return Math.min(evictionTimeMs(taints, tolerations, startedMs, startedMs) ?? 0, startedMs + bootMs);
}

function reconcileTaints(key: string, view: View, nowMs: number, startedMs: number): Plan {
  const { name, namespace } = splitObjectKey(key);
  const pod = view.get(pods, name, namespace);
  if (!pod?.spec.nodeName || pod.metadata.deletionTimestamp || isPodTerminal(pod)) return nothing;
  const node = view.get(nodes, pod.spec.nodeName);
  // The kubelet of another cluster may run the pod, so a replacement would run beside it.
  if ((adoptionOf(node) ?? 'moved') !== 'moved') return nothing;
  const taints = (node?.spec?.taints ?? []).filter(({ effect }) => effect === 'NoExecute');
  if (taints.length === 0) return nothing;
  const arrived =
    getCondition(pod.status?.conditions, 'PodScheduled')?.lastTransitionTime ?? pod.metadata.creationTimestamp;
  const { tolerations = [] } = pod.spec;
  const expiresMs = evictionTimeMs(taints, tolerations, nowMs, parseTime(arrived));
  if (expiresMs === undefined) return nothing;
  const dueMs = Math.max(expiresMs, afterBootMs(taints, tolerations, startedMs));
  if (dueMs > nowMs) return { actions: [], requeueAfterMs: dueMs - nowMs };
  return { actions: evict(pod, nowMs) };
}

function evict(pod: Pod, nowMs: number): readonly Action[] {
  const { name, namespace } = pod.metadata;
  const text = `Marking for deletion Pod ${namespace}/${name}`;
  return [
    eventAction(pod, 'Normal', 'TaintManagerEviction', text),
    markDisrupted(pod, 'DeletionByTaintManager', 'Taint manager: deleting due to NoExecute taint', nowMs),
    { type: 'delete', ref: pods, target: targetOf(pod) },
  ];
}

/** Adds the condition that tells the pod's owner that a disruption, and not the pod itself, caused the end. */
export function markDisrupted(
  pod: Pod,
  reason: string,
  message: string,
  nowMs: number,
  options: { readonly phase?: 'Failed' | undefined; readonly onlyIfGone?: readonly Gone[] } = {},
): Action {
  const { phase, onlyIfGone = [] } = options;
  const observedGeneration = pod.metadata.generation;
  const condition: PodCondition = { type: 'DisruptionTarget', status: 'True', reason, message, observedGeneration };
  const conditions = setCondition(pod.status?.conditions, condition, timeText(nowMs));
  const status: JsonObject = {
    ...(phase && { phase, observedGeneration }),
    conditions: conditions as unknown as readonly JsonObject[],
  };
  return { type: 'patch', ref: pods, target: targetOf(pod), patch: { status }, subresource: 'status', onlyIfGone };
}

/**
 * When a pod must leave a node with these NoExecute taints, in milliseconds since the epoch; undefined if it may stay. A taint
 * that the pod does not tolerate gives `nowMs`. A toleration counts from the taint, or from `arrivedMs` if the pod came later.
 */
export function evictionTimeMs(
  taints: readonly Taint[],
  tolerations: readonly Toleration[],
  nowMs: number,
  arrivedMs = 0,
): number | undefined {
  let dueMs: number | undefined;
  for (const taint of taints) {
    const matching = tolerations.filter((toleration) => tolerates(toleration, taint));
    if (matching.length === 0) return nowMs;
    const limits = matching.map(({ tolerationSeconds }) => tolerationSeconds).filter((each) => each !== undefined);
    if (limits.length === 0) continue;
    const sinceMs = Math.max(parseTime(taint.timeAdded) ?? nowMs, arrivedMs);
    const untilMs = sinceMs + Math.max(0, Math.min(...limits.map(boundedSeconds))) * 1000;
    dueMs = dueMs === undefined ? untilMs : Math.min(dueMs, untilMs);
  }
  return dueMs;
}
