import { storageClassName } from '@trireme/rules/volumes';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { ageColumn, nameColumn, unsetText } from '../../cells.ts';
import { defineColumns } from '../../define-columns.ts';
import { accessModesText } from './access-modes.ts';

export const volumeColumns = defineColumns<PersistentVolume>([
  nameColumn,
  { name: 'Capacity', description: 'The size of the volume.', cell: ({ spec }) => spec.capacity?.storage ?? '0' },
  {
    name: 'Access Modes',
    description: 'How the volume can be mounted.',
    cell: ({ spec }) => accessModesText(spec.accessModes),
  },
  {
    name: 'Reclaim Policy',
    description: 'Whether the volume is kept or deleted after its claim is deleted.',
    cell: ({ spec }) => spec.persistentVolumeReclaimPolicy ?? '',
  },
  {
    name: 'Status',
    description: 'Whether the volume is available, bound to a claim or released from it.',
    cell: ({ metadata, status }) => (metadata.deletionTimestamp ? 'Terminating' : (status?.phase ?? '')),
  },
  {
    name: 'Claim',
    description: 'The claim that the volume is bound to, as namespace/name.',
    cell: ({ spec }) => (spec.claimRef ? `${spec.claimRef.namespace ?? ''}/${spec.claimRef.name ?? ''}` : ''),
  },
  {
    name: 'StorageClass',
    description: 'The storage class of the volume.',
    cell: (volume) => storageClassName(volume) ?? '',
  },
  {
    name: 'VolumeAttributesClass',
    description: 'The volume attributes class of the volume.',
    cell: ({ spec }) => spec.volumeAttributesClassName ?? unsetText,
  },
  {
    name: 'Reason',
    description: 'Why the volume has its status, as one word.',
    cell: ({ status }) => status?.reason ?? '',
  },
  ageColumn,
  {
    name: 'VolumeMode',
    wide: true,
    description: 'Whether the volume is a file system or a block device.',
    cell: ({ spec }) => spec.volumeMode ?? unsetText,
  },
]);
