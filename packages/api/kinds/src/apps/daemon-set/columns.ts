import type { DaemonSet } from '@trireme/schema/types/apps/v1';
import { ageColumn, containersColumn, formatLabels, imagesColumn, nameColumn, selectorColumn } from '../../cells.ts';
import { defineColumns } from '../../define-columns.ts';

export const daemonSetColumns = defineColumns<DaemonSet>([
  nameColumn,
  {
    name: 'Desired',
    type: 'integer',
    description: 'Nodes that should run a pod of the DaemonSet.',
    cell: ({ status }) => status?.desiredNumberScheduled ?? 0,
  },
  {
    name: 'Current',
    type: 'integer',
    description: 'Nodes that run such a pod and should.',
    cell: ({ status }) => status?.currentNumberScheduled ?? 0,
  },
  {
    name: 'Ready',
    type: 'integer',
    description: 'Nodes whose pod is ready.',
    cell: ({ status }) => status?.numberReady ?? 0,
  },
  {
    name: 'Up-to-date',
    type: 'integer',
    description: 'Nodes whose pod has the current template.',
    cell: ({ status }) => status?.updatedNumberScheduled ?? 0,
  },
  {
    name: 'Available',
    type: 'integer',
    description: 'Nodes whose pod has been ready for at least minReadySeconds.',
    cell: ({ status }) => status?.numberAvailable ?? 0,
  },
  {
    name: 'Node Selector',
    description: 'The node selector of the pods.',
    cell: ({ spec }) => formatLabels(spec.template.spec?.nodeSelector),
  },
  ageColumn,
  containersColumn,
  imagesColumn,
  selectorColumn,
]);
