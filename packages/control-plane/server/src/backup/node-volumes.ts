import type { ApiClient } from '@trireme/client';
import { type BackedUpVolume, restoreOnNodeAnnotation } from '@trireme/membership';
import { nodeNameOfVolume, restoreFromAnnotation } from '@trireme/rules/volumes';
import { persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';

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
  const here = volumes.filter((volume) => nodeNameOfVolume(volume) === name);
  const claimOfVolume = new Map(here.map(({ metadata, spec }) => [metadata.name, spec.claimRef?.uid]));
  return claims.flatMap(({ metadata, spec }) => {
    const own = `pvc-${metadata.uid}`;
    const volume = spec.volumeName ?? own;
    // Users can edit their claims, so the annotation alone never names another claim's directory.
    const isTarget = metadata.annotations?.[restoreOnNodeAnnotation] === name && volume === own;
    if (!isTarget && claimOfVolume.get(volume) !== metadata.uid) return [];
    const restoreFrom = metadata.annotations?.[restoreFromAnnotation];
    return [{ name: volume, claim: `${metadata.namespace}/${metadata.name}`, ...(restoreFrom && { restoreFrom }) }];
  });
}
