import { createHttpsServer } from '@trireme/adapter-http';
import {
  answerLogRequest,
  type LogSource,
  logFileIn,
  type MemberPart,
  memberLogsPath,
  ownLog,
} from '@trireme/adapter-installation/logs';
import { thisVersion } from '@trireme/adapter-supervisor';
import { httpsUrl, metricsSocket, readMetrics, withNeighbourMetrics } from '@trireme/adapter-system';
import { livingMembers } from '@trireme/apiserver';
import { type ApiHosts, apiNames, type ClusterSecrets, type MemberReport, statusPath } from '@trireme/membership';
import {
  apiSigning,
  findMembersRoute,
  json,
  type MemberRoute,
  renewedCertificate,
  serveMembership,
  text,
} from '@trireme/membership/host';
import type { World } from '@trireme/ports';
import { newestFormat } from '@trireme/upgrade-api';
import { memberUpgradeRoutes, releaseRules } from '@trireme/upgrade-api/node';
import { readProxyCa } from './access/read-request-header.ts';
import { backupRoutes } from './backup/backup-api.ts';
import { createServerBackups, type ServerBackups } from './backup/server-backups.ts';
import { readHealthMetrics } from './health/health-metrics.ts';
import { memberAnswers } from './health/probe-members.ts';
import type { Identity } from './identify.ts';
import { listenTogether } from './listen-together.ts';
import { isWildcard, type MemberAddresses } from './member-addresses.ts';
import { createReplicaArbiter } from './replicas/replica-arbiter.ts';
import { replicaRoutes } from './replicas/replica-routes.ts';
import type { ServerOptions } from './server-options.ts';
import type { DiskMember } from './start-disk-member.ts';

export interface ServedApi {
  /** Where processes of this machine reach this very member. */
  readonly localUrl: string;
  readonly backups: ServerBackups;
  /** Lets open requests finish. */
  close(): Promise<void>;
}

const pollMs = 20;

/** Serves the member's API over HTTPS. Resolves when it is ready; only then does it listen on the shared addresses. */
export async function serveApi(
  world: World,
  options: ServerOptions,
  identity: Identity,
  member: DiskMember,
  { listen, shared, advertise }: MemberAddresses,
): Promise<ServedApi> {
  const { time, logger } = world;
  const listening = [advertise, ...listen, ...shared].map(({ host }) => host);
  const { virtualAddress } = identity.record.network;
  const hosts = {
    own: ['127.0.0.1', ...listening, ...(virtualAddress ? [virtualAddress] : [])],
    further: options.tlsSan,
  };
  const tls = await servingCertificate(identity, hosts, readProxyCa(options));
  const controllers = metricsSocket(options.dataDir, 'controllers');
  const withHealth = withNeighbourMetrics(member.api.handler, () =>
    readHealthMetrics(options.dataDir, identity, member),
  );
  const kubernetesApi = withNeighbourMetrics(withHealth, () => readMetrics(controllers));
  const ending = new AbortController();
  const { store, api, client } = member;
  const endpoints = async (): Promise<readonly string[]> => {
    const members = await livingMembers(store.kv);
    return [...new Set([advertise, ...members.map(({ ip, port }) => ({ host: ip, port }))].map(httpsUrl))];
  };
  const backups = createServerBackups(world, options, identity, member, () => localUrl);
  const handler = serveMembership(
    {
      time,
      logger,
      pki: identity.certificates.pki,
      shared: identity.sharedIn(store.kv),
      settings: identity.record,
      extraPodCidr: identity.settings.extraPodCidr,
      admitSettings: (offer) => identity.settings.admit(store.kv, offer),
      store,
      client,
      encryption: api.encryption,
      recordRequest: api.recordRequest,
      hosts,
      releases: releaseRules(store.kv, identity.held.current().serverSecret !== undefined),
      endpoints,
      answers: (other) => memberAnswers(identity, member, other),
    },
    [
      ...serverRoutes(world, options, member, httpsUrl({ ...advertise, port: listen[0]?.port ?? advertise.port })),
      ...backupRoutes(options, identity, client, backups),
      ...replicaRoutes(createReplicaArbiter({ ...world, client })),
      logRoute(options, ending.signal),
    ],
    kubernetesApi,
    ending.signal,
  );
  const own = await createHttpsServer({ handler, tls, logger, listen });
  const [first = advertise] = own.addresses;
  const localUrl: string = httpsUrl(isWildcard(first.host) ? { ...first, host: '127.0.0.1' } : first);
  logger.log('info', 'serving', { addresses: own.addresses.map((each) => `${each.host}:${each.port}`).join(' ') });
  while (!member.api.ready()) await new Promise<void>((resolve) => time.after(pollMs, resolve));
  const together = await listenTogether(time, { handler, tls, logger, listen: shared });
  return {
    localUrl,
    backups,
    async close() {
      ending.abort();
      await Promise.all([together.close(), own.close()]);
    },
  };
}

/** The routes of the member API beyond those of membership. Register a new one here. */
function serverRoutes(
  { time }: World,
  options: ServerOptions,
  member: DiskMember,
  url: string,
): readonly MemberRoute[] {
  const { store, dialNodeAsAdministrator: dialNode } = member;
  const place = { role: 'member', directory: options.dataDir, url } as const;
  return [
    ...memberUpgradeRoutes({ time, store, version: thisVersion(), place, dialNode }),
    { method: 'GET', path: statusPath, answer: async () => json(reportOf(member)) },
    ...(member.peers ? [findMembersRoute(member.peers)] : []),
  ];
}

function servingCertificate(
  { certificates, record }: Identity,
  { own, further }: ApiHosts,
  proxyCa: string | undefined,
) {
  const hosts = [...new Set([...own, ...further])].filter((host) => !isWildcard(host));
  const signingOf = (secrets: ClusterSecrets) => {
    const { more, ...signing } = apiSigning(secrets);
    return { ...signing, more: { ...more, proxyCa } };
  };
  const subject = { commonName: 'kube-apiserver' };
  return renewedCertificate(certificates, 'apiserver', signingOf, {
    subject,
    usages: ['server'],
    names: apiNames(record.network, hosts),
  });
}

function reportOf({ store, api, format }: DiskMember): MemberReport {
  const status = store.status();
  return {
    ready: api.ready(),
    memberId: String(status.id),
    leaderId: String(status.leaderId),
    term: status.term,
    revision: status.revision,
    raftIndex: status.lastIndex,
    dataBytes: status.dataBytes + status.logBytes,
    version: thisVersion(),
    format: format.current,
    isFinalized: format.current === newestFormat,
  };
}

/** Streams the logs of this member to administrators. */
function logRoute({ dataDir, auditLogPath: path }: ServerOptions, ending: AbortSignal): MemberRoute {
  const toOutput = { type: 'none', why: 'the audit log goes to standard output. See ./trireme logs server' } as const;
  const sources: Record<MemberPart, LogSource> = {
    server: ownLog(),
    controllers: logFileIn(dataDir, 'controllers'),
    audit: path === undefined ? logFileIn(dataDir, 'audit') : path === '-' ? toOutput : { type: 'file', path },
  };
  return {
    path: memberLogsPath,
    answer: async (request) =>
      request.method === 'POST' ? answerLogRequest(sources, memberLogsPath, request, ending) : text(405, 'use POST'),
  };
}
