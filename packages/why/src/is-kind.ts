import { type ApiObject, apiVersionOf, type ResourceRef } from '@trireme/schema';

export function isKind<T extends ApiObject>(object: ApiObject, ref: ResourceRef<T>): object is T {
  return object.kind === ref.kind && object.apiVersion === apiVersionOf(ref);
}
