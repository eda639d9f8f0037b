import { formatLabelSelector } from '@trireme/api-machinery';
import type { ReplicaSet } from '@trireme/schema/types/apps/v1';
import { ageColumn, containersColumn, imagesColumn, nameColumn } from '../../cells.ts';
import { defineColumns, replicaColumns } from '../../define-columns.ts';

export const replicaSetColumns = defineColumns<ReplicaSet>([
  nameColumn,
  ...replicaColumns,
  ageColumn,
  containersColumn,
  imagesColumn,
  {
    name: 'Selector',
    wide: true,
    description: 'The label selector of the pods.',
    cell: ({ spec }) => formatLabelSelector(spec.selector),
  },
]);
