import type { JsonObject } from '@trireme/base';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { Site } from './move-record.ts';

/** Each action is safe to repeat. */
export type Action =
  /** 'update' is guarded by the object's version, the others by its uid. */
  | { readonly type: 'create' | 'update' | 'delete'; readonly ref: ResourceRef<ApiObject>; readonly object: ApiObject }
  | {
      readonly type: 'patch';
      readonly ref: ResourceRef<ApiObject>;
      readonly object: ApiObject;
      readonly metadata: JsonObject;
    }
  | { readonly type: 'copy'; readonly from: Site; readonly to: Site; readonly isLast: boolean }
  /** Requests to the node, except for the check of a replicated volume. 'remove' deletes the directory of a volume. */
  | { readonly type: 'check' | 'commit' | 'discard' | 'remove'; readonly site: Site };

export interface Step {
  /** For the user. The steps of one stage share it. */
  readonly title: string;
  /** In order. A failure ends the step. */
  readonly actions: readonly Action[];
  /** Why the stage is not done. */
  readonly waitsFor?: string | undefined;
  /** The actions are due when the plan has asked for them for this long without a break. */
  readonly afterMs?: number;
  /** Shortens the time for which the stage may fail. */
  readonly patienceMs?: number;
}

export function write<T extends ApiObject>(
  type: 'create' | 'update' | 'delete',
  ref: ResourceRef<T>,
  object: T,
): Action {
  return { type, ref, object };
}

/** Owns the fields of the objects that a move creates. */
export const fieldManager = 'trireme-volume-move';
