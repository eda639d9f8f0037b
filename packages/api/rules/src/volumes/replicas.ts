/** The record of a replicated volume: where its copies are, and which are outdated. See docs/internals/adr/018-replicated-volumes.md. */
import { withAnnotations } from '@trireme/api-machinery';
import { isJsonObject } from '@trireme/base';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';

/** The provisioner of the class `replicated`, the CSI driver of its volumes, and a label of each of them. */
export const replicatedDriver = 'replicated.trireme.dev';

/** On a replicated volume: its `Replicas`, as JSON. */
export const replicasAnnotation = 'trireme.dev/replicas';

/** Each volume has one of these TCP ports on both of its nodes. */
export const replicaPorts = { first: 17_000, last: 17_999 } as const;

export interface Replicas {
  /** Also the number of the DRBD device. */
  readonly port: number;
  /** Grows with each decision. A node's report counts only for the serial that the node knew before it looked at its copy. */
  readonly serial: number;
  /** A recent revision of the store, or 0 at first. A restore or recovery leaps far beyond it. */
  readonly revision: number;
  /** 'blank': no copy has data yet. Pods can use the volume when it is 'ready'. */
  readonly phase: 'blank' | 'unformatted' | 'ready';
  /** Two, or one while no node can take another. At least one is not outdated. None after the volume was released. */
  readonly copies: readonly Replica[];
  /** Replaced copies. Their nodes delete them once the volume has two good copies. */
  readonly retired: readonly Replica[];
  /** Present while the record may be older than the truth, as after a restore: the nodes that know no newer record. */
  readonly confirmedBy?: readonly string[] | undefined;
  /** A person wants the copy of one node on another. */
  readonly move?: { readonly from: string; readonly to: string } | undefined;
}

export interface Replica {
  readonly node: string;
  /** Tells this copy from earlier ones on its node. */
  readonly id: number;
  /** The mark: since this time the other copy may have written alone. */
  readonly outdatedSinceMs?: number | undefined;
  /**
   * - 'create': the node has yet to create the copy. Without this order, it never does.
   * - 'leave': the copy is replaced as soon as the other has disconnected from it.
   * - 'force': a person has declared it the good copy.
   */
  readonly order?: 'create' | 'leave' | 'force' | undefined;
  /** The last report of its node, which may have died since. */
  readonly state?: ReplicaState | undefined;
}

/**
 * - 'Paired': equal to the other copy, and connected to it.
 * - 'Unpaired': without an equal copy now. It has missed no write, unless it is outdated.
 * - 'Unconfirmed': whole, but it has not met the other copy since it was started, so it may have missed writes.
 * - 'Incomplete': new, or in the middle of a resync.
 */
export const replicaConditions = [
  'Missing',
  'Failed',
  'Starting',
  'Incomplete',
  'Unconfirmed',
  'Unpaired',
  'Paired',
] as const;

export interface ReplicaState {
  readonly condition: (typeof replicaConditions)[number];
  /** The volume is in use on this node. */
  readonly isPrimary: boolean;
  /** While the copy receives a resync, in steps of ten. */
  readonly syncedPercent?: number | undefined;
  /** Can exceed the capacity of the volume, if a restore has forgotten its growth. */
  readonly diskBytes?: number | undefined;
  /** The error of the node's last step. */
  readonly problem?: string | undefined;
}

export function isReplicated({ spec }: PersistentVolume): boolean {
  return spec.csi?.driver === replicatedDriver;
}

/** Undefined for other volumes, and if the record is absent or damaged. */
export function replicasOf(volume: PersistentVolume): Replicas | undefined {
  if (!isReplicated(volume)) return undefined;
  try {
    const record: unknown = JSON.parse(volume.metadata.annotations?.[replicasAnnotation] ?? '');
    return isReplicas(record) ? record : undefined;
  } catch {
    return undefined;
  }
}

export function withReplicas(volume: PersistentVolume, record: Replicas): PersistentVolume {
  return withAnnotations(volume, { [replicasAnnotation]: JSON.stringify(record) });
}

export function isReplicas(value: unknown): value is Replicas {
  if (!isJsonObject(value)) return false;
  const { port, serial, revision, phase, copies, retired, confirmedBy = [] } = value;
  const isCopy = (copy: unknown): boolean =>
    isJsonObject(copy) && typeof copy.node === 'string' && Number.isSafeInteger(copy.id);
  return (
    [port, serial, revision].every(Number.isSafeInteger) &&
    Number(port) >= replicaPorts.first &&
    Number(port) <= replicaPorts.last &&
    (phase === 'blank' || phase === 'unformatted' || phase === 'ready') &&
    [copies, retired].every((list) => Array.isArray(list) && list.every(isCopy)) &&
    Array.isArray(confirmedBy)
  );
}

export function isOutdated({ outdatedSinceMs }: Replica): boolean {
  return outdatedSinceMs !== undefined;
}

/** The nodes whose copies are not outdated, that in use first. */
export function nodesWithGoodCopy(volume: PersistentVolume): readonly string[] {
  return (replicasOf(volume)?.copies ?? [])
    .filter((copy) => !isOutdated(copy))
    .toSorted((a, b) => Number(b.state?.isPrimary ?? false) - Number(a.state?.isPrimary ?? false))
    .map(({ node }) => node);
}

/** It follows the clock, so that the decisions of a restored cluster rank above those that the restore has lost. */
export function nextSerial({ serial }: Pick<Replicas, 'serial'>, nowMs: number): number {
  return Math.max(serial + 1, Math.floor(nowMs));
}

/** Makes one of the copies or retired copies the only one. Writes that only the others have are lost. */
export function withForcedCopy(record: Replicas, forced: Replica, nowMs: number): Replicas {
  const { port, revision, phase, copies, retired } = record;
  return {
    port,
    revision,
    phase,
    serial: nextSerial(record, nowMs),
    copies: [{ node: forced.node, id: forced.id, order: 'force' }],
    retired: [...retired, ...copies].filter(({ node, id }) => node !== forced.node || id !== forced.id),
  };
}
