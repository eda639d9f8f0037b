import { parseTime } from '@trireme/api-machinery';
import { utf8 } from '@trireme/base';
import type { Beginning } from '@trireme/history-recorder';
import type { ServerCore } from '../server-core.ts';
import { objectKey } from '../store/keys.ts';
import { StoredObject } from '../store/stored-object.ts';

/**
 * When today's namespace of this name was created. A permission within a namespace reaches back only that far, because an earlier
 * namespace of the same name may have had other users. Undefined if there is no such namespace today.
 */
export async function namespaceBeginning(
  { kv, history }: Pick<ServerCore, 'kv' | 'history'>,
  name: string,
): Promise<Beginning | undefined> {
  const key = objectKey({ group: '', resource: 'namespaces' }, undefined, name);
  const [found] = (await kv.range({ key: utf8(key) })).kvs;
  if (!found) return undefined;
  const { creationTimestamp } = new StoredObject(key, found.modRevision, found.value).object.metadata;
  return { era: history?.era, revision: found.createRevision, timeMs: parseTime(creationTimestamp ?? '') ?? 0 };
}
