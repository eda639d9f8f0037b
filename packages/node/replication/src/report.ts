import { isOutdated, type ReplicaReport } from '@trireme/rules/volumes';
import {
  type CopyFacts,
  diskRetryMs,
  isAhead,
  isCurrent,
  isGood,
  isOnlyGood,
  isPaired,
  isWritable,
  pairOf,
  takeOverMs,
  wantsPromotion,
} from './copy-facts.ts';

/** The report of a node that has never heard of the volume. */
export const firstReport: ReplicaReport = {
  condition: 'Missing',
  isPrimary: false,
  needsMark: false,
  standsAlone: false,
  isFormatted: false,
  withoutPeerMs: 0,
};

/** Its numbers are coarse, because each change is sent to a server. */
export function reportOf(facts: CopyFacts): ReplicaReport {
  const { id, device, problem, isFormatted, assignment } = facts;
  const synced = device?.disk === 'Inconsistent' ? device.syncedPercent : undefined;
  return {
    id,
    condition: conditionOf(facts),
    isPrimary: device?.isPrimary ?? false,
    syncedPercent: synced === undefined ? undefined : Math.floor(synced / 10) * 10,
    problem,
    diskBytes: facts.diskBytes,
    needsMark: needsMark(facts),
    standsAlone: device?.connection === 'standalone' && isAhead(facts),
    isFormatted: isFormatted || assignment.isBlock,
    withoutPeerMs: Math.floor(facts.withoutPeerMs / 10_000) * 10_000,
  };
}

function conditionOf(facts: CopyFacts): ReplicaReport['condition'] {
  const { id, device, sinceFailureMs } = facts;
  if (id === undefined) return 'Missing';
  if (!device) return sinceFailureMs < diskRetryMs ? 'Failed' : 'Starting';
  if (device.disk === 'Diskless') return 'Failed';
  if (device.disk === 'Inconsistent') return 'Incomplete';
  if (!isCurrent(facts)) return 'Unconfirmed';
  return isPaired(facts) ? 'Paired' : 'Unpaired';
}

function needsMark(facts: CopyFacts): boolean {
  const { device } = facts;
  if (!device || !isGood(facts)) return false;
  if (pairOf(facts).own?.order === 'force' && !isAhead(facts)) return device.connection === 'standalone';
  if (conditionOf(facts) !== 'Unpaired') return false;
  if (wantsPromotion(facts) || device.isFrozen) return true;
  // A connected peer that is not equal has lost its disk, or receives a resync.
  if (!isOnlyGood(facts)) return device.isPrimary || device.connection === 'connected';
  return device.connection !== 'connected' && !isAhead(facts);
}

/** Why no pod can use the volume on this node now, for its events. Undefined if it can. */
export function obstacleOf(facts: CopyFacts): string | undefined {
  const { assignment, device, problem } = facts;
  const { own, peer } = pairOf(facts);
  const { confirmedBy, phase } = assignment.record;
  const isOurs = isGood(facts) && isCurrent(facts) && facts.sincePeerPrimaryMs >= takeOverMs;
  if (isOurs && isWritable(facts) && phase === 'ready') return undefined;
  const other = peer?.node ?? 'the other node';
  const remedy = `Start ${other}. If it is lost for good, see 'trireme volume force --help'`;
  if (problem !== undefined) return problem;
  if (confirmedBy)
    return `the cluster was restored, and not all nodes with a copy have confirmed their state. ${remedy}`;
  if (phase === 'blank')
    return `the new copy has not reached that on ${other} yet, at TCP port ${assignment.record.port}`;
  if (!own) return 'this node has no copy of the volume';
  if (isOutdated(own)) return `the copy on this node is outdated. ${remedy}`;
  const condition = conditionOf(facts);
  if (condition === 'Failed') return 'the disk of the copy on this node has failed';
  if (condition === 'Incomplete') return `the copy on this node is incomplete until it has caught up with ${other}`;
  if (condition === 'Unconfirmed') return `the copy on ${other} may have newer data, and does not answer. ${remedy}`;
  if (device?.isPeerPrimary) return `the volume is in use on ${other}`;
  return `this node is taking over the volume from ${other}`;
}
