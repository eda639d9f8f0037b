/** A copy as a power cut leaves it: the data, and DRBD's metadata. */
export interface Disk {
  readonly id: number;
  sizeBytes: number;
  /** The size of the device, as last agreed with a peer. */
  agreedBytes: number;
  /** One bit for each write. */
  writes: bigint;
  state: 'Inconsistent' | 'Outdated' | 'Consistent';
  isPeerOutdated: boolean;
  /** It was in use when its device ended, so it may differ from a peer of the same generation. */
  isUnclean: boolean;
  /** DRBD's current UUID. 0 on a new disk. */
  generation: number;
  /** The generation since which the bitmap tracks changes, or 0. */
  base: number;
  /** The two generations before those. */
  history: readonly number[];
}

export function newDisk(id: number, sizeBytes: number): Disk {
  const metadata = { isPeerOutdated: false, isUnclean: false, generation: 0, base: 0, history: [] };
  return { id, sizeBytes, agreedBytes: 0, writes: 0n, state: 'Inconsistent', ...metadata };
}

export function setBase(disk: Disk, base: number): void {
  if (disk.base) disk.history = [disk.base, ...disk.history].slice(0, 2);
  disk.base = base;
}

interface Side {
  readonly store: Disk;
  readonly isPrimary: boolean;
  readonly hasCrashed: boolean;
}

/** The source of the resync when two disks meet. */
export function sourceOf<T extends Side>(a: T, b: T): T | 'equal' | 'refused' {
  const newer = newerOf(a, b);
  if (newer === 'unrelated') return 'refused';
  const [whole, other] = [a, b].filter(({ store }) => store.state !== 'Inconsistent');
  const source = whole && !other ? whole : newer;
  if (source === 'equal') return source;
  return source === 'split' || !whole || (source === a ? b : a).isPrimary ? 'refused' : source;
}

function newerOf<T extends Side>(a: T, b: T): T | 'equal' | 'split' | 'unrelated' {
  const find = (test: (own: Disk, peer: Disk) => boolean): T | undefined =>
    [a, b].find((side) => test(side.store, (side === a ? b : a).store));
  if (a.store.generation === b.store.generation) {
    const crashed = [a, b].find(({ hasCrashed }) => hasCrashed);
    const afterCrash = crashed && ([a, b].find(({ isPrimary }) => isPrimary) ?? crashed);
    return find((own, peer) => own.base !== 0 && peer.base === 0) ?? afterCrash ?? 'equal';
  }
  const newer = find((own, { generation }) => [0, own.base, ...own.history].includes(generation));
  const hasSameBase = a.store.base !== 0 && a.store.base === b.store.base;
  return newer ?? (hasSameBase || a.store.history.some((id) => b.store.history.includes(id)) ? 'split' : 'unrelated');
}
