import { dnsLabelErrors, fieldErrors, fieldPath } from '@trireme/api-machinery';
import { devicetaintrules } from '@trireme/schema/resources';
import type { DeviceTaintRule } from '@trireme/schema/types/resource/v1';
import { ageCell, ageColumn, nameColumn } from '../../cells.ts';
import { validateConditions } from '../../condition-rules.ts';
import { defineKind, keepMetadata } from '../../define-kind.ts';
import { type Findings, mustFit } from '../../field-rules.ts';
import { mustBeDriverName } from '../../pod-template/validate-storage-volume.ts';
import { mustBePoolName } from '../device-names.ts';
import { validateTaint } from '../device-rules.ts';

const maxConditions = 8;

function* validate({ spec: { deviceSelector = {}, taint } }: DeviceTaintRule): Findings {
  const { driver, pool, device } = deviceSelector;
  const path = fieldPath('spec').child('deviceSelector');
  if (driver !== undefined) yield* mustBeDriverName(path.child('driver'), driver);
  if (pool !== undefined) yield* mustBePoolName(path.child('pool'), pool);
  if (device !== undefined) yield* mustFit(dnsLabelErrors, path.child('device'), device);
  yield* validateTaint(taint, fieldPath('spec').child('taint'));
}

function* validateStatusUpdate({ status }: DeviceTaintRule): Findings {
  const { conditions = [] } = status ?? {};
  const path = fieldPath('status').child('conditions');
  if (conditions.length > maxConditions) yield fieldErrors.tooMany(path, conditions.length, maxConditions);
  yield* validateConditions(conditions, path);
}

/** Tolerations count from `timeAdded`, so a new effect starts the time again. */
function withTimes(rule: DeviceTaintRule, old: DeviceTaintRule | undefined, nowIso: string): DeviceTaintRule {
  const [{ taint }, before] = [rule.spec, old?.spec.taint];
  const hasNewEffect = before && before.effect !== taint.effect && before.timeAdded === taint.timeAdded;
  if (taint.timeAdded !== undefined && !hasNewEffect) return rule;
  return { ...rule, spec: { ...rule.spec, taint: { ...taint, timeAdded: nowIso } } };
}

export const deviceTaintRuleKind = defineKind<DeviceTaintRule>({
  ref: devicetaintrules,
  hasStatus: true,
  hasGeneration: true,
  unconditionalUpdate: false,
  prepareForStatusUpdate: keepMetadata,
  withTimes,
  validate,
  validateStatusUpdate,
  columns: [
    nameColumn,
    { name: 'Key', description: 'The key of the taint.', cell: ({ spec }) => spec.taint.key },
    { name: 'Value', description: 'The value of the taint.', cell: ({ spec }) => spec.taint.value ?? '' },
    { name: 'Effect', description: 'What the taint does to claims.', cell: ({ spec }) => spec.taint.effect },
    {
      name: 'TimeAdded',
      description: 'How long ago the taint was added.',
      cell: ({ spec }) => ageCell(spec.taint.timeAdded),
    },
    ageColumn,
  ],
  returnsDeleted: true,
});
