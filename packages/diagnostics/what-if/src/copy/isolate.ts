import { withAnnotations } from '@trireme/api-machinery';
import { mirrorPodAnnotation } from '@trireme/rules/pods';
import { type ApiObject, isKind } from '@trireme/schema';
import {
  apiservices,
  customresourcedefinitions,
  mutatingwebhookconfigurations,
  pods,
  validatingwebhookconfigurations,
} from '@trireme/schema/resources';
import { type ClusterSnapshot, mapObjects } from '../snapshot.ts';
import { withAssumedSecrets } from './assumed-secrets.ts';

/** The objects with which a copy starts. They depend on no server, file or driver of the real cluster. */
export function isolate(snapshot: ClusterSnapshot): ClusterSnapshot {
  const unread = new Set(snapshot.unread.map(({ kind }) => kind));
  return mapObjects(withAssumedSecrets(snapshot, []), (object) => {
    // The garbage collector would delete the objects of an owner that could not be read.
    const ownerReferences = object.metadata.ownerReferences?.filter(({ kind }) => !unread.has(kind));
    return isolateObject(ownerReferences ? { ...object, metadata: { ...object.metadata, ownerReferences } } : object);
  });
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
