import { joinObjectKey, objectKey } from '@trireme/api-machinery';
import { containerStatusesOf } from '@trireme/rules/pods';
import { type ApiObject, isKind } from '@trireme/schema';
import { pods, secrets } from '@trireme/schema/resources';
import type { Secret } from '@trireme/schema/types/core/v1';
import { keyUses, managedKeys } from '../key-uses.ts';
import { type ClusterSnapshot, isSameResource, objectsOf, withObjects } from '../snapshot.ts';

/**
 * A snapshot has at most the metadata of Secrets. This adds an empty value for each key that their managedFields name, and for each
 * key that an object of the snapshot uses, unless a pod reports the key as missing. The keys that `coming` uses are assumed only
 * for Secrets without managedFields. If Secrets could not be listed, it adds the Secrets themselves by the same rule.
 */
export function withAssumedSecrets(snapshot: ClusterSnapshot, coming: readonly ApiObject[]): ClusterSnapshot {
  const isComing = new Set(coming);
  const isUnread = snapshot.unread.some((ref) => isSameResource(ref, secrets));
  const complaints = new Set(
    objectsOf(snapshot, pods).flatMap((pod) =>
      containerStatusesOf(pod).map(({ state }) => `${pod.metadata.namespace}: ${state?.waiting?.message}`),
    ),
  );
  // managedFields keep a key of `stringData` after its removal, so the report of a pod counts more.
  const withKeys = (secret: Secret, keys: readonly string[] = []): Secret => {
    const id = objectKey(secret);
    const isMissed = (key: string): boolean =>
      complaints.has(`${secret.metadata.namespace}: couldn't find key ${key} in Secret ${id}`);
    const assumed = keys.filter((key) => !isMissed(key)).map((key) => [key, '']);
    return { ...secret, data: { ...Object.fromEntries(assumed), ...secret.data } };
  };
  const found = new Map(
    objectsOf(snapshot, secrets).map((each) => [objectKey(each), withKeys(each, managedKeys(each))]),
  );
  for (const user of [...snapshot.resources.flatMap(({ objects }) => objects), ...coming]) {
    const { namespace } = user.metadata;
    for (const { kind, name, keys } of namespace && 'spec' in user ? keyUses(user.spec) : []) {
      if (kind !== 'Secret') continue;
      const id = joinObjectKey(namespace, name);
      if (!found.has(id) && (!isUnread || complaints.has(`${namespace}: secret "${name}" not found`))) continue;
      const secret: Secret = found.get(id) ?? {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name, namespace, uid: id },
      };
      if (isComing.has(user) && managedKeys(secret)) continue;
      found.set(id, withKeys(secret, keys));
    }
  }
  // The type is unknown too, and an update may not change it.
  const types = new Map(coming.filter((each) => isKind(each, secrets)).map((each) => [objectKey(each), each.type]));
  return withObjects(
    snapshot,
    secrets,
    [...found].map(([id, secret]) => ({ ...secret, type: secret.type ?? types.get(id) ?? 'Opaque' })),
  );
}
