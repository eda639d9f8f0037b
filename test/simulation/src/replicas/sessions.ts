/** How two devices of DRBD meet, resync and part. */
import type { Device, Session } from './device.ts';
import { setBase, sourceOf } from './disk.ts';
import { checkOverwrite } from './truth.ts';
import type { World } from './world.ts';

/** Connects the devices that name each other. Call it each second. */
export function connectDevices(world: World): void {
  const waiting = world.machines.flatMap(({ device, troubles }) =>
    device?.state.connection === 'connecting' && !troubles.link ? [device] : [],
  );
  const calls = (a: Device, b: Device): boolean =>
    a.link?.peerAddress === b.machine.address && a.link.secret === b.link?.secret && !a.session;
  for (const a of waiting)
    for (const b of waiting) if (calls(a, b) && calls(b, a) && world.random.chance(0.3)) meet(world, a, b);
}

function meet(world: World, a: Device, b: Device): void {
  const source = a.hasDisk && b.hasDisk ? sourceOf(a, b) : 'equal';
  if (source === 'refused' || refuses(a, b) || refuses(b, a)) {
    world.note('refused handshakes');
    for (const end of [a, b]) end.change({ connection: 'standalone' });
    return;
  }
  const session: Session = { ends: [a, b], isBroken: false };
  const [first, second] = source === b || (source === 'equal' && b.isPrimary) ? [b, a] : [a, b];
  const join = (own: Device, { state }: Device): void => {
    own.session = session;
    own.owesGeneration = false;
    own.change({ connection: 'connected', isFrozen: false, isPeerPrimary: state.isPrimary, peerDisk: state.disk });
  };
  if (source === 'equal' && first.owesGeneration && first.hasDisk && second.state.disk === 'Consistent') {
    // A frozen primary sends no write again to a peer that has restarted. It acknowledges the write and hangs up.
    world.note('handshakes that a frozen primary ended');
    first.release();
    first.newGeneration();
    join(second, first);
    breakSession(world, session, world.random.chance(0.8));
    return;
  }
  if (source !== 'equal') {
    checkOverwrite(world, second.store, 'a resync');
    second.change({ disk: 'Inconsistent' });
  }
  join(second, first);
  join(first, second);
  agreeOnSize(first);
  if (source !== 'equal') resync(world, session, first, second);
}

function refuses(own: Device, peer: Device): boolean {
  if (own.isPrimary && peer.isPrimary) return true;
  const isWhole = ({ hasDisk, state }: Device): boolean => hasDisk && state.disk !== 'Inconsistent';
  if (isWhole(own)) return peer.hasDisk && peer.store.sizeBytes < own.store.agreedBytes;
  return own.isPrimary && !(isWhole(peer) && own.exposed === peer.store.generation);
}

export function agreeOnSize({ store, hasDisk, peer }: Device): void {
  if (!hasDisk || !peer?.hasDisk) return;
  store.agreedBytes = Math.min(store.sizeBytes, peer.store.sizeBytes);
  peer.store.agreedBytes = store.agreedBytes;
}

/** The target can finish while the source never learns of it. */
function resync(world: World, session: Session, source: Device, target: Device): void {
  world.note('resyncs');
  setBase(source.store, ++world.generations);
  target.store.generation = source.store.base;
  const later = (delayMs: number, action: () => void) =>
    world.loop.after(delayMs, () => !session.isBroken && source.hasDisk && target.hasDisk && action());
  later(world.between(50, world.random.pick([500, 15_000])), () => {
    const { writes, generation, base, history } = source.store;
    Object.assign(target.store, { writes, generation, base, history });
    setBase(target.store, 0);
    target.exposed = generation;
    target.change({ disk: 'UpToDate' });
    later(20, () => {
      setBase(source.store, 0);
      source.change({ peerDisk: 'UpToDate' });
    });
  });
}

/** `isClosed`: the ends get a packet that says so. Otherwise each waits for the answer to its next ping. */
export function breakSession(world: World, session: Session | undefined, isClosed = false): void {
  if (!session || session.isBroken) return;
  session.isBroken = true;
  for (const end of session.ends)
    world.loop.after(isClosed ? world.between(1, 50) : world.between(3000, 10_000), () => {
      if (end.session !== session) return;
      end.session = undefined;
      end.change({ connection: 'connecting' });
    });
}

/** `disconnect --force`. The packet that tells the peer can be lost. */
export function disconnect(world: World, device: Device): void {
  breakSession(world, device.session, world.random.chance(0.9));
  device.session = undefined;
  device.change({ connection: 'standalone' });
}

/** `down` of a connected device: a primary lets its peer go only as outdated. */
export function leave(world: World, device: Device): void {
  device.change({ isPrimary: false });
  const { peer } = device;
  const isOutdated = peer?.isPrimary && device.state.disk === 'UpToDate';
  // A primary without a disk does not let its peer go at all.
  if (isOutdated && !peer.hasDisk) return;
  disconnect(world, device);
  if (!isOutdated) return;
  device.change({ disk: 'Outdated' });
  peer.session = undefined;
  peer.change({ connection: 'connecting', peerDisk: 'Outdated' });
}
