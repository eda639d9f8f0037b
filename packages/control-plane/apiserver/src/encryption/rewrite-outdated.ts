import { utf8 } from '@trireme/base';
import type { ResourceCache } from '../store/resource-cache.ts';
import type { StoredObject } from '../store/stored-object.ts';
import type { EncryptedStore } from './encrypt-store.ts';

/** Writes in progress at one time. */
const atOnce = 16;

/**
 * Stores all objects of a resource again that are not encrypted as new ones are. Changes of other writers win. Returns the number
 * of such objects.
 */
export async function rewriteOutdated(encryption: EncryptedStore, cache: ResourceCache): Promise<number> {
  const outdated = outdatedIn(encryption, cache);
  for (let i = 0; i < outdated.length; i += atOnce)
    await Promise.all(outdated.slice(i, i + atOnce).map((stored) => rewrite(encryption, stored)));
  return outdated.length;
}

export function outdatedIn(encryption: EncryptedStore, cache: ResourceCache): readonly StoredObject[] {
  return cache.list(cache.prefix).filter((stored) => stored.isReadable && encryption.isOutdated(stored));
}

async function rewrite({ kv }: EncryptedStore, { key, revision, raw }: StoredObject): Promise<void> {
  const bytes = utf8(key);
  await kv.txn({
    compare: [{ key: bytes, target: 'mod', result: 'equal', value: revision }],
    success: [{ type: 'put', request: { key: bytes, value: raw, ignoreLease: true } }],
  });
}
