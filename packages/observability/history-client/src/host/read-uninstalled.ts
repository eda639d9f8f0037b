import { CodedError, hasCode } from '@trireme/base';
import { type Release, type ReleaseName, recordResources, recordSelector, revisionOf } from '@trireme/helm-releases';
import { getRelease, readContent } from '@trireme/helm-releases/host';
import type { ApiObject } from '@trireme/schema';
import type { Secret } from '@trireme/schema/types/core/v1';
import { groupOf, labelOf, type PastObject } from '../undelete/plan.ts';
import type { Change } from '../wire.ts';
import { transportAt } from './read-past.ts';
import { findDeletion, pastObject, readRemoved, readToday, requireRoom, type Search } from './search-deleted.ts';

/**
 * The objects and records of a release from before its uninstall, and the uids of the records that Helm has kept and marked. Throws
 * 'installed' if the release has had another revision since.
 */
export async function readUninstalled(
  search: Search,
  { start, ...name }: ReleaseName & { readonly start: Change },
  removals: readonly Change[],
): Promise<{ readonly content: readonly PastObject[]; readonly replaced: readonly string[] }> {
  const then = transportAt(search.transport, { atRevision: start.revision - 1 });
  const release = await getRelease(then, name);
  const { records, replaced } = await readRecords(search, release, start);
  const { objects, hooks } = await readContent(then, release.latest);
  const hasNamespace = objects.some(({ kind, metadata }) => kind === 'Namespace' && metadata.name === name.namespace);
  if (records[0] && !hasNamespace) await requireRoom(search, records[0]);
  const later = removals.filter(({ revision }) => revision > start.revision);
  const content: PastObject[] = [];
  for (const object of objects) content.push(...(await readObject(search, object, later)));
  for (const hook of hooks.filter(({ events }) => events.some((event) => event.endsWith('-delete'))))
    if (hook.kind === 'Job' || hook.kind === 'Pod')
      search.unread.push({
        label: labelOf(hook.kind, name.namespace, hook.name),
        reason: 'anything that this hook removed during the uninstall',
      });
  return { content: [...content, ...records], replaced };
}

async function readRecords({ today, before }: Search, { namespace, name, latest }: Release, start: Change) {
  const ref = recordResources[latest.driver];
  const selection = { namespace, labelSelector: recordSelector(name) };
  const former = (await before(start).resource(ref).listAll(selection)).items.map((item) => pastObject(ref, item));
  const replaced: string[] = [];
  for (const item of (await today.resource(ref).listAll(selection)).items) {
    const { object: old } = former.find(({ object }) => object.metadata.name === item.metadata.name) ?? {};
    if ((old as Secret | undefined)?.data?.release === (item as Secret).data?.release) continue;
    if (!old?.metadata.uid || old.metadata.uid !== item.metadata.uid)
      throw new CodedError(
        'installed',
        `undelete release/${name}: it has had a new revision since its uninstall. See: ./trireme history release/${name} -n ${namespace}`,
      );
    replaced.push(old.metadata.uid);
  }
  const numberOf = ({ object }: PastObject): number => revisionOf(object)?.number ?? 0;
  return { records: former.sort((a, b) => numberOf(a) - numberOf(b)), replaced };
}

/** An object of the manifest. If the uninstall has kept it, this is the present one, so that the plan names it. */
async function readObject(
  search: Search,
  wanted: ApiObject,
  removals: readonly Change[],
): Promise<readonly PastObject[]> {
  const { name, namespace } = wanted.metadata;
  const isOfKind = ({ group, kind }: Pick<Change, 'group' | 'kind'>): boolean =>
    kind === wanted.kind && group === groupOf(wanted.apiVersion);
  const end = removals.find(
    (each) => isOfKind(each) && each.name === name && (each.namespace || namespace) === namespace,
  );
  const deletion =
    end &&
    (await findDeletion(search, end).catch((error: unknown) =>
      hasCode(error, 'not-deleted') ? undefined : Promise.reject(error),
    ));
  if (deletion) return await readRemoved(search, deletion, removals);
  const ref = search.served.find((each) => isOfKind(each.ref))?.ref;
  const present = await readToday(search, wanted, namespace, name);
  if (ref && typeof present === 'object' && !present.metadata.deletionTimestamp) return [pastObject(ref, present)];
  const reason =
    present === 'unknown'
      ? 'you may not read it'
      : present
        ? 'it is still being deleted. Run this again when it is gone'
        : 'the history does not show that the uninstall deleted it';
  search.unread.push({ label: labelOf(wanted.kind, ref?.namespaced ? namespace : undefined, name), reason });
  return [];
}
