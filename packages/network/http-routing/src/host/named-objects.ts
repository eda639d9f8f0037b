import { joinObjectKey } from '@trireme/api-machinery';
import type { Informer, InformerFactory } from '@trireme/client';
import type { ApiObject, ResourceRef } from '@trireme/schema';

/** Watches exactly the Secrets and ConfigMaps that a routing has asked for. */
export interface NamedObjects {
  /** Undefined also until the object has been fetched. */
  get<T extends ApiObject>(ref: ResourceRef<T>, name: string, namespace: string): T | undefined;
  /** True if the server has answered for each object. */
  areFetched(): boolean;
  /** Stops watching objects that were not asked for since the last call. */
  forgetUnused(): void;
  stop(): void;
}

/** A node may list a single Secret or ConfigMap that a listener uses, but not all. */
export function createNamedObjects(informers: InformerFactory, changed: () => void): NamedObjects {
  const watched = new Map<string, Pick<Informer<ApiObject>, 'synced' | 'stop'>>();
  let used = new Set<string>();
  return {
    get(ref, name, namespace) {
      const key = `${ref.resource} ${joinObjectKey(namespace, name)}`;
      used.add(key);
      const informer = informers.informer(ref, { namespace, fieldSelector: `metadata.name=${name}` });
      if (!watched.has(key)) {
        watched.set(key, informer);
        informer.subscribe({ added: changed, updated: changed, deleted: changed });
        void informer.whenSynced().then(changed);
      }
      return informer.lister.get(name, namespace);
    },
    areFetched: () => [...watched.values()].every(({ synced }) => synced),
    forgetUnused() {
      for (const [key, informer] of watched) {
        if (used.has(key)) continue;
        informer.stop();
        watched.delete(key);
      }
      used = new Set();
    },
    stop() {
      for (const informer of watched.values()) informer.stop();
      watched.clear();
    },
  };
}
