import { CodedError, hasCode, messageOf } from '@trireme/base';
import { isHook, isUninstalled, parseRecordName, type ReleaseName, revisionOf } from '@trireme/helm-releases';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { labelOf, type PastObject, type UndeletePlan } from '../undelete/plan.ts';
import type { Change, ChangeQuery } from '../wire.ts';
import { type PastDeps, readChanges } from './read-past.ts';
import { readUninstalled } from './read-uninstalled.ts';
import { findUninstalls } from './release-history.ts';
import {
  findDeletion,
  isPassing,
  pastObject,
  planFor,
  readDependents,
  readRemovals,
  readRemoved,
  requireRoom,
  startSearch,
} from './search-deleted.ts';

export interface UndeleteSubject {
  readonly ref: ResourceRef<ApiObject>;
  readonly name: string;
  /** Ignored for kinds without namespaces. */
  readonly namespace?: string | undefined;
}

/**
 * Plans the return of the last deleted object of a name, and of all that its deletion took along. For the record that `helm uninstall`
 * has marked, that is the release. It changes nothing.
 */
export async function prepareUndelete(deps: PastDeps, subject: UndeleteSubject): Promise<UndeletePlan> {
  const { ref, name } = subject;
  const namespace = ref.namespaced ? subject.namespace : undefined;
  const { start, end } = await findDeletion(deps, { ...ref, name, namespace: namespace ?? '' });
  const revision = revisionOf(start.before);
  if (revision && isUninstalled(revision)) return await prepareReleaseUndelete(deps, revision);
  const search = { ...(await startSearch(deps)), start, end };
  const target = pastObject(ref, await search.before(start).resource(ref).get({ name, namespace }));
  await requireRoom(search, target);
  const content = await readDependents(search, target, await readRemovals(deps, start, end));
  return await planFor(search, start, { target, content });
}

/** Plans to undo the last `helm uninstall` of a release: its objects return, and its records as they were before. */
export async function prepareReleaseUndelete(deps: PastDeps, { namespace, name }: ReleaseName): Promise<UndeletePlan> {
  const target = labelOf('release', namespace, name);
  const [uninstall] = await findUninstalls(deps.transport, { namespace, name });
  if (!uninstall)
    throw new CodedError(
      'not-deleted',
      `undelete ${target}: the history has no "helm uninstall" of it. If it went with its namespace, undelete that`,
    );
  const search = await startSearch(deps);
  const found = await readUninstalled(search, uninstall, await readRemovals(deps, uninstall.start));
  return await planFor(search, uninstall.start, { target, ...found });
}

/** Plans the return of all that users and their tools have deleted in a period, such as by a prune. The plan has the label of the first. */
export async function prepareUndeleteSince(
  deps: PastDeps,
  period: Pick<ChangeQuery, 'since' | 'until' | 'namespace' | 'group' | 'resource'>,
): Promise<UndeletePlan> {
  const search = await startSearch(deps);
  const { transport, unread } = search;
  const writes: Change[] = [];
  const query = { ...period, hideStatus: true, hideComponents: true, order: 'oldest' } as const;
  for await (const change of readChanges(transport, query, (reason) =>
    unread.push({ label: 'unknown objects', reason }),
  ))
    if (change.type !== 'created' && !isPassing(change)) writes.push(change);
  const removals = writes[0] ? await readRemovals(deps, writes[0]) : [];
  const [uids, revisions] = [new Set(writes.map(({ uid }) => uid)), new Set(writes.map(({ revision }) => revision))];
  const found: { start: Change; content: readonly PastObject[]; replaced?: readonly string[] }[] = [];
  const noting = (label: string) => (error: unknown) => {
    if (!['not-deleted', 'installed', 'bad-record', 'no-namespace'].some((code) => hasCode(error, code))) throw error;
    return void unread.push({ label, reason: messageOf(error) });
  };
  for (const end of removals.filter((each) => uids.has(each.uid) && !parseRecordName(each))) {
    // The deletion of such a pod is a restart.
    if (end.kind === 'Pod' && end.ownerUid) continue;
    const deletion = await findDeletion(deps, end).catch(noting(labelOf(end.kind, end.namespace, end.name)));
    if (deletion && revisions.has(deletion.start.revision) && !isHook(deletion.start.before as unknown as ApiObject))
      found.push({ start: deletion.start, content: await readRemoved(search, deletion, removals) });
  }
  const uninstalls = !period.resource && writes.some(parseRecordName) ? await findUninstalls(transport, period) : [];
  for (const [label, uninstall] of new Map(
    uninstalls.toReversed().map((each) => [labelOf('release', each.namespace, each.name), each]),
  )) {
    const release = await readUninstalled(search, uninstall, removals).catch(noting(label));
    if (release) found.push({ start: uninstall.start, ...release });
  }
  const [first] = found.sort((a, b) => a.start.revision - b.start.revision);
  if (!first) {
    const problem = `the history has no finished deletion by a user in this period${period.namespace ? ` in namespace ${period.namespace}` : ''}`;
    throw new CodedError('not-deleted', `undelete: ${[problem, ...unread.map(({ reason }) => reason)].join('; ')}`);
  }
  return await planFor(search, first.start, {
    target: labelOf(first.start.kind, first.start.namespace, first.start.name),
    content: found.flatMap(({ content }) => content),
    replaced: found.flatMap(({ replaced = [] }) => replaced),
  });
}
