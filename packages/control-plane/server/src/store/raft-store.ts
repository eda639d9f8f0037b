import { join } from 'node:path';
import { createTlsPeerTransport } from '@trireme/adapter-peer';
import { httpsUrl, parseAddress } from '@trireme/adapter-system';
import { isIpv6 } from '@trireme/base';
import type { Reading } from '@trireme/base/metrics';
import { createStoreMetrics, storeOnDisk } from '@trireme/etcd-server';
import { lostDataRemedy } from '@trireme/membership';
import { findMovedPeers, peerCertificate } from '@trireme/membership/host';
import type { World } from '@trireme/ports';
import type { MemberStatus } from '@trireme/store';
import { createRecentSyncs } from '../health/recent-syncs.ts';
import { isWildcard, memberAddresses } from '../member-addresses.ts';
import type { ServerOptions } from '../server-options.ts';
import type { AddGauge, ServerStore } from './server-store.ts';

/** A member of Trireme's own store, in the data directory and at the peer port. */
export function raftStore({ time, logger }: World, options: ServerOptions): ServerStore {
  const { dataDir } = options;
  const given = parseAddress(options.peerListen);
  const host = isWildcard(given.host) ? memberAddresses(options).advertise.host : given.host;
  const listen = isWildcard(given.host) && isIpv6(host) ? { ...given, host: '::' } : given;
  return {
    peerUrl: httpsUrl({ host, port: listen.port }),
    async open({ record, certificates }) {
      const tls = await peerCertificate(certificates, record.id);
      const storeMetrics = createStoreMetrics(logger);
      const { traffic, metrics, observe } = storeMetrics;
      const recentSyncs = createRecentSyncs();
      const synced = (ms: number): void => {
        storeMetrics.synced(ms);
        recentSyncs.add(ms);
      };
      const transport = findMovedPeers(
        await createTlsPeerTransport({ id: BigInt(record.id), listen, tls, logger, time, traffic }),
        { time, logger },
      );
      const directories = {
        log: join(dataDir, 'log'),
        state: join(dataDir, 'state'),
        remedy: `Move ${dataDir} aside. ${lostDataRemedy(dataDir)}`,
      };
      return {
        ports: await storeOnDisk(directories, transport, { ...storeMetrics, synced }),
        peers: transport,
        metrics,
        observe,
        measure: async (gauge, member, members) => addRaft(gauge, member.status(), members, recentSyncs.slowMs()),
        close: () => transport.close(),
      };
    },
  };
}

function addRaft(gauge: AddGauge, status: MemberStatus, members: readonly Reading[], syncMs: number | undefined): void {
  const voters = members.filter(([, labels]) => labels?.voter === 'true');
  gauge('store_has_leader', 'Whether this member knows a leader.', status.leaderId !== 0n);
  gauge('store_is_leader', 'Whether this member leads.', status.leaderId === status.id);
  gauge('store_voters', 'Members that vote.', voters.length);
  gauge(
    'store_voters_reachable',
    'Voters that this member reaches, itself included.',
    voters.filter(([is]) => is).length,
  );
  gauge('store_fsync_seconds', 'The 90th percentile of the last 200 syncs of the log.', syncMs && syncMs / 1000);
  gauge('store_size_bytes', 'Keys and values, as the quota counts them.', status.dataBytes);
  gauge('store_quota_bytes', 'The most bytes of keys and values.', status.quotaBytes);
  gauge(
    'store_last_repair_timestamp_seconds',
    "When the leader's data last replaced the damaged data of this member; 0 if never.",
    (status.repairedAtMs ?? 0) / 1000,
  );
  const isRaised = (type: string): boolean => status.alarms.some((alarm) => alarm.type === type);
  gauge('store_alarm', 'Whether the store refuses work, by cause.', [
    [Number(isRaised('no-space') || status.diskFull), { type: 'no-space' }],
    [Number(isRaised('corrupt') || status.outOfService || status.repairing), { type: 'corrupt' }],
  ]);
}
