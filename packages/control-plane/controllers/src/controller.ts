import type { StatusReason } from '@trireme/api-machinery';
import { objectKey } from '@trireme/api-machinery';
import { equalJson, type JsonObject } from '@trireme/base';
import type { CancelSignal } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { CloudHook, CloudInput } from './cloud/cloud.ts';

/**
 * A controller decides and performs nothing itself. The host turns changes into keys by `watches`, calls `reconcile` for each
 * key with the newest view, and performs the returned plan. The contract:
 * - A key only names the object to look at. Calls may come late or twice.
 * - The view shows every write of this controller's last plan for the key, so a controller needs no memory of the objects that
 *   it created (client-go's "expectations"). Writes of other clients may be missing.
 * - If the server refuses an action, the plan goes on without the later actions on the same object and those that `need` it. A
 *   conflict ends the plan, because its view was outdated. In both cases the key is retried with backoff.
 */
export interface Controller {
  /** 'deployment'. Names the queue, the log lines and the field manager ('deployment-controller'). */
  readonly name: string;
  /** Every resource that `reconcile` reads from the view. The controller starts once the server serves all of them. */
  readonly reads: readonly ResourceRef<ApiObject>[];
  /** Those of `reads` that the controller does not wait for. They have no objects until the server serves them. */
  readonly optionalReads?: readonly ResourceRef<ApiObject>[];
  readonly watches: readonly Watch[];
  /**
   * For controllers of objects of any kind. Called for each resource in `View.served`, and again for all of them when the
   * server's resources change, as with a new custom resource; every object is then reported as added once more.
   */
  readonly watchServed?: (ref: ResourceRef<ApiObject>) => Watch;
  /** The delays before a failed key is retried. Default: those of the host. */
  readonly backoff?: { readonly baseDelayMs: number; readonly maxDelayMs: number };
  /** Pure. `nowMs` is wall time in milliseconds since the epoch. `monotonicMs` never jumps; only tests leave it out. */
  reconcile(key: string, view: View, nowMs: number, monotonicMs?: number): Plan;
}

/** Maps an added, changed or deleted object of `ref` to the keys to reconcile. `old` is set for changes. */
export interface Watch {
  readonly ref: ResourceRef<ApiObject>;
  keys(object: ApiObject, view: View, old: ApiObject | undefined): readonly string[];
}

/** Creates a Watch that is typed by its resource. */
export function watchOf<T extends ApiObject>(
  ref: ResourceRef<T>,
  keys: (object: T, view: View, old: T | undefined) => readonly string[],
): Watch {
  // The host passes only objects of `ref`.
  return { ref, keys: (object, view, old) => keys(object as T, view, old as T | undefined) };
}

/** As `watchOf`, but ignores changes that leave the result of `factsOf` equal, such as heartbeats. */
export function watchFacts<T extends ApiObject>(
  ref: ResourceRef<T>,
  factsOf: (object: T) => unknown,
  keys: (object: T, view: View) => readonly string[],
): Watch {
  const isSame = (a: T, b: T): boolean => a.metadata.uid === b.metadata.uid && equalJson(factsOf(a), factsOf(b));
  return watchOf(ref, (object, view, old) => (old && isSame(object, old) ? [] : keys(object, view)));
}

/** Reconciles each changed object under its own key, 'namespace/name' or 'name'. */
export function watchSelf<T extends ApiObject>(ref: ResourceRef<T>): Watch {
  return { ref, keys: (object) => [objectKey(object)] };
}

/** Synchronous reads from the host's informers. The objects are shared and must not be changed. */
export interface View {
  /**
   * The resources of the server that can be listed, watched and deleted, without events, each in its preferred version. Empty
   * for a controller without `watchServed`. The array is replaced when the resources change.
   */
  readonly served: readonly ResourceRef<ApiObject>[];
  get<T extends ApiObject>(ref: ResourceRef<T>, name: string, namespace?: string): T | undefined;
  list<T extends ApiObject>(ref: ResourceRef<T>, namespace?: string): readonly T[];
  /** Objects whose controller has this uid; for '', objects without a controller. */
  controlledBy<T extends ApiObject>(ref: ResourceRef<T>, ownerUid: string): readonly T[];
  /** Objects with an owner reference to this uid. */
  dependentsOf<T extends ApiObject>(ref: ResourceRef<T>, ownerUid: string): readonly T[];
  /** Objects for which `index` returns all of these keys. Define the function once: it identifies the index. Undefined without indexes. */
  indexed?<T extends ApiObject>(
    ref: ResourceRef<T>,
    index: (object: T) => readonly string[],
    keys: readonly string[],
  ): readonly T[] | undefined;
}

export interface Plan {
  /**
   * Performed in order. Neighbouring creates are sent in growing batches (1, 2, 4, ...), so that refusals stop them early;
   * neighbouring deletes are sent concurrently.
   */
  readonly actions: readonly Action[];
  /** Reconciles the key again after this time, even without a change. */
  readonly requeueAfterMs?: number | undefined;
  /**
   * The actions that report failures in a status or an event. They are performed once, before the key is retried. If they
   * fail too, that is only logged.
   */
  onFailure?(failures: readonly Failure[]): readonly Action[];
  /** Performed instead if admission or authorization denies every action. */
  readonly fallback?: Plan | undefined;
}

/** An action that the server refused. */
export interface Failure {
  readonly action: Action;
  /** The reason in the server's Status, or 'Unknown'. */
  readonly reason: StatusReason;
  /** The server's message. */
  readonly message: string;
}

export const nothing: Plan = { actions: [] };

export type Action = Effect & {
  /** Earlier actions of the plan, by identity. This action is skipped unless all of them have succeeded. See `after`. */
  readonly needs?: readonly Action[];
};

type Effect =
  | {
      readonly type: 'create';
      readonly ref: ResourceRef<ApiObject>;
      readonly object: ApiObject;
      readonly ignoreExists?: boolean;
      /** Creates the object as a server-side apply of this field manager, whose next apply then replaces it without conflicts. */
      readonly applyAs?: string;
      /** The actions that need the created object, such as an event with its generated name. */
      readonly onDone?: (created: ApiObject) => readonly Action[];
    }
  /**
   * Guarded by the object's uid and resourceVersion. After an earlier change in the same plan, the resulting version counts.
   */
  | { readonly type: 'update'; readonly ref: ResourceRef<ApiObject>; readonly object: ApiObject }
  /** As 'update', for the status only. */
  | { readonly type: 'update-status'; readonly ref: ResourceRef<ApiObject>; readonly object: ApiObject }
  /** A JSON merge patch, guarded by `uid` and `resourceVersion` of the target if they are set. */
  | {
      readonly type: 'patch';
      readonly ref: ResourceRef<ApiObject>;
      readonly target: ActionTarget;
      readonly patch: JsonObject;
      readonly subresource?: string | undefined;
      readonly onlyIfGone?: readonly Gone[];
      readonly onlyIfLive?: Live;
      readonly onlyWithoutDependents?: readonly Dependents[];
    }
  | {
      readonly type: 'delete';
      readonly ref: ResourceRef<ApiObject>;
      readonly target: ActionTarget;
      readonly gracePeriodSeconds?: number | undefined;
      readonly propagationPolicy?: 'Orphan' | 'Background' | 'Foreground' | undefined;
      readonly onlyIfGone?: readonly Gone[];
      /** The actions after the deletion. They are performed as well if the object was already gone. */
      readonly onDone?: () => readonly Action[];
    }
  | {
      readonly type: 'delete-collection';
      readonly ref: ResourceRef<ApiObject>;
      readonly namespace: string;
      /** Fails as a conflict while the namespace still has an object of this resource. */
      readonly onlyWithout?: ResourceRef<ApiObject>;
    }
  /** POSTs to a subresource such as serviceaccounts/token. */
  | {
      readonly type: 'create-subresource';
      readonly ref: ResourceRef<ApiObject>;
      readonly target: ActionTarget;
      readonly subresource: string;
      readonly body: ApiObject;
      /** The actions that need the answer. */
      readonly onDone?: (answer: ApiObject) => readonly Action[];
    }
  /**
   * Lets a deleted namespace go: PUT /finalize without the 'kubernetes' finalizer. Fails if the server has further resources
   * than `emptied`, because the namespace may hold objects of them.
   */
  | {
      readonly type: 'finalize-namespace';
      readonly object: ApiObject;
      readonly emptied: readonly ResourceRef<ApiObject>[];
    }
  /**
   * Reads state that no informer has, such as metrics, or writes a subresource of any kind. The requests are sent together.
   * Refusals are answers too: they do not fail the plan.
   */
  | {
      readonly type: 'ask';
      readonly requests: readonly ApiRequest[];
      /** Decides the next actions. Pure, except for a memory of the controller. */
      readonly onAnswers: (answers: readonly ApiAnswer[]) => readonly Action[];
    }
  /** Calls a hook of the cloud; see `callCloud`. After an error the plan goes on, and its key is retried with backoff. */
  | {
      readonly type: 'call-cloud';
      readonly hook: CloudHook;
      readonly input: CloudInput<CloudHook>;
      readonly onDone: (output: unknown) => readonly Action[];
      readonly onError: (message: string) => readonly Action[];
    }
  /** Calls a port, and performs the resulting actions. `run` must not reject. The signal aborts when the controller stops. */
  | { readonly type: 'call'; readonly run: (signal: CancelSignal) => Promise<readonly Action[]> }
  /** Similar events are combined and limited. A failure to write the event does not fail the plan. */
  | {
      readonly type: 'event';
      readonly regarding: ApiObject;
      readonly eventType: 'Normal' | 'Warning';
      readonly reason: string;
      readonly message: string;
    };

/** Reads the path, or changes the object there with `put` or `patch`. */
export interface ApiRequest {
  /** With its query: '/apis/apps/v1/namespaces/default/deployments/web/scale'. */
  readonly path: string;
  readonly put?: JsonObject | undefined;
  /** A JSON merge patch. */
  readonly patch?: JsonObject | undefined;
}

export type ApiAnswer =
  | { readonly ok: true; readonly body: JsonObject }
  | {
      readonly ok: false;
      /** The reason in the server's Status, or 'Unknown'. */
      readonly reason: StatusReason;
      /** The server's message. */
      readonly message: string;
    };

/** Objects in the target's namespace. If the target still owns any of them, the action fails as a conflict. */
export interface Dependents {
  readonly ref: ResourceRef<ApiObject>;
  readonly labelSelector?: string;
}

export interface ActionTarget {
  readonly name: string;
  readonly namespace?: string | undefined;
  readonly uid?: string | undefined;
  readonly resourceVersion?: string | undefined;
}

/**
 * An object that must not exist. The view can show a pod before the set that created it, so the host asks the server. If the
 * object exists, the action fails as a conflict.
 */
export interface Gone {
  readonly ref: ResourceRef<ApiObject>;
  readonly name: string;
  readonly namespace?: string | undefined;
  /** Only an object with this uid counts. Absent: any with the name. */
  readonly uid?: string | undefined;
}

/**
 * An object that must exist, with this uid and not being deleted. The host asks the server; otherwise the action fails as a
 * conflict.
 */
export interface Live {
  readonly ref: ResourceRef<ApiObject>;
  readonly name: string;
  readonly namespace?: string | undefined;
  readonly uid: string | undefined;
}
