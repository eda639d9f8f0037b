import type { ApiClient } from '@trireme/client';
import { type BackedUpVolume, backupAnnotations, restoreOnNodeAnnotation } from '@trireme/membership';
import { nodeOfVolume, restoreFromAnnotation, volumesDirectoryAnnotation } from '@trireme/rules/volumes';
import { nodes, persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { isOlder, versionOfKubelet } from '@trireme/upgrade-api';

/** `name`: from the node's certificate. */
export async function listNodeVolumes(client: ApiClient, name: string): Promise<readonly BackedUpVolume[]> {
  const [volumes, claims] = await Promise.all([
    client.resource(persistentvolumes).listAll(),
    client.resource(persistentvolumeclaims).listAll(),
  ]);
  return volumesOfNode({ name }, volumes.items, claims.items);
}

/** The volumes of the built-in provisioner that are on a node, or that an administrator is restoring there. */
export function volumesOfNode(
  { name }: { readonly name: string },
  volumes: readonly PersistentVolume[],
  claims: readonly PersistentVolumeClaim[],
): readonly BackedUpVolume[] {
  const here = volumes.filter((volume) => nodeOfVolume(volume) === name);
  const claimOfVolume = new Map(here.map(({ metadata, spec }) => [metadata.name, spec.claimRef?.uid]));
  return claims.flatMap(({ metadata, spec }) => {
    const own = `pvc-${metadata.uid}`;
    const volume = spec.volumeName ?? own;
    // Users can edit their claims, so the annotation alone never names another claim's directory.
    const isTarget = metadata.annotations?.[restoreOnNodeAnnotation] === name && volume === own;
    if (!isTarget && claimOfVolume.get(volume) !== metadata.uid) return [];
    const restoreFrom = metadata.annotations?.[restoreFromAnnotation];
    const wishes = Object.entries(backupAnnotations).map(([field, key]) => [field, metadata.annotations?.[key]]);
    return [
      {
        name: volume,
        claim: `${metadata.namespace}/${metadata.name}`,
        ...(restoreFrom && { restoreFrom }),
        ...Object.fromEntries(wishes),
      },
    ];
  });
}

/** Nodes of 0.3 ignore `restoreFrom`. */
export async function canFillVolumes(client: ApiClient, signal: AbortSignal): Promise<boolean> {
  return (await client.resource(nodes).listAll({ signal })).items
    .filter(({ metadata }) => metadata.annotations?.[volumesDirectoryAnnotation])
    .every(({ status }) => !isOlder(versionOfKubelet(status?.nodeInfo?.kubeletVersion), '0.4.0'));
}
