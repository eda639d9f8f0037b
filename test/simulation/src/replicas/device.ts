import type { DeviceState, DiskState, Link } from '@trireme/replication';
import type { Disk } from './disk.ts';

export interface Kernel {
  /** The last generation that any disk has got. */
  generations: number;
  happen(what: string): void;
}

export interface DeviceHost {
  readonly name: string;
  readonly address: string;
  device?: Device | undefined;
  /** The handler answers "outdated". */
  isGranted: boolean;
}

type State = Omit<DeviceState, 'sizeBytes'>;

/** One TCP connection. Each end believes in a broken one until it notices. */
export interface Session {
  readonly ends: readonly [Device, Device];
  isBroken: boolean;
}

interface Write {
  readonly bit: bigint;
  readonly acknowledge: () => void;
}

const isBehind = (disk: DiskState): boolean => disk === 'Inconsistent' || disk === 'Outdated';
const isUnfenced = ({ isPrimary, connection, peerDisk }: State): boolean =>
  isPrimary && connection !== 'connected' && !isBehind(peerDisk);
const lacksData = ({ isPrimary, disk, peerDisk }: State): boolean =>
  isPrimary && disk !== 'UpToDate' && peerDisk !== 'UpToDate';

/** A device of DRBD 8.4 with protocol C, `fencing resource-and-stonith` and `on-io-error detach`. */
export class Device {
  readonly machine: DeviceHost;
  readonly store: Disk;
  readonly #kernel: Kernel;
  state: State;
  link: Link | undefined;
  session: Session | undefined;
  hasCrashed: boolean;
  /** A frozen primary starts its new generation only when it goes on alone. */
  owesGeneration = false;
  /** The generation that its users have seen, which counts when the disk is gone. */
  exposed: number;
  /** A write that waits for the peer. */
  held: Write | undefined;
  /** The adapter's note, which ends with the device. */
  readonly note = { isConfirmed: false, isFormatted: false, mounts: [] as readonly string[] };

  constructor(kernel: Kernel, machine: DeviceHost, store: Disk) {
    this.#kernel = kernel;
    this.machine = machine;
    this.store = store;
    this.hasCrashed = store.isUnclean;
    this.exposed = store.generation;
    this.state = {
      connection: 'standalone',
      isPrimary: false,
      isPeerPrimary: false,
      isFrozen: false,
      disk: store.state === 'Consistent' && store.isPeerOutdated ? 'UpToDate' : store.state,
      peerDisk: store.isPeerOutdated ? 'Outdated' : 'DUnknown',
    };
  }

  get isPrimary(): boolean {
    return this.state.isPrimary;
  }

  get hasDisk(): boolean {
    return this.state.disk !== 'Diskless';
  }

  /** The other end, while packets reach it. */
  get peer(): Device | undefined {
    return this.session?.isBroken ? undefined : this.session?.ends.find((end) => end !== this);
  }

  /** The disk that answers reads. */
  get served(): Disk | undefined {
    if (!this.isPrimary || this.state.isFrozen) return undefined;
    return [this, this.peer].find((end) => end?.state.disk === 'UpToDate')?.store;
  }

  /** A write would neither succeed nor fail now. */
  get isBlocked(): boolean {
    return this.state.isFrozen || (this.session?.isBroken === true && this.state.peerDisk !== 'Diskless');
  }

  toString(): string {
    const { connection, isPrimary, disk, peerDisk, isFrozen } = this.state;
    const flags = `${isPrimary ? ' primary' : ''}${isFrozen ? ' frozen' : ''}`;
    return `${connection} ${disk}/${peerDisk}${flags} generation ${this.store.generation}/${this.store.base}`;
  }

  /** Changes the state, with all that the kernel derives from the change. */
  change(fields: Partial<State>): void {
    if (this.machine.device !== this) return;
    const [old, next] = [this.state, { ...this.state, ...fields }];
    if (next.connection === 'connected') {
      for (const side of ['disk', 'peerDisk'] as const)
        if (next[side] === 'Consistent' || next[side] === 'Outdated') next[side] = 'UpToDate';
    } else {
      next.isPeerPrimary = false;
      if (!isBehind(next.peerDisk)) next.peerDisk = 'DUnknown';
    }
    // The policy for fencing is a setting of the disk, and is lost with it.
    if (next.disk !== 'Diskless' && isUnfenced(next) && !isUnfenced(old)) next.isFrozen = true;
    // `on-no-data-accessible suspend-io`
    if (lacksData(next) && !lacksData(old)) next.isFrozen = true;
    this.state = next;
    if (this.hasDisk) this.#writeMetadata(old);
    this.#kernel.happen(`${this.machine.name} is ${this}`);
    const isNews = old.isPrimary !== next.isPrimary || (old.disk !== next.disk && !this.hasDisk);
    if (isNews) this.peer?.change({ isPeerPrimary: next.isPrimary, peerDisk: next.disk });
    if (!this.isBlocked) this.release();
  }

  #writeMetadata(old: State): void {
    const { disk, peerDisk, isPrimary, isPeerPrimary, isFrozen } = this.state;
    if (disk === 'UpToDate' && peerDisk === 'UpToDate') this.hasCrashed = false;
    this.store.state = disk === 'Inconsistent' || disk === 'Outdated' ? disk : 'Consistent';
    this.store.isPeerOutdated = isBehind(peerDisk);
    this.store.isUnclean = this.hasCrashed || isPrimary || (isPeerPrimary && peerDisk === 'Diskless');
    const hasLostPeer = peerDisk !== old.peerDisk && peerDisk !== 'UpToDate' && peerDisk !== 'Inconsistent';
    const wasUsingPeer = old.peerDisk !== 'Outdated' && old.peerDisk !== 'Diskless';
    if (!hasLostPeer || !wasUsingPeer || !(isPrimary || isPeerPrimary) || disk !== 'UpToDate' || this.store.base)
      return;
    if (isFrozen) this.owesGeneration = true;
    else this.newGeneration();
  }

  newGeneration(): void {
    this.owesGeneration = false;
    this.store.base = this.store.generation;
    this.store.generation = ++this.#kernel.generations;
    this.exposed = this.store.generation;
    if (this.peer?.hasDisk === false) this.peer.exposed = this.exposed;
  }

  write(write: Write): void {
    if (this.held || this.state.isFrozen || lacksData(this.state)) return;
    if (this.hasDisk) this.store.writes |= write.bit;
    this.held = write;
    if (!this.isBlocked) this.release();
  }

  /** Ends the held write. It succeeds if a disk has taken it, even a disk that was detached since. */
  release(): void {
    const { held, peer } = this;
    this.held = undefined;
    if (!held) return;
    if (peer?.hasDisk) peer.store.writes |= held.bit;
    if (peer?.hasDisk || this.store.writes & held.bit) held.acknowledge();
  }

  /** The handler has answered "outdated". */
  outdatePeer(): void {
    if (isUnfenced(this.state) && this.hasDisk) this.change({ peerDisk: 'Outdated', isFrozen: false });
  }

  promote(isForced: boolean): void {
    const { connection, disk, peerDisk, isPeerPrimary } = this.state;
    if (this.isPrimary) return;
    if (isPeerPrimary) throw new Error('the peer is primary');
    const isAlone = connection !== 'connected';
    const isGranted = this.machine.isGranted;
    const hasData = disk === 'UpToDate' || peerDisk === 'UpToDate';
    const usesForce = !hasData && isForced && this.hasDisk;
    if (!hasData && !usesForce && !(disk === 'Consistent' && isGranted)) throw new Error('no disk is UpToDate');
    if (isAlone && !isBehind(peerDisk)) {
      if (!isGranted && !isForced) throw new Error('the peer is not outdated');
      this.change({ peerDisk: 'Outdated', isFrozen: false });
    }
    const owner = this.hasDisk ? this : this.peer;
    const hasOneDisk = isAlone || peerDisk === 'Diskless' || !this.hasDisk;
    if (usesForce || (hasOneDisk && !owner?.store.base)) owner?.newGeneration();
    this.change({ isPrimary: true, disk: hasData ? disk : 'UpToDate' });
  }
}
