import { claimNamesOf } from '@trireme/rules/pods';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { objectKey } from '../store/keys.ts';
import type { ObjectFeed } from '../store/object-feed.ts';

/** True if the kubelet needs the secret to mount a volume of the pod. Other secrets of a volume are for its controllers. */
export function isVolumeSecret(
  feed: ObjectFeed,
  pod: Pod,
  secret: { readonly namespace: string; readonly name: string },
): boolean {
  const find = <T extends ApiObject>(ref: ResourceRef<T>, name: string, namespace?: string): T | undefined =>
    feed.cache(ref).get(objectKey(ref, namespace, name))?.object as T | undefined;
  return claimNamesOf(pod).some((name) => {
    const claim = find(persistentvolumeclaims, name, pod.metadata.namespace);
    const { csi, iscsi, claimRef } = find(persistentvolumes, claim?.spec.volumeName ?? '')?.spec ?? {};
    if (!claim || claimRef?.uid !== claim.metadata.uid) return false;
    const chap = iscsi?.secretRef && { namespace: pod.metadata.namespace, ...iscsi.secretRef };
    const secrets = [csi?.nodePublishSecretRef, csi?.nodeStageSecretRef, csi?.nodeExpandSecretRef, chap];
    return secrets.some((found) => found?.name === secret.name && found.namespace === secret.namespace);
  });
}
