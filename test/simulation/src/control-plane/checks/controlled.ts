import { controllerOf } from '@trireme/api-machinery';
import type { ClusterState } from '@trireme/cluster/node';
import type { ApiObject, ResourceRef } from '@trireme/cluster/resources';

export function controlledBy<T extends ApiObject>(
  state: ClusterState,
  ref: ResourceRef<T>,
  owner: ApiObject,
): readonly T[] {
  return state.list(ref).filter((object) => controllerOf(object)?.uid === owner.metadata.uid);
}

export function ownerOf<T extends ApiObject>(
  state: ClusterState,
  ref: ResourceRef<T>,
  object: ApiObject,
): T | undefined {
  return state.list(ref).find(({ metadata }) => metadata.uid === controllerOf(object)?.uid);
}
