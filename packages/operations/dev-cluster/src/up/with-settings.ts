import { isDeepStrictEqual } from 'node:util';
import {
  accessOf,
  auditOptionsOf,
  backupOptionsOf,
  checkBackupOptions,
  deliveryLimits,
  readAdmissionControl,
} from '@trireme/server';
import type { ClusterSpec } from '../cluster-spec.ts';
import { homeOf } from '../home.ts';
import { requireStopped } from '../stopped-cluster.ts';
import type { UpOptions } from './up-options.ts';

/**
 * Adds the settings that can change after a cluster was created. Its processes and its network read them at the start, so the
 * cluster must be stopped.
 */
export function withSettings(spec: ClusterSpec, options: UpOptions): ClusterSpec {
  const { historyRetention, runtimeConfig, egress, disableScheduler, disableControllerManager, schedulerConfig } =
    options;
  const { loadBalancer, ingress, gatewayApi } = options;
  const { seccompDefault, podMaxPids, encryptionProviderConfig } = options;
  const { enableAdmissionPlugins, disableAdmissionPlugins, admissionControlConfigFile } = options;
  const admission = given({ enableAdmissionPlugins, disableAdmissionPlugins, admissionControlConfigFile });
  const access = accessOf(options);
  const audit = auditOptionsOf(options);
  const backup = backupOptionsOf(options);
  // Clusters of older versions lack some of them.
  const present = { historyRetentionMs: 0, egress: 'on', ...spec } as const;
  const wanted = {
    ...present,
    ...given({
      historyRetentionMs: historyRetention,
      historyMaxAge: options.historyMaxAge,
      historyMaxSize: options.historyMaxSize,
      runtimeConfig,
      egress,
      disableScheduler,
      disableControllerManager,
      gatewayApi,
      schedulerConfig,
      loadBalancer,
      ingress,
      seccompDefault,
      podMaxPids,
      usageMaxSize: options.usageMaxSize,
      logsMaxSize: options.logsMaxSize,
      nodePaths: options.nodePaths,
      containerdConfigDir: options.containerdConfigDir,
      podNetwork: options.podNetwork,
      serviceProxy: options.serviceProxy,
      networkPolicies: options.networkPolicies,
      encryptionProviderConfig,
    }),
    ...(Object.keys(admission).length > 0 && { admission: { ...spec.admission, ...admission } }),
    ...(Object.keys(access).length > 0 && { access: { ...spec.access, ...access } }),
    ...(Object.keys(audit).length > 0 && { audit: { ...spec.audit, ...audit } }),
    ...(Object.keys(backup).length > 0 && { backup: { ...spec.backup, ...backup } }),
  };
  // Check files and limits now, so that a mistake ends this command instead of restarting the members for ever.
  if (wanted.admission) readAdmissionControl(wanted.admission);
  checkBackupOptions(wanted.backup ?? {});
  for (const backend of ['log', 'webhook'] as const) deliveryLimits(backend, wanted.audit ?? {});
  if (!isDeepStrictEqual(wanted, present)) requireStopped(homeOf(spec.name), spec.name);
  return wanted;
}

/** The fields that are set. */
function given<T extends object>(fields: T): { [Name in keyof T]?: NonNullable<T[Name]> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as T;
}
