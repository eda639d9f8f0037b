import { storageClassName } from '@trireme/rules/volumes';
import type { PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { ageColumn, nameColumn, unsetText } from '../../cells.ts';
import { defineColumns } from '../../define-columns.ts';
import { accessModesText } from '../persistent-volume/access-modes.ts';

export const claimColumns = defineColumns<PersistentVolumeClaim>([
  nameColumn,
  {
    name: 'Status',
    description: 'Whether a volume is bound to the claim.',
    cell: ({ metadata, status }) => (metadata.deletionTimestamp ? 'Terminating' : (status?.phase ?? '')),
  },
  { name: 'Volume', description: 'The name of the bound volume.', cell: ({ spec }) => spec.volumeName ?? '' },
  {
    name: 'Capacity',
    description: 'The size of the bound volume.',
    cell: ({ spec, status }) => (spec.volumeName ? (status?.capacity?.storage ?? '0') : ''),
  },
  {
    name: 'Access Modes',
    description: 'How the bound volume can be mounted.',
    cell: ({ spec, status }) => (spec.volumeName ? accessModesText(status?.accessModes) : ''),
  },
  {
    name: 'StorageClass',
    description: 'The storage class of the claim.',
    cell: (claim) => storageClassName(claim) ?? '',
  },
  {
    name: 'VolumeAttributesClass',
    description: 'The volume attributes class of the claim.',
    cell: ({ spec }) => spec.volumeAttributesClassName ?? unsetText,
  },
  ageColumn,
  {
    name: 'VolumeMode',
    wide: true,
    description: 'Whether the claim is for a file system or a block device.',
    cell: ({ spec }) => spec.volumeMode ?? unsetText,
  },
]);
