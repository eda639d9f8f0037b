import type { JsonObject } from '@trireme/base';
import type { Kind } from '@trireme/kinds';
import type { Random, Time } from '@trireme/ports';
import type { ApiObject, GroupVersionKind } from '@trireme/schema';
import type { DeleteOptions } from '@trireme/schema/types/meta/v1';
import type { Admission } from '../admission/admission.ts';
import type { UserInfo } from '../auth/user-info.ts';
import type { ObjectStore } from '../store/object-store.ts';
import type { CheckObject } from './check-object.ts';
import type { FieldTracker } from './field-tracker.ts';

export interface RegistryDeps {
  readonly store: ObjectStore;
  readonly admission: Admission;
  readonly fields: FieldTracker;
  readonly checkObject: CheckObject;
  readonly time: Time;
  readonly random: Random;
}

export interface WriteContext {
  readonly user: UserInfo;
  readonly warnings: string[];
  readonly auditAnnotations?: Map<string, string> | undefined;
  readonly dryRun?: boolean | undefined;
  /** Set for large objects: called between the steps of the write, so that other events run in between. */
  readonly pause?: (() => Promise<void>) | undefined;
  /** The options as the client sent them, for webhooks. */
  readonly options?: JsonObject | undefined;
  /** Becomes the manager of the changed fields: see `FieldTracker`. */
  readonly fieldManager?: string | undefined;
}

export interface Target {
  readonly kind: Kind;
  /** '' for cluster-wide kinds. */
  readonly namespace: string;
  readonly name: string;
}

export interface CreateRequest extends Omit<Target, 'name'> {
  /** Has a name or a `generateName`. */
  readonly object: ApiObject;
  readonly context: WriteContext;
  /** True: a taken name is reported before the object is checked, whose addresses or quota the existing one may hold. */
  readonly onlyIfMissing?: boolean | undefined;
}

export interface UpdateRequest extends Target {
  readonly subresource: string;
  readonly context: WriteContext;
  /** If set, the stored object must have this uid. */
  readonly uid?: string | undefined;
  /** Makes the new object from the stored one. Called again if the stored one has changed. May throw a StatusError. */
  change(current: ApiObject): ApiObject | Promise<ApiObject>;
  /** Makes the object if it does not exist. Absent: the update fails with 404. */
  createMissing?: (() => ApiObject | Promise<ApiObject>) | undefined;
  /** True for changes by the server itself, such as a binding. The kind's rules for users do not apply to them. */
  readonly trusted?: boolean | undefined;
  /** True if `change` has set metadata.managedFields itself, as server-side apply does. */
  readonly tracked?: boolean | undefined;
  /** The steps of admission that have seen the body of the request, a Scale or a Binding, instead of the object. */
  readonly skipsAdmission?: 'mutation' | 'all' | undefined;
}

/** A request whose body is not stored, such as one to `pods/exec`, `pods/eviction` or `deployments/scale`. */
export interface ActionRequest extends Target {
  readonly operation: 'CREATE' | 'UPDATE' | 'CONNECT';
  readonly subresource: string;
  readonly object: ApiObject;
  /** The Scale before an update. */
  readonly old?: ApiObject | undefined;
  /** The kind of `object`, which differs from that of the resource. */
  readonly objectKind: GroupVersionKind;
  readonly context: WriteContext;
}

export interface DeleteRequest extends Target {
  readonly options: DeleteOptions;
  /** True if admission has seen an Eviction instead of the deletion. */
  readonly skipsAdmission?: boolean | undefined;
  readonly context: WriteContext;
}
