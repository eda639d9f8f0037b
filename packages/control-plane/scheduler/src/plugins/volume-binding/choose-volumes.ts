import { getOwn } from '@trireme/base';
import {
  bindingAnnotations,
  findVolume,
  replicaRefusal,
  replicaSizeBytes,
  replicatedDriver,
  storageClassName,
} from '@trireme/rules/volumes';
import { persistentvolumes, storageclasses } from '@trireme/schema/resources';
import type { Node, PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import type { StorageClass } from '@trireme/schema/types/storage/v1';
import type { ObjectReader } from '../../framework/reserved-objects.ts';
import { roomFor } from './storage-capacity.ts';

/** How a claim gets its volume on a node: an existing one, or a new one if `volume` is absent. */
export interface VolumeChoice {
  readonly claim: PersistentVolumeClaim;
  readonly volume?: PersistentVolume;
}

/** A claim with the volumes that suit it on some node. */
export interface ClaimOptions {
  readonly claim: PersistentVolumeClaim;
  readonly volumes: readonly PersistentVolume[];
  /** Why no volume can be created for the claim on this node. */
  provisioningProblem(node: Node): string | undefined;
}

const noVolume = "node(s) didn't find available persistent volumes to bind";
const noRoom = 'node(s) did not have enough free storage';

/** Computed once for all nodes, so that each node looks at few volumes. */
export function optionsOf(claims: readonly PersistentVolumeClaim[], objects: ObjectReader): readonly ClaimOptions[] {
  if (claims.length === 0) return [];
  const all = objects.list(persistentvolumes);
  return claims.map((claim) => ({
    claim,
    volumes: all.filter((volume) => findVolume(claim, [volume])),
    provisioningProblem: provisioningCheck(claim, objects),
  }));
}

/** A volume for each claim on this node, or the reason why one of them cannot have any, in upstream's words. */
export function chooseVolumes(options: readonly ClaimOptions[], node: Node): readonly VolumeChoice[] | string {
  const taken = new Set<string>();
  const choices: VolumeChoice[] = [];
  for (const { claim, volumes, provisioningProblem } of options) {
    const selectedNode = claim.metadata.annotations?.[bindingAnnotations.selectedNode];
    if (selectedNode && selectedNode !== node.metadata.name) return noVolume;
    const volume = selectedNode ? undefined : findVolume(claim, volumes, { node, taken });
    const problem = volume ? undefined : provisioningProblem(node);
    if (problem) return problem;
    if (volume) taken.add(volume.metadata.name);
    choices.push({ claim, ...(volume && { volume }) });
  }
  return choices;
}

function provisioningCheck(claim: PersistentVolumeClaim, objects: ObjectReader): ClaimOptions['provisioningProblem'] {
  const storageClass = objects.get(storageclasses, storageClassName(claim) ?? '');
  if (!storageClass?.provisioner || storageClass.provisioner === 'kubernetes.io/no-provisioner') return () => noVolume;
  const hasRoom = roomFor(claim, storageClass, objects);
  return (node) => {
    if (!allows(storageClass, node)) return noVolume;
    const refusal =
      storageClass.provisioner === replicatedDriver &&
      replicaRefusal(node, replicaSizeBytes(claim.spec.resources?.requests));
    if (refusal) return `node(s) cannot hold a replicated volume (${refusal})`;
    return hasRoom(node) ? undefined : noRoom;
  };
}

function allows({ allowedTopologies = [] }: StorageClass, { metadata }: Node): boolean {
  return (
    allowedTopologies.length === 0 ||
    allowedTopologies.some(({ matchLabelExpressions = [] }) =>
      matchLabelExpressions.every(({ key, values }) => values.includes(getOwn(metadata.labels, key) ?? '')),
    )
  );
}
