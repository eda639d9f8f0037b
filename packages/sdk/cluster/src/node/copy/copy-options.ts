import { CodedError, formatCidr, ipFamilyOf, parseCidr } from '@trireme/base';
import { servicecidrs, services } from '@trireme/schema/resources';
import { type ClusterSnapshot, isolate, objectsOf } from '@trireme/what-if';

const podRanges = { IPv4: '10.128.0.0/9', IPv6: 'fd00:10:128::/48' };

/** A single member needs no heartbeats, and its timers would be most of the work. */
export const calmStore = { heartbeatMs: 1000, electionTimeoutMs: 5000, requestTimeoutMs: 60_000 };

/** The default options of `createCluster` for a copy, and the objects that it starts with. */
export function copyOptions(snapshot: ClusterSnapshot) {
  if (!Array.isArray(snapshot.resources) || !Array.isArray(snapshot.unread) || !Number.isFinite(snapshot.takenAtMs)) {
    throw new CodedError(
      'bad-options',
      'copy a cluster: the value is not a snapshot. Take one with takeSnapshot or cluster.snapshot.',
    );
  }
  const ranges = serviceRanges(snapshot);
  const addresses = { serviceCidr: ranges.join(), podCidr: ranges.map((range) => podRanges[ipFamilyOf(range)]).join() };
  return {
    from: isolate(snapshot),
    nodes: 0,
    loadBalancerAddresses: 'off',
    ...(ranges.length > 0 && addresses),
  } as const;
}

/** Servers before Kubernetes 1.33 do not tell their ranges. The Service of the API has the first address of the primary one. */
function serviceRanges(snapshot: ClusterSnapshot): readonly string[] {
  const told = objectsOf(snapshot, servicecidrs).find(({ metadata }) => metadata.name === 'kubernetes')?.spec?.cidrs;
  const first = objectsOf(snapshot, services).find(
    ({ metadata }) => metadata.name === 'kubernetes' && metadata.namespace === 'default',
  )?.spec?.clusterIP;
  return told ?? (first ? [formatCidr(parseCidr(`${first}/${ipFamilyOf(first) === 'IPv4' ? 12 : 108}`))] : []);
}
