/**
 * The decisions of a kubelet as pure functions. `syncPod` compares a pod with its containers in the runtime, and returns the
 * next actions and the status to report. `@trireme/kubelet/host` performs them.
 *
 * The directories: `sync` plans the actions for a pod, `status` computes its status, `container`, `sandbox` and `volumes`
 * describe them for the runtime, `node` decides about admission and the status of the node.
 *
 * @example
 * import { emptyMemory, emptyObservation, syncPod } from '@trireme/kubelet';
 *
 * const observed = emptyObservation(pod);
 * const plan = syncPod({ pod, gone: false, observed, memory: emptyMemory, nowMs, runtimeName: 'containerd', hostIps: [] });
 * console.log(plan.actions); // [{ type: 'mount-volumes' }]
 */
export {
  defaultEvictionPolicy,
  type EvictionPolicy,
  type EvictionSignal,
  type ThresholdValue,
  thresholdAmount,
} from './node/eviction-policy.ts';
export { defaultImageDiskLimits, type ImageDiskLimits } from './node/image-garbage.ts';
export type { ShutdownGrace } from './node/shutdown-stages.ts';
export { persistentVolumesDirectory, podsDirectory } from './pod-paths.ts';
export { possiblePodCgroups } from './sandbox/pod-cgroups.ts';
export { durationText } from './sync/backoff.ts';
export type { PodMemory } from './sync/memory.ts';
/** @public The example uses it. */
export { emptyMemory } from './sync/memory.ts';
/** @public The example uses it. */
export { emptyObservation } from './sync/observed.ts';
/** @public The example uses it. */
export { syncPod } from './sync/sync-pod.ts';
/** @public For simulations. */
export { decideVolume, type VolumeDecision, type VolumeFacts, type VolumeMarker } from './volumes/decide-volume.ts';
