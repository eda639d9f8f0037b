import type { ApiObject, ResourceRef } from '@trireme/schema';

/** A local copy of a resource, kept up to date by a list and then a watch. */
export interface Informer<T extends ApiObject> {
  readonly ref: ResourceRef<T>;
  readonly lister: Lister<T>;
  /** True once the first list is in the lister. */
  readonly synced: boolean;
  whenSynced(): Promise<void>;
  /** The newest resourceVersion that the lister shows, 0 before the first list. Bookmarks move it too. */
  readonly resourceVersion: number;
  /** Resolves once the lister shows this resourceVersion or a later one. */
  whenAt(resourceVersion: number): Promise<void>;
  /**
   * Calls the handler for every present object, then for each change, after the lister shows it. Returns the function that
   * unsubscribes.
   */
  subscribe(handler: InformerHandler<T>): () => void;
  stop(): void;
}

export interface InformerHandler<T extends ApiObject> {
  added?(object: T): void;
  updated?(object: T, old: T): void;
  deleted?(object: T): void;
}

/** Synchronous reads of an informer's copy. The objects are shared and must not be changed. */
export interface Lister<T extends ApiObject> {
  /** `namespace` is ignored for cluster-scoped resources. */
  get(name: string, namespace?: string): T | undefined;
  /** Objects of one namespace, or of all, in no particular order. */
  list(namespace?: string): readonly T[];
  /** Objects whose controller has this uid; for '', objects without a controller. An index makes this cheap. */
  controlledBy(ownerUid: string): readonly T[];
  /** Objects with an owner reference to this uid. An index makes this cheap. */
  dependentsOf(ownerUid: string): readonly T[];
  /** Objects that have all of these keys; give at least one. An index is built at its first use, and then kept up to date. */
  indexed?(index: ObjectIndex<T>, keys: readonly string[]): readonly T[];
}

/** Returns the keys under which an object is found. Define it once: the function identifies the index. */
export type ObjectIndex<T> = (object: T) => readonly string[];

/** Limits an informer to some objects of its resource. */
export interface InformerSelection {
  readonly namespace?: string;
  readonly fieldSelector?: string;
  readonly labelSelector?: string;
}

/** Creates and starts one informer for each resource and selection, at the first call, and shares it. */
export interface InformerFactory {
  informer<T extends ApiObject>(ref: ResourceRef<T>, select?: InformerSelection): Informer<T>;
  stop(): void;
}
