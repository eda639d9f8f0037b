import type { PeerTraffic } from '@trireme/adapter-peer';
import { addProcessMetrics } from '@trireme/adapter-system';
import { createMetrics, exponentialBuckets, type Metrics } from '@trireme/base/metrics';
import type { Logger } from '@trireme/ports';
import type { Member, MemberMeasures } from '@trireme/store';

/** Metrics of a store's member under etcd's names, so that existing alerts and dashboards work. */
export interface StoreMetrics {
  readonly metrics: Metrics;
  /** Callback for the log's disk. It also logs slow syncs, which clients see only as timeouts. */
  readonly synced: (ms: number) => void;
  /** Callbacks for the transport between members. */
  readonly traffic: PeerTraffic;
  /** Callbacks for the member. */
  readonly measures: MemberMeasures;
  /** Adds the metrics that are read from the member's status. Call it once. */
  observe(member: Pick<Member, 'status'>): void;
}

/** As in etcd. */
const slowSyncMs = 1000;

export function createStoreMetrics(logger: Pick<Logger, 'log'>): StoreMetrics {
  const metrics = createMetrics();
  addProcessMetrics(metrics);
  const diskBuckets = exponentialBuckets(0.001, 2, 14);
  const seconds = (name: string, help: string) => metrics.histogram(name, help, { buckets: diskBuckets }).of();
  const synced = seconds('etcd_disk_wal_fsync_duration_seconds', 'Time until a write of the log is durable.');
  const written = seconds('etcd_disk_backend_commit_duration_seconds', 'Time to write a checkpoint of the state.');
  const roundTrip = metrics.histogram(
    'etcd_network_peer_round_trip_time_seconds',
    'Time until a peer has answered a heartbeat. Told by the leader.',
    { buckets: exponentialBuckets(0.0001, 2, 16), labels: ['To'] },
  );
  const sent = metrics.counter('etcd_network_peer_sent_bytes_total', 'Bytes sent to peers.', ['To']);
  const received = metrics.counter('etcd_network_peer_received_bytes_total', 'Bytes received from peers.', ['From']);
  const failed = metrics.counter('etcd_network_peer_sent_failures_total', 'Messages dropped on their way out.', ['To']);
  const nameOf = (id: bigint): string => id.toString(16);
  return {
    metrics,
    synced(ms) {
      synced.observe(ms / 1000);
      if (ms >= slowSyncMs) logger.log('warn', 'slow fdatasync: writes waited for the disk', { ms: Math.round(ms) });
    },
    traffic: {
      sent: (to, bytes) => sent.of(nameOf(to)).add(bytes),
      received: (from, bytes) => received.of(nameOf(from)).add(bytes),
      sendFailed: (to) => failed.of(nameOf(to)).add(1),
    },
    measures: {
      checkpointWritten: (ms) => written.observe(ms / 1000),
      heartbeatAnswered: (peer, ms) => roundTrip.of(nameOf(peer)).observe(ms / 1000),
    },
    observe(member) {
      const { reading } = metrics;
      const status = () => member.status();
      reading(
        'etcd_server_leader_changes_seen_total',
        'Changes of the leader.',
        'counter',
        () => status().leaderChanges,
      );
      reading('etcd_server_proposals_pending', 'Writes that wait.', 'gauge', () => status().pendingProposals);
      reading('etcd_server_proposals_failed_total', 'Writes that failed.', 'counter', () => status().failedProposals);
      reading('etcd_debugging_mvcc_keys_total', 'Keys in the store.', 'gauge', () => status().keyCount);
      reading('etcd_debugging_mvcc_watcher_total', 'Open watches.', 'gauge', () => status().watchers);
    },
  };
}
