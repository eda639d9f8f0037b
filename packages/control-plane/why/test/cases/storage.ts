import { claim, deployment, object, onSsd, pod, running, withClaim } from '../objects.ts';

import type { Case } from './case.ts';

const volume = (name: string, spec: object) =>
  object(
    'v1',
    'PersistentVolume',
    {
      spec: {
        accessModes: ['ReadWriteOnce'],
        capacity: { storage: '2Gi' },
        storageClassName: name,
        hostPath: { path: '/data' },
        ...spec,
      },
    },
    { name },
  );

export const storageCases: Readonly<Record<string, Case>> = {
  'missing claim': {
    objects: [pod({}, withClaim)],
    chain: 'VolumesPending > NotFound',
    says: 'persistentvolumeclaim/web',
  },
  'missing storage class': {
    objects: [claim({ storageClassName: 'gp2' }), pod({}, withClaim)],
    chain: 'VolumesPending > Unbound > NotFound',
    says: 'existing classes: lvm, replicated, standard',
  },
  'missing driver': {
    objects: [
      object('storage.k8s.io/v1', 'StorageClass', { provisioner: 'example.com/disk' }),
      claim({ storageClassName: 'web' }),
    ],
    chain: 'Provisioning',
    says: 'example.com/disk',
  },
  'full storage': {
    objects: [
      object('storage.k8s.io/v1', 'CSIDriver', { spec: { storageCapacity: true } }, { name: 'lvm' }),
      object(
        'storage.k8s.io/v1',
        'StorageClass',
        { provisioner: 'lvm', volumeBindingMode: 'WaitForFirstConsumer' },
        { name: 'lvm' },
      ),
      claim({ storageClassName: 'lvm' }),
      pod({}, withClaim),
    ],
    chain: 'Unschedulable',
    says: 'did not have enough free storage',
  },
  'unsupported claim': {
    objects: [pod({}, withClaim), claim({ volumeMode: 'Block' })],
    chain: 'ProvisioningFailed',
    says: 'another class',
  },
  'small volume': {
    objects: [
      object('v1', 'PersistentVolume', {
        spec: { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' }, hostPath: { path: '/data' } },
      }),
      claim({ storageClassName: '' }),
    ],
    chain: 'NoMatchingVolume',
    says: 'too small',
  },
  'released volume': {
    objects: [
      volume('released', { claimRef: { namespace: 'released-volume', name: 'web', uid: '1111' } }),
      claim({ storageClassName: 'released' }),
    ],
    chain: 'Unbound > Released',
    says: `kubectl patch persistentvolume/released -p '{"spec":{"claimRef":null}}'`,
  },
  'moving volume': {
    objects: [
      volume('moving', { claimRef: { namespace: 'moving-volume', name: 'web', uid: 'volume-move-1' } }),
      claim({ storageClassName: 'moving', volumeName: 'moving' }),
    ],
    chain: 'Unbound > Moving',
    says: 'volume list -n moving-volume',
  },
  'volume without its claim': {
    objects: [],
    ask: 'pv/released',
    chain: 'Released',
    says: 'remove its claimRef',
    state: 'waiting',
  },
  'volume in another zone': {
    objects: [
      volume('far', {
        nodeAffinity: {
          required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'zone', operator: 'In', values: ['b'] }] }] },
        },
      }),
      claim({ storageClassName: 'far' }),
      pod({}, withClaim),
    ],
    chain: 'Unschedulable > NoMatchingNodes',
    says: 'it needs zone In b',
  },
  'selected volume of another class': {
    objects: [
      {
        ...volume('plain', {}),
        metadata: { name: 'plain', labels: { disk: 'plain' } },
      },
      pod({}, withClaim),
      claim({ selector: { matchLabels: { disk: 'plain' } } }),
    ],
    chain: 'ProvisioningFailed > ClassDiffers',
    says: 'storageClassName: "plain"',
  },
  'claim for one pod': {
    objects: [claim({ accessModes: ['ReadWriteOncePod'] }), deployment(running({}, withClaim), { replicas: 2 })],
    chain: 'PodsUnavailable > PodsUnavailable > Unschedulable',
    says: 'ReadWriteOncePod',
  },
  'claim of a pending pod': {
    objects: [pod({}, { ...withClaim, ...onSsd }), claim()],
    chain: 'WaitForFirstConsumer > Unschedulable',
    says: "Next: Correct the pod's nodeSelector",
  },
};
