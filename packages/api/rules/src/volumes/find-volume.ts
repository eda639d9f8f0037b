import {
  compareQuantities,
  matchesNodeSelector,
  type Quantity,
  selectorOf,
  tryParseQuantity,
  zeroQuantity,
} from '@trireme/api-machinery';
import type { Node, PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { isReplicated, nodesWithGoodCopy } from './replicas.ts';
import { isReservedFor } from './reserve-volume.ts';
import { storageClassName } from './storage-class-name.ts';

export interface VolumeSearch {
  /** Finds only volumes that this node can use. */
  readonly node?: Node | undefined;
  /** The names of volumes that are taken, for example by other claims of the same pod. */
  readonly taken?: ReadonlySet<string> | undefined;
  /** Finds only a volume that is reserved for the claim already. */
  readonly onlyReserved?: boolean | undefined;
}

/**
 * Chooses the volume to bind to a claim. A volume that is reserved for the claim comes first. Otherwise the fewest sufficient
 * access modes decide, then the smallest sufficient size, then the name.
 */
export function findVolume(
  claim: PersistentVolumeClaim,
  volumes: readonly PersistentVolume[],
  { node, taken, onlyReserved = false }: VolumeSearch = {},
): PersistentVolume | undefined {
  const usable = volumes.filter((volume) => !taken?.has(volume.metadata.name) && suits(volume, claim));
  const reserved = usable.find((volume) => isReservedFor(volume, claim));
  if (reserved) return isUsableOn(reserved, node) ? reserved : undefined;
  if (onlyReserved) return undefined;
  const selector = claim.spec.selector && selectorOf(claim.spec.selector);
  return usable
    .filter(
      (volume) =>
        !volume.spec.claimRef &&
        volume.status?.phase === 'Available' &&
        (storageClassName(volume) ?? '') === (storageClassName(claim) ?? '') &&
        (selector?.matches(volume.metadata.labels) ?? true) &&
        isUsableOn(volume, node),
    )
    .sort(byFit)[0];
}

/** True if the volume's node affinity allows the node. Without a node, every volume is usable. */
export function isUsableOn(volume: PersistentVolume, node: Node | undefined): boolean {
  if (node && isReplicated(volume)) return nodesWithGoodCopy(volume).includes(node.metadata.name);
  const required = volume.spec.nodeAffinity?.required;
  return !node || !required || matchesNodeSelector(required, node);
}

/** Why a volume cannot be bound to a claim that names it, in upstream's words. Undefined if it can. */
export function volumeMismatch(volume: PersistentVolume, claim: PersistentVolumeClaim): string | undefined {
  if (volume.metadata.deletionTimestamp) return `the volume is marked for deletion "${volume.metadata.name}"`;
  if (!isLargeEnough(volume, claim)) return 'requested PV is too small';
  if ((storageClassName(volume) ?? '') !== (storageClassName(claim) ?? '')) return 'storageClassName does not match';
  if (!hasSameAttributesClass(volume, claim)) return 'volumeAttributesClassName does not match';
  if (!hasSameMode(volume, claim)) return 'incompatible volumeMode';
  return hasAccessModes(volume, claim) ? undefined : 'incompatible accessMode';
}

export function hasSameMode(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  return (volume.spec.volumeMode ?? 'Filesystem') === (claim.spec.volumeMode ?? 'Filesystem');
}

function suits(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  return (
    !volume.metadata.deletionTimestamp &&
    hasSameMode(volume, claim) &&
    hasSameAttributesClass(volume, claim) &&
    hasAccessModes(volume, claim) &&
    isLargeEnough(volume, claim)
  );
}

function hasSameAttributesClass(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  return (volume.spec.volumeAttributesClassName ?? '') === (claim.spec.volumeAttributesClassName ?? '');
}

function hasAccessModes({ spec }: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  return (claim.spec.accessModes ?? []).every((mode) => spec.accessModes?.includes(mode));
}

function isLargeEnough(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  return compareQuantities(sizeOf(volume), storageOf(claim.spec.resources?.requests)) >= 0;
}

function byFit(a: PersistentVolume, b: PersistentVolume): number {
  return (
    (a.spec.accessModes?.length ?? 0) - (b.spec.accessModes?.length ?? 0) ||
    compareQuantities(sizeOf(a), sizeOf(b)) ||
    (a.metadata.name < b.metadata.name ? -1 : 1)
  );
}

function sizeOf({ spec }: PersistentVolume): Quantity {
  return storageOf(spec.capacity);
}

/** The storage in a list of requests or capacities; zero if it is absent or invalid. */
export function storageOf(amounts: { readonly [name: string]: string } | undefined): Quantity {
  return tryParseQuantity(amounts?.storage ?? '0') ?? zeroQuantity;
}
