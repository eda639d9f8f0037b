import type { ApiObject, ResourceRef } from '@trireme/schema';
import { resourcePrefix } from '../../store/keys.ts';
import type { ObjectStore } from '../../store/object-store.ts';
import type { AdmissionPlugin } from '../admission.ts';
import { writesOf } from '../admission.ts';

/** Reads of the server's caches. */
export interface CachedObjects {
  get<T extends ApiObject>(ref: ResourceRef<T>, name: string, namespace?: string): T | undefined;
  list<T extends ApiObject>(ref: ResourceRef<T>, namespace?: string): readonly T[];
}

/** Lets the part of the cluster that acts on a resource tell clients which of their settings it will not follow. */
export interface WarningSource {
  readonly ref: Pick<ResourceRef, 'group' | 'resource'>;
  /** Pure. `object` is valid, and not stored yet. */
  warnings(object: ApiObject, cached: CachedObjects): readonly string[];
}

/** Adds the warnings of a source to each creation and update. */
export function servingWarnings({ feed }: ObjectStore, source: WarningSource): AdmissionPlugin {
  const prefixOf = (ref: ResourceRef<ApiObject>, namespace: string | undefined): string =>
    `${resourcePrefix(ref)}${namespace && ref.namespaced ? `${namespace}/` : ''}`;
  const cached: CachedObjects = {
    get: <T extends ApiObject>(ref: ResourceRef<T>, name: string, namespace?: string) =>
      feed.cache(ref).get(`${prefixOf(ref, namespace)}${name}`)?.object as T | undefined,
    list: <T extends ApiObject>(ref: ResourceRef<T>, namespace?: string) =>
      feed
        .cache(ref)
        .list(prefixOf(ref, namespace))
        .map(({ object }) => object as T),
  };
  return {
    name: 'ServingWarnings',
    handles: writesOf(source.ref, 'CREATE', 'UPDATE'),
    async validate({ object, warnings }) {
      if (object) warnings.push(...source.warnings(object, cached));
    },
  };
}
