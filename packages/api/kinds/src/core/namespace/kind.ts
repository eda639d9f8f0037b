import { type FieldError, fieldErrors, fieldPath, validateFinalizer, withLabels } from '@trireme/api-machinery';
import { namespaces } from '@trireme/schema/resources';
import type { Namespace } from '@trireme/schema/types/core/v1';
import { ageColumn, nameColumn } from '../../cells.ts';
import { defineKind } from '../../define-kind.ts';
import { fill, over } from '../../fill.ts';

/** The namespace controller removes this finalizer when the namespace is empty. */
const contentFinalizer = 'kubernetes';
const nameLabel = 'kubernetes.io/metadata.name';

function defaults(namespace: Namespace): Namespace {
  const { name } = namespace.metadata;
  const labelled = name ? withLabels(namespace, { [nameLabel]: name }) : namespace;
  return over(fill(labelled, { status: {} }), 'status', (status) => fill(status, { phase: 'Active' }));
}

function prepareForCreate(namespace: Namespace): Namespace {
  const finalizers = namespace.spec?.finalizers ?? [];
  const held = finalizers.includes(contentFinalizer) ? finalizers : [...finalizers, contentFinalizer];
  return { ...namespace, spec: { ...namespace.spec, finalizers: held }, status: { phase: 'Active' } };
}

function validateStatusUpdate(namespace: Namespace): readonly FieldError[] {
  const phase = namespace.status?.phase;
  if (namespace.metadata.deletionTimestamp === undefined) {
    if (phase === 'Active') return [];
    const message = "may only be 'Active' if `deletionTimestamp` is empty";
    return [fieldErrors.invalid('status.Phase', phase ?? '', message)];
  }
  if (phase === 'Terminating') return [];
  const message = "may only be 'Terminating' if `deletionTimestamp` is not empty";
  return [fieldErrors.invalid('status.Phase', phase ?? '', message)];
}

function validateSpec({ spec }: Namespace): readonly FieldError[] {
  const path = fieldPath('spec', 'finalizers');
  return (spec?.finalizers ?? []).flatMap((finalizer) => validateFinalizer(finalizer, path, path));
}

export const namespaceKind = defineKind<Namespace>({
  ref: namespaces,
  shortNames: ['ns'],
  // No deletecollection, as upstream: deleting a namespace deletes everything in it.
  verbs: ['create', 'delete', 'get', 'list', 'patch', 'update', 'watch'],
  hasStatus: true,
  nameRule: 'dns-label',
  defaults,
  prepareForCreate,
  prepareForUpdate: (namespace, old) => ({
    ...namespace,
    spec: { ...namespace.spec, finalizers: old.spec?.finalizers },
  }),
  validate: validateSpec,
  validateStatusUpdate,
  selectableFields: { name: ({ metadata }) => metadata.name, 'status.phase': ({ status }) => status?.phase },
  columns: [
    nameColumn,
    {
      name: 'Status',
      description: 'Active, or Terminating after a delete.',
      cell: ({ status }) => status?.phase ?? '',
    },
    ageColumn,
  ],
  graceful: ({ spec }) =>
    (spec?.finalizers?.length ?? 0) > 0 ? { type: 'mark', gracePeriodSeconds: 0 } : { type: 'now' },
  returnsDeleted: true,
  prepareForDelete: (namespace) => ({ ...namespace, status: { ...namespace.status, phase: 'Terminating' } }),
  subresources: {
    finalize: {
      prepare: (namespace, old) => ({ ...namespace, status: old.status }),
      validate: ({ spec }) =>
        (spec?.finalizers ?? []).flatMap((finalizer, i) => {
          const path = fieldPath('spec', 'finalizers').index(i);
          return validateFinalizer(finalizer, path, path);
        }),
    },
  },
});
