import { hasFinalizer, objectKey, splitObjectKey } from '@trireme/api-machinery';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { OwnerReference } from '@trireme/schema/types/meta/v1';
import type { Gone, View } from '../controller.ts';

type Ref = ResourceRef<ApiObject>;

/** The collector's keys contain the resource: '/v1/pods|default/web-1'. */
export function nodeKey(ref: Ref, object: ApiObject): string {
  return `${ref.group}/${ref.version}/${ref.resource}|${objectKey(object)}`;
}

export function isDeleting(object: ApiObject): boolean {
  return object.metadata.deletionTimestamp !== undefined;
}

/** The object is deleted after the dependents that block it. */
export function isForegroundDeleting(object: ApiObject): boolean {
  return isDeleting(object) && hasFinalizer(object, 'foregroundDeletion');
}

/** The object is deleted after its dependents have lost their references to it. */
export function isOrphaning(object: ApiObject): boolean {
  return isDeleting(object) && hasFinalizer(object, 'orphan');
}

export interface Dependent {
  readonly ref: Ref;
  readonly object: ApiObject;
}

/** The state of the owner in an ownerReference, as the view shows it. */
export type OwnerState =
  /** The owner exists. An owner of a kind that the server does not serve is assumed to exist. */
  | { readonly type: 'solid' }
  /** The owner is being deleted in the foreground, and waits for its dependents. */
  | { readonly type: 'waiting' }
  /** The owner does not exist. */
  | { readonly type: 'dangling'; readonly gone: Gone };

/** Finds owners and dependents among the objects of `resources`. */
export interface Graph {
  readonly resources: readonly Ref[];
  find(key: string, view: View): Dependent | undefined;
  dependentsOf(uid: string | undefined, view: View): readonly Dependent[];
  /** The object with the kind and name in the reference. Its uid may be another. */
  ownerOf(reference: OwnerReference, dependent: ApiObject, view: View): Dependent | undefined;
  stateOf(reference: OwnerReference, dependent: ApiObject, view: View): OwnerState;
  /** True if the owner exists, but in a namespace that is not the dependent's. Such a reference is invalid. */
  isElsewhere(reference: OwnerReference, dependent: ApiObject, view: View): boolean;
}

export function createGraph(resources: readonly Ref[]): Graph {
  const byKey = new Map(resources.map((ref) => [`${ref.group}/${ref.version}/${ref.resource}`, ref]));
  const byKind = new Map(resources.map((ref) => [`${ref.group}/${ref.kind}`, ref]));
  const refOf = (reference: OwnerReference): Ref | undefined => {
    const slash = reference.apiVersion.indexOf('/');
    const group = slash < 0 ? '' : reference.apiVersion.slice(0, slash);
    return byKind.get(`${group}/${reference.kind}`);
  };
  const lookUp = (reference: OwnerReference, dependent: ApiObject, view: View): Dependent | undefined => {
    const ref = refOf(reference);
    const object = ref && view.get(ref, reference.name, ref.namespaced ? dependent.metadata.namespace : undefined);
    return ref && object && { ref, object };
  };
  return {
    resources,
    find(key, view) {
      const bar = key.indexOf('|');
      const ref = byKey.get(key.slice(0, bar));
      const { name, namespace } = splitObjectKey(key.slice(bar + 1));
      const object = ref && view.get(ref, name, namespace);
      return ref && object && { ref, object };
    },
    dependentsOf(uid, view) {
      if (uid === undefined) return [];
      const found: Dependent[] = [];
      for (const ref of resources) for (const object of view.dependentsOf(ref, uid)) found.push({ ref, object });
      return found;
    },
    ownerOf: lookUp,
    isElsewhere(reference, dependent, view) {
      const [ref, namespaces] = [refOf(reference), byKind.get('/Namespace')];
      if (!ref?.namespaced || !namespaces) return false;
      const isIn = (namespace: string): boolean =>
        view.get(ref, reference.name, namespace)?.metadata.uid === reference.uid;
      const own = dependent.metadata.namespace;
      return !(own && isIn(own)) && view.list(namespaces).some(({ metadata }) => isIn(metadata.name));
    },
    stateOf(reference, dependent, view) {
      const ref = refOf(reference);
      const { namespace } = dependent.metadata;
      // A namespaced object cannot own a cluster-scoped one. Such a reference is invalid and must not cause a deletion.
      if (!ref || (ref.namespaced && !namespace)) return { type: 'solid' };
      const owner = lookUp(reference, dependent, view)?.object;
      if (owner?.metadata.uid === reference.uid) {
        return { type: isForegroundDeleting(owner) ? 'waiting' : 'solid' };
      }
      const place = ref.namespaced ? { namespace } : {};
      return { type: 'dangling', gone: { ref, name: reference.name, uid: reference.uid, ...place } };
    },
  };
}
