import { fieldErrors, fieldPath } from '@trireme/api-machinery';
import type {
  CertificateSigningRequest,
  CertificateSigningRequestCondition,
} from '@trireme/schema/types/certificates/v1';
import type { Findings } from '../../field-rules.ts';
import { each, over } from '../../fill.ts';
import { encodedPemBlocks } from '../pem.ts';

type Request = CertificateSigningRequest;
type Condition = CertificateSigningRequestCondition;

const path = fieldPath('status', 'conditions');
const decisions = ['Approved', 'Denied'];
/** These conditions are true or absent, and never removed. */
const lasting = [...decisions, 'Failed'];

const conditionsOf = ({ status }: Request, type: string): readonly Condition[] =>
  (status?.conditions ?? []).filter((condition) => condition.type === type);

/** Faults that the stored request has already may stay. */
function* validateConditions(request: Request, old: Request): Findings {
  const wasUndecided = decisions.some((type) => conditionsOf(old, type).length === 0);
  const seen = new Set<string>();
  for (const [i, { type, status }] of (request.status?.conditions ?? []).entries()) {
    const typePath = path.index(i).child('type');
    const statusPath = path.index(i).child('status');
    if (!type && conditionsOf(old, '').length === 0) yield fieldErrors.required(typePath);
    const allowed = lasting.includes(type) ? ['True'] : ['False', 'True', 'Unknown'];
    if (!status) yield fieldErrors.required(statusPath);
    else if (!allowed.includes(status)) yield fieldErrors.notSupported(statusPath, status, allowed);
    const opposite = decisions.find((other) => decisions.includes(type) && other !== type);
    if (wasUndecided && opposite !== undefined && seen.has(opposite)) {
      yield fieldErrors.invalid(path, type, 'Approved and Denied conditions are mutually exclusive');
    }
    if (seen.has(type) && conditionsOf(old, type).length < 2) yield fieldErrors.duplicate(typePath, type);
    seen.add(type);
  }
  for (const type of lasting) {
    if (conditionsOf(request, type).length < conditionsOf(old, type).length) {
      yield fieldErrors.forbidden(path, `updates may not remove a condition of type "${type}"`);
    }
  }
}

/** Checks an update of /approval, which changes only the conditions. */
export const validateApproval = validateConditions;

function certificateProblem(base64: string): string | undefined {
  const blocks = encodedPemBlocks(base64);
  const other = blocks.find(({ label }) => label !== 'CERTIFICATE');
  if (other) return `only CERTIFICATE PEM blocks are allowed, found "${other.label}"`;
  if (blocks.some(({ hasHeaders }) => hasHeaders)) return 'no PEM block headers are permitted';
  return blocks.length === 0 ? 'must contain at least one CERTIFICATE PEM block' : undefined;
}

/** An update of /status keeps the stored decision, so a signer may send it back without the fields that it does not know. */
export function keepDecision(request: Request, old: Request): Request {
  const decided = new Map(decisions.map((type) => [type, conditionsOf(old, type)[0]]));
  const stored = (condition: Condition): Condition => decided.get(condition.type) ?? condition;
  return over(request, 'status', (status) => over(status, 'conditions', each(stored)));
}

/** Checks an update of /status, with which a signer issues the certificate. It cannot decide about the request. */
export function* validateIssue(request: Request, old: Request): Findings {
  yield* validateConditions(request, old);
  for (const type of decisions) {
    if (conditionsOf(request, type).length > conditionsOf(old, type).length) {
      yield fieldErrors.forbidden(path, `updates may not add a condition of type "${type}"`);
    }
  }
  const [certificate = '', present = ''] = [request.status?.certificate, old.status?.certificate];
  if (certificate === present) return;
  const certificatePath = fieldPath('status', 'certificate');
  const problem = certificate === '' ? undefined : certificateProblem(certificate);
  if (problem !== undefined) yield fieldErrors.invalid(certificatePath, '<certificate data>', problem);
  if (present !== '')
    yield fieldErrors.forbidden(certificatePath, 'updates may not modify existing certificate content');
}
