import { canonicalJson, equalAsType, newControllerRef, templateHash } from '@trireme/api-machinery';
import { isJsonObject, type JsonObject } from '@trireme/base';
import { type ApiObject, builtinTypes, exactInteger, parseExactJson } from '@trireme/schema';
import { controllerrevisions } from '@trireme/schema/resources';
import type { ControllerRevision } from '@trireme/schema/types/apps/v1';
import type { PodTemplateSpec } from '@trireme/schema/types/core/v1';
import { createAction, deleteAction, updateAction } from '../actions.ts';
import type { Action, View } from '../controller.ts';
import type { OwnerKind } from './owner-kind.ts';

export interface RevisionOptions {
  readonly template: PodTemplateSpec;
  /** From the owner's status. */
  readonly collisionCount?: number | undefined;
  /** The label that holds a revision's hash: 'controller.kubernetes.io/hash' for a StatefulSet. */
  readonly hashLabel: string;
}

/** The versions of an owner's template, kept as ControllerRevisions. `kubectl rollout history` and `undo` read them. */
export interface RevisionHistory {
  /** Holds the owner's present template. */
  readonly current: ControllerRevision;
  /** The other revisions, oldest first. */
  readonly former: readonly ControllerRevision[];
  /** Belongs into the owner's status. It grows if another object has the name of the current revision. */
  readonly collisionCount: number | undefined;
  /** Creates the current revision, or gives an old one that is current again the highest number. */
  readonly actions: readonly Action[];
}

/** `revisions` are those that the owner has claimed. */
export function revisionHistory<Owner extends ApiObject>(
  kind: OwnerKind<Owner>,
  owner: Owner,
  revisions: readonly ControllerRevision[],
  view: View,
  options: RevisionOptions,
): RevisionHistory {
  const data = templatePatch(options.template);
  const sorted = revisions.toSorted(byRevision);
  const known = sorted.findLast((revision) => sameTemplate(revision.data, data));
  const former = sorted.filter((revision) => revision !== known);
  const number = exactInteger(BigInt(former.at(-1)?.revision ?? 0) + 1n);
  const { collisionCount } = options;
  if (known) {
    if (known.revision >= number) return { current: known, former, collisionCount, actions: [] };
    const current = { ...known, revision: number };
    return { current, former, collisionCount, actions: [updateAction(controllerrevisions, current)] };
  }
  const named = freeName(owner, view, data, collisionCount);
  const current = newRevision(kind, owner, { ...options, ...named, data, number });
  const actions = [createAction(controllerrevisions, current)];
  return { current, former, collisionCount: named.collisionCount, actions };
}

/** The action that creates the current revision, if it is new. No pod is created from it or replaced for it before it exists. */
export function revisionCreation({ actions }: RevisionHistory): readonly Action[] {
  return actions.filter(({ type }) => type === 'create');
}

/** Deletes the oldest revisions beyond `limit`, but none that `inUse` names: their pods still run. */
export function expiredRevisions(
  { former }: RevisionHistory,
  inUse: ReadonlySet<string>,
  limit: number,
): readonly Action[] {
  const unused = former.filter(({ metadata }) => !inUse.has(metadata.name));
  const surplus = unused.slice(0, Math.max(0, unused.length - limit));
  return surplus.map((revision) => deleteAction(controllerrevisions, revision));
}

/**
 * The patch that `kubectl rollout undo` applies to the owner to restore the template. Its keys are sorted, because
 * upstream's controllers and tests compare revisions byte by byte.
 */
function templatePatch(template: PodTemplateSpec): JsonObject {
  return parseExactJson(canonicalJson({ spec: { template: { ...template, $patch: 'replace' } } })) as JsonObject;
}

/** True if both patches set the same template. */
function sameTemplate(a: JsonObject | undefined, b: JsonObject): boolean {
  const [first, second] = [a, b].map((data) => isJsonObject(data?.spec) && data.spec.template);
  return equalAsType(builtinTypes, 'api.core.v1.PodTemplateSpec', first, second);
}

function byRevision(a: ControllerRevision, b: ControllerRevision): number {
  return Number(BigInt(a.revision ?? 0) - BigInt(b.revision ?? 0)) || (a.metadata.name < b.metadata.name ? -1 : 1);
}

interface RevisionName {
  readonly name: string;
  readonly hash: string;
  readonly collisionCount: number | undefined;
}

/** Counts collisions until the hash gives a name that no other object has. */
function freeName(
  { metadata }: ApiObject,
  view: View,
  data: JsonObject,
  collisionCount: number | undefined,
): RevisionName {
  for (let count = collisionCount; ; count = (count ?? 0) + 1) {
    const hash = templateHash(data, count);
    const name = `${metadata.name}-${hash}`;
    if (!view.get(controllerrevisions, name, metadata.namespace)) return { name, hash, collisionCount: count };
  }
}

interface NewRevision extends RevisionOptions, RevisionName {
  readonly data: JsonObject;
  readonly number: number;
  readonly collisionCount: number | undefined;
}

function newRevision<Owner extends ApiObject>(
  kind: OwnerKind<Owner>,
  owner: Owner,
  { name, hash, hashLabel, template, data, number }: NewRevision,
): ControllerRevision {
  return {
    apiVersion: 'apps/v1',
    kind: 'ControllerRevision',
    metadata: {
      name,
      namespace: owner.metadata.namespace,
      labels: { ...template.metadata?.labels, [hashLabel]: hash },
      annotations: owner.metadata.annotations,
      ownerReferences: [newControllerRef(owner, kind.ref)],
    },
    data,
    revision: number,
  };
}
