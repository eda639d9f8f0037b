import { selectorOfLabels } from '@trireme/api-machinery';
import { replicationcontrollers } from '@trireme/schema/resources';
import type { ReplicationController, ReplicationControllerSpec } from '@trireme/schema/types/core/v1';
import { ageColumn, containersColumn, formatLabels, imagesColumn, nameColumn } from '../../cells.ts';
import { replicaColumns } from '../../define-columns.ts';
import { defineKind } from '../../define-kind.ts';
import { chain, fill, over } from '../../fill.ts';
import { defaultPodTemplate } from '../../pod-template/default-pod-spec.ts';
import { withTemplateLabels } from '../../pod-template/template-labels.ts';
import { namedTemplateWarnings } from '../../pod-template/warnings/pod-spec-warnings.ts';
import { validateReplicationController, validateReplicationControllerStatus } from './validate.ts';

const defaultSpec = chain<ReplicationControllerSpec>(
  (spec) => over(spec, 'template', defaultPodTemplate),
  (spec) => fill(spec, { replicas: 1 }),
  (spec) => {
    const labels = spec.template?.metadata?.labels ?? {};
    const isSelecting = Object.keys(spec.selector ?? {}).length > 0;
    return isSelecting || Object.keys(labels).length === 0 ? spec : { ...spec, selector: labels };
  },
);

export const replicationControllerKind = defineKind<ReplicationController>({
  ref: replicationcontrollers,
  shortNames: ['rc'],
  categories: ['all'],
  hasStatus: true,
  hasGeneration: true,
  orphanByDefault: true,
  defaults: chain<ReplicationController>(
    (controller) => over(controller, 'spec', defaultSpec),
    (controller) => withTemplateLabels(controller, controller.spec.template),
  ),
  prepareForCreate: (controller) => ({ ...controller, status: { replicas: 0 } }),
  validate: validateReplicationController,
  validateStatusUpdate: validateReplicationControllerStatus,
  warnings: namedTemplateWarnings,
  selectableFields: { 'status.replicas': ({ status }) => status?.replicas ?? 0 },
  columns: [
    nameColumn,
    ...replicaColumns,
    ageColumn,
    containersColumn,
    imagesColumn,
    {
      name: 'Selector',
      wide: true,
      description: 'The label selector of the pods.',
      cell: ({ spec }) => formatLabels(spec.selector),
    },
  ],
  scale: {
    specReplicas: ({ spec }) => spec.replicas ?? 0,
    statusReplicas: ({ status }) => status?.replicas ?? 0,
    selector: ({ spec }) => selectorOfLabels(spec.selector ?? {}).toString(),
    withReplicas: (object, replicas) => ({ ...object, spec: { ...object.spec, replicas } }),
  },
});
