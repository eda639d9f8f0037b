import { isStatus } from '@trireme/api-machinery';
import { CodedError, messageOf } from '@trireme/base';
import {
  type ApiClient,
  createApiClient,
  createDiscovery,
  type DiscoveredResource,
  requestJson,
} from '@trireme/client';
import { type ApiObject, apiVersionOf, type ResourceRef } from '@trireme/schema';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { type CopyFacts, hadBuiltInVolume } from '../undelete/lost-data.ts';
import { groupOf, kindOf, labelOf, type PastObject, type Remark, type UndeletePlan } from '../undelete/plan.ts';
import { keyOf, objectsOf, planUndelete, type UndeleteFacts } from '../undelete/plan-undelete.ts';
import type { Change } from '../wire.ts';
import { type PastDeps, readChanges, resourceOf, transportAt } from './read-past.ts';

type Ref = ResourceRef<ApiObject>;

export interface Deletion {
  /** The delete request, with its objects. */
  readonly start: Change;
  /** The removal of the object. With finalizers or a grace period it comes after `start`. */
  readonly end: Change;
}

/** What the steps of one preparation share. */
export interface Search extends PastDeps {
  readonly served: readonly DiscoveredResource[];
  readonly today: ApiClient;
  readonly unread: Remark[];
  /** Reads the state just before a change. */
  before(change: Change): ApiClient;
}

/** The garbage collector deletes dependents after their owner. It has this long. */
const cascadeMs = 3_600_000;
const backupPath = '/trireme/v1/backup';

/** Objects of these resources describe a past moment, so they do not return. */
export const isPassing = ({ group, resource }: Pick<Ref, 'group' | 'resource'>): boolean =>
  ['events', 'leases'].includes(resource) && /^$|\.k8s\.io$/.test(group);

const justBefore = ({ time }: Change): string => new Date(Date.parse(time) - 1).toISOString();

export async function startSearch({ transport, time }: PastDeps): Promise<Search> {
  const options = { time, userAgent: 'trireme-undelete', maxRetries: 2 };
  const today = createApiClient(transport, options);
  const before = ({ revision }: Change) =>
    createApiClient(transportAt(transport, { atRevision: revision - 1 }), options);
  return { transport, time, today, before, served: await createDiscovery(today).read(), unread: [] };
}

/** Adds the facts of today to the deleted objects. */
export async function planFor(
  search: Search,
  { time, author }: Change,
  found: Pick<UndeleteFacts, 'target' | 'content' | 'replaced'>,
): Promise<UndeletePlan> {
  const all = objectsOf(found);
  const [present, volumes] = [await readPresent(search, all), await readVolumes(search, all)];
  return planUndelete({
    ...found,
    deleted: { time, author },
    present,
    volumeOf: (each) => volumes.get(each),
    copies: all.some(({ object }) => hadBuiltInVolume(object)) ? await readCopies(search) : undefined,
    unread: search.unread,
  });
}

/** The last deletion of an object with this name, or that of this uid. */
export async function findDeletion(
  { transport }: PastDeps,
  {
    group,
    resource,
    kind,
    namespace,
    name,
    uid,
  }: Pick<Change, 'group' | 'resource' | 'kind' | 'namespace' | 'name'> & { readonly uid?: string },
): Promise<Deletion> {
  const query = {
    group,
    resource,
    namespace: namespace || undefined,
    name,
    uid,
    objects: true,
    hideStatus: true,
    limit: 20,
  };
  const label = labelOf(kind, namespace, name);
  let end: Change | undefined;
  const warnings: string[] = [];
  for await (const change of readChanges(transport, query, (text) => warnings.push(text))) {
    end ??= change.type === 'deleted' ? change : undefined;
    const before = change.before as ApiObject | undefined;
    if (end && before && !before.metadata.deletionTimestamp) return { start: change, end };
  }
  const problem = end ? 'its deletion began before the history' : 'the history has no finished deletion of it';
  throw new CodedError('not-deleted', `undelete ${label}: ${[problem, ...warnings].join('; ')}`);
}

/** Nothing can be created in a namespace that is gone or going. */
export async function requireRoom(search: Search, { ref, object }: PastObject): Promise<void> {
  const { namespace, name } = object.metadata;
  const needed = kindOf(object) === 'Namespace' ? name : namespace;
  if (!needed) return;
  const found = await readToday(search, { apiVersion: 'v1', kind: 'Namespace' }, undefined, needed);
  const action = `undelete ${labelOf(ref.kind, namespace, name)}`;
  if (found !== 'unknown' && found?.metadata.deletionTimestamp)
    throw new CodedError(
      'no-namespace',
      `${action}: namespace ${needed} is still being deleted. See why: ./trireme why namespace/${needed}`,
    );
  if (!found && namespace)
    throw new CodedError(
      'no-namespace',
      `${action}: its namespace is gone. Create it, or bring it back with its content: ./trireme undelete namespace/${needed}`,
    );
}

/** The removals of objects from a change on, the oldest first. With `end`: only those that can belong to that deletion. */
export async function readRemovals({ transport }: PastDeps, start: Change, end?: Change): Promise<readonly Change[]> {
  const until = end && new Date(cascadeEndMs(end)).toISOString();
  const query = { namespace: end && scopeOf(end), since: justBefore(start), until, hideStatus: true };
  const removals: Change[] = [];
  for await (const change of readChanges(transport, { ...query, order: 'oldest' }))
    if (change.type === 'deleted' && change.revision >= start.revision) removals.push(change);
  return removals;
}

const isNamespace = ({ group, kind }: Change): boolean => group === '' && kind === 'Namespace';
const scopeOf = (end: Change): string | undefined => (isNamespace(end) ? end.name : end.namespace || undefined);
const cascadeEndMs = (end: Change): number => Date.parse(end.time) + (isNamespace(end) ? 0 : cascadeMs);

/** The object of a removal as it was before its deletion began, and all that went with it. A refusal goes to `search.unread`. */
export async function readRemoved(
  search: Search,
  deletion: Deletion,
  removals: readonly Change[],
): Promise<readonly PastObject[]> {
  const { start } = deletion;
  const ref = resourceOf(start);
  try {
    // The feed masks the values of Secrets, but it also has the objects of kinds that are gone.
    const object =
      start.group === '' && start.kind === 'Secret'
        ? await search.before(start).resource(ref).get(start)
        : (start.before as unknown as ApiObject);
    const target = pastObject(ref, object);
    return [target, ...(await readDependents({ ...search, ...deletion }, target, removals))];
  } catch (error) {
    if (!isStatus(error, 'Forbidden')) throw error;
    search.unread.push({ label: labelOf(start.kind, start.namespace, start.name), reason: 'you may not read it' });
    return [];
  }
}

/** The objects that a deletion took along. */
export async function readDependents(
  search: Search & Deletion,
  target: PastObject,
  removals: readonly Change[],
): Promise<readonly PastObject[]> {
  const { start, end } = search;
  const namespace = scopeOf(end);
  const deletions = removals.filter(
    (change) =>
      change.revision >= start.revision &&
      change.uid !== start.uid &&
      change.namespace === (namespace ?? change.namespace) &&
      Date.parse(change.time) <= cascadeEndMs(end),
  );
  if (isNamespace(end)) {
    // The feed hides kinds that the user may not list, and the plan must name them.
    const listable = search.served.filter(
      ({ ref, verbs }) => ref.namespaced && verbs.includes('list') && verbs.includes('create'),
    );
    return await listThen(search, [...listable.map(({ ref }) => ref), ...deletions], namespace);
  }
  const instances =
    kindOf(target.object) === 'CustomResourceDefinition.apiextensions.k8s.io' ? await readInstances(search) : [];
  const uids = new Set([target, ...instances].map(({ object }) => object.metadata.uid));
  const dependents = new Set<Change>();
  for (let known = -1; known !== dependents.size; ) {
    known = dependents.size;
    for (const change of deletions.filter(({ uid, ownerUid }) => ownerUid && uids.has(ownerUid) && !uids.has(uid))) {
      dependents.add(change);
      uids.add(change.uid);
    }
  }
  const wanted = new Set([...dependents].map(({ uid }): string | undefined => uid));
  const listed = await listThen(search, [...dependents], namespace);
  return [...instances, ...listed.filter(({ object }) => wanted.has(object.metadata.uid))];
}

/** The objects of a CustomResourceDefinition. Their own paths are gone, so they come from the feed. */
async function readInstances({ transport, start, end }: Search & Deletion): Promise<readonly PastObject[]> {
  const [resource = '', ...domain] = start.name.split('.');
  const group = domain.join('.');
  const found = new Map<string, PastObject>();
  for await (const change of readChanges(transport, {
    group,
    resource,
    since: justBefore(start),
    until: end.time,
    objects: true,
    order: 'oldest',
  })) {
    const object = change.before as ApiObject | undefined;
    if (!object || change.revision < start.revision || change.revision > end.revision || found.has(change.uid))
      continue;
    found.set(change.uid, pastObject(resourceOf(change), object));
  }
  return [...found.values()];
}

async function listThen(
  { served, before, start, unread }: Search & Deletion,
  kinds: readonly Pick<Ref, 'group' | 'resource'>[],
  namespace: string | undefined,
): Promise<readonly PastObject[]> {
  const distinct = new Map(kinds.map((kind) => [[kind.resource, kind.group].filter(Boolean).join('.'), kind]));
  const found: PastObject[][] = [];
  for (const [label, { group, resource }] of distinct) {
    if (isPassing({ group, resource })) continue;
    const ref = served.find((each) => each.ref.group === group && each.ref.resource === resource)?.ref;
    try {
      if (!ref) throw new Error(`the kind is gone. First run: ./trireme undelete crd/${label}`);
      const { items } = await before(start).resource(ref).listAll({ namespace, limit: 500 });
      found.push(items.map((item) => pastObject(ref, item)));
    } catch (error) {
      unread.push({ label, reason: isStatus(error, 'Forbidden') ? 'you may not list them' : messageOf(error) });
    }
  }
  return found.flat();
}

async function readPresent(search: Search, all: readonly PastObject[]): Promise<ReadonlyMap<string, string | null>> {
  const formerUids = new Set(all.map(({ object }) => object.metadata.uid));
  const present = new Map<string, string | null>();
  const asked = new Set<string>();
  for (const { object } of all) {
    const { namespace, name = '', ownerReferences = [] } = object.metadata;
    const outside = ownerReferences.filter(({ uid }) => !formerUids.has(uid));
    // The pods of a workload can be thousands, and are left to it whether they exist or not.
    if (kindOf(object) === 'Pod' && ownerReferences.some(({ uid, controller }) => controller && formerUids.has(uid)))
      continue;
    for (const each of [{ apiVersion: object.apiVersion, kind: object.kind, name }, ...outside]) {
      const key = keyOf(each, namespace, each.name);
      if (asked.has(key)) continue;
      asked.add(key);
      const found = await readToday(search, each, namespace, each.name);
      if (found === 'unknown') present.set(key, null);
      else if (found?.metadata.uid) present.set(keyOf(each, found.metadata.namespace, each.name), found.metadata.uid);
    }
  }
  return present;
}

async function readVolumes(search: Search, all: readonly PastObject[]) {
  const volumes = new Map<string, PersistentVolume | 'unknown' | undefined>();
  for (const { object } of all) {
    const name = kindOf(object) === 'PersistentVolumeClaim' && (object as PersistentVolumeClaim).spec?.volumeName;
    if (!name) continue;
    const volume = await readToday(search, { apiVersion: 'v1', kind: 'PersistentVolume' }, undefined, name);
    volumes.set(name, volume as PersistentVolume | 'unknown' | undefined);
  }
  return volumes;
}

/** Never throws: objects also return while the repository is unreachable. The plan then says that their copies are unknown. */
export async function readCopies({ transport, time }: PastDeps): Promise<CopyFacts> {
  try {
    return { ...(await requestJson<CopyFacts>(transport, { path: `${backupPath}/copies` })), nowMs: time.now() };
  } catch (cause) {
    if (isStatus(cause, 'NotFound')) return { snapshots: [] };
    const isRefused = isStatus(cause, 'Forbidden') || isStatus(cause, 'Unauthorized');
    if (isRefused) return { snapshots: [], isRefused, problem: 'only administrators may list them' };
    // Servers of 0.3 lack this route.
    const { canFillVolumes } = await requestJson<Partial<CopyFacts>>(transport, { path: `${backupPath}/nodes` }).catch(
      (error: unknown) => ({ canFillVolumes: isStatus(error, 'NotFound') ? false : undefined }),
    );
    return { snapshots: [], canFillVolumes, problem: messageOf(cause) };
  }
}

export async function readToday(
  { served, today }: Search,
  { apiVersion, kind }: Pick<ApiObject, 'apiVersion' | 'kind'>,
  namespace: string | undefined,
  name: string,
): Promise<ApiObject | 'unknown' | undefined> {
  const ref = served.find((each) => each.ref.group === groupOf(apiVersion) && each.ref.kind === kind)?.ref;
  try {
    return ref && (await today.resource(ref).get({ namespace, name }));
  } catch (error) {
    if (isStatus(error, 'Forbidden')) return 'unknown';
    if (isStatus(error, 'NotFound')) return undefined;
    throw error;
  }
}

/** Items of lists do not name their kind. */
export function pastObject(ref: Ref, object: ApiObject): PastObject {
  return { ref, object: { ...object, apiVersion: apiVersionOf(ref), kind: ref.kind } };
}
