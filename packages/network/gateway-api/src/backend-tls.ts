import { objectKey } from '@trireme/api-machinery';
import type { BackendTls, RoutingView } from '@trireme/http-routing';
import type { Service } from '@trireme/schema/types/core/v1';
import { authoritiesOf, maxIntermediates } from './certificates.ts';
import { type Finding, fine, problem } from './finding.ts';
import type { BackendTLSPolicy } from './kinds/backend-tls-policy.ts';
import { backendtlspolicies } from './kinds/resources.ts';
import { oldestFirst } from './managed-gateways.ts';

/** The oldest policy for exactly this port of a Service, or for the whole Service if `portName` is undefined. */
export function policyAt(
  view: RoutingView,
  { name, namespace }: Service['metadata'],
  portName: string | undefined,
): BackendTLSPolicy | undefined {
  return view
    .list(backendtlspolicies, namespace)
    .filter((policy) => serviceTargets(policy).some((each) => each.name === name && each.sectionName === portName))
    .sort(oldestFirst)[0];
}

export function serviceTargets({ spec }: BackendTLSPolicy): BackendTLSPolicy['spec']['targetRefs'] {
  return spec.targetRefs.filter(({ group, kind }) => group === '' && kind === 'Service');
}

export interface PolicyState {
  readonly accepted: Finding;
  readonly resolvedRefs: Finding;
  /** Undefined: nothing may be sent to the targets of the policy. */
  readonly tls: BackendTls | undefined;
}

export function policyState(view: RoutingView, policy: BackendTLSPolicy): PolicyState {
  const { hostname, caCertificateRefs = [], wellKnownCACertificates, subjectAltNames = [] } = policy.spec.validation;
  const { ca, finding: resolvedRefs } = authoritiesOf(view, policy, caCertificateRefs, 'InvalidKind');
  const refused = (reason: string, message: string) => ({
    accepted: problem(reason, message),
    resolvedRefs,
    tls: undefined,
  });
  const [option] = Object.keys(policy.spec.options ?? {});
  if (option) return refused('Invalid', `the option ${option} is not supported`);
  if (wellKnownCACertificates && wellKnownCACertificates !== 'System') {
    return refused('Invalid', `the CAs ${wellKnownCACertificates} are not known; use System`);
  }
  if (!wellKnownCACertificates && ca === '') return refused('NoValidCACertificate', resolvedRefs.message);
  const altNames = subjectAltNames.map(({ type, hostname: name = '', uri = '' }) =>
    type === 'URI' ? { type, value: uri } : { type: 'DNS' as const, value: name },
  );
  const verify = { ca: ca || undefined, maxIntermediates };
  // The specification forbids connections while any reference is invalid.
  const tls = resolvedRefs.ok
    ? { name: hostname, sendsName: true, verify, ...(altNames.length > 0 && { altNames }) }
    : undefined;
  return { accepted: fine('Accepted'), resolvedRefs, tls };
}

/** The TLS to a port of a Service. Undefined: no policy asks for it. A text: why the policy cannot be followed. */
export function backendTlsOf(
  view: RoutingView,
  { metadata }: Service,
  portName: string | undefined,
): BackendTls | string | undefined {
  const policy = policyAt(view, metadata, portName) ?? policyAt(view, metadata, undefined);
  if (!policy) return undefined;
  const { tls, accepted, resolvedRefs } = policyState(view, policy);
  return tls ?? `BackendTLSPolicy ${objectKey(policy)}: ${accepted.message || resolvedRefs.message}`;
}
