import { limits } from './judge/finding.ts';

interface AlertRule {
  readonly alert: string;
  readonly expr: string;
  readonly for: string;
  readonly severity: 'critical' | 'warning';
  readonly summary: string;
}

const instance = '{{ $labels.instance }}';
const volume = 'The volume {{ $labels.volume }} of the claim {{ $labels.claim }}';
const goodCopies = 'min by (job, claim, volume) (trireme_replicated_good_copies)';
const ofProxy = 'rest_client_requests_total{client="proxy"}';
const expires = (metric: string, limitMs: number): string => `${metric} - time() < ${limitMs / 1000}`;
const critical = (alert: string, wait: string, expr: string, summary: string): AlertRule => ({
  ...{ alert: `Trireme${alert}`, expr, for: wait, summary },
  severity: 'critical',
});
const warning = (...parts: Parameters<typeof critical>): AlertRule => ({ ...critical(...parts), severity: 'warning' });

/** The members of one cluster are the targets of one job. */
const alertRules: readonly AlertRule[] = [
  critical(
    'NoMajority',
    '1m',
    'max by (job) (trireme_store_has_majority) == 0',
    'The cluster has no majority and accepts no changes. Start the members that are down, or run trireme recover.',
  ),
  critical(
    'MembersUnreachable',
    '5m',
    'count by (job) (max_over_time(trireme_store_has_majority[1d])) unless count by (job) (trireme_store_has_majority)',
    'No member answers Prometheus. Run trireme status on a server.',
  ),
  critical(
    'SeveralLeaders',
    '1m',
    'sum by (job) (trireme_store_is_leader) > 1',
    'Several members lead. Stop the one that runs a cluster of its own, and let it join again.',
  ),
  critical(
    'ControllersDown',
    '5m',
    'max by (job) (trireme_store_has_majority) == 1 unless count by (job) (leader_election_master_status == 1)',
    'No member runs the scheduler and the controllers. See trireme status on a server.',
  ),
  critical(
    'ProxyDown',
    '5m',
    `trireme_node_time_seconds and on (job, instance) max_over_time(${ofProxy}[1d]) unless on (job, instance) ${ofProxy}`,
    `The proxy of ${instance} has stopped, so its Services and DNS do not follow changes. See trireme status there.`,
  ),
  critical(
    'StoreAlarm',
    '1m',
    'trireme_store_alarm == 1',
    `The store of ${instance} has the alarm {{ $labels.type }}. Run trireme status.`,
  ),
  critical(
    'VolumeUnavailable',
    '2m',
    `${goodCopies} == 0`,
    `${volume} has no copy that is known to be good. See trireme status.`,
  ),
  warning('VolumeDegraded', '5m', `${goodCopies} == 1`, `${volume} has only one good copy. See trireme status.`),
  warning(
    'MemberDown',
    '5m',
    'trireme_member_reachable == 0',
    `${instance} does not reach member {{ $labels.member }}. Start it, or run trireme member remove.`,
  ),
  warning(
    'MajorityAtRisk',
    '5m',
    'trireme_store_voters_reachable == floor(trireme_store_voters / 2) + 1 and trireme_store_voters > 1 and trireme_store_is_leader == 1',
    'One more failure costs the majority. Start the members that are down, or add one.',
  ),
  warning(
    'DiskFilling',
    '5m',
    `trireme_disk_free_bytes < ${limits.freeDiskBytes} or trireme_disk_free_bytes / trireme_disk_size_bytes < ${limits.freeDiskShare}`,
    `The disk of ${instance} is filling. Free some space.`,
  ),
  warning(
    'DataRepaired',
    '1m',
    `time() - trireme_store_last_repair_timestamp_seconds < ${limits.repairMs / 1000}`,
    `The data of ${instance} was damaged, and was replaced by the leader's. Check its disk and memory.`,
  ),
  warning(
    'QuotaFilling',
    '5m',
    `trireme_store_size_bytes / trireme_store_quota_bytes > ${limits.quotaShare}`,
    'The store is near its quota. Delete objects.',
  ),
  warning(
    'DiskSlow',
    '10m',
    `trireme_store_fsync_seconds > ${limits.fsyncMs / 1000}`,
    `The disk of ${instance} is slow. Move its data directory to an SSD.`,
  ),
  warning(
    'MemberClockWrong',
    '10m',
    `abs(trireme_clock_offset_seconds) > ${limits.clockOffsetMs / 1000}`,
    `The clocks of ${instance} and {{ $labels.member }} differ. Synchronize them.`,
  ),
  warning(
    'NodeClockWrong',
    '10m',
    `abs(trireme_node_time_seconds - timestamp(trireme_node_time_seconds)) > ${limits.clockOffsetMs / 1000}`,
    `The clocks of ${instance} and Prometheus differ. Synchronize them.`,
  ),
  warning(
    'CaExpiring',
    '1h',
    expires('trireme_ca_expiry_timestamp_seconds', limits.caMs),
    'A CA of the cluster expires soon. Run trireme certificate rotate-ca.',
  ),
  warning(
    'MemberCertificateExpiring',
    '1h',
    expires('trireme_certificate_expiry_timestamp_seconds', limits.certificateMs),
    `${instance} has not renewed its certificate {{ $labels.name }}. See trireme logs server.`,
  ),
  warning(
    'NodeCertificateExpiring',
    '1h',
    `kubelet_certificate_manager_client_ttl_seconds < ${limits.certificateMs / 1000}`,
    `${instance} has not renewed its certificate. See trireme logs agent.`,
  ),
  warning(
    'BackupOld',
    '30m',
    `time() - trireme_backup_last_success_timestamp_seconds > ${limits.backupIntervals} * trireme_backup_interval_seconds and trireme_backup_interval_seconds > 0`,
    `${instance} has no recent backup. See trireme logs server.`,
  ),
  warning(
    'BackupAtRisk',
    '30m',
    `trireme_backup_problem{step=~"owner|flags|rehearse|rotate"} > 0 or time() - trireme_backup_next_rehearsal_timestamp_seconds > ${limits.rehearsalDelayMs / 1000}`,
    `The backups of ${instance} may not be restorable. See trireme status.`,
  ),
  warning(
    'BackupFailing',
    '15m',
    'increase(trireme_backup_failures_total[10m]) > 0',
    `${instance} cannot {{ $labels.step }} its backups. See trireme logs server.`,
  ),
  warning(
    'ClaimCopyOld',
    '30m',
    `time() - trireme_volume_backup_last_success_timestamp_seconds > on (job, instance) group_left ${limits.backupIntervals} * (trireme_volume_backup_interval_seconds > 0)`,
    'The claim {{ $labels.claim }} has no recent whole copy. See trireme status.',
  ),
  warning(
    'ClaimCopyFailing',
    '15m',
    'trireme_volume_backup_problem > 0',
    'The copies of the claim {{ $labels.claim }} fail ({{ $labels.reason }}). See trireme status.',
  ),
  warning(
    'UpgradeUnfinished',
    '2h',
    'count by (job) (count by (job, version, commit) (trireme_build_info)) > 1',
    'Several versions run. Run trireme upgrade.',
  ),
  warning(
    'EtcdDown',
    '5m',
    'trireme_etcd_up == 0',
    `${instance} does not reach {{ $labels.endpoint }}. Run etcdctl endpoint health.`,
  ),
];

/** A rule file for Prometheus. */
export function alertRulesText(): string {
  const rules = alertRules.flatMap((rule) => [
    `      - alert: ${rule.alert}`,
    `        expr: ${JSON.stringify(rule.expr)}`,
    `        for: ${rule.for}`,
    `        labels: { severity: ${rule.severity} }`,
    `        annotations: { summary: ${JSON.stringify(rule.summary)} }`,
  ]);
  return ['groups:', '  - name: trireme', '    rules:', ...rules, ''].join('\n');
}

/** The same rules for the Prometheus Operator. */
export function prometheusRuleText(): string {
  const head = ['apiVersion: monitoring.coreos.com/v1', 'kind: PrometheusRule', 'metadata: { name: trireme }', 'spec:'];
  return [...head, alertRulesText().replaceAll(/^(?=.)/gm, '  ')].join('\n');
}
