import { fencingTimes } from '@trireme/rules/nodes';
import { isOutdated, type Replica, type ReplicaAssignment, type ReplicaOffer } from '@trireme/rules/volumes';

/** DRBD's names. 'Diskless' stands for 'Failed' too, and 'DUnknown' for the states of a moment. */
export type DiskState = 'Diskless' | 'Inconsistent' | 'Outdated' | 'Consistent' | 'UpToDate' | 'DUnknown';

/** A DRBD device, as the kernel shows it. */
export interface DeviceState {
  readonly connection: 'standalone' | 'connecting' | 'connected';
  readonly isPrimary: boolean;
  readonly isPeerPrimary: boolean;
  readonly disk: DiskState;
  readonly peerDisk: DiskState;
  /** The primary has lost its peer or its last good disk, and holds all requests. */
  readonly isFrozen: boolean;
  readonly syncedPercent?: number | undefined;
  readonly sizeBytes: number;
}

export interface Link {
  readonly address: string;
  readonly peerAddress: string;
  readonly secret: string;
}

/** What a node has of one volume. */
export interface LocalCopy {
  /** Absent if the node has no data. */
  readonly id?: number | undefined;
  /** The size of the file or logical volume. */
  readonly diskBytes: number;
  /** Absent while the device is down. */
  readonly device?: DeviceState | undefined;
  /** Of the last step 'connect'. This and the next two fields end with the device. */
  readonly link?: Link | undefined;
  /** The step 'confirm' has run: the disk had all writes at some time since it was attached. */
  readonly isConfirmed: boolean;
  /** The step 'format' has run. */
  readonly isFormatted: boolean;
  /** The paths at which the device is mounted. */
  readonly mounts: readonly string[];
}

export interface CopyFacts extends LocalCopy {
  readonly node: string;
  readonly offer: Pick<ReplicaOffer, 'address' | 'isEncrypted'>;
  /** The last that a server has sent. */
  readonly assignment: ReplicaAssignment;
  /** The cluster no longer names this node for the volume. */
  readonly isStray: boolean;
  /** A pod waits for the volume. */
  readonly isWanted: boolean;
  /** Since the peer may last have been a connected primary. */
  readonly sincePeerPrimaryMs: number;
  /** How long this copy has been equal to its connected peer. */
  readonly pairedMs: number;
  /** Since the peer was last connected, with a disk. */
  readonly withoutPeerMs: number;
  /** Since the disk has last failed. */
  readonly sinceFailureMs: number;
  readonly problem?: string | undefined;
}

/** DRBD asks a silent peer after the first time, and gives it up after the second. */
export const pingTimes = { intervalMs: 7000, timeoutMs: 3000 } as const;

/** By this time, a device has noticed that its connection is broken. */
export const noticeMs = pingTimes.intervalMs + pingTimes.timeoutMs + 1000;

/** By this time, a lost primary has frozen, and its node has killed the pods whose lease the volume extended. */
export const takeOverMs = noticeMs + fencingTimes.extendedKillMs;

/** A failed disk is tried again after this time: it may only have been full. */
export const diskRetryMs = 60_000;

/** The entries of the record for this node's data, and for the other copy. */
export function pairOf({ assignment, node, id, isStray }: CopyFacts): {
  own: Replica | undefined;
  peer: Replica | undefined;
} {
  const copies = isStray ? [] : assignment.record.copies;
  const own = copies.find((copy) => copy.node === node && copy.id === id);
  return { own, peer: own && copies.find((copy) => copy !== own) };
}

/** The record is trusted, and does not mark this copy. */
export function isGood(facts: CopyFacts): boolean {
  const { own } = pairOf(facts);
  return own !== undefined && !isOutdated(own) && !facts.assignment.record.confirmedBy;
}

export function isOnlyGood(facts: CopyFacts): boolean {
  const { peer } = pairOf(facts);
  return isGood(facts) && (!peer || isOutdated(peer));
}

export function isPaired({ device }: LocalCopy): boolean {
  return device?.connection === 'connected' && device.disk === 'UpToDate' && device.peerDisk === 'UpToDate';
}

/** DRBD knows that the peer is behind. It writes alone then without asking, also after a boot. */
export function isAhead({ device }: LocalCopy): boolean {
  return device?.disk === 'UpToDate' && (device.peerDisk === 'Outdated' || device.peerDisk === 'Inconsistent');
}

/** DRBD alone is no proof: it calls any whole disk UpToDate that meets a peer without a disk. */
export function isCurrent({ device, isConfirmed }: LocalCopy): boolean {
  return isConfirmed && device?.disk === 'UpToDate';
}

export function isWritable({ device }: LocalCopy): boolean {
  return device?.isPrimary === true && !device.isFrozen && [device.disk, device.peerDisk].includes('UpToDate');
}

export function wantsPromotion(facts: CopyFacts): boolean {
  return facts.isWanted && facts.device?.isPrimary === false && facts.sincePeerPrimaryMs >= takeOverMs;
}
