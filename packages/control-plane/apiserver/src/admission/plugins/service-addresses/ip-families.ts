import { type FieldError, fieldErrors, fieldPath, semanticEqual } from '@trireme/api-machinery';
import { type IpFamily, ipFamilyOf } from '@trireme/base';
import { isHeadless, needsClusterIp, validateAddresses } from '@trireme/kinds';
import type { ServiceSpec } from '@trireme/schema/types/core/v1';

const path = fieldPath('spec');
const policyPath = path.child('ipFamilyPolicy');

/** A spec with its IP families, or the reasons why the cluster cannot give it these. The kind's validation may have more. */
export type FamilyChoice =
  | { readonly spec: ServiceSpec; readonly errors?: undefined }
  | { readonly spec?: undefined; readonly errors: readonly FieldError[] };

/** A Service keeps its addresses when the cluster gains or loses a family, until a client changes one of these fields. */
export function keepsFamilies(spec: ServiceSpec, old: ServiceSpec): boolean {
  const fields = ['type', 'ipFamilyPolicy', 'ipFamilies', 'clusterIPs'] as const;
  // With a selector, the endpoints must have the families of the cluster.
  if (isOpen(old) && !isOpen(spec)) return false;
  return old.ipFamilyPolicy !== undefined && fields.every((field) => semanticEqual(spec[field], old[field]));
}

/**
 * Completes `ipFamilyPolicy` and `ipFamilies`, and shortens `clusterIPs` if a Service gives up its second family. `cluster`: the
 * families for which the cluster has addresses, the primary first.
 */
export function chooseFamilies(
  input: ServiceSpec,
  old: ServiceSpec | undefined,
  cluster: readonly IpFamily[],
): FamilyChoice {
  if (!needsClusterIp(input)) return { spec: input };
  const ipFamilyPolicy = input.ipFamilyPolicy ?? old?.ipFamilyPolicy ?? defaultPolicy(input);
  const spec = shortened({ ...input, ipFamilyPolicy }, old);
  if ([...validateAddresses(spec, path)].length > 0) return { errors: [] };
  const errors = [...(old ? reductionErrors(spec, old) : []), ...policyErrors(spec), ...inferenceErrors(spec, cluster)];
  if (errors.length > 0) return { errors };
  const inferred = familiesOf(spec);
  if (isOpen(spec)) return { spec: { ...spec, ipFamilies: completed(inferred, spec, cluster, ['IPv4', 'IPv6']) } };
  const missing = missingErrors(spec, inferred, cluster);
  if (missing.length > 0) return { errors: missing };
  return { spec: { ...spec, ipFamilies: completed(inferred, spec, cluster, cluster) } };
}

/** The endpoints of a headless Service without a selector come from its user, so they can have any family. */
function isOpen(spec: ServiceSpec): boolean {
  return isHeadless(spec) && Object.keys(spec.selector ?? {}).length === 0;
}

function defaultPolicy(spec: ServiceSpec): ServiceSpec['ipFamilyPolicy'] {
  return isOpen(spec) ? 'RequireDualStack' : 'SingleStack';
}

/** The policy SingleStack releases the second family, unless the same update changes these lists. */
function shortened(spec: ServiceSpec, old: ServiceSpec | undefined): ServiceSpec {
  if (!old || spec.ipFamilyPolicy !== 'SingleStack') return spec;
  const first = <T>(list: readonly T[] | undefined, before: readonly T[] | undefined): readonly T[] | undefined =>
    list && semanticEqual(list, before) ? list.slice(0, 1) : list;
  const clusterIPs = first(spec.clusterIPs, old.clusterIPs);
  const ipFamilies = first(spec.ipFamilies, old.ipFamilies);
  return { ...spec, ...(clusterIPs && { clusterIPs }), ...(ipFamilies && { ipFamilies }) };
}

function reductionErrors(spec: ServiceSpec, old: ServiceSpec): readonly FieldError[] {
  if (spec.ipFamilyPolicy === 'SingleStack') return [];
  const isReduced = (field: 'clusterIPs' | 'ipFamilies'): boolean => {
    const count = spec[field]?.length ?? 0;
    return count > 0 && count < (old[field]?.length ?? 0);
  };
  const refuse = (what: string): FieldError =>
    fieldErrors.invalid(policyPath, spec.ipFamilyPolicy, `must be 'SingleStack' to release the secondary ${what}`);
  return [
    ...(isReduced('clusterIPs') ? [refuse('cluster IP')] : []),
    ...(isReduced('ipFamilies') ? [refuse('IP family')] : []),
  ];
}

function policyErrors(spec: ServiceSpec): readonly FieldError[] {
  if (spec.ipFamilyPolicy !== 'SingleStack') return [];
  const refuse = (what: string): FieldError => {
    const message = `must be 'RequireDualStack' or 'PreferDualStack' when multiple ${what} are specified`;
    return fieldErrors.invalid(policyPath, spec.ipFamilyPolicy, message);
  };
  return [
    ...(spec.clusterIPs?.length === 2 ? [refuse('cluster IPs')] : []),
    ...(spec.ipFamilies?.length === 2 ? [refuse('IP families')] : []),
  ];
}

/** The families that the client names, and those of further addresses that it names. */
function familiesOf({ ipFamilies = [], clusterIPs = [] }: ServiceSpec): readonly IpFamily[] {
  const further = clusterIPs.slice(ipFamilies.length).filter((ip) => ip !== 'None');
  return [...(ipFamilies as readonly IpFamily[]), ...further.map(ipFamilyOf)];
}

function inferenceErrors(
  { ipFamilies = [], clusterIPs = [] }: ServiceSpec,
  cluster: readonly IpFamily[],
): FieldError[] {
  return clusterIPs.flatMap((ip, i) => {
    if (i < ipFamilies.length || ip === 'None' || cluster.includes(ipFamilyOf(ip))) return [];
    const message = `${ipFamilyOf(ip)} is not configured on this cluster`;
    return [fieldErrors.invalid(path.child('clusterIPs').index(i), clusterIPs, message)];
  });
}

function missingErrors(
  { ipFamilyPolicy }: ServiceSpec,
  families: readonly IpFamily[],
  cluster: readonly IpFamily[],
): readonly FieldError[] {
  const message = 'this cluster is not configured for dual-stack services';
  const demandsBoth = ipFamilyPolicy === 'RequireDualStack' && cluster.length < 2;
  return [
    ...(demandsBoth ? [fieldErrors.invalid(policyPath, ipFamilyPolicy, message)] : []),
    ...families.flatMap((family, i) =>
      cluster.includes(family)
        ? []
        : [fieldErrors.invalid(path.child('ipFamilies').index(i), family, 'not configured on this cluster')],
    ),
  ];
}

/** Adds the primary family if there is none, and the second one of `available` if the policy wants both. */
function completed(
  families: readonly IpFamily[],
  { ipFamilyPolicy }: ServiceSpec,
  cluster: readonly IpFamily[],
  available: readonly IpFamily[],
): readonly IpFamily[] {
  const known = families.length > 0 ? families : cluster.slice(0, 1);
  if (ipFamilyPolicy === 'SingleStack') return known;
  return [...known, ...available.filter((family) => !known.includes(family))];
}
