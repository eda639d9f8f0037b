import type { FieldError, Shape, TableColumn } from '@trireme/api-machinery';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { JSONSchemaProps } from '@trireme/schema/types/apiextensions/v1';
import type { DeleteOptions } from '@trireme/schema/types/meta/v1';
import type { Row } from './row.ts';

/**
 * Everything that the apiserver knows about a kind. Built-in kinds are made with `defineKind`, which has defaults for most
 * fields. All functions are pure and never change an object in place.
 */
export interface Kind<T extends ApiObject = ApiObject> {
  readonly ref: ResourceRef<T>;
  /** The id of the type in the schema: 'api.core.v1.Pod'. */
  readonly typeId: string;
  /** True for custom resources: their lists repeat apiVersion and kind, and they have no strategic merge patch. */
  readonly isCustom?: boolean;
  /** The schema of a custom resource in this version. */
  readonly schema?: JSONSchemaProps;
  /** The version in which a custom resource is stored. */
  readonly storageVersion?: string | undefined;
  readonly listKind: string;
  readonly singular: string;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly verbs: readonly Verb[];
  /** A warning for all clients that use the kind, if it is deprecated. */
  readonly deprecation?: string | undefined;
  /** The release of Kubernetes that no longer has the deprecated kind: '1.37'. */
  readonly removedRelease?: string | undefined;
  /** True if the status can be written only through /status, and all other fields only outside it. */
  readonly hasStatus: boolean;
  /** True if a new object keeps the status that its client sent. A kubelet registers its node with a status. */
  readonly keepsStatusOnCreate?: boolean;
  /** True if metadata.generation counts the changes of the specification: all fields but metadata and status. */
  readonly hasGeneration: boolean;
  /** Decides whether an update is a new generation. Absent: if the specification changed. */
  changesGeneration?(object: T, old: T): boolean;
  readonly nameRule: NameRule;
  /** True: any finalizer may lack a slash, as 'finalizers.example.com' does. Default: only those of Kubernetes. */
  readonly plainFinalizers?: boolean | undefined;

  /** Fills in defaults. Also runs on stored objects, so it must be idempotent. */
  defaults(object: T): T;
  /** Prepares a new object. Its metadata is complete, and its status is removed unless `keepsStatusOnCreate` is set. */
  prepareForCreate?(object: T): T;
  /** Restores fields that an update cannot change. The status is already that of `old`. */
  prepareForUpdate?(object: T, old: T): T;
  /** Changes a status update further. All fields but metadata and status are already those of `old`. */
  prepareForStatusUpdate?(object: T, old: T): T;
  /** Sets times that the server records, such as that of a new phase. Follows the other preparations of every write. */
  withTimes?(object: T, old: T | undefined, nowIso: string): T;
  /** Checks a new object, together with `validate`. */
  validateCreate?(object: T): readonly FieldError[];
  validate(object: T): readonly FieldError[];
  /** Checks an update, together with `validate`. Faults of the stored object may stay: see `writeErrors`. Metadata is checked elsewhere. */
  validateUpdate(object: T, old: T): readonly FieldError[];
  validateStatusUpdate?(object: T, old: T): readonly FieldError[];
  /** Texts for the Warning header of the response. */
  warnings?(object: T, old: T | undefined): readonly string[];

  /** How field managers share the object. Absent: by its type in the schema. */
  readonly shape?: Shape | undefined;
  /** The fields of `?fieldSelector=` besides metadata.name and metadata.namespace. Undefined is selected by ''. */
  readonly selectableFields?: Readonly<Record<string, FieldReader<T>['read']>>;
  readonly columns: readonly Column[];
  row(object: T): Row;

  /** Adds the subresource /scale. */
  readonly scale?: ScaleBinding<T> | undefined;
  /** Decides whether a delete removes the object at once or gives it a grace period. Absent: at once. */
  graceful?(object: T, options: DeleteOptions): GracefulDeletion;
  /** Changes an object that is marked for deletion: a Namespace gets the phase Terminating. */
  prepareForDelete?(object: T): T;
  /** Further subresources with update rules of their own: 'finalize', 'ephemeralcontainers'. */
  readonly subresources?: Readonly<Record<string, SubresourceUpdate<T>>>;
  /** Set if the objects are stored as another kind, of which this kind is a view. */
  readonly storedAs?: StoredForm<T>;
  /** The lifetime of objects, after which the store deletes them. Absent: unlimited. */
  readonly ttlSeconds?: number;
  /** True if dependents are orphaned when the client sends no `propagationPolicy`. Absent: deleted in the background. */
  readonly orphanByDefault?: boolean;
  /** True if a delete answers with the deleted object. Absent: with a Status. */
  readonly returnsDeleted?: boolean;
  /** True if a PUT of a missing object creates it. */
  readonly createOnUpdate?: boolean;
  /** False if a PUT must have a resourceVersion. */
  readonly unconditionalUpdate?: boolean;
  /** Converts write-only fields, which are neither stored nor compared, such as Secret.stringData. */
  normalize?(object: T): T;
}

export type Column = TableColumn;

export type Verb = 'create' | 'get' | 'list' | 'watch' | 'update' | 'patch' | 'delete' | 'deletecollection';

/** The format of metadata.name. RBAC objects have 'path-segment'. */
export type NameRule = 'dns-subdomain' | 'dns-label' | 'dns-1035-label' | 'path-segment';

/** Reads a field for a field selector. A method, because TypeScript then accepts a Kind<Pod> as a Kind. */
export interface FieldReader<T extends ApiObject> {
  read(object: T): string | number | boolean | undefined;
}

export interface ScaleBinding<T extends ApiObject> {
  specReplicas(object: T): number;
  statusReplicas(object: T): number;
  /** The label selector as text. */
  selector(object: T): string;
  withReplicas(object: T, replicas: number): T;
}

export interface StoredForm<T extends ApiObject> {
  readonly ref: ResourceRef;
  toStored(object: T): ApiObject | Promise<ApiObject>;
  /** Returns the same object if both forms are equal. */
  fromStored(stored: ApiObject): T;
  /** Used instead of `fromStored` if set: converts many objects at once, because it has to ask another server. */
  convert?(stored: readonly ApiObject[]): Promise<readonly T[]>;
}

export interface SubresourceUpdate<T extends ApiObject> {
  /** Returns `old` with the fields of `object` that this subresource can change. */
  prepare(object: T, old: T): T;
  validate(object: T, old: T): readonly FieldError[];
}

export type GracefulDeletion =
  /** Remove the object now. */
  | { readonly type: 'now' }
  /** Set deletionTimestamp and the grace period. The owner of the object, such as a kubelet, removes it. */
  | { readonly type: 'mark'; readonly gracePeriodSeconds: number };
