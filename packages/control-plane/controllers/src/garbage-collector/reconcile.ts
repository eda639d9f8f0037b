import { hasFinalizer, withoutFinalizer } from '@trireme/api-machinery';
import { equalJson, type JsonObject } from '@trireme/base';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { pods, replicasets } from '@trireme/schema/resources';
import type { ReplicaSet } from '@trireme/schema/types/apps/v1';
import { eventAction, unchangedTargetOf } from '../actions.ts';
import type { Dependents } from '../controller.ts';
import { type Action, type Controller, type Gone, nothing, type View } from '../controller.ts';
import { patchOwners } from '../patch-owners.ts';
import {
  createGraph,
  type Dependent,
  type Graph,
  isDeleting,
  isForegroundDeleting,
  isOrphaning,
  nodeKey,
} from './graph.ts';

const createdBy: Readonly<Record<string, ResourceRef<ApiObject>>> = {
  'apps/deployments': replicasets,
  'apps/replicasets': pods,
  'apps/statefulsets': pods,
  'apps/daemonsets': pods,
  'batch/jobs': pods,
};

/** The lists in which the owner can have dependents. A workload's selector keeps the list of its pods short. */
function possibleDependents({ resources }: Graph, { ref: owner, object }: Dependent): readonly Dependents[] {
  const created = createdBy[`${owner.group}/${owner.resource}`];
  const labels = Object.entries((created && (object as Partial<ReplicaSet>).spec?.selector?.matchLabels) ?? {});
  const labelSelector = labels.map(([key, value]) => `${key}=${value}`).join();
  return resources
    .filter(({ namespaced }) => namespaced || !owner.namespaced)
    .map((ref) =>
      ref.group === created?.group && ref.resource === created.resource ? { ref, labelSelector } : { ref },
    );
}

/**
 * Deletes objects whose owners are all gone, and carries out foreground and orphaning deletion.
 * https://kubernetes.io/docs/concepts/architecture/garbage-collection/
 */
export function createGarbageCollector(): Controller {
  let graph = createGraph([]);
  const graphOf = ({ served }: View): Graph => {
    if (graph.resources !== served) graph = createGraph(served);
    return graph;
  };
  return {
    name: 'generic-garbage-collector',
    reads: [],
    watches: [],
    watchServed: (ref) => ({
      ref,
      keys: (object, view, old) =>
        old && keepsOwners(object, old) ? [] : [...affectedKeys(graphOf(view), ref, object, view, old)],
    }),
    reconcile(key, view) {
      const node = graphOf(view).find(key, view);
      return node ? { actions: collect(graphOf(view), node, view) } : nothing;
    },
  };
}

/** True for most changes, such as a new status or a renewed Lease. */
function keepsOwners(object: ApiObject, { metadata: old }: ApiObject): boolean {
  const { uid, ownerReferences } = object.metadata;
  return !isDeleting(object) && uid === old.uid && equalJson(ownerReferences, old.ownerReferences);
}

/** The keys of the object, of its dependents if it is deleted, and of owners that wait for its deletion. */
function affectedKeys(
  graph: Graph,
  ref: ResourceRef<ApiObject>,
  object: ApiObject,
  view: View,
  old: ApiObject | undefined,
): ReadonlySet<string> {
  const keys = new Set<string>();
  const { name, namespace, uid } = object.metadata;
  const gone = view.get(ref, name, namespace)?.metadata.uid !== uid;
  const special = isForegroundDeleting(object) || isOrphaning(object);
  if (!gone && (object.metadata.ownerReferences?.length || special)) keys.add(nodeKey(ref, object));
  if (gone || special) {
    for (const dependent of graph.dependentsOf(uid, view)) keys.add(nodeKey(dependent.ref, dependent.object));
  }
  const references = [...(object.metadata.ownerReferences ?? []), ...(old?.metadata.ownerReferences ?? [])];
  for (const reference of references) {
    const owner = graph.ownerOf(reference, object, view);
    if (owner && isDeleting(owner.object)) keys.add(nodeKey(owner.ref, owner.object));
  }
  return keys;
}

function collect(graph: Graph, node: Dependent, view: View): readonly Action[] {
  if (isOrphaning(node.object)) return orphanDependents(graph, node, view);
  if (isForegroundDeleting(node.object)) return finishForeground(graph, node, view);
  if (isDeleting(node.object)) return [];
  return [...reportInvalidOwners(graph, node, view), ...judgeOwners(graph, node, view)];
}

/** An owner in another namespace counts as gone, and its dependent is deleted. Only this event tells the user why. */
function reportInvalidOwners(graph: Graph, { object }: Dependent, view: View): readonly Action[] {
  const { ownerReferences = [], namespace = '' } = object.metadata;
  return ownerReferences
    .filter((reference) => graph.isElsewhere(reference, object, view))
    .map(({ apiVersion, kind, name, uid }) => {
      const owner = `[${apiVersion}/${kind}, namespace: ${namespace}, name: ${name}, uid: ${uid}]`;
      const message = `ownerRef ${owner} does not exist in namespace "${namespace}"`;
      return eventAction(object, 'Warning', 'OwnerRefInvalidNamespace', message);
    });
}

/** Removes the references to this owner from its dependents, then lets the owner be deleted. */
function orphanDependents(graph: Graph, { ref, object }: Dependent, view: View): readonly Action[] {
  const dependents = graph.dependentsOf(object.metadata.uid, view);
  // The view may not show a new dependent yet, which would be collected once its owner is gone.
  if (dependents.length === 0)
    return [
      { ...dropFinalizer(ref, object, 'orphan'), onlyWithoutDependents: possibleDependents(graph, { ref, object }) },
    ];
  return dependents.map((dependent) => {
    const owners = (dependent.object.metadata.ownerReferences ?? []).filter(({ uid }) => uid !== object.metadata.uid);
    return patchOwners(dependent.ref, dependent.object, owners);
  });
}

/** Lets the owner be deleted once no dependent blocks it. The dependents are deleted under their own keys. */
function finishForeground(graph: Graph, { ref, object }: Dependent, view: View): readonly Action[] {
  return isBlocked(graph, object, view) ? [] : [dropFinalizer(ref, object, 'foregroundDeletion')];
}

function judgeOwners(graph: Graph, { ref, object }: Dependent, view: View): readonly Action[] {
  const references = object.metadata.ownerReferences ?? [];
  if (references.length === 0) return [];
  const states = references.map((reference) => ({ reference, state: graph.stateOf(reference, object, view) }));
  const gone: readonly Gone[] = states.flatMap(({ state }) => (state.type === 'dangling' ? [state.gone] : []));
  const solid = states.filter(({ state }) => state.type === 'solid').map(({ reference }) => reference);
  const waiting = states.some(({ state }) => state.type === 'waiting');
  if (solid.length > 0) {
    if (solid.length === references.length) return [];
    // Other owners remain, so only the references to deleted owners are removed.
    return [patchOwners(ref, object, solid, { onlyIfGone: gone })];
  }
  const hasDependents = waiting && graph.dependentsOf(object.metadata.uid, view).length > 0;
  return [
    {
      type: 'delete',
      ref,
      target: unchangedTargetOf(object),
      propagationPolicy: hasDependents ? 'Foreground' : policyOf(object),
      onlyIfGone: gone,
    },
  ];
}

/** Keeps the policy of an earlier, unfinished deletion. */
function policyOf(object: ApiObject): 'Orphan' | 'Foreground' | 'Background' {
  if (hasFinalizer(object, 'orphan')) return 'Orphan';
  return hasFinalizer(object, 'foregroundDeletion') ? 'Foreground' : 'Background';
}

function dropFinalizer(ref: ResourceRef<ApiObject>, object: ApiObject, finalizer: string): Action & { type: 'patch' } {
  const finalizers = withoutFinalizer(object, finalizer).metadata.finalizers ?? null;
  const patch: JsonObject = { metadata: { finalizers } };
  return { type: 'patch', ref, target: unchangedTargetOf(object), patch };
}

/** The dependents that must be deleted before the object's foreground deletion can end. */
function blockersOf(graph: Graph, object: ApiObject, view: View): readonly ApiObject[] {
  const { uid } = object.metadata;
  return graph
    .dependentsOf(uid, view)
    .map((dependent) => dependent.object)
    .filter(({ metadata }) =>
      metadata.ownerReferences?.some((owner) => owner.uid === uid && owner.blockOwnerDeletion === true),
    );
}

/**
 * True while the foreground deletion of the object has to wait. A dependent that itself waits for the object does not count,
 * because objects that own each other in a circle would wait forever.
 */
function isBlocked(graph: Graph, object: ApiObject, view: View): boolean {
  return blockersOf(graph, object, view).some((blocker) => !waitsFor(graph, blocker, object, view));
}

/** True if the foreground deletion of `start` waits for `target`, directly or through other objects. */
function waitsFor(graph: Graph, start: ApiObject, target: ApiObject, view: View): boolean {
  const seen = new Set<string | undefined>();
  const pending = [start];
  for (let next = pending.pop(); next; next = pending.pop()) {
    if (next.metadata.uid === target.metadata.uid) return true;
    if (seen.has(next.metadata.uid) || !isForegroundDeleting(next)) continue;
    seen.add(next.metadata.uid);
    pending.push(...blockersOf(graph, next, view));
  }
  return false;
}
