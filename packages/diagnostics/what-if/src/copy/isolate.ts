import { withAnnotations } from '@trireme/api-machinery';
import { mirrorPodAnnotation } from '@trireme/rules/pods';
import { replicaHealth, replicasOf, withReplicas } from '@trireme/rules/volumes';
import { type ApiObject, isKind } from '@trireme/schema';
import {
  apiservices,
  customresourcedefinitions,
  mutatingwebhookconfigurations,
  nodes,
  persistentvolumes,
  pods,
  validatingwebhookconfigurations,
} from '@trireme/schema/resources';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { type ClusterSnapshot, mapObjects, objectsOf } from '../snapshot.ts';
import { withAssumedSecrets } from './assumed-secrets.ts';

/** The objects with which a copy starts. They depend on no server, file or driver of the real cluster. */
export function isolate(snapshot: ClusterSnapshot): ClusterSnapshot {
  const unread = new Set(snapshot.unread.map(({ kind }) => kind));
  return mapObjects(withAssumedSecrets(snapshot, []), (real) => {
    const object = isKind(real, persistentvolumes) ? withoutWeakCopies(real, snapshot) : real;
    // The garbage collector would delete the objects of an owner that could not be read.
    const ownerReferences = object.metadata.ownerReferences?.filter(({ kind }) => !unread.has(kind));
    return isolateObject(ownerReferences ? { ...object, metadata: { ...object.metadata, ownerReferences } } : object);
  });
}

/** Simulated nodes mount any volume. So a copy that a real node might refuse gets the mark, which keeps pods away. */
function withoutWeakCopies(volume: PersistentVolume, snapshot: ClusterSnapshot): PersistentVolume {
  const [record, health] = [replicasOf(volume), replicaHealth(volume, objectsOf(snapshot, nodes))];
  if (!record || !health?.problem || health.state === 'creating') return volume;
  const copies = record.copies.map((copy, at) => {
    const serves = health.goodCopies > 0 ? health.copies[at]?.state === 'good' : copy.state?.isPrimary;
    return serves ? copy : { ...copy, outdatedSinceMs: copy.outdatedSinceMs ?? snapshot.takenAtMs };
  });
  return withReplicas(volume, { ...record, copies });
}

/** Undefined for an object whose only purpose is to call another server. */
export function isolateObject(object: ApiObject): ApiObject | undefined {
  if (isWebhookConfiguration(object) || isKind(object, apiservices)) return undefined;
  // The copy has no files of static pods, so it runs their mirrors.
  if (isKind(object, pods)) return withAnnotations(object, { [mirrorPodAnnotation]: undefined });
  if (isKind(object, customresourcedefinitions)) {
    const unconverted = { ...object, spec: { ...object.spec, conversion: { strategy: 'None' } } };
    return unconverted;
  }
  return object;
}

export function isWebhookConfiguration(object: ApiObject): boolean {
  return isKind(object, mutatingwebhookconfigurations) || isKind(object, validatingwebhookconfigurations);
}
