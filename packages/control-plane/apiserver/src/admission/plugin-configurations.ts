import {
  defaultPodSecurity,
  type PodSecurityConfiguration,
  parsePodSecurityConfiguration,
} from '@trireme/rules/pod-security';
import { type LimitedResource, parseLimitedResources } from '@trireme/rules/quota';
import type { AdmissionControl } from './admission-control.ts';
import { type EventLimit, parseEventLimits } from './plugins/event-rate-limit/event-limits.ts';

export interface PluginConfigurations {
  readonly podSecurity: PodSecurityConfiguration;
  readonly eventLimits: readonly EventLimit[];
  readonly limitedResources: readonly LimitedResource[];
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
