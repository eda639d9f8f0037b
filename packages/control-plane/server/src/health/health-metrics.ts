import { statfs } from 'node:fs/promises';
import { utf8 } from '@trireme/base';
import { createMetrics, type Reading } from '@trireme/base/metrics';
import { statusMetrics } from '@trireme/etcd-api';
import { etcdServices } from '@trireme/etcd-server';
import { caBundle } from '@trireme/membership';
import type { MemberStatus } from '@trireme/store';
import type { Identity } from '../identify.ts';
import type { DiskMember } from '../start-disk-member.ts';
import type { AddGauge } from '../store/server-store.ts';
import { type ProbedMember, probeMembers, probeTimeoutMs } from './probe-members.ts';

/** Measures what `trireme status` and the alert rules judge. All work happens in this call, so an idle member does none. */
export async function readHealthMetrics(
  dataDirectory: string,
  identity: Identity,
  member: DiskMember,
): Promise<string> {
  const { record, held, certificates } = identity;
  const { kv } = member.store;
  const metrics = createMetrics();
  const gauge: AddGauge = (name, help, value) => {
    if (value === undefined) return;
    metrics.reading(`trireme_${name}`, help, 'gauge', () => (typeof value === 'object' ? value : Number(value)));
  };
  const read = kv.range(
    { key: utf8('/trireme/health'), countOnly: true },
    { signal: AbortSignal.timeout(probeTimeoutMs) },
  );
  const [confirmed, probed, disk] = await Promise.all([
    read.catch(() => undefined),
    probeMembers({ time: certificates.time, kv, caPem: caBundle(held.current()) }, record.name),
    statfs(dataDirectory).catch(() => undefined),
  ]);
  const status = member.store.status();
  gauge('store_has_majority', 'Whether a majority has confirmed a read during this scrape.', confirmed !== undefined);
  gauge('disk_free_bytes', 'Free space on the disk of the data directory.', disk && disk.bavail * disk.bsize);
  gauge('disk_size_bytes', 'Size of the disk of the data directory.', disk && disk.blocks * disk.bsize);
  gauge(
    'clock_offset_seconds',
    "Another member's clock minus this one's. Differences within the error of the measurement count as 0.",
    probed.flatMap(({ name, url, clockOffsetMs }): Reading[] =>
      clockOffsetMs === undefined || name === record.name ? [] : [[clockOffsetMs / 1000, { member: name ?? '', url }]],
    ),
  );
  const members = reachability(status, probed);
  gauge('member_reachable', 'Whether this member reaches a member. On the leader: whether Raft hears it.', members);
  gauge(
    'member_copied',
    'A member that connects from several addresses in turn, because a copy of its disk runs.',
    status.members.flatMap(({ id, name }): Reading[] => {
      const addresses = member.peers?.copiesOf(id).join(' and ');
      return addresses ? [[1, { member: name, addresses }]] : [];
    }),
  );
  addCertificates(gauge, identity);
  await member.measureStore(gauge, member.store, members);
  // An existing etcd serves its own status.
  const ofStatus = member.peers
    ? await statusMetrics(etcdServices(member.store, certificates.time, member.storeMetrics)).catch(() => '')
    : '';
  const storeFamilies = (ofStatus + member.storeMetrics.text()).split(/^(?=# HELP )/m);
  return metrics.text() + storeFamilies.filter((family) => family.startsWith('# HELP etcd_')).join('');
}

/** Followers exchange no Raft messages with each other, so they count those whose API answers. */
function reachability(status: MemberStatus, probed: readonly ProbedMember[]): readonly Reading[] {
  return status.members.map(({ id, name, peerUrls, isLearner }) => {
    const api = probed.find((each) => each.name === name);
    const isHeard = status.heardIds?.includes(id) ?? api?.clockOffsetMs !== undefined;
    const labels = { id: String(id), member: name, url: api?.url ?? '', peer_url: peerUrls[0] ?? '' };
    return [Number(id === status.id || isHeard), { ...labels, voter: String(!isLearner) }];
  });
}

function addCertificates(gauge: AddGauge, { held, certificates: { pki, files } }: Identity): void {
  const expiries = (pems: readonly (readonly [string, string | undefined])[]): readonly Reading[] =>
    pems.flatMap(([name, pem]): Reading[] => {
      const certificate = pki.readCertificate(pem ?? '');
      return certificate ? [[certificate.notAfterMs / 1000, { name }]] : [];
    });
  const { ca, peerCa } = held.current();
  const cas = expiries([
    ['cluster', ca.certificatePem],
    ['peer', peerCa.certificatePem],
  ]);
  gauge('ca_expiry_timestamp_seconds', 'When a CA of the cluster expires.', cas);
  const own = expiries(['apiserver', 'peer', 'kubelet-client'].map((name) => [name, files.read(`${name}.crt`)]));
  gauge('certificate_expiry_timestamp_seconds', 'When a certificate of this member expires.', own);
}
