import { type Change, type ChangeList, type ChangeQuery, changesPath } from '@trireme/history-client/wire';
import { isoTime } from '../model/route.ts';
import { read } from './request.ts';

/** Reads up to `most` changes, the newest first. */
export async function readChanges(
  query: ChangeQuery,
  most: number,
  signal?: AbortSignal,
): Promise<{ readonly items: readonly Change[]; readonly hasMore: boolean; readonly warning: string | undefined }> {
  const items: Change[] = [];
  let token: string | undefined;
  let warning: string | undefined;
  do {
    const page: ChangeList = await read(
      changesPath({ ...query, limit: Math.min(1000, most - items.length), continue: token }),
      { signal },
    );
    items.push(...page.items);
    token = page.continue;
    warning ??= page.warning;
  } while (token && items.length < most);
  return { items, hasMore: token !== undefined, warning };
}

/** The same change with the object before and after it. */
export async function withObjects(change: Change, signal?: AbortSignal): Promise<Change> {
  const { group, resource, namespace, name, time, revision } = change;
  const query = {
    group,
    resource,
    namespace: namespace || undefined,
    name,
    since: isoTime(Date.parse(time) - 1),
    until: time,
    objects: true,
  };
  return (await readChanges(query, 50, signal)).items.find((each) => each.revision === revision) ?? change;
}
