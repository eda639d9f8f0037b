import { type FieldPath, fieldErrors, fieldPath } from '@trireme/api-machinery';
import type { HorizontalPodAutoscaler, HPAScalingRules } from '@trireme/schema/types/autoscaling/v2';
import { type Findings, mustBeOneOfIfSet, mustNotBeNegative } from '../../field-rules.ts';
import { mustBeAmount } from '../../quantity-rules.ts';
import { validateMetric, validateReference } from './validate-metrics.ts';

const maxWindowSeconds = 3600;
const maxPeriodSeconds = 1800;

function* validateRules(rules: HPAScalingRules, path: FieldPath): Findings {
  const { stabilizationWindowSeconds: windowSeconds = 0, policies = [], tolerance } = rules;
  const windowPath = path.child('stabilizationWindowSeconds');
  if (windowSeconds < 0) {
    yield fieldErrors.invalid(windowPath, windowSeconds, 'must be greater than or equal to zero');
  }
  if (windowSeconds > maxWindowSeconds) {
    yield fieldErrors.invalid(windowPath, windowSeconds, `must be less than or equal to ${maxWindowSeconds}`);
  }
  yield* mustBeOneOfIfSet(path.child('selectPolicy'), rules.selectPolicy, ['Disabled', 'Max', 'Min']);
  const policiesPath = path.child('policies');
  if (policies.length === 0) yield fieldErrors.required(policiesPath, 'must specify at least one Policy');
  for (const [i, { type, value, periodSeconds }] of policies.entries()) {
    const item = policiesPath.index(i);
    yield* mustBeOneOfIfSet(item.child('type'), type, ['Percent', 'Pods']);
    if (value <= 0) yield fieldErrors.invalid(item.child('value'), value, 'must be greater than zero');
    const periodPath = item.child('periodSeconds');
    if (periodSeconds <= 0) yield fieldErrors.invalid(periodPath, periodSeconds, 'must be greater than zero');
    if (periodSeconds > maxPeriodSeconds) {
      yield fieldErrors.invalid(periodPath, periodSeconds, `must be less than or equal to ${maxPeriodSeconds}`);
    }
  }
  if (tolerance !== undefined) yield* mustBeAmount(path.child('tolerance'), tolerance);
}

function* validateReplicas({ spec }: HorizontalPodAutoscaler): Findings {
  const { minReplicas = 1, maxReplicas } = spec;
  if (minReplicas < 0) yield fieldErrors.invalid('spec.minReplicas', minReplicas, 'must be greater than or equal to 0');
  if (maxReplicas === 0) yield fieldErrors.required('spec.maxReplicas', 'must be set and greater than 0');
  if (maxReplicas < 0) yield fieldErrors.invalid('spec.maxReplicas', maxReplicas, 'must be greater than or equal to 1');
  if (maxReplicas < minReplicas) {
    yield fieldErrors.invalid('spec.maxReplicas', maxReplicas, 'must be greater than or equal to `minReplicas`');
  }
}

/** `old` is absent for a new object. */
function* validateSpec(object: HorizontalPodAutoscaler, old: HorizontalPodAutoscaler | undefined): Findings {
  const path = fieldPath('spec');
  const { scaleTargetRef: target, metrics = [], behavior, minReplicas } = object.spec;
  yield* validateReplicas(object);
  const before = old?.spec.scaleTargetRef;
  const keepsTarget = before?.kind === target.kind && (before.apiVersion ?? '') === (target.apiVersion ?? '');
  const checked = keepsTarget ? { ...target, apiVersion: '' } : target;
  const groupless = keepsTarget || target.kind === 'ReplicationController';
  yield* validateReference(checked, groupless, path.child('scaleTargetRef'));
  const metricsPath = path.child('metrics');
  for (const [i, metric] of metrics.entries()) yield* validateMetric(metric, metricsPath.index(i));
  if (minReplicas === 0 && !metrics.some(({ type }) => type === 'Object' || type === 'External')) {
    const message = 'must specify at least one Object or External metric to support scaling to zero replicas';
    yield fieldErrors.forbidden(metricsPath, message);
  }
  for (const name of ['scaleUp', 'scaleDown'] as const) {
    const rules = behavior?.[name];
    if (rules) yield* validateRules(rules, path.child('behavior', name));
  }
}

export const validateNewAutoscaler = (object: HorizontalPodAutoscaler): Findings => validateSpec(object, undefined);

export const validateAutoscalerUpdate = validateSpec;

export function* validateAutoscalerStatus({ status }: HorizontalPodAutoscaler): Findings {
  for (const [i, { observedGeneration }] of (status?.conditions ?? []).entries()) {
    yield* mustNotBeNegative(
      fieldPath('status', 'conditions').index(i).child('observedGeneration'),
      observedGeneration,
    );
  }
  for (const name of ['currentReplicas', 'desiredReplicas'] as const) {
    yield* mustNotBeNegative(fieldPath('status', name), status?.[name]);
  }
}
