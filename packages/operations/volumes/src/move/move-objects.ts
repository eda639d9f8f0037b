/** The objects that a move writes. */
import { withAnnotations } from '@trireme/api-machinery';
import {
  betaClassAnnotation,
  bindingAnnotations,
  directoryOn,
  enforceSizeAnnotation,
  localPathProvisioner,
  replicatedDriver,
  restoreFromAnnotation,
  volumeIdAnnotation,
} from '@trireme/rules/volumes';
import type {
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from '@trireme/schema/types/admissionregistration/v1';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import { commandOf, type Move, type MovePart, moveNamespace, type Site } from './move-record.ts';

/**
 * The volume with the claim of this uid. With the name of the move in place of a uid, the volume is held: its claim is Lost for each
 * scheduler, and kubelets compare the uid before each mount. The binder then calls the volume released, so it must be retained.
 */
export function withClaimUid(volume: PersistentVolume, { claim }: MovePart, uid: string | undefined): PersistentVolume {
  const { namespace, name } = claim.metadata;
  const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid };
  return { ...volume, spec: { ...volume.spec, claimRef, persistentVolumeReclaimPolicy: 'Retain' } };
}

/** The old volume, as an object to create. */
export function oldVolume({ volume: { metadata, spec } }: MovePart): PersistentVolume {
  const { name, labels, annotations, ownerReferences } = metadata;
  return { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name, labels, annotations, ownerReferences }, spec };
}

/** It has an identity from the start, so that no node takes a missing directory for a new volume. */
export function newDirectoryVolume(move: Move, part: MovePart, node: Node): PersistentVolume {
  const { metadata, spec, ...type } = oldVolume(part);
  const name = part.to.volume;
  const annotations = { [bindingAnnotations.provisionedBy]: localPathProvisioner, [enforceSizeAnnotation]: 'true' };
  const volume: PersistentVolume = {
    ...type,
    metadata: part.from.isReplicated ? { name, annotations } : { ...metadata, name },
    spec: {
      accessModes: spec.accessModes,
      capacity: spec.capacity,
      storageClassName: move.className ?? spec.storageClassName,
      ...directoryOn(node, name),
    },
  };
  return withAnnotations(volume, { [volumeIdAnnotation]: metadata.annotations?.[volumeIdAnnotation] ?? move.name });
}

/** The class and the volume of a claim cannot change, so this claim takes its place. */
export function claimAgain({ claim, from }: MovePart, site: Site, storageClassName?: string): PersistentVolumeClaim {
  const { namespace, name, labels, annotations, ownerReferences, finalizers } = claim.metadata;
  const again: PersistentVolumeClaim = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { namespace, name, labels, annotations, ownerReferences, finalizers },
    spec: { ...claim.spec, volumeName: site.volume, storageClassName },
  };
  const outdated: string[] = [...Object.values(bindingAnnotations), betaClassAnnotation];
  if (site.volume !== from.volume) outdated.push(restoreFromAnnotation);
  return withAnnotations(again, {
    ...Object.fromEntries(outdated.map((key) => [key, undefined])),
    // It tells `undelete` that the claim has backups.
    [bindingAnnotations.storageProvisioner]: site.isReplicated ? replicatedDriver : localPathProvisioner,
  });
}

/** Makes the provisioner create the replicated volume of a part. */
export function placeholderClaim(move: Move, part: MovePart): PersistentVolumeClaim {
  const { accessModes, resources } = part.claim.spec;
  const name = `${move.name}-${move.parts.indexOf(part)}`;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { namespace: moveNamespace, name, annotations: { [bindingAnnotations.selectedNode]: move.node } },
    spec: { accessModes, resources, storageClassName: move.className },
  };
}

/** It never runs. It makes the provisioner put the second copies on one node where `user` may run. */
export function placeholderPod(move: Move, user: Pod | undefined): Pod {
  const { nodeSelector, affinity, tolerations } = user?.spec ?? {};
  const volumes = move.parts
    .map((part) => placeholderClaim(move, part).metadata.name)
    .map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  const containers = [{ name: 'placeholder', image: 'trireme.local/busybox' }];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: moveNamespace, name: move.name },
    spec: { schedulingGates: [{ name: move.name }], containers, volumes, nodeSelector, affinity, tolerations },
  };
}

/** Keeps StatefulSets and operators from creating an empty claim while the real one is replaced. */
export function claimGuard(move: Move): [ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding] {
  const shared = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: move.name } } as const;
  const names = JSON.stringify(move.parts.map(({ claim }) => claim.metadata.name));
  const rule = { apiGroups: [''], apiVersions: ['v1'], resources: ['persistentvolumeclaims'] };
  return [
    {
      ...shared,
      kind: 'ValidatingAdmissionPolicy',
      spec: {
        matchConstraints: {
          resourceRules: [{ ...rule, operations: ['CREATE'] }],
          namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': move.namespace } },
        },
        validations: [
          {
            expression: `!(object.metadata.name in ${names}) || has(object.spec.volumeName)`,
            message: `the claim is being moved by: ${commandOf(move)}`,
          },
        ],
      },
    },
    {
      ...shared,
      kind: 'ValidatingAdmissionPolicyBinding',
      spec: { policyName: move.name, validationActions: ['Deny'] },
    },
  ];
}
