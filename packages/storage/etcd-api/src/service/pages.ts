import { urlAt } from '@trireme/async';
import { getOwn, utf8 } from '@trireme/base';
import { createMetrics } from '@trireme/base/metrics';
import type { ServiceDeps } from './service-deps.ts';

/** The answer to an HTTP GET. */
export interface EtcdPage {
  readonly status: number;
  readonly contentType?: string;
  readonly body: string;
}

/** Undefined for an unknown path. The path may include a query. */
export type EtcdPages = (path: string) => Promise<EtcdPage> | undefined;

type Deps = Pick<ServiceDeps, 'kv' | 'member' | 'version' | 'residentBytes' | 'quotaBytes' | 'metrics'>;

const probeKey = utf8('health');
const ok: EtcdPage = { status: 200, contentType: 'text/plain; charset=utf-8', body: 'ok\n' };

/** The HTTP pages of etcd: health, version and metrics. */
export function createEtcdPages(deps: Deps): EtcdPages {
  const pages: Readonly<Record<string, (query: URLSearchParams) => Promise<EtcdPage>>> = {
    '/health': async (query) =>
      health(await trouble(deps, query.get('serializable') === 'true', query.getAll('exclude')), await awaited(deps)),
    '/livez': async (query) =>
      check(await trouble(deps, true, ['NOSPACE', 'CORRUPT']), undefined, namesFor(query, ['serializable_read'])),
    '/readyz': async (query) =>
      check(await trouble(deps, false, ['NOSPACE']), await awaited(deps), namesFor(query, readyChecks)),
    '/version': async () => json(200, { etcdserver: deps.version, etcdcluster: deps.version, storage: deps.version }),
    '/metrics': async () => ({
      status: 200,
      contentType: 'text/plain; version=0.0.4; charset=utf-8',
      body: `${await statusMetrics(deps)}${deps.metrics?.text() ?? ''}`,
    }),
  };
  return (path) => {
    const { pathname, searchParams } = urlAt('http://etcd', path);
    return getOwn(pages, pathname)?.(searchParams);
  };
}

/** The reason why this member is unhealthy, in etcd's words. */
async function trouble(
  { kv, member }: Deps,
  serializable: boolean,
  excluded: readonly string[],
): Promise<string | undefined> {
  const alarms = (await member?.alarms?.({ serializable: true })) ?? [];
  // An alarm 'corrupt' makes only its own member unhealthy. Otherwise a liveness probe would restart all members.
  const concerning = alarms.filter(({ type, memberId }) => type !== 'corrupt' || memberId === member?.id);
  const names = concerning.map(({ type }) => (type === 'no-space' ? 'NOSPACE' : 'CORRUPT'));
  const alarm = names.find((each) => !excluded.includes(each));
  if (alarm) return `ALARM ${alarm}`;
  try {
    if (!serializable && (await kv.status()).leaderId === 0n) return 'RAFT NO LEADER';
    await kv.range({ key: probeKey, countOnly: true, serializable });
    return undefined;
  } catch {
    return serializable ? 'SERIALIZABLE READ ERROR' : 'QGET ERROR';
  }
}

/** The reason why there is no leader, which etcd does not report. */
function awaited({ kv }: Deps): Promise<string | undefined> {
  return kv.status().then(
    ({ waitsFor }) => waitsFor,
    () => undefined,
  );
}

function health(reason: string | undefined, waitsFor: string | undefined): EtcdPage {
  if (reason === undefined) return json(200, { health: 'true', reason: '' });
  return json(503, { health: 'false', reason, ...(waitsFor !== undefined && { waitsFor }) });
}

const readyChecks = ['data_corruption', 'serializable_read', 'linearizable_read'];

/** The checks to list: none unless the query asks for details. */
function namesFor(query: URLSearchParams, names: readonly string[]): readonly string[] {
  return query.has('verbose') ? names : [];
}

function check(reason: string | undefined, waitsFor: string | undefined, names: readonly string[]): EtcdPage {
  if (reason === undefined) return { ...ok, body: `${names.map((name) => `[+]${name} ok\n`).join('')}${ok.body}` };
  return { ...ok, status: 503, body: waitsFor === undefined ? `${reason}\n` : `${reason}\nwaits for ${waitsFor}\n` };
}

function json(status: number, value: object): EtcdPage {
  return { status, contentType: 'application/json', body: `${JSON.stringify(value)}\n` };
}

/** The status of a store as metrics in Prometheus' text format, under etcd's names. */
export async function statusMetrics({
  kv,
  version,
  quotaBytes,
  residentBytes,
}: Pick<ServiceDeps, 'kv' | 'quotaBytes' | 'residentBytes'> & { readonly version?: string }): Promise<string> {
  const { header, leaderId, isLearner, raftIndex, raftAppliedIndex, ...status } = await kv.status();
  const metrics = createMetrics();
  const gauge = (name: string, help: string, value: number | boolean): void =>
    metrics.gauge(name, help).of().set(Number(value));
  gauge('etcd_server_has_leader', 'Whether or not a leader exists. 1 is existence, 0 is not.', leaderId !== 0n);
  gauge('etcd_server_is_leader', 'Whether or not this member is a leader.', leaderId === header.memberId);
  gauge('etcd_server_is_learner', 'Whether or not this member is a learner.', isLearner);
  if (version) metrics.gauge('etcd_server_version', 'Which version is running.', ['server_version']).of(version).set(1);
  gauge('etcd_server_proposals_committed_total', 'The index of the last entry of the log.', raftIndex);
  gauge('etcd_server_proposals_applied_total', 'The index of the last applied entry.', raftAppliedIndex);
  gauge('etcd_mvcc_db_total_size_in_bytes', 'What the store takes on the disk.', status.dbSizeBytes);
  gauge(
    'etcd_mvcc_db_total_size_in_use_in_bytes',
    'Keys and values, all revisions that are kept. The quota counts these.',
    status.dbSizeInUseBytes ?? status.dbSizeBytes,
  );
  if (quotaBytes !== undefined) gauge('etcd_server_quota_backend_bytes', 'What the store may hold.', quotaBytes);
  gauge('etcd_debugging_mvcc_current_revision', 'The revision of the store.', header.revision);
  gauge('etcd_debugging_mvcc_compact_revision', 'The revision that was compacted to.', status.compactRevision);
  if (residentBytes) gauge('process_resident_memory_bytes', 'Resident memory size in bytes.', residentBytes());
  return metrics.text();
}
