import { statusErrors } from '@trireme/api-machinery';
import { isPodActive } from '@trireme/rules/pods';
import { onlyCopyOn } from '@trireme/rules/volumes';
import { nodes, persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import type { ServerCore } from '../../server-core.ts';
import { resourcePrefix } from '../../store/keys.ts';

/**
 * Refuses the eviction of a pod whose node has the last good copy of its replicated volume. The code is 429, so a drain tries again
 * until the other copy has caught up. Returns a warning for each directory that stays behind on a cordoned node.
 */
export async function guardVolumes(
  { feed, store }: Pick<ServerCore, 'feed' | 'store'>,
  pod: Pod,
): Promise<readonly string[]> {
  const { nodeName, volumes = [] } = pod.spec;
  // The claim of an ephemeral volume ends with its pod.
  const claimNames = new Set(volumes.flatMap((volume) => volume.persistentVolumeClaim?.claimName ?? []));
  if (!nodeName || !isPodActive(pod) || claimNames.size === 0) return [];
  await feed.whenCurrent();
  const allNodes = feed
    .cache(nodes)
    .list(resourcePrefix(nodes))
    .map(({ object }) => object as Node);
  const onlyCopies = [...claimNames].flatMap((name) => {
    const claim = store.cached(persistentvolumeclaims, pod.metadata.namespace, name)?.object as
      | PersistentVolumeClaim
      | undefined;
    const volume = store.cached(persistentvolumes, undefined, claim?.spec.volumeName ?? '')?.object;
    return (volume && onlyCopyOn(nodeName, volume as PersistentVolume, allNodes)) ?? [];
  });
  const last = onlyCopies.find(({ isReplicated }) => isReplicated);
  if (last)
    throw statusErrors.tooManyRequests(
      `Cannot evict pod: ${last.text}. ${last.remedy}. To stop the pod anyway, delete it.`,
    );
  if (!allNodes.find(({ metadata }) => metadata.name === nodeName)?.spec?.unschedulable) return [];
  return onlyCopies.map(
    ({ text, remedy }) => `${text}, so its pods stay Pending until the node is uncordoned. ${remedy}`,
  );
}
