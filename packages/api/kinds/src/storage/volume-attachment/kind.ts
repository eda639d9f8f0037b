import { equalAsType, fieldErrors, fieldImmutableMessage } from '@trireme/api-machinery';
import { builtinTypes } from '@trireme/schema';
import { volumeattachments } from '@trireme/schema/resources';
import type { VolumeAttachment } from '@trireme/schema/types/storage/v1';
import { ageColumn, nameColumn } from '../../cells.ts';
import { defineKind, keepMetadata } from '../../define-kind.ts';
import type { Findings } from '../../field-rules.ts';
import { over } from '../../fill.ts';
import { defaultDisk } from '../../pod-template/default-disk.ts';
import { canonicalAmounts } from '../../quantity-rules.ts';
import { validateVolumeAttachment } from './validate.ts';

function* validateUpdate({ spec }: VolumeAttachment, { spec: old }: VolumeAttachment): Findings {
  if (equalAsType(builtinTypes, 'api.storage.v1.VolumeAttachmentSpec', spec, old)) return;
  yield fieldErrors.invalid('spec', spec, fieldImmutableMessage);
}

export const volumeAttachmentKind = defineKind({
  ref: volumeattachments,
  hasStatus: true,
  unconditionalUpdate: false,
  defaults: (attachment) =>
    over(attachment, 'spec', (spec) =>
      over(spec, 'source', (source) =>
        over(source, 'inlineVolumeSpec', (inline) => defaultDisk(over(inline, 'capacity', canonicalAmounts))),
      ),
    ),
  prepareForCreate: (attachment) => ({ ...attachment, status: { attached: false } }),
  prepareForStatusUpdate: keepMetadata,
  validate: validateVolumeAttachment,
  validateUpdate,
  validateStatusUpdate: (attachment) => validateVolumeAttachment(attachment),
  columns: [
    nameColumn,
    {
      name: 'Attacher',
      format: 'name',
      description: 'The CSI driver that attaches the volume.',
      cell: ({ spec }) => spec.attacher,
    },
    {
      name: 'PV',
      description: 'The PersistentVolume to attach.',
      cell: ({ spec }) => spec.source.persistentVolumeName ?? '',
    },
    { name: 'Node', description: 'The node to attach the volume to.', cell: ({ spec }) => spec.nodeName },
    {
      name: 'Attached',
      type: 'boolean',
      description: 'Whether the volume is attached.',
      cell: ({ status }) => status?.attached ?? false,
    },
    ageColumn,
  ],
  returnsDeleted: true,
});
