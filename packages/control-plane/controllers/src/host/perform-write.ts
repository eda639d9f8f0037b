import { isStatus, statusErrors } from '@trireme/api-machinery';
import { invariant, type JsonObject } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { namespaces } from '@trireme/schema/resources';
import type { Namespace } from '@trireme/schema/types/core/v1';
import type { Status } from '@trireme/schema/types/meta/v1';
import type { Action, Gone, Live } from '../controller.ts';
import type { ServedResources } from './served-resources.ts';

export type WriteAction = Exclude<Action, { type: 'event' | 'ask' | 'call' | 'call-cloud' }>;

export interface WriteDeps {
  readonly client: ApiClient;
  /** Needed to finalize namespaces. */
  readonly served?: Pick<ServedResources, 'missingFrom'> | undefined;
  readonly fieldManager: string;
}

/** Sends one action. Returns the server's answer if it is an object; throws the errors of the client. */
export async function performWrite(
  { client, served, fieldManager }: WriteDeps,
  action: WriteAction,
): Promise<ApiObject | undefined> {
  if ((action.type === 'patch' || action.type === 'delete') && action.onlyIfGone) {
    await Promise.all(action.onlyIfGone.map((gone) => assertGone(client, gone)));
  }
  if (action.type === 'patch' && action.onlyIfLive) await assertLive(client, action.onlyIfLive);
  if (action.type === 'patch') await assertNoDependents(client, action);
  switch (action.type) {
    case 'create':
      if (action.applyAs) return createByApply(client, action, action.applyAs);
      return client.resource(action.ref).create(action.object, { fieldManager });
    case 'create-subresource':
      return client.resource(action.ref).createSubresource(action.target, action.subresource, action.body);
    case 'update':
      return client.resource(action.ref).update(action.object, { fieldManager });
    case 'update-status':
      return client.resource(action.ref).update(action.object, { fieldManager, subresource: 'status' });
    case 'patch':
      return performPatch(client, action, fieldManager);
    case 'delete':
      return performDelete(client, action);
    case 'delete-collection':
      if (action.onlyWithout) await assertNone(client, action.onlyWithout, action.namespace);
      await client.resource(action.ref).deleteCollection({ namespace: action.namespace });
      return undefined;
    case 'finalize-namespace':
      invariant(served, 'a namespace is finalized only by a host that reads discovery');
      assertEmptied(await served.missingFrom(action.emptied));
      await assertEmpty(client, action.emptied, action.object.metadata.name);
      return finalizeNamespace(client, action.object as Namespace, fieldManager);
  }
}

/** Asks the server. Throws a conflict if the object exists. */
async function assertGone(client: ApiClient, { ref, name, namespace, uid }: Gone): Promise<void> {
  let found: ApiObject;
  try {
    found = await client.resource(ref).get({ name, namespace });
  } catch (error) {
    if (isStatus(error, 'NotFound')) return;
    throw error;
  }
  if (uid !== undefined && found.metadata.uid !== uid) return;
  throw statusErrors.conflict(ref, name, 'it still exists; reconcile again');
}

/** Asks the server. Throws NotFound or a conflict unless the object exists and is not being deleted. */
async function assertLive(client: ApiClient, { ref, name, namespace, uid }: Live): Promise<void> {
  const { metadata } = await client.resource(ref).get({ name, namespace });
  if (metadata.uid === uid && !metadata.deletionTimestamp) return;
  throw statusErrors.conflict(ref, name, 'it was deleted or replaced; reconcile again');
}

/** Asks the server. Throws a conflict if the namespace still has an object of the resource. */
async function assertNone(client: ApiClient, ref: ResourceRef<ApiObject>, namespace: string): Promise<void> {
  const [found] = (await client.resource(ref).list({ namespace, limit: 1 })).items;
  if (found) throw statusErrors.conflict(ref, found.metadata.name, 'it must be deleted first; reconcile again');
}

/** Asks the server, because a stale view can lack an object with a finalizer, which would outlive its namespace. */
async function assertEmpty(
  client: ApiClient,
  refs: readonly ResourceRef<ApiObject>[],
  namespace: string,
): Promise<void> {
  for (const ref of refs) if (ref.namespaced && ref.resource !== 'events') await assertNone(client, ref, namespace);
}

/** Asks the server. Throws a conflict if the target still owns one of the objects. */
async function assertNoDependents(client: ApiClient, action: Extract<Action, { type: 'patch' }>): Promise<void> {
  const { namespace, uid } = action.target;
  for (const { ref, labelSelector } of action.onlyWithoutDependents ?? []) {
    const { items } = await client.resource(ref).listAll({ namespace, labelSelector });
    const found = items.find(({ metadata }) => metadata.ownerReferences?.some((owner) => owner.uid === uid));
    if (found) throw statusErrors.conflict(ref, found.metadata.name, 'it still has its owner; reconcile again');
  }
}

/** Throws an ordinary error and no conflict, so that the namespace's status reports it. */
function assertEmptied(unknown: readonly ResourceRef<ApiObject>[]): void {
  if (unknown.length === 0) return;
  const names = unknown.map(({ group, resource }) => (group ? `${resource}.${group}` : resource));
  throw new Error(`the server has new resources whose objects are not known yet: ${names.join(', ')}`);
}

/** Fails with a conflict if the object exists. */
function createByApply(
  client: ApiClient,
  { ref, object }: Extract<Action, { type: 'create' }>,
  fieldManager: string,
): Promise<ApiObject> {
  const { name, namespace } = object.metadata;
  // No object has version 1, the revision of an empty store, so the apply conflicts with any existing object.
  const body = { ...object, metadata: { ...object.metadata, resourceVersion: '1' } } as unknown as JsonObject;
  return client.resource(ref).patch({ name, namespace }, { type: 'apply', body }, { fieldManager });
}

function performPatch(
  client: ApiClient,
  { ref, target, patch, subresource }: Extract<Action, { type: 'patch' }>,
  fieldManager: string,
): Promise<ApiObject> {
  const { name, namespace, uid, resourceVersion } = target;
  const metadata = typeof patch.metadata === 'object' && !Array.isArray(patch.metadata) ? patch.metadata : {};
  // The server answers with a conflict if the uid or version in a merge patch is not the object's.
  const guards = { ...(uid ? { uid } : {}), ...(resourceVersion ? { resourceVersion } : {}) };
  const body = { ...patch, metadata: { ...metadata, ...guards } };
  return client.resource(ref).patch({ name, namespace }, { type: 'merge', body }, { fieldManager, subresource });
}

async function performDelete(
  client: ApiClient,
  { ref, target, gracePeriodSeconds, propagationPolicy }: Extract<Action, { type: 'delete' }>,
): Promise<ApiObject | undefined> {
  const { name, namespace, uid, resourceVersion } = target;
  const options = { uid, resourceVersion, gracePeriodSeconds, propagationPolicy };
  const answer = await client.resource(ref).delete({ name, namespace }, options);
  return isStatusAnswer(answer) ? undefined : answer;
}

function isStatusAnswer(answer: ApiObject | Status): answer is Status {
  return answer.kind === 'Status';
}

function finalizeNamespace(client: ApiClient, namespace: Namespace, fieldManager: string): Promise<Namespace> {
  const finalizers = (namespace.spec?.finalizers ?? []).filter((finalizer) => finalizer !== 'kubernetes');
  const object = { ...namespace, spec: { ...namespace.spec, finalizers } };
  return client.resource(namespaces).update(object, { fieldManager, subresource: 'finalize' });
}
