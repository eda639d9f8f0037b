import { type FieldError, fieldErrors, statusErrors } from '@trireme/api-machinery';
import type { JsonObject } from '@trireme/base';
import type { Kind } from '@trireme/kinds';
import type { ApiObject, GroupVersionKind, ResourceRef } from '@trireme/schema';
import { shareSpec } from '@trireme/schema';
import type { UserInfo } from '../auth/user-info.ts';
import type { GuardedWrites } from '../store/guarded-writes.ts';

/** One write, as plugins see it. */
export interface AdmissionRequest {
  /** 'CONNECT' for exec, attach, port-forward and proxies. `object` then has their options, such as PodExecOptions. */
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT';
  readonly kind: Kind;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
  readonly user: UserInfo;
  /** Absent for a deletion. */
  readonly object: ApiObject | undefined;
  /** Set if `object` is not of `kind`: the options of a connection, an Eviction, a Scale. */
  readonly objectKind?: GroupVersionKind | undefined;
  /** Absent for a creation. */
  readonly old: ApiObject | undefined;
  readonly dryRun: boolean;
  /** The other options of the client, such as `fieldManager`. */
  readonly options?: JsonObject | undefined;
  /** Sent to the client in Warning headers. */
  readonly warnings: string[];
  /** Added to the audit event of the request. */
  readonly auditAnnotations: Map<string, string>;
}

/** A request to create or update. */
export type ObjectRequest = AdmissionRequest & { readonly object: ApiObject };

/** An object with the values that the server assigned. */
export interface Allocated {
  readonly object: ApiObject;
  /** Reported together with the errors of validation. */
  readonly errors: readonly FieldError[];
}

/**
 * One run of all mutating plugins. Webhooks and policies that change an object request a second run, so that earlier
 * plugins see the changes of later ones. There is no third run.
 */
export interface MutationRun {
  readonly isRepeated: boolean;
  requestRepetition(): void;
  /** What plugins remember between the two runs, by the name of the plugin. */
  readonly memory: Map<string, unknown>;
}

/**
 * Checks and changes writes. Each plugin is a file or directory below `plugins` and a line in `builtinAdmission`.
 *
 * If another write comes first, the server decides again, so all methods may run several times for one request (for a
 * creation, all but `mutate`). What a method adds to `writes` becomes part of the transaction that stores or removes
 * the object. A dry run makes no writes.
 */
export interface AdmissionPlugin {
  readonly name: string;
  /** Called before each of the other methods, so it should be cheap. */
  handles(request: AdmissionRequest): boolean;
  /** Returns the object to continue with. Throws a StatusError to refuse the request. */
  mutate?(request: ObjectRequest, run: MutationRun): Promise<ApiObject>;
  /** Assigns values that only the server can choose, before validation. Reserves them through `writes`. */
  allocate?(request: ObjectRequest, writes: GuardedWrites): Allocated;
  /** Throws a StatusError to refuse the request. May count the object through `writes`, as a quota does. */
  validate?(request: AdmissionRequest, writes: GuardedWrites): Promise<void>;
  /** Gives back what `object` reserved. Called for the write that removes it from the store. */
  release?(object: ApiObject, writes: GuardedWrites): void;
}

/** Runs all plugins in their order. */
export interface Admission {
  mutate(request: ObjectRequest): Promise<ApiObject>;
  allocate(request: ObjectRequest, writes: GuardedWrites): Allocated;
  validate(request: AdmissionRequest, writes: GuardedWrites): Promise<void>;
  /** `request.old` is the object that is removed. */
  release(request: AdmissionRequest, writes: GuardedWrites): void;
}

async function mutateOnce(
  plugins: readonly AdmissionPlugin[],
  request: ObjectRequest,
  run: MutationRun,
): Promise<ApiObject> {
  let current = request;
  for (const plugin of plugins) {
    if (!plugin.mutate || !plugin.handles(current)) continue;
    const object = await plugin.mutate(current, run);
    if (object !== current.object) current = { ...current, object };
  }
  if (current === request) return request.object;
  // Plugins add to the spec of most pods. Equal specs are validated once only if they are shared again.
  return shareSpec(current.object as unknown as JsonObject) as unknown as ApiObject;
}

export function createAdmission(plugins: readonly AdmissionPlugin[]): Admission {
  return {
    async mutate(request) {
      const memory = new Map<string, unknown>();
      let repeats = false;
      const requestRepetition = (): void => {
        repeats = true;
      };
      const first = await mutateOnce(plugins, request, { isRepeated: false, requestRepetition, memory });
      if (!repeats) return first;
      return await mutateOnce(plugins, { ...request, object: first }, { isRepeated: true, requestRepetition, memory });
    },
    allocate(request, writes) {
      let allocated: Allocated = { object: request.object, errors: [] };
      for (const plugin of plugins) {
        if (!plugin.allocate || !plugin.handles(request)) continue;
        const { object, errors } = plugin.allocate({ ...request, object: allocated.object }, writes);
        allocated = { object, errors: [...allocated.errors, ...errors] };
      }
      return allocated;
    },
    async validate(request, writes) {
      for (const plugin of plugins) {
        if (plugin.validate && plugin.handles(request)) await plugin.validate(request, writes);
      }
    },
    release(request, writes) {
      for (const plugin of plugins) {
        if (request.old && plugin.release && plugin.handles(request)) plugin.release(request.old, writes);
      }
    },
  };
}

/** Selects writes of a resource with one of these operations. Writes of its subresources are not included. */
export function writesOf(
  { group, resource }: Pick<ResourceRef, 'group' | 'resource'>,
  ...operations: readonly AdmissionRequest['operation'][]
): AdmissionPlugin['handles'] {
  return ({ kind, operation, subresource }) =>
    subresource === '' && kind.ref.resource === resource && kind.ref.group === group && operations.includes(operation);
}

export function refused({ kind, name }: AdmissionRequest, field: string, why: string): Error {
  return statusErrors.invalid(kind.ref, name, [fieldErrors.forbidden(field, why)]);
}
