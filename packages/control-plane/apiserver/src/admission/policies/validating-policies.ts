import { StatusError, statusErrors } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { validatingadmissionpolicies, validatingadmissionpolicybindings } from '@trireme/schema/resources';
import type {
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from '@trireme/schema/types/admissionregistration/v1';
import type { AdmissionPlugin, AdmissionRequest } from '../admission.ts';
import { asSubresource } from '../webhooks/convert-object.ts';
import { isExempt } from '../webhooks/find-calls.ts';
import { findInvocations, type PolicyDeps } from './find-invocations.ts';
import type { PolicyMetrics } from './policy-metrics.ts';
import { createPolicyTable } from './policy-table.ts';
import { compileValidating, type ValidatingResult, validateWith } from './validating-expressions.ts';

interface Denial {
  readonly message: string;
  readonly reason: string;
}

/** A validation failure in the audit annotation, with upstream's field names. */
interface AuditedFailure {
  readonly message: string;
  readonly policy: string;
  readonly binding: string;
  readonly expressionIndex: number;
  readonly validationActions: readonly string[];
}

/** The results of all policies for one request. */
interface Findings {
  readonly denials: Denial[];
  readonly audited: AuditedFailure[];
  /** Values by 'policy/key'. Bindings can have different ones. */
  readonly annotations: Map<string, Set<string>>;
}

/** Evaluates ValidatingAdmissionPolicies. */
export function validatingPolicies(deps: PolicyDeps, metrics: PolicyMetrics): AdmissionPlugin {
  const refs = { policies: validatingadmissionpolicies, bindings: validatingadmissionpolicybindings };
  const table = createPolicyTable<
    ValidatingAdmissionPolicy,
    ValidatingAdmissionPolicyBinding,
    ReturnType<typeof compileValidating>
  >(deps.store.feed, refs, compileValidating);
  return {
    name: 'ValidatingAdmissionPolicy',
    handles: (request) => table.entriesOf(request.kind.ref.resource).length > 0 && !isExempt(request),
    async validate(given) {
      const request = asSubresource(given);
      const findings: Findings = { denials: [], audited: [], annotations: new Map() };
      for (const entry of table.entriesOf(request.kind.ref.resource)) {
        const { invocations, problems } = await findInvocations(deps, entry, request);
        for (const { binding, message } of problems) {
          findings.denials.push({ message: denialText(entry.name, binding, message), reason: '' });
        }
        const ignoresErrors = entry.policy.spec.failurePolicy === 'Ignore';
        for (const { binding, data } of invocations) {
          const measured = metrics.start(binding.binding);
          const result = await validateWith(deps.evaluate, entry.compiled, data, ignoresErrors);
          measured(result);
          collect(findings, entry.name, binding.binding, result, request);
        }
      }
      publish(findings, request);
      const [denial] = findings.denials;
      if (denial) throw refusal(request, denial);
    },
  };
}

function denialText(policy: string, binding: string | undefined, message: string): string {
  const by = binding === undefined ? '' : ` with binding '${binding}'`;
  return `ValidatingAdmissionPolicy '${policy}'${by} denied request: ${message}`;
}

function collect(
  { denials, audited, annotations }: Findings,
  policy: string,
  { metadata, spec }: ValidatingAdmissionPolicyBinding,
  result: ValidatingResult,
  { warnings }: AdmissionRequest,
): void {
  const binding = metadata.name ?? '';
  const { validationActions } = spec;
  for (const { index, message, reason } of result.objections) {
    if (validationActions.includes('Deny')) denials.push({ message: denialText(policy, binding, message), reason });
    if (validationActions.includes('Audit')) {
      audited.push({ message, policy, binding, expressionIndex: index, validationActions });
    }
    if (validationActions.includes('Warn')) {
      warnings.push(
        `Validation failed for ValidatingAdmissionPolicy '${policy}' with binding '${binding}': ${message}`,
      );
    }
  }
  for (const { error } of result.annotationErrors) {
    denials.push({ message: denialText(policy, binding, error), reason: '' });
  }
  for (const { key, value } of result.annotations) {
    const name = `${policy}/${key}`;
    annotations.set(name, (annotations.get(name) ?? new Set()).add(value.slice(0, longestAnnotation)));
  }
}

const longestAnnotation = 10 * 1024;
const mostAudited = 50;

function publish({ audited, annotations }: Findings, { auditAnnotations }: AdmissionRequest): void {
  for (const [name, values] of annotations) auditAnnotations.set(name, [...values].join(', '));
  if (audited.length === 0) return;
  const failures = JSON.stringify(audited.slice(0, mostAudited));
  auditAnnotations.set('validation.policy.admission.k8s.io/validation_failure', failures);
}

const codes: Readonly<Record<string, number>> = { Forbidden: 403, Unauthorized: 401, RequestEntityTooLarge: 413 };

function refusal({ kind, name }: AdmissionRequest, { message, reason }: Denial): StatusError {
  const { status } = statusErrors.forbidden(kind.ref, name, message);
  return new StatusError({
    ...status,
    reason: reason || 'Invalid',
    code: getOwn(codes, reason) ?? 422,
    details: { ...status.details, causes: [{ message }] },
  });
}
