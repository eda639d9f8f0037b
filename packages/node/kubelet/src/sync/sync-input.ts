import type { Pod, ResourceStatus } from '@trireme/schema/types/core/v1';
import type { Fence } from '../node/fence.ts';
import type { PodMemory, Reason } from './memory.ts';
import type { ObservedPod } from './observed.ts';

/** Everything that `syncPod` depends on. */
export interface SyncInput {
  /** The newest known version of the API object, with the resources that the node has allocated to it. */
  readonly pod: Pod;
  /** The API object no longer exists. */
  readonly gone: boolean;
  readonly observed: ObservedPod;
  readonly memory: PodMemory;
  /** Wall time. */
  readonly nowMs: number;
  readonly runtimeName: string;
  readonly hostIps: readonly string[];
  readonly pendingResize?: PendingResize | undefined;
  readonly fence?: Fence | undefined;
  /** By the name of the container. */
  readonly deviceHealth?: ReadonlyMap<string, readonly ResourceStatus[]> | undefined;
}

/** A resize that the node cannot grant, with the reason 'Deferred' or 'Infeasible'. */
export interface PendingResize extends Reason {
  /** The pod as it is in the API. */
  readonly wanted: Pod;
}
