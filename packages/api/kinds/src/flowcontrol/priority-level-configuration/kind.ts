import { prioritylevelconfigurations } from '@trireme/schema/resources';
import type {
  LimitedPriorityLevelConfiguration,
  PriorityLevelConfiguration,
  PriorityLevelConfigurationSpec,
  QueuingConfiguration,
} from '@trireme/schema/types/flowcontrol/v1';
import { ageColumn, nameColumn } from '../../cells.ts';
import { type ColumnDefinition, defineColumns } from '../../define-columns.ts';
import { defineKind, keepMetadata } from '../../define-kind.ts';
import { chain, fillAbsent, fillZero, over } from '../../fill.ts';
import { validateConditions } from '../validate-conditions.ts';
import { validatePriorityLevel } from './validate.ts';

const defaultLimited = (limited: LimitedPriorityLevelConfiguration): LimitedPriorityLevelConfiguration =>
  over(fillAbsent(limited, { nominalConcurrencyShares: 30, lendablePercent: 0 }), 'limitResponse', (response) =>
    over(response, 'queuing', (queuing) => fillZero(queuing, { handSize: 8, queues: 64, queueLengthLimit: 50 })),
  );

const defaultSpec = chain<PriorityLevelConfigurationSpec>(
  (spec) => over(spec, 'exempt', (exempt) => fillAbsent(exempt, { nominalConcurrencyShares: 0, lendablePercent: 0 })),
  (spec) => over(spec, 'limited', defaultLimited),
);

type Level = PriorityLevelConfiguration;

function queuingColumn(
  name: string,
  field: keyof QueuingConfiguration,
  description: string,
): ColumnDefinition<Level, undefined> {
  return {
    name,
    description,
    cell: ({ spec }) => spec.limited?.limitResponse?.queuing?.[field] ?? '<none>',
  };
}

export const priorityLevelConfigurationKind = defineKind<Level>({
  ref: prioritylevelconfigurations,
  hasStatus: true,
  prepareForStatusUpdate: keepMetadata,
  hasGeneration: true,
  defaults: (level) => over(level, 'spec', defaultSpec),
  validate: validatePriorityLevel,
  validateStatusUpdate: ({ status }) => validateConditions(status?.conditions),
  columns: defineColumns<Level>([
    nameColumn,
    { name: 'Type', description: 'Limited, or Exempt from all limits.', cell: ({ spec }) => spec.type },
    {
      name: 'NominalConcurrencyShares',
      description: 'The share of all concurrent requests.',
      cell: ({ spec }) => spec.limited?.nominalConcurrencyShares ?? '<none>',
    },
    queuingColumn('Queues', 'queues', 'The number of queues.'),
    queuingColumn('HandSize', 'handSize', 'The number of queues among which a flow is divided.'),
    queuingColumn('QueueLengthLimit', 'queueLengthLimit', 'The number of requests that a queue can hold.'),
    ageColumn,
  ]),
});
