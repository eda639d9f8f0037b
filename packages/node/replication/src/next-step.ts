import { equalJson } from '@trireme/base';
import { hexHash, isOutdated } from '@trireme/rules/volumes';
import {
  type CopyFacts,
  type DeviceState,
  diskRetryMs,
  isAhead,
  isCurrent,
  isGood,
  isOnlyGood,
  isPaired,
  isWritable,
  type Link,
  noticeMs,
  pairOf,
  wantsPromotion,
} from './copy-facts.ts';

export type Step =
  /** Creates an empty disk. */
  | { readonly type: 'create'; readonly id: number }
  | { readonly type: 'connect'; readonly link: Link }
  /** `isAlone`: DRBD's question for the peer gets the answer "outdated". `isForced`: the disk need not be UpToDate. */
  | { readonly type: 'promote'; readonly isAlone: boolean; readonly isForced: boolean }
  /**
   * - 'attach', 'down': start and stop the device. 'remove' deletes its disk.
   * - 'disconnect': as if the link had failed, so that a primary freezes.
   * - 'skip-sync': declares two empty disks equal.
   * - 'confirm': sets `isConfirmed`.
   * - 'resume': tells a frozen primary that its peer is outdated.
   * - 'abort': disconnects and detaches a primary, sends SIGKILL to its pods, and only then thaws it. DRBD reports success for
   *   each held write that the disk has taken, and no pod may see that.
   * - 'format': creates a file system, unless there is one.
   * - 'grow-disk', 'grow-device': to the size in the assignment.
   */
  | {
      readonly type:
        | 'attach'
        | 'down'
        | 'remove'
        | 'disconnect'
        | 'skip-sync'
        | 'confirm'
        | 'resume'
        | 'abort'
        | 'demote'
        | 'format'
        | 'grow-disk'
        | 'grow-device';
    };

/** Undefined if there is nothing to do now. `mayWriteAlone`: the server's answer to the report of these very facts. */
export function nextStep(facts: CopyFacts, mayWriteAlone: boolean): Step | undefined {
  const { device } = facts;
  const { own } = pairOf(facts);
  if (!device) return own ? attach(facts) : replace(facts);
  if (mustAbort(facts, device)) return { type: 'abort' };
  if (!own || device.disk === 'Diskless') return facts.mounts.length === 0 ? { type: 'down' } : undefined;
  return (
    confirm(facts, device) ??
    changeRole(facts, device, mayWriteAlone) ??
    connect(facts, device) ??
    prepare(facts, device)
  );
}

function attach({ sinceFailureMs }: CopyFacts): Step | undefined {
  return sinceFailureMs >= diskRetryMs ? { type: 'attach' } : undefined;
}

/** Data is deleted only if a trusted record calls it retired, and created only by its order. */
function replace({ assignment, node, id, isStray }: CopyFacts): Step | undefined {
  const { copies, retired, confirmedBy } = assignment.record;
  if (isStray || (confirmedBy && copies.length > 0)) return undefined;
  const ordered = copies.find((copy) => copy.node === node && copy.order === 'create');
  if (id === undefined) return ordered && { type: 'create', id: ordered.id };
  const isSpare = ordered !== undefined || (copies.length !== 1 && !copies.some(isOutdated));
  return isSpare && retired.some((copy) => copy.node === node && copy.id === id) ? { type: 'remove' } : undefined;
}

/** This primary has lost the vote or its data, or a person has chosen another copy. */
function mustAbort(facts: CopyFacts, device: DeviceState): boolean {
  const { own } = pairOf(facts);
  const hasLost = !facts.assignment.record.confirmedBy && !facts.isStray && (!own || isOutdated(own));
  const isAlone = device.isPrimary && device.connection !== 'connected';
  if (device.disk === 'Diskless') return device.isFrozen || (isAlone && device.connection === 'connecting');
  // No server can ever mark the peer of a stray copy.
  return isAlone && (hasLost || (facts.isStray && device.isFrozen));
}

function confirm(facts: CopyFacts, { connection, isPeerPrimary }: DeviceState): Step | undefined {
  // A primary can have hung up in the handshake, or missed the end of the resync. It then acknowledges writes that this copy lacks.
  const isEqual = isPaired(facts) && (!isPeerPrimary || facts.pairedMs >= noticeMs);
  // A disk that was put back from a snapshot can believe that it is ahead.
  const isProven = isEqual || (isAhead(facts) && (connection === 'connected' || isOnlyGood(facts)));
  return isProven && !facts.isConfirmed ? { type: 'confirm' } : undefined;
}

function changeRole(facts: CopyFacts, device: DeviceState, mayWriteAlone: boolean): Step | undefined {
  // A device can freeze during its demotion. DRBD asks no secondary for the mark, so only a promotion thaws that.
  if (device.isFrozen && device.isPrimary) return mayWriteAlone ? { type: 'resume' } : undefined;
  if (device.isPrimary) {
    const isNeeded = facts.mounts.length > 0 || (facts.isWanted && isGood(facts));
    return isNeeded ? undefined : { type: 'demote' };
  }
  if (!isGood(facts) || device.isPeerPrimary) return undefined;
  const isForced = pairOf(facts).own?.order === 'force' && device.disk !== 'Inconsistent';
  // A promotion also makes DRBD note the mark on the disk, so that this copy can start alone after a boot.
  const mustNoteMark = device.connection !== 'connected' && !isAhead(facts);
  if (mayWriteAlone && (wantsPromotion(facts) || mustNoteMark)) return { type: 'promote', isAlone: true, isForced };
  return wantsPromotion(facts) && isPaired(facts) ? { type: 'promote', isAlone: false, isForced: false } : undefined;
}

function connect(facts: CopyFacts, device: DeviceState): Step | undefined {
  const link = wantedLink(facts, device);
  if (device.connection === 'standalone') return link && { type: 'connect', link };
  return link && equalJson(link, facts.link) ? undefined : { type: 'disconnect' };
}

function wantedLink(facts: CopyFacts, device: DeviceState): Link | undefined {
  const { assignment, offer, isWanted } = facts;
  const { own, peer } = pairOf(facts);
  if (!own || !peer || own.order || peer.order || assignment.peer?.isEncrypted !== offer.isEncrypted) return undefined;
  // The pod has moved here, but its former node has lost the cluster and does not give the volume up.
  const takesOver = isWanted && !device.isPrimary && !assignment.peer.isReady && isGood(facts) && isCurrent(facts);
  if (takesOver && (device.isPeerPrimary || device.connection !== 'connected')) return undefined;
  // A retired copy has another secret.
  const secret = hexHash(`${assignment.secret}/${Math.max(own.id, peer.id)}`).slice(0, 48);
  return { address: offer.address, peerAddress: assignment.peer.address, secret };
}

function prepare(facts: CopyFacts, device: DeviceState): Step | undefined {
  const { record, sizeBytes, isBlock } = facts.assignment;
  const isFirst = record.copies[0]?.node === facts.node;
  const areEmpty =
    device.connection === 'connected' && device.disk === 'Inconsistent' && device.peerDisk === 'Inconsistent';
  if (record.phase === 'blank') return isFirst && areEmpty && isGood(facts) ? { type: 'skip-sync' } : undefined;
  if (record.phase === 'unformatted' && isGood(facts) && isWritable(facts) && !isBlock && !facts.isFormatted)
    return { type: 'format' };
  if (facts.diskBytes < sizeBytes) return { type: 'grow-disk' };
  return device.sizeBytes < sizeBytes && device.isPrimary && isPaired(facts) ? { type: 'grow-device' } : undefined;
}
