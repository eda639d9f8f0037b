import type { ApiClient } from '@trireme/client';
import { type BackedUpVolume, backupAnnotations, restoreOnNodeAnnotation } from '@trireme/membership';
import { claimNamesOf, isPodTerminal } from '@trireme/rules/pods';
import {
  backupNodeOf,
  isReplicated,
  nodeOfVolume,
  replicasOf,
  restoreFromAnnotation,
  volumesDirectoryAnnotation,
} from '@trireme/rules/volumes';
import { nodes, persistentvolumeclaims, persistentvolumes, pods } from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import { isOlder, versionOfKubelet } from '@trireme/upgrade-api';

/** `name`: from the node's certificate. */
export async function listNodeVolumes(client: ApiClient, name: string): Promise<readonly BackedUpVolume[]> {
  const [volumes, claims] = await Promise.all([
    client.resource(persistentvolumes).listAll(),
    client.resource(persistentvolumeclaims).listAll(),
  ]);
  const all = volumesOfNode({ name }, volumes.items, claims.items);
  const namespaces = new Set(all.filter((each) => each.isReplicated).map(({ claim }) => claim.split('/')[0]));
  const lists = await Promise.all([...namespaces].map((namespace) => client.resource(pods).listAll({ namespace })));
  const users = lists.flatMap(({ items }) => items);
  return all.filter((each) => !each.isReplicated || !isWantedElsewhere(name, each.claim, users));
}

/** A backup holds a replicated volume on its node, so it must give way to a pod on the other. */
export function isWantedElsewhere(node: string, claim: string, all: readonly Pod[]): boolean {
  const places = all
    .filter((pod) => !isPodTerminal(pod) && !pod.metadata.deletionTimestamp)
    .filter((pod) => claimNamesOf(pod).some((name) => `${pod.metadata.namespace}/${name}` === claim))
    .flatMap(({ spec }) => spec.nodeName || []);
  return places.length > 0 && !places.includes(node);
}

function hasFiles(volume: PersistentVolume): boolean {
  return !isReplicated(volume) || (volume.spec.volumeMode !== 'Block' && replicasOf(volume)?.phase === 'ready');
}

/** The volumes of the built-in classes that a node backs up, or that an administrator is restoring there. */
export function volumesOfNode(
  { name }: { readonly name: string },
  volumes: readonly PersistentVolume[],
  claims: readonly PersistentVolumeClaim[],
): readonly BackedUpVolume[] {
  const here = volumes.filter((volume) => backupNodeOf(volume) === name && hasFiles(volume));
  const replicated = new Set(volumes.filter(isReplicated).map(({ metadata }) => metadata.name));
  const claimOfVolume = new Map(here.map(({ metadata, spec }) => [metadata.name, spec.claimRef?.uid]));
  const owners = new Map(volumes.filter(nodeOfVolume).map(({ metadata, spec }) => [metadata.name, spec.claimRef?.uid]));
  return claims.flatMap(({ metadata, spec }) => {
    const volume = spec.volumeName ?? `pvc-${metadata.uid}`;
    // Users can edit their claims, so the annotation alone never names another claim's directory.
    const isOwn = !spec.volumeName || owners.get(volume) === metadata.uid;
    const isTarget = metadata.annotations?.[restoreOnNodeAnnotation] === name && isOwn && !replicated.has(volume);
    if (!isTarget && claimOfVolume.get(volume) !== metadata.uid) return [];
    const restoreFrom = metadata.annotations?.[restoreFromAnnotation];
    const wishes = Object.entries(backupAnnotations).map(([field, key]) => [field, metadata.annotations?.[key]]);
    return [
      {
        name: volume,
        claim: `${metadata.namespace}/${metadata.name}`,
        ...(replicated.has(volume) && { isReplicated: true }),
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
