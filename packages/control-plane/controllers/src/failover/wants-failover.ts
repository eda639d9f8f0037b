import { controllerOf } from '@trireme/api-machinery';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { View } from '../controller.ts';
import { optsIn } from '../workload/opt-in.ts';

/** "true" or "false". Without it, only pods with a replicated volume fail over. */
export const failoverAnnotation = 'trireme.dev/failover';

/** Whether all pods of a StatefulSet or Deployment leave a failed node by themselves. */
export function wantsFailover(workload: ApiObject): boolean {
  return optsIn(workload, failoverAnnotation);
}

/** The controller of the object, if it is of this resource. */
export function ownerOf<T extends ApiObject>(ref: ResourceRef<T>, object: ApiObject, view: View): T | undefined {
  const reference = controllerOf(object);
  const owner = reference && view.get(ref, reference.name, object.metadata.namespace);
  return owner && owner.metadata.uid === reference.uid ? owner : undefined;
}
