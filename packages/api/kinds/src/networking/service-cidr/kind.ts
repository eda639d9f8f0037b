import { type FieldPath, fieldErrors, fieldImmutableMessage, fieldPath } from '@trireme/api-machinery';
import { isCidr, parseCidr } from '@trireme/base';
import { servicecidrs } from '@trireme/schema/resources';
import type { ServiceCIDR } from '@trireme/schema/types/networking/v1';
import { ageColumn, nameColumn } from '../../cells.ts';
import { defineKind, keepMetadata } from '../../define-kind.ts';
import { type Findings, mustFit } from '../../field-rules.ts';
import { canonicalCidrErrors } from '../../ip-rules.ts';

const path = fieldPath('spec', 'cidrs');

function* validateRanges({ spec }: ServiceCIDR): Findings {
  const { cidrs = [] } = spec;
  if (cidrs.length === 0) yield fieldErrors.required(path, 'at least one CIDR required');
  else if (cidrs.length > 2) yield fieldErrors.invalid(path, { CIDRs: cidrs }, 'may only hold up to 2 values');
  else {
    for (const [i, range] of cidrs.entries()) yield* mustFit(canonicalCidrErrors, path.index(i), range);
    yield* mustDifferInFamily(cidrs, path);
  }
}

function* mustDifferInFamily(cidrs: readonly string[], at: FieldPath): Findings {
  const [first, second] = cidrs.map((range) => (isCidr(range) ? parseCidr(range).bits : undefined));
  if (first === undefined || first !== second) return;
  const message = 'may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64';
  yield fieldErrors.invalid(at, cidrs, message);
}

/** The ranges cannot change. A range of the other address family can be added. */
function* validateUpdate(object: ServiceCIDR, old: ServiceCIDR): Findings {
  const [next, before] = [object.spec.cidrs ?? [], old.spec.cidrs ?? []];
  const isExtended = before.length === 1 && next.length === 2;
  if (next.length !== before.length && !isExtended) {
    yield fieldErrors.invalid(path, next, fieldImmutableMessage);
    return;
  }
  for (const [i, range] of before.entries()) {
    if (range !== next[i]) yield fieldErrors.invalid(path.index(i), next[i], fieldImmutableMessage);
  }
  if (isExtended) yield* validateRanges(object);
}

export const serviceCidrKind = defineKind<ServiceCIDR>({
  ref: servicecidrs,
  hasStatus: true,
  prepareForStatusUpdate: keepMetadata,
  validateCreate: validateRanges,
  validateUpdate,
  columns: [
    nameColumn,
    {
      name: 'CIDRs',
      description: 'The ranges from which Services get their cluster IPs.',
      cell: ({ spec }) => (spec.cidrs ?? []).join(','),
    },
    ageColumn,
  ],
});
