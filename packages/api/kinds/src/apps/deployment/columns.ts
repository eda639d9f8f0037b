import type { Deployment } from '@trireme/schema/types/apps/v1';
import { ageColumn, containersColumn, imagesColumn, nameColumn, selectorColumn } from '../../cells.ts';
import { defineColumns } from '../../define-columns.ts';

export const deploymentColumns = defineColumns<Deployment>([
  nameColumn,
  {
    name: 'Ready',
    description: 'Ready pods and desired pods.',
    cell: ({ spec, status }) => `${status?.readyReplicas ?? 0}/${spec.replicas ?? 0}`,
  },
  {
    name: 'Up-to-date',
    description: 'Pods with the current template.',
    cell: ({ status }) => status?.updatedReplicas ?? 0,
  },
  {
    name: 'Available',
    description: 'Pods that have been ready for at least minReadySeconds.',
    cell: ({ status }) => status?.availableReplicas ?? 0,
  },
  ageColumn,
  containersColumn,
  imagesColumn,
  selectorColumn,
]);
