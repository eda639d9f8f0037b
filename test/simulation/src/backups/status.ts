import { utf8 } from '@trireme/base';
import {
  askNodes,
  type ClusterFacts,
  healthOf,
  type Judgement,
  judge,
  type MemberStatus,
  parseScrape,
} from '@trireme/status/judge';
import { type Cluster, connect, serverFor } from './cluster.ts';
import type { Server } from './server.ts';

const farSeconds = Date.UTC(2100, 0) / 1000;
const fineMetrics = [
  'trireme_disk_free_bytes 1e12',
  'trireme_disk_size_bytes 1e12',
  'trireme_store_size_bytes 1',
  'trireme_store_quota_bytes 1e9',
  'trireme_store_fsync_seconds 0.001',
  'trireme_store_alarm 0',
  `trireme_ca_expiry_timestamp_seconds ${farSeconds}`,
  `trireme_certificate_expiry_timestamp_seconds ${farSeconds}`,
];

/** `trireme status`. The facts about backups and claims come from the product's metrics; disks, clocks and certificates are always fine. */
export async function askStatus(cluster: Cluster): Promise<Judgement> {
  const { world, servers } = cluster;
  const { laptop } = world;
  const answers = await Promise.all([...servers.values()].map((server) => askMember(server).catch(() => undefined)));
  const answering = answers.filter((answer) => answer !== undefined);
  const known = (serverFor(cluster, laptop.machine) ?? [...servers.values()][0])?.store.status().members ?? [];
  const silent = known
    .filter(({ id }) => !answering.some((member) => member.id === String(id)))
    .map(({ id, name, isLearner }) => ({ id: String(id), name, isLearner, state: 'silent', leader: false }) as const);
  const members = [...answering, ...silent].map((member, at) => ({ ...member, ordinal: at + 1, address: member.name }));
  const asked = await askNodes(connect(cluster, laptop));
  const nowMs = world.loop.now();
  const nodes = asked.nodes.map((node) => ({ ...node, clockOffsetMs: 0, certificateExpiresMs: farSeconds * 1000 }));
  const facts: ClusterFacts = { name: 'simulated', server: '', processes: [], members, ...asked, nodes };
  return judge(facts, nowMs);
}

function askMember(server: Server): Promise<Omit<MemberStatus, 'ordinal' | 'address'>> {
  const { process, store, metrics, startedAtMs } = server;
  const { name, disk } = process.machine;
  return process.serve(async () => {
    const hasMajority = await store.kv.range({ key: utf8('/') }).then(
      () => true,
      () => false,
    );
    const { id, members, heardIds = [] } = store.status();
    const reachable = members.map((each) => {
      const labels = `id="${each.id}",member="${each.name}",voter="${!each.isLearner}"`;
      return `trireme_member_reachable{${labels}} ${Number(each.id === id || heardIds.includes(each.id))}`;
    });
    const started = `process_start_time_seconds ${startedAtMs / 1000}`;
    const majority = `trireme_store_has_majority ${Number(hasMajority)}`;
    const health = healthOf(parseScrape([metrics.text(), started, majority, ...reachable, ...fineMetrics].join('\n')));
    const state = { state: 'ready', leader: store.isLeader(), hasMajority, clockOffsetMs: 0, health } as const;
    return { ...state, id: String(id), name, version: disk.versions.member, isFinalized: true };
  });
}
