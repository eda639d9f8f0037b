import { formatResources, resourceCount, validResources } from '@trireme/api-machinery';
import { containersOf, podLimits } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import { sizeLimitBytes } from '../volumes/size-limit.ts';

const resource = 'ephemeral-storage';

/** The bytes that a pod has on the disk of its node. */
export interface StorageUsage {
  /** The writable layer and the logs of each running container, by name. */
  readonly containers: ReadonlyMap<string, number>;
  /** By name. Without volumes in memory, which are mounted with their limit and cannot exceed it. */
  readonly volumes: ReadonlyMap<string, number>;
}

export interface StorageExcess {
  /** The label of the metric `kubelet_evictions`. */
  readonly signal: string;
  readonly message: string;
}

/** Whether any container of the pod has `limits.ephemeral-storage`. */
export function hasStorageLimit(pod: Pod): boolean {
  return podLimits(pod).has(resource);
}

/** The first limit that the pod exceeds, with upstream's message: of an emptyDir, of the whole pod, or of a container. */
export function storageExcess(pod: Pod, usage: StorageUsage): StorageExcess | undefined {
  for (const { name, emptyDir } of pod.spec.volumes ?? []) {
    const limitBytes = emptyDir && sizeLimitBytes(emptyDir);
    if (limitBytes === undefined || (usage.volumes.get(name) ?? 0) <= limitBytes) continue;
    const message = `Usage of EmptyDir volume "${name}" exceeds the limit "${emptyDir?.sizeLimit}". `;
    return { signal: 'emptydirfs.limit', message };
  }
  const limits = podLimits(pod);
  const totalBytes = [...usage.containers.values(), ...usage.volumes.values()].reduce((sum, bytes) => sum + bytes, 0);
  if (limits.has(resource) && totalBytes > resourceCount(limits, resource)) {
    const limit = formatResources(limits)[resource];
    const message = `Pod ephemeral local storage usage exceeds the total limit of containers ${limit}. `;
    return { signal: 'ephemeralpodfs.limit', message };
  }
  for (const { name, resources } of containersOf(pod.spec)) {
    const limitBytes = resourceCount(validResources(resources?.limits), resource);
    if (limitBytes === 0 || (usage.containers.get(name) ?? 0) <= limitBytes) continue;
    const message = `Container ${name} exceeded its local ephemeral storage limit "${resources?.limits?.[resource]}". `;
    return { signal: 'ephemeralcontainerfs.limit', message };
  }
  return undefined;
}
