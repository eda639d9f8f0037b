import type { PriorityLevelConfiguration } from '@trireme/schema/types/flowcontrol/v1';
import { describe, expect, test } from 'vitest';
import { type Change, created, createFindings, rowOf, withChange } from '../../../test/findings.ts';
import { mandatoryPriorityLevels, suggestedPriorityLevels } from '../default-priority-levels.ts';
import { priorityLevelConfigurationKind } from './kind.ts';

const level: PriorityLevelConfiguration = {
  apiVersion: 'flowcontrol.apiserver.k8s.io/v1',
  kind: 'PriorityLevelConfiguration',
  metadata: { name: 'ci' },
  spec: { type: 'Limited', limited: { limitResponse: { type: 'Queue', queuing: {} } } },
};
const limited = 'spec.limited';

describe('PriorityLevelConfiguration', () => {
  test.each<[Change, ...unknown[]]>([
    [['spec/type', 'Exempt'], expect.stringContaining("if and only if `name` is 'exempt'"), expect.anything()],
    [['spec/type', 'Free'], 'spec.type: Unsupported value: "Free": supported values: "Exempt", "Limited"'],
    [['spec/limited', undefined], `${limited}: Required value: must not be empty when type is Limited`],
    [['spec/exempt', {}], 'spec.exempt: Forbidden: must be nil if the type is Limited'],
    [['spec/limited/lendablePercent', 101], expect.stringContaining('must be between 0 and 100, inclusive')],
    [['spec/limited/borrowingLimitPercent', -1], expect.stringContaining('must be a non-negative integer')],
    [['spec/limited/nominalConcurrencyShares', -1], expect.stringContaining('must be a non-negative integer')],
    [['spec/limited/limitResponse/type', 'Reject'], expect.stringContaining('must be nil if')],
    [['spec/limited/limitResponse/queuing', undefined], expect.stringContaining('must not be empty if')],
    [
      ['spec/limited/limitResponse/queuing/handSize', 65],
      `${limited}.limitResponse.queuing.handSize: Invalid value: 65: should not be greater than queues (64)`,
    ],
    [
      ['spec/limited/limitResponse/queuing/handSize', 11],
      expect.stringContaining('required entropy bits of deckSize 64 and handSize 11 should not be greater than 60'),
    ],
  ])('%j', (change, ...messages) => {
    expect(createFindings(priorityLevelConfigurationKind, withChange(level, change))).toEqual(messages);
  });

  test('has defaults and shows them', () => {
    const complete = created(priorityLevelConfigurationKind, level);
    expect(rowOf(priorityLevelConfigurationKind, complete, 0)).toMatchObject({
      NominalConcurrencyShares: 30,
      Queues: 64,
      HandSize: 8,
      QueueLengthLimit: 50,
    });
  });

  test('the default levels are valid, and only the shares of the exempt level can change', () => {
    const findings = (one: PriorityLevelConfiguration): readonly string[] =>
      createFindings(priorityLevelConfigurationKind, one);
    expect([...mandatoryPriorityLevels, ...suggestedPriorityLevels].flatMap(findings)).toEqual([]);
    const [exempt, catchAll] = mandatoryPriorityLevels as [PriorityLevelConfiguration, PriorityLevelConfiguration];
    expect(findings(withChange(exempt, ['spec/exempt/nominalConcurrencyShares', 5]))).toEqual([]);
    expect(findings(withChange(catchAll, ['spec/limited/nominalConcurrencyShares', 6]))).toEqual([
      expect.stringContaining("spec of 'catch-all' must equal the fixed value"),
    ]);
  });
});
