import { isDeepStrictEqual } from 'node:util';
import { checkBackupOptions, deliveryLimits, readAdmissionControl } from '@trireme/server';
import { pickOptions, sectionOptions } from '@trireme/settings';
import { type ClusterSpec, changeableByUp, type GivenSettings, nestedSections } from '../cluster-spec.ts';
import { homeOf } from '../home.ts';
import { requireStopped } from '../stopped-cluster.ts';
import type { UpOptions } from './up-options.ts';

/**
 * Adds the settings that can change after a cluster was created. Its processes and its network read them at the start, so the
 * cluster must be stopped.
 */
export function withSettings(spec: ClusterSpec, options: UpOptions): ClusterSpec {
  // Clusters of older versions lack some of them.
  const present = { historyRetentionMs: 0, egress: 'on', ...spec } as const;
  const { pointInTimeRetention: historyRetentionMs = present.historyRetentionMs, ...given } = options;
  const flat = changeableByUp.filter(({ section }) => !nestedSections.some((nested) => nested === section));
  const nested = nestedSections
    .map((section) => [section, { ...spec[section], ...sectionOptions(section, given) }] as const)
    .filter(([, values]) => Object.keys(values).length > 0);
  const wanted: ClusterSpec = {
    ...present,
    ...pickOptions<GivenSettings>(given, flat),
    ...Object.fromEntries(nested),
    historyRetentionMs,
  };
  // Check files and limits now, so that a mistake ends this command instead of restarting the members for ever.
  if (wanted.admission) readAdmissionControl(wanted.admission);
  checkBackupOptions(wanted.backup ?? {});
  for (const backend of ['log', 'webhook'] as const) deliveryLimits(backend, wanted.audit ?? {});
  if (!isDeepStrictEqual(wanted, present)) requireStopped(homeOf(spec.name), spec.name);
  return wanted;
}
