import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { Action, ActionTarget } from './controller.ts';

export function createAction<T extends ApiObject>(
  ref: ResourceRef<T>,
  object: T,
  options: Pick<Extract<Action, { type: 'create' }>, 'ignoreExists' | 'applyAs' | 'onDone'> = {},
): Action {
  return { type: 'create', ref, object, ...options };
}

export function updateAction<T extends ApiObject>(ref: ResourceRef<T>, object: T): Action {
  return { type: 'update', ref, object };
}

export function updateStatusAction<T extends ApiObject>(ref: ResourceRef<T>, object: T): Action {
  return { type: 'update-status', ref, object };
}

export function deleteAction<T extends ApiObject>(ref: ResourceRef<T>, object: T): Action {
  return { type: 'delete', ref, target: targetOf(object) };
}

export function eventAction(
  regarding: ApiObject,
  eventType: 'Normal' | 'Warning',
  reason: string,
  message: string,
): Action {
  return { type: 'event', regarding, eventType, reason, message };
}

/** The actions, each to be performed only if all `needed` ones have succeeded. The plan must have those before them. */
export function after(needed: readonly Action[], actions: readonly Action[]): readonly Action[] {
  if (needed.length === 0) return actions;
  return actions.map((action) => ({ ...action, needs: action.needs ? [...action.needs, ...needed] : needed }));
}

/** The actions, each to be performed only if the one before it has succeeded. */
export function inOrder(actions: readonly Action[]): readonly Action[] {
  const chain: Action[] = [];
  for (const action of actions) chain.push(...after(chain.slice(-1), [action]));
  return chain;
}

/** Names exactly this object, and not a later one with the same name. */
export function targetOf(object: ApiObject): ActionTarget {
  const { name, namespace, uid } = object.metadata;
  return { name, namespace, uid };
}

/** As `targetOf`, in exactly this version. */
export function unchangedTargetOf(object: ApiObject): ActionTarget {
  return { ...targetOf(object), resourceVersion: object.metadata.resourceVersion };
}
