import {
  dnsSubdomainErrors,
  type FieldPath,
  fieldErrors,
  fieldPath,
  qualifiedNameErrors,
  validateLabels,
} from '@trireme/api-machinery';
import type { LoadBalancerIngress, Service, ServiceSpec } from '@trireme/schema/types/core/v1';
import { type Findings, mustBeOneOf, mustBeOneOfIfSet, mustBeSetAndFit, mustFit } from '../../field-rules.ts';
import { looksLikeIp, specialIpErrors, strictCidrErrors, strictIpErrors } from '../../ip-rules.ts';
import { isHeadless, needsHealthCheckPort, validateAddresses } from './addresses.ts';
import { isExternallyAccessible } from './defaults.ts';
import { validateServicePorts } from './validate-ports.ts';

const modes = ['Proxy', 'VIP'];

const types = ['ClusterIP', 'ExternalName', 'LoadBalancer', 'NodePort'];
const longestStickySeconds = 86400;
const externalNameMessage = 'may not be set for ExternalName services';

function* validateExternalName(spec: ServiceSpec, path: FieldPath): Findings {
  if ((spec.clusterIPs?.length ?? 0) > 0) yield fieldErrors.forbidden(path.child('clusterIPs'), externalNameMessage);
  if ((spec.ipFamilies?.length ?? 0) > 0) yield fieldErrors.forbidden(path.child('ipFamilies'), externalNameMessage);
  if (spec.ipFamilyPolicy !== undefined) yield fieldErrors.forbidden(path.child('ipFamilyPolicy'), externalNameMessage);
  const name = (spec.externalName ?? '').replace(/\.$/, '');
  yield* mustBeSetAndFit(dnsSubdomainErrors, path.child('externalName'), name);
}

function* validateAffinity(spec: ServiceSpec, path: FieldPath): Findings {
  yield* mustBeOneOf(path.child('sessionAffinity'), spec.sessionAffinity, ['ClientIP', 'None']);
  const config = spec.sessionAffinityConfig;
  const configPath = path.child('sessionAffinityConfig');
  if (spec.sessionAffinity === 'None' && config) {
    yield fieldErrors.forbidden(configPath, 'must not be set when session affinity is None');
  }
  if (spec.sessionAffinity !== 'ClientIP') return;
  const message = 'when session affinity type is ClientIP';
  const secondsPath = configPath.child('clientIP', 'timeoutSeconds');
  const seconds = config?.clientIP?.timeoutSeconds;
  if (seconds === undefined) {
    yield fieldErrors.required(
      config ? (config.clientIP ? secondsPath : configPath.child('clientIP')) : configPath,
      message,
    );
  } else if (seconds <= 0 || seconds > longestStickySeconds) {
    const range = `must be greater than 0 and less than ${longestStickySeconds}`;
    yield fieldErrors.invalid(secondsPath, seconds, range);
  }
}

function* validateTraffic(spec: ServiceSpec, path: FieldPath): Findings {
  const external = spec.externalTrafficPolicy;
  if (isExternallyAccessible(spec)) {
    yield* mustBeOneOf(path.child('externalTrafficPolicy'), external, ['Cluster', 'Local']);
  } else if (external) {
    const message = 'may only be set for externally-accessible services';
    yield fieldErrors.invalid(path.child('externalTrafficPolicy'), external, message);
  }
  if (spec.healthCheckNodePort && !needsHealthCheckPort(spec)) {
    const message = "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
    yield fieldErrors.invalid(path.child('healthCheckNodePort'), spec.healthCheckNodePort, message);
  }
  yield* mustBeOneOfIfSet(path.child('internalTrafficPolicy'), spec.internalTrafficPolicy, ['Cluster', 'Local']);
  yield* mustBeOneOfIfSet(path.child('trafficDistribution'), spec.trafficDistribution, [
    'PreferClose',
    'PreferSameZone',
    'PreferSameNode',
  ]);
}

const onlyForBalancers = "may only be used when `type` is 'LoadBalancer'";

function* validateBalancer(spec: ServiceSpec, path: FieldPath): Findings {
  const ranges = spec.loadBalancerSourceRanges ?? [];
  // As upstream, with a capital letter.
  const rangesPath = path.child('LoadBalancerSourceRanges');
  const isBalancer = spec.type === 'LoadBalancer';
  if (ranges.length > 0 && !isBalancer) yield fieldErrors.forbidden(rangesPath, onlyForBalancers);
  for (const [i, range] of ranges.entries()) yield* mustFit(strictCidrErrors, rangesPath.index(i), range.trim());
  if (isBalancer) {
    const implementation = spec.loadBalancerClass;
    if (implementation !== undefined)
      yield* mustFit(qualifiedNameErrors, path.child('loadBalancerClass'), implementation);
    return;
  }
  if (spec.allocateLoadBalancerNodePorts !== undefined) {
    yield fieldErrors.forbidden(path.child('allocateLoadBalancerNodePorts'), onlyForBalancers);
  }
  if (spec.loadBalancerClass !== undefined) {
    yield fieldErrors.forbidden(path.child('loadBalancerClass'), onlyForBalancers);
  }
}

function* validateExternalIps(ips: readonly string[], path: FieldPath): Findings {
  for (const [i, ip] of ips.entries()) {
    yield* mustFit(strictIpErrors(ip).length > 0 ? strictIpErrors : specialIpErrors, path.index(i), ip);
  }
}

const topologyMode = 'service.kubernetes.io/topology-mode';
export const topologyHints = 'service.kubernetes.io/topology-aware-hints';
const sourceRanges = 'service.beta.kubernetes.io/load-balancer-source-ranges';

/** Checks the annotations that have a newer form. */
function* validateOldAnnotations({ metadata: { annotations = {} }, spec }: Service): Findings {
  const path = fieldPath('metadata', 'annotations');
  const { [topologyMode]: mode, [topologyHints]: hints, [sourceRanges]: ranges } = annotations;
  if (mode !== undefined && hints !== undefined && mode !== hints) {
    yield fieldErrors.invalid(
      path.key(topologyMode),
      mode,
      `must match annotations[${topologyHints}] when both are specified`,
    );
  }
  if (ranges === undefined || spec.loadBalancerSourceRanges?.length) return;
  if (spec.type !== 'LoadBalancer') yield fieldErrors.forbidden(path.key(sourceRanges), onlyForBalancers);
  if (ranges.trim() === '') return;
  for (const range of ranges.split(',')) yield* mustFit(strictCidrErrors, path.key(sourceRanges), range.trim());
}

export function* validateService(service: Service): Findings {
  const { spec } = service;
  const path = fieldPath('spec');
  // As upstream, which allocates addresses before it checks the rest.
  const addressErrors = [...validateAddresses(spec, path)];
  if (addressErrors.length > 0) return yield* addressErrors;
  yield* validateOldAnnotations(service);
  if ((spec.type === 'LoadBalancer' || spec.type === 'NodePort') && isHeadless(spec)) {
    const message = `may not be set to 'None' for ${spec.type} services`;
    yield fieldErrors.invalid(path.child('clusterIPs').index(0), 'None', message);
  }
  if (spec.type === 'ExternalName') yield* validateExternalName(spec, path);
  yield* validateServicePorts(spec, path);
  yield* validateLabels(spec.selector, path.child('selector'));
  yield* validateAffinity(spec, path);
  yield* mustBeOneOf(path.child('type'), spec.type, types);
  yield* validateExternalIps(spec.externalIPs ?? [], path.child('externalIPs'));
  yield* validateBalancer(spec, path);
  yield* validateTraffic(spec, path);
}

/** The load balancer class cannot change: the new implementation would not clean up after the old one. */
export function* validateBalancerKept(spec: ServiceSpec, old: ServiceSpec, path: FieldPath): Findings {
  if (spec.type !== 'LoadBalancer' || old.type !== 'LoadBalancer') return;
  if (spec.loadBalancerClass !== old.loadBalancerClass) {
    const message = 'may not change once set';
    yield fieldErrors.invalid(path.child('loadBalancerClass'), spec.loadBalancerClass ?? null, message);
  }
  const hadPort = needsHealthCheckPort(old) && old.healthCheckNodePort !== undefined;
  if (needsHealthCheckPort(spec) && hadPort && old.healthCheckNodePort !== spec.healthCheckNodePort) {
    yield fieldErrors.forbidden(path.child('healthCheckNodePort'), 'field is immutable');
  }
}

/** Checks the addresses of the load balancer. Addresses that the status has already may stay. */
export function* validateBalancerStatus({ spec, status }: Service, old: Service): Findings {
  const path = fieldPath('status', 'loadBalancer', 'ingress');
  const ingress = status?.loadBalancer?.ingress ?? [];
  if (spec.type !== 'LoadBalancer') {
    if (ingress.length > 0) yield fieldErrors.forbidden(path, "may only be used when `spec.type` is 'LoadBalancer'");
    return;
  }
  const known = new Set((old.status?.loadBalancer?.ingress ?? []).map(({ ip }) => ip));
  for (const [i, address] of ingress.entries()) {
    const { ip } = address;
    if (ip && !known.has(ip)) yield* mustFit(strictIpErrors, path.index(i).child('ip'), ip);
    yield* validateIngress(address, path.index(i));
  }
}

function* validateIngress({ ip, ipMode, hostname }: LoadBalancerIngress, path: FieldPath): Findings {
  const modePath = path.child('ipMode');
  if (ipMode === undefined) {
    if (ip) yield fieldErrors.required(modePath, 'must be specified when `ip` is set');
  } else if (!ip) yield fieldErrors.forbidden(modePath, 'may not be specified when `ip` is not set');
  else if (!modes.includes(ipMode)) yield fieldErrors.notSupported(modePath, ipMode, modes);
  if (!hostname) return;
  const hostPath = path.child('hostname');
  yield* mustFit(dnsSubdomainErrors, hostPath, hostname);
  if (looksLikeIp(hostname)) {
    yield fieldErrors.invalid(hostPath, hostname, 'must be a DNS name, not an IP address');
  }
}
