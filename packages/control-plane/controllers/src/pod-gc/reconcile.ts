import { objectKey, parseTime, splitObjectKey } from '@trireme/api-machinery';
import { isNodeReady } from '@trireme/rules/nodes';
import { isPodTerminal } from '@trireme/rules/pods';
import { nodes, pods } from '@trireme/schema/resources';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { targetOf } from '../actions.ts';
import {
  type Action,
  type Controller,
  type Gone,
  nothing,
  type Plan,
  type View,
  watchFacts,
  watchOf,
} from '../controller.ts';
import { podsOnNode } from '../lookups.ts';
import { markDisrupted } from '../taint-eviction/reconcile.ts';

export interface PodGarbageCollectorOptions {
  /** The number of ended pods to keep; the oldest are deleted first. 0 keeps all. Default 12 500. */
  readonly terminatedPodThreshold?: number | undefined;
  /** The time between the deletion of a node and the deletion of its pods. Default 40 000. */
  readonly goneNodeGraceMs?: number | undefined;
}

const terminatedKey = 'terminated';
const removalMs = 2000;
const outOfServiceTaint = 'node.kubernetes.io/out-of-service';

/** Deletes pods that no kubelet can delete: those without a node, of deleted nodes, and too many ended ones. */
export function createPodGarbageCollector(options: PodGarbageCollectorOptions = {}): Controller {
  const { terminatedPodThreshold = 12_500, goneNodeGraceMs = 40_000 } = options;
  // When each missing node was first noticed. A new leader starts without this, so it only waits longer.
  const missedSinceMs = new Map<string, number>();
  return {
    name: 'pod-garbage-collector',
    reads: [nodes, pods],
    watches: [
      watchOf(pods, (pod, view, old) => {
        const ended = isPodTerminal(pod) && !(old && isPodTerminal(old));
        if (ended) return [objectKey(pod), terminatedKey];
        const { nodeName } = pod.spec;
        const isNodeMissed = nodeName && (missedSinceMs.has(nodeName) || !view.get(nodes, nodeName));
        return pod.metadata.deletionTimestamp || isNodeMissed ? [objectKey(pod)] : [];
      }),
      watchFacts(nodes, isOutOfService, ({ metadata }, view) => podsOnNode(view, metadata.name).map(objectKey)),
    ],
    reconcile(key, view, nowMs) {
      if (key === terminatedKey) return trimTerminated(view, terminatedPodThreshold);
      const { name, namespace } = splitObjectKey(key);
      const pod = view.get(pods, name, namespace);
      return pod ? judgePod(pod, view, nowMs) : nothing;
    },
  };

  function judgePod(pod: Pod, view: View, nowMs: number): Plan {
    const { deletionTimestamp, deletionGracePeriodSeconds, finalizers } = pod.metadata;
    if (deletionGracePeriodSeconds === 0 && !finalizers?.length) {
      // The API server removes such a pod in its next write, unless it fails between the two.
      const leftMs = (parseTime(deletionTimestamp) ?? 0) + removalMs - nowMs;
      return leftMs > 0 ? { actions: [], requeueAfterMs: leftMs } : { actions: [forceDelete(pod, [])] };
    }
    const { nodeName } = pod.spec;
    if (!nodeName) {
      return pod.metadata.deletionTimestamp ? { actions: endUnscheduled(pod) } : nothing;
    }
    const node = view.get(nodes, nodeName);
    if (!node) return judgeOrphan(pod, nodeName, nowMs);
    missedSinceMs.delete(nodeName);
    if (!pod.metadata.deletionTimestamp || !isOutOfService(node)) return nothing;
    const message = 'PodGC: node is out of service';
    return { actions: giveUp(pod, message, nowMs, []) };
  }

  function judgeOrphan(pod: Pod, nodeName: string, nowMs: number): Plan {
    const sinceMs = missedSinceMs.get(nodeName) ?? nowMs;
    missedSinceMs.set(nodeName, sinceMs);
    // A template can name the missing node. If its new pods had no delay of their own, they would be replaced in a hot loop.
    const createdMs = parseTime(pod.metadata.creationTimestamp) ?? sinceMs;
    const leftMs = Math.max(sinceMs, createdMs) + goneNodeGraceMs - nowMs;
    if (leftMs > 0) return { actions: [], requeueAfterMs: leftMs };
    const onlyIfGone: readonly Gone[] = [{ ref: nodes, name: nodeName }];
    return { actions: giveUp(pod, 'PodGC: node no longer exists', nowMs, onlyIfGone) };
  }
}

export function isOutOfService({ spec, status }: Node): boolean {
  const ready = isNodeReady({ status });
  return !ready && (spec?.taints ?? []).some(({ key }) => key === outOfServiceTaint);
}

function trimTerminated(view: View, threshold: number): Plan {
  if (threshold <= 0) return nothing;
  const ended = view.list(pods).filter((pod) => isPodTerminal(pod) && !pod.metadata.deletionTimestamp);
  if (ended.length <= threshold) return nothing;
  const createdMs = ({ metadata }: Pod): number => parseTime(metadata.creationTimestamp) ?? 0;
  const oldest = ended.toSorted((a, b) => createdMs(a) - createdMs(b)).slice(0, ended.length - threshold);
  return { actions: oldest.map((pod) => forceDelete(pod, [])) };
}

/** Marks the pod as disrupted for its owner, then deletes it without waiting for a kubelet. */
function giveUp(pod: Pod, message: string, nowMs: number, onlyIfGone: readonly Gone[]): readonly Action[] {
  const phase = isPodTerminal(pod) ? undefined : 'Failed';
  return [markDisrupted(pod, 'DeletionByPodGC', message, nowMs, { phase, onlyIfGone }), forceDelete(pod, onlyIfGone)];
}

/** No kubelet ends a pod without a node. Its Job keeps its finalizer, and waits, until the pod has a final phase. */
function endUnscheduled(pod: Pod): readonly Action[] {
  if (isPodTerminal(pod)) return [forceDelete(pod, [])];
  const patch = { status: { phase: 'Failed', observedGeneration: pod.metadata.generation } };
  return [{ type: 'patch', ref: pods, target: targetOf(pod), subresource: 'status', patch }, forceDelete(pod, [])];
}

function forceDelete(pod: Pod, onlyIfGone: readonly Gone[]): Action {
  return { type: 'delete', ref: pods, target: targetOf(pod), gracePeriodSeconds: 0, onlyIfGone };
}
