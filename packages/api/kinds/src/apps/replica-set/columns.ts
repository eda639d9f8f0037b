import type { ReplicaSet } from '@trireme/schema/types/apps/v1';
import { ageColumn, containersColumn, imagesColumn, nameColumn, selectorColumn } from '../../cells.ts';
import { defineColumns, replicaColumns } from '../../define-columns.ts';

export const replicaSetColumns = defineColumns<ReplicaSet>([
  nameColumn,
  ...replicaColumns,
  ageColumn,
  containersColumn,
  imagesColumn,
  selectorColumn,
]);
