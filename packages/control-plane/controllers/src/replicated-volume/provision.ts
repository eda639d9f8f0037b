import { withAnnotations } from '@trireme/api-machinery';
import {
  bindingAnnotations,
  hexHash,
  isReplicated,
  nextSerial,
  placementProblem,
  placeReplica,
  replicaPorts,
  replicaRefusal,
  replicaSettingsOf,
  replicaSizeBytes,
  replicaSizes,
  replicasOf,
  replicatedDriver,
  reserveVolume,
  restoreFromAnnotation,
  storageClassName,
  withReplicas,
} from '@trireme/rules/volumes';
import {
  csidrivers,
  nodes,
  persistentvolumeclaims,
  persistentvolumes,
  pods,
  storageclasses,
} from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import type { CSIDriver, StorageClass } from '@trireme/schema/types/storage/v1';
import { createAction, eventAction, inOrder, updateAction } from '../actions.ts';
import type { Action, Plan, View } from '../controller.ts';
import { provisioningFailure, unsupportedRequest } from '../local-path/local-volume.ts';

const { provisionedBy, selectedNode, storageProvisioner } = bindingAnnotations;
const retryMs = 10_000;
const ports = Array.from({ length: replicaPorts.last - replicaPorts.first + 1 }, (_, at) => replicaPorts.first + at);

/** Tells kubelets and controllers that nothing attaches these volumes. */
const driver: CSIDriver = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'CSIDriver',
  metadata: { name: replicatedDriver },
  spec: { attachRequired: false, fsGroupPolicy: 'File' },
};

export function awaitsVolume({ metadata, spec }: PersistentVolumeClaim): boolean {
  return (
    metadata.annotations?.[storageProvisioner] === replicatedDriver && !spec.volumeName && !metadata.deletionTimestamp
  );
}

/** Creates the volumes of all waiting claims in one plan, so that each gets a port of its own. */
export function provisionAll(view: View, nowMs: number): Plan {
  const volumes = view.list(persistentvolumes).filter(isReplicated);
  const waiting = view
    .list(persistentvolumeclaims)
    .filter((claim) => awaitsVolume(claim) && !view.get(persistentvolumes, `pvc-${claim.metadata.uid}`));
  const actions: Action[] = [];
  const claimOfAction = new Map<Action, PersistentVolumeClaim>();
  for (const claim of waiting) {
    const storageClass = view.get(storageclasses, storageClassName(claim) ?? '');
    if (!storageClass) continue;
    const result = volumeFor(claim, storageClass, { view, volumes, nowMs });
    if ('problem' in result) {
      // Without the annotation the scheduler chooses another node.
      if (result.needsOtherNode)
        actions.push(updateAction(persistentvolumeclaims, withAnnotations(claim, { [selectedNode]: undefined })));
      actions.push(provisioningFailure(claim, result.problem));
    } else {
      volumes.push(result);
      const create = createAction(persistentvolumes, result);
      claimOfAction.set(create, claim);
      const message = `Successfully provisioned volume ${result.metadata.name}`;
      actions.push(...inOrder([create, eventAction(claim, 'Normal', 'ProvisioningSucceeded', message)]));
    }
  }
  if (volumes.length > 0 && !view.get(csidrivers, replicatedDriver))
    actions.unshift(createAction(csidrivers, driver, { ignoreExists: true }));
  return {
    actions,
    requeueAfterMs: waiting.length > 0 ? retryMs : undefined,
    onFailure: (failures) =>
      failures.flatMap(({ action, reason, message }) => {
        const claim = claimOfAction.get(action);
        return claim && reason !== 'AlreadyExists' ? provisioningFailure(claim, message) : [];
      }),
  };
}

interface Facts {
  readonly view: View;
  /** With those of this plan. */
  readonly volumes: readonly PersistentVolume[];
  readonly nowMs: number;
}

function volumeFor(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  { view, volumes, nowMs }: Facts,
): PersistentVolume | { readonly problem: string; readonly needsOtherNode?: true } {
  const problem = requestProblem(claim, storageClass);
  if (problem !== undefined) return { problem };
  const first = claim.metadata.annotations?.[selectedNode];
  if (!first)
    return { problem: 'no node is selected. Set volumeBindingMode: WaitForFirstConsumer in the StorageClass' };
  const node = view.get(nodes, first);
  const refusal = node ? replicaRefusal(node, replicaSizeBytes(claim.spec.resources?.requests)) : 'not found';
  if (refusal !== undefined) return { problem: `node "${first}": ${refusal}`, needsOtherNode: true };
  const volume = newVolume(claim, storageClass);
  const placement = placeReplica(volume, first, {
    nodes: view.list(nodes),
    volumes,
    pods: view.list(pods, claim.metadata.namespace),
  });
  const [second] = placement.candidates;
  if (second === undefined) return { problem: placementProblem(placement) };
  const port = freePort(volume, volumes);
  if (port === undefined) return { problem: `a cluster has at most ${ports.length} replicated volumes` };
  const serial = nextSerial({ serial: 0 }, nowMs);
  const copies = [first, second].map((name) => ({ node: name, id: serial, order: 'create' as const }));
  return withReplicas(volume, { port, serial, revision: 0, phase: 'blank', copies, retired: [] });
}

/**
 * The search begins at a port that follows from the name. The lowest free port would be that of the last deleted volume, whose copies
 * may still run, and which can be created again.
 */
function freePort({ metadata }: PersistentVolume, volumes: readonly PersistentVolume[]): number | undefined {
  const taken = new Set(volumes.map((each) => replicasOf(each)?.port));
  const start = Number.parseInt(hexHash(metadata.name).slice(0, 8), 16) % ports.length;
  return [...ports.slice(start), ...ports].find((port) => !taken.has(port));
}

function requestProblem(claim: PersistentVolumeClaim, { parameters }: StorageClass): string | undefined {
  const { accessModes = [], resources } = claim.spec;
  const settings = replicaSettingsOf(parameters);
  if (typeof settings === 'string') return settings;
  if (accessModes.some((mode) => mode.endsWith('Many')))
    return 'one node at a time can use a replicated volume. Ask for ReadWriteOnce or ReadWriteOncePod';
  if (replicaSizeBytes(resources?.requests) > replicaSizes.maxBytes) return tooLarge;
  return unsupportedRequest(claim, replicatedDriver);
}

export const tooLarge = `a replicated volume has at most ${replicaSizes.maxBytes / 2 ** 30}Gi`;

function newVolume(claim: PersistentVolumeClaim, storageClass: StorageClass): PersistentVolume {
  const { parameters, mountOptions, reclaimPolicy, allowedTopologies = [] } = storageClass;
  const { accessModes, volumeMode = 'Filesystem', resources } = claim.spec;
  const name = `pvc-${claim.metadata.uid}`;
  const restoreFrom = volumeMode === 'Filesystem' && claim.metadata.annotations?.[restoreFromAnnotation];
  const nodeSelectorTerms = allowedTopologies.map(({ matchLabelExpressions = [] }) => ({
    matchExpressions: matchLabelExpressions.map((each) => ({ ...each, operator: 'In' as const })),
  }));
  const volume: PersistentVolume = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name, labels: { [replicatedDriver]: 'true' }, annotations: { [provisionedBy]: replicatedDriver } },
    spec: {
      accessModes,
      capacity: { storage: resources?.requests?.storage ?? '0' },
      csi: {
        driver: replicatedDriver,
        volumeHandle: name,
        volumeAttributes: restoreFrom ? { ...parameters, [restoreFromAnnotation]: restoreFrom } : parameters,
        ...(volumeMode === 'Filesystem' && { fsType: 'ext4' }),
      },
      mountOptions,
      ...(nodeSelectorTerms.length > 0 && { nodeAffinity: { required: { nodeSelectorTerms } } }),
      persistentVolumeReclaimPolicy: reclaimPolicy ?? 'Delete',
      storageClassName: storageClass.metadata.name,
      volumeMode,
    },
  };
  return reserveVolume(volume, claim);
}
