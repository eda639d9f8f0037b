import { dnsSubdomainErrors, fieldErrors, fieldPath } from '@trireme/api-machinery';
import { ingresses } from '@trireme/schema/resources';
import type { Ingress } from '@trireme/schema/types/networking/v1';
import { defineKind } from '../../define-kind.ts';
import { type Findings, mustFit } from '../../field-rules.ts';
import { ipWarnings, looksLikeIp, strictIpErrors } from '../../ip-rules.ts';
import { ingressColumns } from './columns.ts';
import { classAnnotation, tolerancesFor, validateClassAnnotation, validateIngress } from './validate.ts';

function* warnings(ingress: Ingress, old: Ingress | undefined): Iterable<string> {
  if (!old) {
    if (ingress.metadata.annotations?.[classAnnotation] !== undefined && ingress.spec.ingressClassName === undefined) {
      yield `annotation "${classAnnotation}" is deprecated, please use 'spec.ingressClassName' instead`;
    }
    return;
  }
  if (ingress.status === old.status) return;
  const path = fieldPath('status', 'loadBalancer', 'ingress');
  for (const [i, { ip }] of (ingress.status?.loadBalancer?.ingress ?? []).entries()) {
    if (ip) yield* ipWarnings(path.index(i), ip);
  }
}

export const ingressKind = defineKind<Ingress>({
  ref: ingresses,
  shortNames: ['ing'],
  hasStatus: true,
  hasGeneration: true,
  *validateCreate(ingress) {
    yield* validateIngress(ingress, tolerancesFor(undefined));
    yield* validateClassAnnotation(ingress);
  },
  validateUpdate: (ingress, old) => validateIngress(ingress, tolerancesFor(old)),
  validateStatusUpdate: validateBalancer,
  warnings,
  columns: ingressColumns,
});

/** Checks the addresses of the load balancer. Addresses that the status has already may stay. */
function* validateBalancer({ status }: Ingress, old: Ingress): Findings {
  const known = new Set((old.status?.loadBalancer?.ingress ?? []).map(({ ip }) => ip));
  const path = fieldPath('status', 'loadBalancer', 'ingress');
  for (const [i, { ip, hostname }] of (status?.loadBalancer?.ingress ?? []).entries()) {
    if (ip && !known.has(ip)) yield* mustFit(strictIpErrors, path.index(i).child('ip'), ip);
    if (!hostname) continue;
    const hostPath = path.index(i).child('hostname');
    yield* mustFit(dnsSubdomainErrors, hostPath, hostname);
    if (looksLikeIp(hostname)) {
      yield fieldErrors.invalid(hostPath, hostname, 'must be a DNS name, not an IP address');
    }
  }
}
