import { goQuote, setCondition, withFinalizer } from '@trireme/api-machinery';
import { customresourcedefinitions } from '@trireme/schema/resources';
import type { CustomResourceDefinition, CustomResourceDefinitionStatus } from '@trireme/schema/types/apiextensions/v1';
import { isKnownFormat, someSchema } from '@trireme/structural-schema';
import { nameColumn } from '../../cells.ts';
import { defineKind } from '../../define-kind.ts';
import { fill, over } from '../../fill.ts';
import { validateNewDefinition, validateStatus, validateUpdatedDefinition } from './validate.ts';

/** Removed by the server when the last object of the definition is gone. */
const cleanupFinalizer = 'customresourcecleanup.apiextensions.k8s.io';

function defaults(definition: CustomResourceDefinition): CustomResourceDefinition {
  return over(definition, 'spec', (spec) => {
    const { kind = '' } = spec.names ?? {};
    const named = over(spec, 'names', (names) =>
      fill(names, { singular: kind.toLowerCase(), ...(kind && { listKind: `${kind}List` }) }),
    );
    const converted = fill(named, { conversion: { strategy: 'None' } });
    return over(converted, 'conversion', (conversion) =>
      over(conversion, 'webhook', (webhook) =>
        over(webhook, 'clientConfig', (client) => over(client, 'service', (service) => fill(service, { port: 443 }))),
      ),
    );
  });
}

/** The versions in which objects may be stored include every version that ever was the storage version. */
function withStorageVersion(definition: CustomResourceDefinition): CustomResourceDefinition {
  const version = definition.spec.versions?.find(({ storage }) => storage)?.name;
  const status: CustomResourceDefinitionStatus = definition.status ?? {
    acceptedNames: { kind: '', plural: '' },
    conditions: [],
  };
  const stored = status.storedVersions ?? [];
  if (version === undefined || stored.includes(version)) return { ...definition, status };
  return { ...definition, status: { ...status, storedVersions: [...stored, version] } };
}

function prepareForDelete(definition: CustomResourceDefinition): CustomResourceDefinition {
  const terminating = {
    type: 'Terminating',
    status: 'True',
    reason: 'InstanceDeletionPending',
    message: 'CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon',
  };
  const { deletionTimestamp = '' } = definition.metadata;
  const conditions = setCondition(definition.status?.conditions, terminating, deletionTimestamp);
  return withFinalizer({ ...definition, status: { ...definition.status, conditions } }, cleanupFinalizer);
}

export const customResourceDefinitionKind = defineKind<CustomResourceDefinition>({
  ref: customresourcedefinitions,
  plainFinalizers: true,
  shortNames: ['crd', 'crds'],
  categories: ['api-extensions'],
  hasStatus: true,
  hasGeneration: true,
  unconditionalUpdate: false,
  defaults,
  prepareForCreate: (definition) => withStorageVersion({ ...definition, status: undefined }),
  prepareForUpdate: withStorageVersion,
  validateCreate: validateNewDefinition,
  validateUpdate: validateUpdatedDefinition,
  validateStatusUpdate: validateStatus,
  warnings: formatWarnings,
  graceful: ({ metadata }) =>
    metadata.deletionTimestamp === undefined ? { type: 'mark', gracePeriodSeconds: 0 } : { type: 'now' },
  prepareForDelete,
  columns: [
    nameColumn,
    {
      name: 'Created At',
      type: 'date',
      description: 'When the definition was created.',
      cell: (definition) => definition.metadata.creationTimestamp ?? '',
    },
  ],
});

/** Warns of new formats that the server does not know and therefore does not check. */
function formatWarnings(
  definition: CustomResourceDefinition,
  old: CustomResourceDefinition | undefined,
): readonly string[] {
  const known = new Set(old ? unknownFormats(old) : []);
  return unknownFormats(definition)
    .filter((format) => !known.has(format))
    .map((format) => `unrecognized format ${goQuote(format)}`);
}

function unknownFormats({ spec }: CustomResourceDefinition): readonly string[] {
  const found: string[] = [];
  for (const { schema } of spec.versions) {
    if (!schema?.openAPIV3Schema) continue;
    someSchema(schema.openAPIV3Schema, ({ type = '', format = '' }) => {
      if (format !== '' && !isKnownFormat(type, format)) found.push(format);
      return false;
    });
  }
  return found;
}
