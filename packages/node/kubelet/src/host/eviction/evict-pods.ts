import type { Counter, Family } from '@trireme/base/metrics';
import type { EventRecorder } from '@trireme/client';
import type { Clock } from '@trireme/ports';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { PodManager } from '../pods/pod-manager.ts';
import type { PodWorker } from '../pods/pod-worker.ts';

export interface Eviction {
  readonly pod: Pod;
  /** The label of the metric `kubelet_evictions`: 'memory.available'. */
  readonly signal: string;
  /** For the pod's status and its Evicted event. */
  readonly message: string;
  /** The longest grace period of the pod. Default 0, because the node needs its resources at once. */
  readonly maxGraceSeconds?: number | undefined;
  /** The pod exceeded a limit of its own. Default: the node needs its resources. */
  readonly isOwnFault?: boolean | undefined;
}

/** Chooses pods that must leave the node. A new rule is a file in this directory and an entry in `nodeTasks`. */
export interface EvictionRule {
  /** `pods`: the pods that hold resources of the node. */
  choose(pods: readonly Pod[]): Promise<readonly Eviction[]>;
}

export interface EvictPodsDeps {
  readonly pods: Pick<PodManager, 'list'>;
  readonly evictionRules: readonly EvictionRule[];
  readonly time: Clock;
  readonly recorder: EventRecorder;
  readonly metrics: { readonly evictions: Family<Counter> };
}

/** A pod that does not end must not keep others from being evicted. Upstream's limit. */
const maxWaitMs = 30_000;

/**
 * Returns the periodic task that asks each rule for pods to evict. While an evicted pod still ends, its resources count as used, and
 * another eviction could be needless. So the next one waits for its end.
 */
export function createEvictPods(deps: EvictPodsDeps): () => Promise<void> {
  const { pods, evictionRules, time, recorder, metrics } = deps;
  let ending: readonly PodWorker[] = [];
  let evictedMs = 0;

  return async () => {
    if (ending.some(({ hasEnded }) => !hasEnded) && time.monotonic() - evictedMs < maxWaitMs) return;
    ending = [];
    for (const { choose } of evictionRules) {
      const active = pods.list().filter((worker) => worker.active);
      const evictions = await choose(active.map((worker) => worker.pod));
      for (const { pod, signal, message, maxGraceSeconds = 0, isOwnFault } of evictions) {
        const worker = active.find(({ uid }) => uid === pod.metadata.uid);
        if (!worker?.fail({ reason: 'Evicted', message, maxGraceSeconds, isOwnFault })) continue;
        recorder.event(pod, 'Warning', 'Evicted', message);
        metrics.evictions.of(signal).add(1);
        ending = [...ending, worker];
        evictedMs = time.monotonic();
      }
    }
  };
}
