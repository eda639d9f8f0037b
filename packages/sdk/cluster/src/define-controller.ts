import { controllerOf, joinObjectKey, newControllerRef, splitObjectKey } from '@trireme/api-machinery';
import {
  type Action,
  type Controller,
  type Plan,
  type View,
  type Watch,
  watchOf,
  watchSelf,
} from '@trireme/controllers';
import { type ApiObject, apiVersionOf, type ResourceRef } from '@trireme/schema';
import { type OptionNames, refuseUnknownOptions } from './known-options.ts';

export interface ControllerDefinition<T extends ApiObject> {
  /** 'backup'. Its events and its field manager have the name 'backup-controller'. */
  readonly name: string;
  /** The objects to reconcile. */
  readonly for: ResourceRef<T>;
  /** A change of such an object reconciles its owner. */
  readonly owns?: readonly ResourceRef<ApiObject>[] | undefined;
  /** Further resources, each with a function from a changed object to keys such as 'namespace/name'. Make them with `watchOf`. */
  readonly watches?: readonly Watch[] | undefined;
  /**
   * Returns the writes that bring the cluster nearer to what the object asks for, and performs nothing itself. It is called again
   * when the view shows these writes, and with backoff if one fails. It is not called for an object that no longer exists.
   */
  reconcile(object: T, context: ReconcileContext): readonly Action[] | Plan;
}

export interface ReconcileContext {
  /** The cached objects of `for`, `owns` and `watches`. They must not be changed. */
  readonly view: View;
  /** Wall time in milliseconds since the epoch. */
  readonly nowMs: number;
  /** A copy of a new object with the reconciled one as its controller, and by default in its namespace. */
  owned<Child extends ApiObject>(child: Child): Child;
}

const optionNames: OptionNames<ControllerDefinition<ApiObject>> = {
  name: true,
  for: true,
  owns: true,
  watches: true,
  reconcile: true,
};

/** Builds a controller for `startControllers`. */
export function defineController<T extends ApiObject>(definition: ControllerDefinition<T>): Controller {
  refuseUnknownOptions('define a controller', definition, optionNames);
  const { name, for: ref, owns = [] } = definition;
  const ownerKeys = (child: ApiObject | undefined): readonly string[] => {
    const owner = child && controllerOf(child);
    if (owner?.kind !== ref.kind || owner.apiVersion !== apiVersionOf(ref)) return [];
    return [joinObjectKey(ref.namespaced ? child?.metadata.namespace : undefined, owner.name)];
  };
  const watches = [
    watchSelf(ref),
    ...owns.map((owned) => watchOf(owned, (child, _view, old) => [...ownerKeys(child), ...ownerKeys(old)])),
    ...(definition.watches ?? []),
  ];
  return {
    name,
    watches,
    reads: watches.map((watch) => watch.ref),
    reconcile(key, view, nowMs) {
      const target = splitObjectKey(key);
      const object = view.get(ref, target.name, target.namespace);
      if (!object) return { actions: [] };
      const owned: ReconcileContext['owned'] = (child) => {
        const { namespace = object.metadata.namespace, ownerReferences = [] } = child.metadata;
        const owners = [...ownerReferences, newControllerRef(object, ref)];
        return { ...child, metadata: { ...child.metadata, namespace, ownerReferences: owners } };
      };
      const result = definition.reconcile(object, { view, nowMs, owned });
      if (result instanceof Promise) throw new TypeError('reconcile must return its actions, and cannot be async.');
      return 'actions' in result ? result : { actions: result };
    },
  };
}
