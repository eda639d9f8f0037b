import type { Pod } from '@trireme/schema/types/core/v1';
import type { Fence } from '../node/fence.ts';
import type { PodMemory, Reason } from './memory.ts';
import type { ObservedPod } from './observed.ts';

/** Everything that `syncPod` depends on. */
export interface SyncInput {
  /** The newest known version of the API object. */
  readonly pod: Pod;
  /** The API object no longer exists. */
  readonly gone: boolean;
  readonly observed: ObservedPod;
  readonly memory: PodMemory;
  /** Wall time. */
  readonly nowMs: number;
  readonly runtimeName: string;
  readonly hostIps: readonly string[];
  /** Why the node cannot give running containers the resources of their spec: 'Deferred' or 'Infeasible'. */
  readonly resizeProblem?: Reason | undefined;
  readonly fence?: Fence | undefined;
}
