import type { Pod, Volume } from '@trireme/schema/types/core/v1';
import { podUid } from '../../identity.ts';
import { isCriticalPod } from '../../node/critical-pod.ts';
import { hasStorageLimit, storageExcess } from '../../node/storage-limits.ts';
import { runningContainers } from '../../sync/observed.ts';
import { sizeLimitBytes } from '../../volumes/size-limit.ts';
import type { Eviction, EvictionRule } from './evict-pods.ts';
import { type ConsumptionDeps, containerStatsById, measureStorage } from './pod-consumption.ts';

/** Evicts pods that exceed `limits.ephemeral-storage` or the `sizeLimit` of an emptyDir. Only pods with a limit are measured. */
export function createStorageEviction(deps: ConsumptionDeps): EvictionRule {
  return {
    async choose(pods) {
      const limited = pods.filter((pod) => !isCriticalPod(pod) && (hasStorageLimit(pod) || hasSizeLimit(pod)));
      const stats = limited.some(hasStorageLimit) ? await containerStatsById(deps) : new Map();
      const evictions: Eviction[] = [];
      for (const pod of limited) {
        const observed = hasStorageLimit(pod) ? await deps.view.known(podUid(pod)) : undefined;
        const containers = observed ? runningContainers(observed) : [];
        const volumes = (pod.spec.volumes ?? []).filter((volume) => hasStorageLimit(pod) || isLimited(volume));
        const excess = storageExcess(pod, await measureStorage(deps, pod, { containers, volumes }, stats));
        if (excess) evictions.push({ pod, ...excess, isOwnFault: true });
      }
      return evictions;
    },
  };
}

const isLimited = ({ emptyDir }: Volume): boolean => emptyDir !== undefined && sizeLimitBytes(emptyDir) !== undefined;

const hasSizeLimit = ({ spec }: Pod): boolean => spec.volumes?.some(isLimited) ?? false;
