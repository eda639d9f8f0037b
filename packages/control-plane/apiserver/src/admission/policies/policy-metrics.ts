import type { Metrics } from '@trireme/base/metrics';
import type { ValidatingAdmissionPolicyBinding } from '@trireme/schema/types/admissionregistration/v1';
import type { ValidatingResult } from './validating-expressions.ts';

/** Counts the validations of policies that an object failed or that had an error. As upstream, passed ones are not counted. */
export interface PolicyMetrics {
  /** Call it before the evaluation for a binding, and the returned function with the result. */
  start(binding: ValidatingAdmissionPolicyBinding): (result: ValidatingResult) => void;
}

export function createPolicyMetrics(metrics: Metrics, monotonic: () => number): PolicyMetrics {
  const labels = ['policy', 'policy_binding', 'error_type', 'enforcement_action'];
  const checks = metrics.counter(
    'apiserver_validating_admission_policy_check_total',
    'Failed validations of policies by their consequence.',
    labels,
  );
  const durations = metrics.histogram(
    'apiserver_validating_admission_policy_check_duration_seconds',
    'Time of a policy with a failed validation.',
    { buckets: [0.0000005, 0.001, 0.01, 0.1, 1], labels },
  );
  return {
    start({ metadata, spec }) {
      const startedMs = monotonic();
      // As upstream, a validation that is merely false counts as 'invalid_error' too.
      const count = (action: string, errorType = 'invalid_error'): void => {
        const values = [spec.policyName ?? '', metadata.name ?? '', errorType, action.toLowerCase()];
        checks.of(...values).add(1);
        durations.of(...values).observe((monotonic() - startedMs) / 1000);
      };
      return ({ objections, annotationErrors, ignoredErrors }) => {
        for (const { errorType } of objections) for (const action of spec.validationActions) count(action, errorType);
        for (const { errorType } of annotationErrors) count('Deny', errorType);
        for (const { errorType } of ignoredErrors) count('Allow', errorType);
      };
    },
  };
}
