import { type FieldPath, fieldErrors } from '@trireme/api-machinery';
import { isIpv4, isRepeatedAt } from '@trireme/base';
import type { ServiceSpec } from '@trireme/schema/types/core/v1';
import { type Findings, mustBeOneOfIfSet, mustFit } from '../../field-rules.ts';
import { ipErrors, strictIpErrors } from '../../ip-rules.ts';

export const headless = 'None';

/** True for a service without a cluster IP. Its DNS name has the addresses of its pods. */
export function isHeadless(spec: ServiceSpec): boolean {
  return spec.clusterIPs?.length === 1 ? spec.clusterIPs[0] === headless : spec.clusterIP === headless;
}

/** True for all types except ExternalName. */
export function needsClusterIp({ type }: ServiceSpec): boolean {
  return type === 'ClusterIP' || type === 'NodePort' || type === 'LoadBalancer';
}

export function needsNodePort(spec: ServiceSpec): boolean {
  if (spec.type === 'NodePort') return true;
  return spec.type === 'LoadBalancer' && spec.allocateLoadBalancerNodePorts !== false;
}

/** True if the load balancer must ask each node, on a health check port, whether it has local endpoints. */
export function needsHealthCheckPort(spec: ServiceSpec): boolean {
  return spec.type === 'LoadBalancer' && spec.externalTrafficPolicy === 'Local';
}

function withAddresses(spec: ServiceSpec, clusterIPs: readonly string[] | undefined): ServiceSpec {
  const { clusterIPs: _dropped, ...rest } = spec;
  return clusterIPs ? { ...rest, clusterIPs } : rest;
}

/**
 * Makes clusterIP and clusterIPs agree. Old clients write only clusterIP, so a change of that field also changes the
 * list. If a client changes both fields and they differ, validation reports it.
 */
export function syncClusterIps(spec: ServiceSpec, old: ServiceSpec | undefined): ServiceSpec {
  const { clusterIP = '', clusterIPs = [] } = spec;
  if (!old) return clusterIP !== '' && clusterIPs.length === 0 ? withAddresses(spec, [clusterIP]) : spec;
  const [before, allBefore] = [old.clusterIP ?? '', old.clusterIPs ?? []];
  const sameList = clusterIPs.length === allBefore.length && clusterIPs.every((ip, i) => ip === allBefore[i]);
  if (before === '' && clusterIP !== '' && clusterIPs.length === 0) return withAddresses(spec, [clusterIP]);
  if (before !== '' && clusterIP === '' && sameList) return withAddresses(spec, undefined);
  if (clusterIP !== before && sameList && clusterIP !== '') return withAddresses(spec, [clusterIP]);
  return spec;
}

function* validateList(spec: ServiceSpec, path: FieldPath): Findings {
  const all = spec.clusterIPs ?? [];
  if (spec.clusterIP && all.length === 0) yield fieldErrors.required(path);
  else if (all.length > 0 && !spec.clusterIP) {
    yield fieldErrors.invalid(path, all, 'must be empty when `clusterIP` is not specified');
  } else if (all.length > 0 && spec.clusterIP !== all[0]) {
    yield fieldErrors.invalid(path, all, 'first value must match `clusterIP`');
  }
  for (const [i, ip] of all.entries()) {
    if (ip !== headless) yield* mustFit(strictIpErrors, path.index(i), ip);
    else if (all.length > 1) yield fieldErrors.invalid(path, all, "'None' must be the first and only value");
  }
  if (all.length > 2) yield fieldErrors.invalid(path, all, 'may only hold up to 2 values');
}

/** Checks the cluster IPs and the IP families. */
export function* validateAddresses(spec: ServiceSpec, path: FieldPath): Findings {
  if (spec.type === 'ExternalName') return;
  const families = spec.ipFamilies ?? [];
  for (const [i, family] of families.entries()) {
    yield* mustBeOneOfIfSet(path.child('ipFamilies').index(i), family, ['IPv4', 'IPv6']);
    if (isRepeatedAt(families, i)) yield fieldErrors.duplicate(path.child('ipFamilies').index(i), family);
  }
  yield* mustBeOneOfIfSet(path.child('ipFamilyPolicy'), spec.ipFamilyPolicy, [
    'PreferDualStack',
    'RequireDualStack',
    'SingleStack',
  ]);
  yield* validateList(spec, path.child('clusterIPs'));
  for (const [i, ip] of (spec.clusterIPs ?? []).entries()) {
    const family = families[i];
    if (ip === headless || (family !== 'IPv4' && family !== 'IPv6') || ipErrors(ip).length > 0) continue;
    if ((family === 'IPv4') === isIpv4(ip)) continue;
    const message = `expected an ${family} value as indicated by \`ipFamilies[${i}]\``;
    yield fieldErrors.invalid(path.child('clusterIPs').index(i), ip, message);
  }
}

/** A cluster IP cannot change, because clients cache it. */
export function* validateAddressesKept(spec: ServiceSpec, old: ServiceSpec, path: FieldPath): Findings {
  if (!needsClusterIp(spec) || !needsClusterIp(old)) return;
  const first = old.clusterIPs?.[0];
  if (first !== undefined) {
    const all = spec.clusterIPs ?? [];
    const field = path.child('clusterIPs').index(0);
    if (all.length === 0) yield fieldErrors.invalid(field, all, 'primary clusterIP can not be unset');
    else if (all[0] !== first) yield fieldErrors.invalid(field, all, 'may not change once set');
  }
  const family = old.ipFamilies?.[0];
  if (family === undefined) return;
  const families = spec.ipFamilies ?? [];
  const field = path.child('ipFamilies').index(0);
  if (families.length === 0) yield fieldErrors.invalid(field, families, 'primary ipFamily can not be unset');
  else if (families[0] !== family) yield fieldErrors.invalid(field, families, 'may not change once set');
}
