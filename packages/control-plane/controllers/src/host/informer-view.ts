import { remember } from '@trireme/base';
import type { Informer, InformerFactory } from '@trireme/client';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { View } from '../controller.ts';

type Ref = ResourceRef<ApiObject>;

/** A View over informers: those of the resources that a controller declares, and of `served`. */
export interface InformerView extends View {
  informerOf<T extends ApiObject>(ref: ResourceRef<T>): Informer<T> | undefined;
  /** Resolves once the declared resources are there. */
  whenSynced(): Promise<void>;
  /** Shows the objects of an optional resource from now on. Its informer is synced. */
  include(ref: Ref): void;
  /** Replaces `served`. The informers are synced. */
  serve(refs: readonly Ref[]): void;
}

export function createInformerView(
  informers: InformerFactory,
  reads: readonly Ref[],
  reader: string,
  optional: readonly Ref[] = [],
): InformerView {
  const informersOf = (refs: readonly Ref[]) => new Map(refs.map((ref) => [resourceKey(ref), informers.informer(ref)]));
  const declared = informersOf(reads.filter((ref) => !optional.includes(ref)));
  const absent = new Set(optional.map(resourceKey));
  let followed: typeof declared = new Map();
  let served: readonly Ref[] = [];
  // The informer under a resource's key holds objects of that resource.
  const informerOf = <T extends ApiObject>(ref: ResourceRef<T>): Informer<T> | undefined => {
    const { key } = keyOf(ref);
    return (declared.get(key) ?? followed.get(key)) as unknown as Informer<T> | undefined;
  };
  const listerOf = <T extends ApiObject>(ref: ResourceRef<T>): Informer<T>['lister'] | undefined => {
    const informer = informerOf(ref);
    if (!informer && !absent.has(resourceKey(ref)))
      throw new TypeError(`${reader} reads ${ref.resource} without declaring it. Add it to 'reads'.`);
    return informer?.lister;
  };
  return {
    informerOf,
    get served() {
      return served;
    },
    include: (ref) => void declared.set(resourceKey(ref), informers.informer(ref)),
    serve(refs) {
      served = refs;
      followed = informersOf(refs);
    },
    get: (ref, name, namespace) => listerOf(ref)?.get(name, namespace),
    list: (ref, namespace) => listerOf(ref)?.list(namespace) ?? [],
    controlledBy: (ref, ownerUid) => listerOf(ref)?.controlledBy(ownerUid) ?? [],
    dependentsOf: (ref, ownerUid) => listerOf(ref)?.dependentsOf(ownerUid) ?? [],
    indexed: (ref, index, keys) => listerOf(ref)?.indexed?.(index, keys),
    async whenSynced() {
      await Promise.all([...declared.values()].map((informer) => informer.whenSynced()));
    },
  };
}

/** The garbage collector reads all resources for each deleted object, and a new string must be hashed. */
const keyOf = remember((ref: Pick<ResourceRef, 'group' | 'version' | 'resource'>) => ({ key: resourceKey(ref) }));

export function resourceKey(ref: Pick<ResourceRef, 'group' | 'version' | 'resource'>): string {
  return `${ref.group}/${ref.version}/${ref.resource}`;
}
