import { statusErrors } from '@trireme/api-machinery';
import type { Target } from './api-client.ts';
import { type Ref, resourcePath } from './resource-path.ts';

/** The path of one object. Throws if the namespace of a namespaced object is missing, and NotFound for a name that no object has. */
export function objectPath(ref: Ref, target: Target, subresource?: string): string {
  if (ref.namespaced && !target.namespace) {
    throw new TypeError(`${ref.resource} "${target.name}" needs a namespace. Set it in the target.`);
  }
  // Such a name can come from a reference in a user's object. Its path would be that of all objects, or of the namespace.
  if (['', '.', '..'].includes(target.name)) throw statusErrors.notFound(ref, target.name);
  return resourcePath(ref, target.namespace, target.name, subresource);
}
