import {
  type FieldError,
  fieldErrors,
  fieldPath,
  isConditionTrue,
  parseTime,
  semanticEqual,
} from '@trireme/api-machinery';
import type { PodCertificateRequest, PodCertificateRequestStatus } from '@trireme/schema/types/certificates/v1';
import type { Condition } from '@trireme/schema/types/meta/v1';
import { validateConditions } from '../../condition-rules.ts';
import { type Findings, mustBeSet } from '../../field-rules.ts';
import { readablePemBlocks } from '../pem.ts';

const decisions = ['Issued', 'Denied', 'Failed'];
const path = fieldPath('status');
const maxChainBytes = 100 * 1024;
const refreshMarginMs = 600_000;

export function decisionOf({ status }: PodCertificateRequest): string | undefined {
  return decisions.find((type) => isConditionTrue(status?.conditions, type));
}

/** A signer decides once. Admission compares the status with the certificate itself. */
export function validateDecision(request: PodCertificateRequest, old: PodCertificateRequest): Findings {
  const { status = {} } = request;
  const malformed = [...validateDecisionConditions(status.conditions ?? [])];
  if (malformed.length > 0) return malformed;
  const mustEqual = (wanted: PodCertificateRequestStatus | undefined, detail: string): readonly FieldError[] =>
    semanticEqual(status, wanted ?? {}) ? [] : [fieldErrors.invalid(path, undefined, detail)];
  if (decisionOf(old))
    return mustEqual(old.status, 'immutable after PodCertificateRequest is issued, denied, or failed');
  const decision = decisionOf(request);
  if (decision === 'Issued') return validateIssued(status);
  if (!decision)
    return mustEqual(old.status, 'status is immutable unless transitioning to "Issued", "Denied", or "Failed"');
  return mustEqual(
    { conditions: status.conditions },
    'non-condition status fields must be empty when denying or failing the PodCertificateRequest',
  );
}

function* validateDecisionConditions(conditions: readonly Condition[]): Findings {
  const first = conditions.findIndex(({ type }) => decisions.includes(type));
  for (const [i, { type, status }] of conditions.entries()) {
    const at = path.child('conditions', `[${i}]`);
    if (!decisions.includes(type)) {
      yield fieldErrors.notSupported(at.child('type'), type, decisions);
      continue;
    }
    const single = 'There may be at most one condition with type "Issued", "Denied", or "Failed"';
    if (i > first) yield fieldErrors.invalid(at.child('type'), type, single);
    if (status !== 'True') yield fieldErrors.notSupported(at.child('status'), status, ['True']);
  }
  yield* validateConditions(conditions, path.child('conditions'));
}

function* validateIssued(status: PodCertificateRequestStatus): Findings {
  const { certificateChain: chain = '', notBefore, notAfter, beginRefreshAt } = status;
  const [chainPath, refreshPath] = [path.child('certificateChain'), path.child('beginRefreshAt')];
  const blocks = readablePemBlocks(chain);
  if (chain.length > maxChainBytes) yield fieldErrors.tooLong(chainPath, maxChainBytes);
  else if (blocks.length === 0) {
    yield fieldErrors.invalid(chainPath, chain, 'issued certificate chain must contain at least one certificate');
  } else if (blocks.some(({ label }) => label !== 'CERTIFICATE')) {
    yield fieldErrors.invalid(
      chainPath,
      chain,
      'issued certificate chain must consist entirely of CERTIFICATE PEM blocks',
    );
  } else {
    const consistent = 'must be present and consistent with the issued certificate';
    yield* mustBeSet(path.child('notBefore'), notBefore, consistent);
    yield* mustBeSet(path.child('notAfter'), notAfter, consistent);
    yield* mustBeSet(refreshPath, beginRefreshAt, 'must be present and in the range [notbefore+10min, notafter-10min]');
    const [startMs, refreshMs, endMs] = [notBefore, beginRefreshAt, notAfter].map(parseTime);
    if (startMs === undefined || refreshMs === undefined || endMs === undefined) return;
    if (refreshMs < startMs + refreshMarginMs) {
      yield fieldErrors.invalid(refreshPath, beginRefreshAt, 'must be at least 10 minutes after status.notBefore');
    } else if (refreshMs > endMs - refreshMarginMs) {
      yield fieldErrors.invalid(refreshPath, beginRefreshAt, 'must be at least 10 minutes before status.notAfter');
    }
  }
}
