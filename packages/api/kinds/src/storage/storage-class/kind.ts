import { isDefaultStorageClass } from '@trireme/rules/volumes';
import { storageclasses } from '@trireme/schema/resources';
import type { StorageClass } from '@trireme/schema/types/storage/v1';
import { ageColumn, nameColumn } from '../../cells.ts';
import { defineKind } from '../../define-kind.ts';
import { fillAbsent } from '../../fill.ts';
import { oldNodeLabels } from '../../pod-template/warnings/old-node-labels.ts';
import { validateStorageClass } from './validate.ts';

function* warnings({ allowedTopologies = [] }: StorageClass): Iterable<string> {
  for (const [i, { matchLabelExpressions = [] }] of allowedTopologies.entries()) {
    for (const [j, { key }] of matchLabelExpressions.entries()) {
      const old = oldNodeLabels.get(key);
      if (old) yield `allowedTopologies[${i}].matchLabelExpressions[${j}].key: ${old}`;
    }
  }
}

export const storageClassKind = defineKind({
  ref: storageclasses,
  shortNames: ['sc'],
  defaults: (object) => fillAbsent(object, { reclaimPolicy: 'Delete', volumeBindingMode: 'Immediate' }),
  validate: validateStorageClass,
  immutable: ['parameters', 'provisioner', 'reclaimPolicy', 'volumeBindingMode'],
  warnings,
  columns: [
    { ...nameColumn, cell: (object) => `${object.metadata.name}${isDefaultStorageClass(object) ? ' (default)' : ''}` },
    {
      name: 'Provisioner',
      description: 'The program that creates the volumes.',
      cell: ({ provisioner }) => provisioner,
    },
    {
      name: 'ReclaimPolicy',
      description: 'Whether a volume is kept or deleted after its claim is deleted.',
      cell: ({ reclaimPolicy }) => reclaimPolicy ?? 'Delete',
    },
    {
      name: 'VolumeBindingMode',
      description: 'Whether a claim gets its volume at once or when a pod uses it.',
      cell: ({ volumeBindingMode }) => volumeBindingMode ?? 'Immediate',
    },
    {
      name: 'AllowVolumeExpansion',
      description: 'Whether claims can grow.',
      cell: ({ allowVolumeExpansion }) => allowVolumeExpansion ?? false,
    },
    ageColumn,
  ],
  returnsDeleted: true,
});
