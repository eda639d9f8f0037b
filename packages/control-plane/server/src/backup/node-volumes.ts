import { isStatus } from '@trireme/api-machinery';
import type { ApiClient } from '@trireme/client';
import { type BackedUpVolume, restoreOnNodeAnnotation } from '@trireme/membership';
import { bindingAnnotations, isUsableOn, localPathProvisioner } from '@trireme/rules/volumes';
import { nodes, persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { Node, PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';

export async function listNodeVolumes(client: ApiClient, name: string): Promise<readonly BackedUpVolume[]> {
  const [node, volumes, claims] = await Promise.all([
    client
      .resource(nodes)
      .get({ name })
      .catch((error: unknown) => (isStatus(error, 'NotFound') ? undefined : Promise.reject(error))),
    client.resource(persistentvolumes).listAll(),
    client.resource(persistentvolumeclaims).listAll(),
  ]);
  return volumesOfNode({ name, labels: node?.metadata.labels }, volumes.items, claims.items);
}

/** The volumes of the built-in provisioner that are on a node, or that an administrator is restoring there. */
export function volumesOfNode(
  { name, labels }: Pick<Node['metadata'], 'name' | 'labels'>,
  volumes: readonly PersistentVolume[],
  claims: readonly PersistentVolumeClaim[],
): readonly BackedUpVolume[] {
  // A new machine asks before its kubelet has labelled its Node.
  const node: Node = {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels: { 'kubernetes.io/hostname': name, ...labels } },
    spec: {},
  };
  const here = volumes.filter(
    (volume) =>
      volume.metadata.annotations?.[bindingAnnotations.provisionedBy] === localPathProvisioner &&
      isUsableOn(volume, node),
  );
  const claimOfVolume = new Map(here.map(({ metadata, spec }) => [metadata.name, spec.claimRef?.uid]));
  return claims.flatMap(({ metadata, spec }) => {
    const own = `pvc-${metadata.uid}`;
    const volume = spec.volumeName ?? own;
    // Users can edit their claims, so the annotation alone never names another claim's directory.
    const isTarget = metadata.annotations?.[restoreOnNodeAnnotation] === name && volume === own;
    const isHere = claimOfVolume.get(volume) === metadata.uid;
    return isHere || isTarget ? [{ name: volume, claim: `${metadata.namespace}/${metadata.name}` }] : [];
  });
}
