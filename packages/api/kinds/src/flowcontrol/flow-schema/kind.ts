import { fieldErrors, fieldPath } from '@trireme/api-machinery';
import { equalJson } from '@trireme/base';
import { flowschemas } from '@trireme/schema/resources';
import type { FlowSchema } from '@trireme/schema/types/flowcontrol/v1';
import { ageColumn, nameColumn } from '../../cells.ts';
import { defineKind, keepMetadata } from '../../define-kind.ts';
import type { Findings } from '../../field-rules.ts';
import { fillZero, over } from '../../fill.ts';
import { mandatoryFlowSchemas } from '../default-flow-schemas.ts';
import { validateConditions } from '../validate-conditions.ts';
import { validateFlowSchemaSpec } from './validate.ts';

const specOf = (name: string | undefined): FlowSchema['spec'] | undefined =>
  mandatoryFlowSchemas.find(({ metadata }) => metadata.name === name)?.spec;

function* validate({ metadata, spec }: FlowSchema): Findings {
  const path = fieldPath('spec');
  yield* validateFlowSchemaSpec(metadata.name ?? '', spec, path);
  const fixed = specOf(metadata.name);
  if (fixed && !equalJson(spec, fixed)) {
    yield fieldErrors.invalid(path, spec, `spec of '${metadata.name}' must equal the fixed value`);
  }
}

export const flowSchemaKind = defineKind<FlowSchema>({
  ref: flowschemas,
  hasStatus: true,
  prepareForStatusUpdate: keepMetadata,
  hasGeneration: true,
  defaults: (schema) => over(schema, 'spec', (spec) => fillZero(spec, { matchingPrecedence: 1000 })),
  validate,
  validateStatusUpdate: ({ status }) => validateConditions(status?.conditions),
  columns: [
    nameColumn,
    {
      name: 'PriorityLevel',
      description: 'The priority level of the requests that match.',
      cell: ({ spec }) => spec.priorityLevelConfiguration.name,
    },
    {
      name: 'MatchingPrecedence',
      description: 'The schema with the lowest number among those that match a request applies.',
      cell: ({ spec }) => spec.matchingPrecedence ?? 0,
    },
    {
      name: 'DistinguisherMethod',
      description: 'The property that divides the requests into flows.',
      cell: ({ spec }) => spec.distinguisherMethod?.type ?? '<none>',
    },
    ageColumn,
    {
      name: 'MissingPL',
      description: 'Whether the priority level does not exist.',
      cell: ({ status }) => status?.conditions?.find(({ type }) => type === 'Dangling')?.status ?? '?',
    },
  ],
});
