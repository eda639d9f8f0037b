import type { Random } from '@trireme/ports';
import {
  defaultPodSecurity,
  type PodSecurityConfiguration,
  parsePodSecurityConfiguration,
} from '@trireme/rules/pod-security';
import { type LimitedResource, parseLimitedResources } from '@trireme/rules/quota';
import type { Rbac } from '../authz/rbac.ts';
import type { ApiCatalogue } from '../catalogue/api-catalogue.ts';
import { terminatingAdmission } from '../custom-resources/terminating-admission.ts';
import type { ObjectStore } from '../store/object-store.ts';
import type { AdmissionPlugin } from './admission.ts';
import { type AdmissionControl, selectPlugins } from './admission-control.ts';
import { alwaysDeny } from './plugins/always-deny.ts';
import { alwaysPullImages } from './plugins/always-pull-images.ts';
import { type CertificateAdmissionDeps, certificateAdmission } from './plugins/certificates/certificate-admission.ts';
import { defaultIngressClass } from './plugins/default-ingress-class.ts';
import { defaultStorageClass } from './plugins/default-storage-class.ts';
import { defaultTolerationSeconds } from './plugins/default-toleration-seconds.ts';
import { denyServiceExternalIps } from './plugins/deny-service-external-ips.ts';
import { deviceAccess } from './plugins/device-access.ts';
import { type EventLimit, parseEventLimits } from './plugins/event-rate-limit/event-limits.ts';
import { eventRateLimit } from './plugins/event-rate-limit/event-rate-limit.ts';
import { extendedResourceToleration } from './plugins/extended-resource-toleration.ts';
import { helmChartEscalation } from './plugins/helm-chart-escalation.ts';
import { limitPodHardAntiAffinityTopology } from './plugins/limit-pod-hard-anti-affinity-topology.ts';
import { limitRanger } from './plugins/limit-ranger/limit-ranger.ts';
import { namespaceLifecycle } from './plugins/namespace-lifecycle.ts';
import { nodeDeclaredFeatureValidator } from './plugins/node-declared-feature-validator.ts';
import { nodeRestriction } from './plugins/node-restriction/node-restriction.ts';
import { ownerReferencesPermissionEnforcement } from './plugins/owner-references-permission-enforcement.ts';
import { persistentVolumeClaimResize } from './plugins/persistent-volume-claim-resize.ts';
import { podResizeValidator } from './plugins/pod-resize-validator.ts';
import { podSecurity } from './plugins/pod-security/pod-security.ts';
import { podTopologyLabels } from './plugins/pod-topology-labels.ts';
import { policyParameterAccess } from './plugins/policy-parameter-access.ts';
import { priorityAdmission } from './plugins/priority.ts';
import { resourceQuota } from './plugins/resource-quota.ts';
import { roleEscalation } from './plugins/role-escalation.ts';
import { runtimeClassAdmission } from './plugins/runtime-class.ts';
import { schedulingGroupWarning } from './plugins/scheduling-group-warning.ts';
import { serviceAccountAdmission } from './plugins/service-account.ts';
import { addressProtection } from './plugins/service-addresses/address-protection.ts';
import { type ServiceRanges, serviceAddresses } from './plugins/service-addresses/service-addresses.ts';
import { storageObjectInUseProtection } from './plugins/storage-object-in-use-protection.ts';
import { taintNodesByCondition } from './plugins/taint-nodes-by-condition.ts';
import { mutatingPolicies } from './policies/mutating-policies.ts';
import type { PolicyMetrics } from './policies/policy-metrics.ts';
import { validatingPolicies } from './policies/validating-policies.ts';
import { mutatingWebhooks } from './webhooks/mutating-webhooks.ts';
import { validatingWebhooks, type WebhookDeps } from './webhooks/validating-webhooks.ts';

interface PluginConfigurations {
  readonly podSecurity: PodSecurityConfiguration;
  readonly eventLimits: readonly EventLimit[];
  readonly limitedResources: readonly LimitedResource[];
}

export interface BuiltinAdmissionDeps extends CertificateAdmissionDeps {
  readonly store: ObjectStore;
  readonly random: Random;
  readonly rbac: Rbac;
  readonly serviceRanges: ServiceRanges;
  readonly webhooks: WebhookDeps;
  readonly policyMetrics: PolicyMetrics;
  readonly catalogue: ApiCatalogue;
}

/** The plugins of a server, in upstream's order. Add a new plugin here, and its name to `admission-control.ts`. */
export function builtinAdmission(
  deps: BuiltinAdmissionDeps,
  control: AdmissionControl = {},
): readonly AdmissionPlugin[] {
  const { store, time, random, serviceRanges } = deps;
  const configurations = parsePluginConfigurations(control);
  const plugins = [
    namespaceLifecycle(store),
    limitPodHardAntiAffinityTopology,
    limitRanger(store),
    serviceAccountAdmission({ store, time, random }),
    nodeRestriction(store),
    taintNodesByCondition,
    alwaysPullImages,
    podSecurity(store, configurations.podSecurity),
    eventRateLimit(time, configurations.eventLimits),
    priorityAdmission(store),
    defaultTolerationSeconds,
    extendedResourceToleration,
    defaultStorageClass(store),
    storageObjectInUseProtection,
    ownerReferencesPermissionEnforcement(deps),
    persistentVolumeClaimResize(store),
    deviceAccess(store, deps.authorizer),
    runtimeClassAdmission(store),
    defaultIngressClass(store),
    denyServiceExternalIps,
    podTopologyLabels(store),
    nodeDeclaredFeatureValidator(store),
    podResizeValidator(store),
    schedulingGroupWarning(deps.catalogue),
    roleEscalation(deps),
    helmChartEscalation(deps.authorizer),
    policyParameterAccess(deps),
    terminatingAdmission(store),
    ...certificateAdmission(deps),
    addressProtection(store),
    serviceAddresses({ feed: store.feed, time, random }, serviceRanges),
    mutatingPolicies(deps.webhooks),
    mutatingWebhooks({ ...deps.webhooks, users: control.webhookUsers?.mutating }),
    validatingPolicies(deps.webhooks, deps.policyMetrics),
    validatingWebhooks({ ...deps.webhooks, users: control.webhookUsers?.validating }),
    resourceQuota(store, time, configurations.limitedResources),
    alwaysDeny,
  ];
  return selectPlugins(plugins, control);
}

/** Reads the configurations of plugins. Throws an error with the field that is wrong or missing. */
export function parsePluginConfigurations({ enable, configurations = {} }: AdmissionControl): PluginConfigurations {
  const { EventRateLimit, PodSecurity, ResourceQuota } = configurations;
  return {
    podSecurity: PodSecurity ? parsePodSecurityConfiguration(PodSecurity) : defaultPodSecurity,
    eventLimits: enable?.includes('EventRateLimit') ? parseEventLimits(EventRateLimit) : [],
    limitedResources: parseLimitedResources(ResourceQuota),
  };
}
