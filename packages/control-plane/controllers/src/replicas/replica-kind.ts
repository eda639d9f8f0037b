import type { ApiObject } from '@trireme/schema';
import type { ReplicaSetStatus } from '@trireme/schema/types/apps/v1';
import type { Pod, PodTemplateSpec } from '@trireme/schema/types/core/v1';
import type { View } from '../controller.ts';
import type { OwnerKind } from '../workload/owner-kind.ts';

/** An object that asks for a number of equal pods. */
export interface ReplicaOwner extends ApiObject {
  readonly spec: {
    readonly replicas?: number | undefined;
    readonly minReadySeconds?: number | undefined;
    readonly template?: PodTemplateSpec | undefined;
  };
  readonly status?: ReplicaSetStatus | undefined;
}

export interface ReplicaKind<Owner extends ReplicaOwner> extends OwnerKind<Owner> {
  withStatus(owner: Owner, status: ReplicaSetStatus): Owner;
  /** Changes a pod before it is created. */
  readonly preparePod?: (pod: Pod, owner: Owner, view: View) => Pod;
}
