import {
  dnsLabelErrors,
  dnsSubdomainErrors,
  type FieldPath,
  fieldErrors,
  qualifiedNameErrors,
  validateLabels,
} from '@trireme/api-machinery';
import type { PodSpec, Volume } from '@trireme/schema/types/core/v1';
import {
  type Findings,
  maxInt32,
  mustBeBetween,
  mustBeOneOf,
  mustBeSetAndFit,
  mustFit,
  mustFitIfGiven,
  mustFitIfSet,
} from '../field-rules.ts';
import { validateAffinity } from './validate-affinity.ts';
import type { PodFacts } from './validate-container.ts';
import {
  validateContainers,
  validateEphemeralContainers,
  validateHostNetwork,
  validateInitContainers,
} from './validate-containers.ts';
import { validateDnsConfig, validateHostAliases, validateHostnameOverride } from './validate-dns.ts';
import { validateEnvFileVolumes } from './validate-env.ts';
import { validateHostProcesses, validateOperatingSystem } from './validate-operating-system.ts';
import { validatePodResources } from './validate-pod-resources.ts';
import { validateResources } from './validate-resources.ts';
import { validatePreemptionPolicy, validateSpreadConstraints, validateTolerations } from './validate-scheduling.ts';
import { validateNamespaces, validatePodSecurity } from './validate-security.ts';
import { validateVolumes } from './validate-volume.ts';

/** `isPod` is false in pod templates, which may leave a few fields unset. */
export interface PodSpecUse {
  readonly isPod: boolean;
}

function* validateGates(spec: PodSpec, path: FieldPath): Findings {
  for (const [i, { conditionType }] of (spec.readinessGates ?? []).entries()) {
    yield* mustFit(qualifiedNameErrors, path.child('readinessGates').index(i).child('conditionType'), conditionType);
  }
  const seen = new Set<string>();
  for (const [i, { name }] of (spec.schedulingGates ?? []).entries()) {
    const field = path.child('schedulingGates').index(i);
    yield* mustFit(qualifiedNameErrors, field, name);
    if (seen.has(name)) yield fieldErrors.duplicate(field, name);
    seen.add(name);
  }
}

/** Checks fields that contain names: of the service account, the node, the host and others. */
function* validateNames(spec: PodSpec, path: FieldPath): Findings {
  yield* mustFitIfSet(dnsSubdomainErrors, path.child('serviceAccountName'), spec.serviceAccountName);
  yield* mustFitIfSet(dnsSubdomainErrors, path.child('nodeName'), spec.nodeName);
  yield* mustBeBetween(path.child('activeDeadlineSeconds'), spec.activeDeadlineSeconds, 1, maxInt32);
  yield* mustFitIfSet(dnsLabelErrors, path.child('hostname'), spec.hostname);
  yield* mustFitIfSet(dnsLabelErrors, path.child('subdomain'), spec.subdomain);
  yield* validateTolerations(spec.tolerations ?? [], path.child('tolerations'));
  yield* validateHostAliases(spec.hostAliases ?? [], path.child('hostAliases'));
  yield* mustFitIfSet(dnsSubdomainErrors, path.child('priorityClassName'), spec.priorityClassName);
  yield* mustFitIfGiven(dnsSubdomainErrors, path.child('runtimeClassName'), spec.runtimeClassName);
  yield* validatePreemptionPolicy(spec.preemptionPolicy, path.child('preemptionPolicy'));
  if (spec.overhead) yield* validateResources({ limits: spec.overhead }, new Set(), path.child('overhead'));
}

/** Checks the device claims, and adds their names to `names`. Containers refer to these names. */
function* validateResourceClaims(spec: PodSpec, path: FieldPath, names: Set<string>): Findings {
  for (const [i, claim] of (spec.resourceClaims ?? []).entries()) {
    const item = path.child('resourceClaims').index(i);
    if (names.has(claim.name)) yield fieldErrors.duplicate(item.child('name'), claim.name);
    else yield* mustBeSetAndFit(dnsLabelErrors, item.child('name'), claim.name);
    if (claim.name) names.add(claim.name);
    const { resourceClaimName: claimName, resourceClaimTemplateName: templateName } = claim;
    if (claimName !== undefined && templateName !== undefined) {
      const message = 'at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified';
      yield fieldErrors.invalid(item, claim, message);
    } else if (claimName === undefined && templateName === undefined) {
      const message = 'must specify one of: `resourceClaimName`, `resourceClaimTemplateName`';
      yield fieldErrors.invalid(item, claim, message);
    }
    yield* mustFitIfGiven(dnsSubdomainErrors, item.child('resourceClaimName'), claimName);
    yield* mustFitIfGiven(dnsSubdomainErrors, item.child('resourceClaimTemplateName'), templateName);
  }
}

/** Checks the spec of a pod or pod template. Errors come in upstream's order. */
export function* validatePodSpec(spec: PodSpec, use: PodSpecUse, path: FieldPath): Findings {
  const volumes = new Map<string, Volume>();
  const claimNames = new Set<string>();
  yield* validateVolumes(spec.volumes ?? [], path.child('volumes'), volumes);
  yield* validateResourceClaims(spec, path, claimNames);
  const facts: PodFacts = {
    volumes,
    claimNames,
    graceSeconds: spec.terminationGracePeriodSeconds,
    restartPolicy: spec.restartPolicy,
    hostUsers: spec.hostUsers ?? true,
    isPod: use.isPod,
  };
  const names = new Set<string>();
  yield* validateContainers(spec.containers ?? [], facts, path.child('containers'), names);
  yield* validateInitContainers(spec.initContainers ?? [], facts, path.child('initContainers'), names);
  yield* validateEphemeralContainers(spec, facts, path.child('ephemeralContainers'), names);
  yield* validatePodResources(spec, claimNames, path.child('resources'));
  yield* validateHostNetwork(spec, use.isPod, path);
  yield* mustBeOneOf(path.child('restartPolicy'), spec.restartPolicy, ['Always', 'OnFailure', 'Never']);
  yield* mustBeOneOf(path.child('dnsPolicy'), spec.dnsPolicy, [
    'ClusterFirstWithHostNet',
    'ClusterFirst',
    'Default',
    'None',
  ]);
  yield* validateLabels(spec.nodeSelector, path.child('nodeSelector'));
  yield* validatePodSecurity(spec.securityContext ?? {}, spec, path.child('securityContext'));
  if (spec.affinity) yield* validateAffinity(spec.affinity, path.child('affinity'));
  yield* validateDnsConfig(spec.dnsConfig, spec.dnsPolicy ?? '', path.child('dnsConfig'));
  yield* validateGates(spec, path);
  yield* validateSpreadConstraints(spec.topologySpreadConstraints ?? [], path.child('topologySpreadConstraints'));
  yield* validateHostProcesses(spec, path);
  yield* validateNamespaces(spec, path);
  yield* validateHostnameOverride(spec, path.child('hostnameOverride'));
  yield* validateNames(spec, path);
  yield* validateOperatingSystem(spec, path);
  yield* validateEnvFileVolumes(spec, path);
}
