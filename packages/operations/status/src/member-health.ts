import type { Scrape } from './scrape.ts';

/** What a member says about itself in its metrics. A fact is absent if the member has not measured it. */
export interface MemberHealth {
  readonly startedAtMs?: number | undefined;
  /** All members, as this one knows them. */
  readonly members: readonly KnownMember[];
  /** Members that connect from several addresses in turn. */
  readonly copies?: readonly { readonly name: string; readonly addresses: string }[] | undefined;
  readonly disk?: { readonly freeBytes: number; readonly sizeBytes: number } | undefined;
  /** The 90th percentile of recent syncs. */
  readonly fsyncMs?: number | undefined;
  readonly quota?: { readonly usedBytes: number; readonly limitBytes: number } | undefined;
  /** The metrics that it lacks, of those whose absence would look like good health. */
  readonly missingMetrics?: readonly string[] | undefined;
  readonly alarms: readonly string[];
  /** When the leader's data last replaced the member's. */
  readonly repairedAtMs?: number | undefined;
  /** The last long time of which the member's data knows nothing. */
  readonly pause?: { readonly fromMs: number; readonly untilMs: number } | undefined;
  readonly cas: readonly Expiry[];
  readonly certificates: readonly Expiry[];
  readonly backup?: BackupHealth | undefined;
  /** Only for a server with --etcd-servers. */
  readonly etcd?: readonly EtcdHealth[] | undefined;
}

export interface EtcdHealth {
  readonly endpoint: string;
  /** It answers and has a leader. */
  readonly isUp: boolean;
  readonly isLeader: boolean;
  readonly sizeBytes?: number | undefined;
}

export interface KnownMember {
  readonly id: string;
  readonly name: string;
  readonly peerUrl: string;
  /** Of its API. Absent if it has not been alive lately. */
  readonly url?: string | undefined;
  readonly isLearner?: boolean | undefined;
  readonly isReachable?: boolean | undefined;
}

export interface Expiry {
  readonly name: string;
  readonly atMs: number;
}

/** A time of 0 means never. */
export interface BackupHealth {
  /** 0: scheduled backups are off. */
  readonly intervalMs: number;
  readonly lastMs: number;
  /** Absent without a repository. */
  readonly lastCopyMs?: number | undefined;
  /** Since the start of the member. */
  readonly failedSaves: number;
  readonly failedCopies: number;
  /** Absent without a repository, and for members of 0.3. */
  readonly repository?:
    | { readonly sinceMs: number; readonly rehearsedMs: number; readonly rehearsalDueMs: number }
    | undefined;
  /** The member has just started, and the repository has not answered or failed yet. */
  readonly isUnchecked?: true | undefined;
  /** What is wrong now. The steps are save, open, copy, owner, flags, rehearse and rotate. */
  readonly problems?: readonly { readonly step: string; readonly cause: string }[] | undefined;
}

const certificateMetrics = ['trireme_ca_expiry_timestamp_seconds', 'trireme_certificate_expiry_timestamp_seconds'];
const storeMetrics = ['trireme_store_alarm', 'trireme_store_size_bytes', 'trireme_member_reachable'];

/** Undefined for members of 0.1 and 0.2, which have none of these metrics. */
export function healthOf({ all, value }: Scrape): MemberHealth | undefined {
  if (value('trireme_store_has_majority') === undefined) return undefined;
  const expiries = (kind: string): readonly Expiry[] =>
    all(`trireme_${kind}_expiry_timestamp_seconds`).map((each) => ({
      name: each.labels.name ?? '',
      atMs: each.value * 1000,
    }));
  const [freeBytes, sizeBytes] = [value('trireme_disk_free_bytes'), value('trireme_disk_size_bytes')];
  const [usedBytes = 0, limitBytes] = [value('trireme_store_size_bytes'), value('trireme_store_quota_bytes')];
  const etcd = etcdOf({ all, value });
  const [from, until] = ['from', 'until'].map((end) =>
    all('trireme_store_pause_timestamp_seconds').find(({ labels }) => labels.end === end),
  );
  const missing = [...certificateMetrics, ...(etcd ? [] : storeMetrics)].filter((name) => value(name) === undefined);
  return {
    ...(missing.length > 0 && { missingMetrics: missing }),
    startedAtMs: value('process_start_time_seconds', 1000),
    members: all('trireme_member_reachable').map(({ labels, value: isReachable }) => ({
      id: labels.id ?? '',
      name: labels.member || (labels.id ?? ''),
      peerUrl: labels.peer_url ?? '',
      url: labels.url || undefined,
      isLearner: labels.voter === 'false',
      isReachable: isReachable === 1,
    })),
    copies: all('trireme_member_copied').map(({ labels }) => ({
      name: labels.member ?? '',
      addresses: labels.addresses ?? '',
    })),
    disk: freeBytes === undefined || sizeBytes === undefined ? undefined : { freeBytes, sizeBytes },
    fsyncMs: value('trireme_store_fsync_seconds', 1000),
    quota: limitBytes ? { usedBytes, limitBytes } : undefined,
    alarms: all('trireme_store_alarm').flatMap((each) => (each.value > 0 ? [each.labels.type ?? ''] : [])),
    repairedAtMs: value('trireme_store_last_repair_timestamp_seconds', 1000),
    ...(from && until && { pause: { fromMs: from.value * 1000, untilMs: until.value * 1000 } }),
    cas: expiries('ca'),
    certificates: expiries('certificate'),
    backup: backupOf({ all, value }),
    etcd,
  };
}

function etcdOf({ all }: Scrape): readonly EtcdHealth[] | undefined {
  const endpoints = all('trireme_etcd_up').map(({ labels: { endpoint = '' }, value }) => {
    const own = (name: string) => all(`trireme_etcd_${name}`).find(({ labels }) => labels.endpoint === endpoint)?.value;
    return { endpoint, isUp: value === 1, isLeader: own('is_leader') === 1, sizeBytes: own('size_bytes') };
  });
  return endpoints.length > 0 ? endpoints : undefined;
}

function backupOf({ all, value }: Scrape): BackupHealth | undefined {
  const intervalMs = value('trireme_backup_interval_seconds', 1000);
  if (intervalMs === undefined) return undefined;
  const failures = (step: string): number =>
    all('trireme_backup_failures_total').find(({ labels }) => labels.step === step)?.value ?? 0;
  const timeOf = (name: string): number | undefined => value(`trireme_backup_${name}_timestamp_seconds`, 1000);
  const [sinceMs, rehearsedMs = 0, rehearsalDueMs = 0] = ['repository_since', 'last_rehearsal', 'next_rehearsal'].map(
    timeOf,
  );
  return {
    intervalMs,
    lastMs: timeOf('last_success') ?? 0,
    lastCopyMs: timeOf('last_copy'),
    ...(value('trireme_backup_repository_unchecked') === 1 && { isUnchecked: true }),
    failedSaves: failures('save'),
    failedCopies: failures('copy'),
    repository: sinceMs === undefined ? undefined : { sinceMs, rehearsedMs, rehearsalDueMs },
    problems: all('trireme_backup_problem').map(({ labels: { step = '', cause = '' } }) => ({ step, cause })),
  };
}
