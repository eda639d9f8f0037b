import { CodedError, getOwn } from '@trireme/base';
import { type AutoCompaction, durationMs, parseAutoCompaction } from '@trireme/etcd-api';
import type { LogLevel } from '@trireme/ports';
import { type FlagName, flagTable } from './flag-table.ts';
import { type PlannedMember, parseInitialCluster } from './initial-cluster.ts';
import { type BindAddress, bindAddress, parseUrls } from './urls.ts';

/** The checked options of a member. */
export interface ServeOptions {
  readonly name: string;
  readonly dataDir: string;
  readonly logDir: string | undefined;
  readonly listenClients: readonly BindAddress[];
  readonly advertiseClientUrls: readonly string[];
  readonly listenPeers: BindAddress;
  /** Sorted. */
  readonly advertisePeerUrls: readonly string[];
  readonly initialCluster: readonly PlannedMember[];
  readonly token: string;
  readonly joins: boolean;
  /** Removes all other members, and continues with this one alone. */
  readonly forceNewCluster: boolean;
  readonly maxLearners: number;
  readonly clientTls: TlsFiles;
  readonly peerTls: TlsFiles;
  readonly checkpointEntries: number;
  readonly heartbeatMs: number;
  readonly electionTimeoutMs: number;
  readonly quotaBytes: number;
  readonly autoCompaction: AutoCompaction | undefined;
  /** 0: compacted history is not kept. */
  readonly retentionMs: number;
  /** 0: never. */
  readonly hashCheckMs: number;
  readonly scrubMs: number;
  readonly maxTxnOps: number;
  readonly maxRequestBytes: number;
  readonly takesJson: boolean;
  /** etcd's setting: 'simple', or 'jwt' with keys. */
  readonly authToken: string;
  readonly tokenTtlMs: number;
  readonly bcryptCost: number;
  readonly metrics: readonly BindAddress[];
  readonly detailedMetrics: boolean;
  readonly progressIntervalMs: number;
  readonly logLevel: LogLevel;
  readonly logFormat: 'json' | 'text';
  readonly logOutputs: readonly string[];
}

/** Paths as given; empty if a flag is missing. */
export interface TlsFiles {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
  readonly clientCertAuth: boolean;
  readonly auto: boolean;
}

const defaultQuotaBytes = 2 * 1024 * 1024 * 1024;
const levels: Readonly<Record<string, LogLevel>> = {
  debug: 'debug',
  info: 'info',
  warn: 'warn',
  error: 'error',
  dpanic: 'error',
  panic: 'error',
  fatal: 'error',
};

/** Readers of the flags' values by type. Each throws 'bad-flag' with the expected form. */
function flagReaders(given: ReadonlyMap<FlagName, string>) {
  const text = (name: FlagName): string => given.get(name) ?? flagTable[name].default;
  const list = (name: FlagName): readonly string[] => text(name).split(',').filter(Boolean);
  const number = (name: FlagName): number => {
    const value = Number(text(name));
    if (text(name) === '' || !Number.isSafeInteger(value)) throw wrong(name, 'a whole number');
    return value;
  };
  const duration = (name: FlagName, example: string): number => {
    const ms = durationMs(text(name));
    if (ms === undefined) throw wrong(name, `a duration like ${example}, or 0`);
    return ms;
  };
  const isOn = (name: FlagName): boolean => {
    if (/^(true|t|1)$/i.test(text(name))) return true;
    if (/^(false|f|0)$/i.test(text(name))) return false;
    throw wrong(name, 'true or false');
  };
  const oneOf = <T extends string>(name: FlagName, ...choices: readonly T[]): T => {
    const found = choices.find((choice) => choice === text(name));
    if (found === undefined) throw wrong(name, `one of ${choices.join(', ')}`);
    return found;
  };
  const wrong = (name: FlagName, wanted: string): Error =>
    new CodedError('bad-flag', `store serve: --${name} is '${text(name)}', and has to be ${wanted}.`);
  const tls = (peer: '' | 'peer-'): TlsFiles => ({
    cert: text(`${peer}cert-file`),
    key: text(`${peer}key-file`),
    ca: text(`${peer}trusted-ca-file`),
    clientCertAuth: isOn(`${peer}client-cert-auth`),
    auto: isOn(`${peer}auto-tls`),
  });
  return { text, list, number, duration, isOn, oneOf, wrong, tls };
}

export function serveOptions(given: ReadonlyMap<FlagName, string>): ServeOptions {
  const { text, list, number, duration, isOn, oneOf, wrong, tls } = flagReaders(given);
  const name = text('name');
  const advertisePeerUrls = parseUrls('initial-advertise-peer-urls', list('initial-advertise-peer-urls')).toSorted();
  const initial = text('initial-cluster') || advertisePeerUrls.map((url) => `${name}=${url}`).join();
  const heartbeatMs = number('heartbeat-interval');
  const electionTimeoutMs = number('election-timeout');
  if (heartbeatMs < 1 || electionTimeoutMs < 5 * heartbeatMs || electionTimeoutMs > 50_000)
    throw wrong('election-timeout', 'at least five times --heartbeat-interval, and at most 50000');
  const [listenPeers, another] = parseUrls('listen-peer-urls', list('listen-peer-urls')).map(
    bindAddress('listen-peer-urls'),
  );
  if (!listenPeers || another) throw wrong('listen-peer-urls', 'one URL here');
  if (given.has('listen-client-urls') && !given.has('advertise-client-urls'))
    throw wrong('advertise-client-urls', 'given where --listen-client-urls is');
  const quota = number('quota-backend-bytes');
  const cost = number('bcrypt-cost');
  const progressIntervalMs = durationMs(text('watch-progress-notify-interval'));
  if (!progressIntervalMs) throw wrong('watch-progress-notify-interval', 'a duration like 10m');
  return {
    name,
    dataDir: text('data-dir') || `${name}.etcd`,
    logDir: text('wal-dir') || undefined,
    listenClients: parseUrls('listen-client-urls', list('listen-client-urls')).map(bindAddress('listen-client-urls')),
    advertiseClientUrls: parseUrls('advertise-client-urls', list('advertise-client-urls')),
    listenPeers,
    advertisePeerUrls,
    initialCluster: parseInitialCluster(initial, { name, advertisePeerUrls }),
    token: text('initial-cluster-token'),
    joins: oneOf('initial-cluster-state', 'new', 'existing') === 'existing',
    forceNewCluster: isOn('force-new-cluster'),
    maxLearners: number('max-learners'),
    clientTls: tls(''),
    peerTls: tls('peer-'),
    checkpointEntries: Math.max(1, number('snapshot-count')),
    heartbeatMs,
    electionTimeoutMs,
    // As in etcd, 0 means the default and a negative value means no quota.
    quotaBytes: quota === 0 ? defaultQuotaBytes : quota < 0 ? Number.MAX_SAFE_INTEGER : quota,
    autoCompaction: parseAutoCompaction(text('auto-compaction-mode') || 'periodic', text('auto-compaction-retention')),
    retentionMs: duration('history-retention', '24h'),
    hashCheckMs: duration('corrupt-check-time', '1m'),
    scrubMs: duration('scrub-interval', '24h'),
    maxTxnOps: number('max-txn-ops'),
    maxRequestBytes: number('max-request-bytes'),
    takesJson: isOn('enable-grpc-gateway'),
    authToken: text('auth-token'),
    tokenTtlMs: 1000 * (number('auth-token-ttl') || Number(flagTable['auth-token-ttl'].default)),
    // As in etcd, an impossible cost means the default.
    bcryptCost: cost >= 4 && cost <= 31 ? cost : Number(flagTable['bcrypt-cost'].default),
    metrics: parseUrls('listen-metrics-urls', list('listen-metrics-urls')).map(bindAddress('listen-metrics-urls')),
    detailedMetrics: oneOf('metrics', 'basic', 'extensive') === 'extensive',
    progressIntervalMs,
    logLevel: getOwn(levels, text('log-level')) ?? 'info',
    logFormat: oneOf('log-format', 'console', 'json') === 'json' ? 'json' : 'text',
    logOutputs: list('log-outputs'),
  };
}
