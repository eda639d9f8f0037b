/** The checks. They read the simulated disks and processes, and no report of the product. */
import { isOutdated, replicaSizeBytes } from '@trireme/rules/volumes';
import type { Disk } from './disk.ts';
import type { Machine, World } from './world.ts';

export function hasAllWrites({ acknowledged }: World, disk: Disk | undefined): boolean {
  return disk !== undefined && disk.state !== 'Inconsistent' && (disk.writes & acknowledged) === acknowledged;
}

export function checkOverwrite(world: World, disk: Disk | undefined, cause: string): void {
  const holders = world.machines.filter((machine) => hasAllWrites(world, machine.disk));
  if (world.acknowledged !== 0n && holders.length === 1 && holders[0]?.disk === disk)
    world.fail('last-copy-stays', `${cause} destroys the last copy with all writes, on ${holders[0]?.name}`);
}

/** A restored order to create a copy looks new, if the node that knew better has lost its disk with the last writes. */
export function excuseForgottenWrites(world: World, { name }: Machine): void {
  const { store, machines } = world;
  if (!world.counts.restore || !world.wiped.has(name) || world.acknowledged === 0n) return;
  if (machines.some(({ disk }) => hasAllWrites(world, disk))) return;
  world.note('losses that no disk and no record knows of', `${store}`);
  world.acknowledged = 0n;
}

export function checkServed(world: World): void {
  if (world.store.record.copies.every(isOutdated)) world.fail('one-good-copy', `record ${world.store}`);
  const writers = world.machines.filter(({ device, pod }) => pod?.process && device?.served && !device.isBlocked);
  if (writers.length > 1) world.fail('one-writer', `${writers.map(({ name }) => name).join(' and ')} accept writes`);
  for (const { name, device } of writers)
    if (!hasAllWrites(world, device?.served))
      world.fail('writes-stay', `${name} serves a copy that lacks an acknowledged write`);
}

export function checkMount(world: World, machine: Machine): void {
  const other = world.machines.find((each) => each !== machine && each.pod?.process);
  if (!other) return;
  const checker = other.device?.served && !other.device.isBlocked ? 'one-writer' : 'one-pod';
  world.fail(checker, `${machine.name} mounts the volume while the pod on ${other.name} may run`);
}

/** The pod writes to two good copies of the full size, and the record says so. */
export function isHealthy(world: World): boolean {
  const { record, volume } = world.store;
  const isEqual = (node: string): boolean => {
    const { device } = world.machines.find(({ name }) => name === node) ?? {};
    if (!device?.peer || !device.note.isConfirmed || device.state.peerDisk !== 'UpToDate') return false;
    return hasAllWrites(world, device.store) && device.store.agreedBytes >= replicaSizeBytes(volume.spec.capacity);
  };
  const good = record.copies.filter((copy) => !isOutdated(copy) && !copy.order && copy.state?.condition === 'Paired');
  const isWriting = world.loop.monotonic() - world.wroteAtMs < 2000;
  return isWriting && !record.confirmedBy && good.length === 2 && good.every(({ node }) => isEqual(node));
}

export function describeWorld({ store, machines, pod }: World): string {
  const copies = machines.flatMap(({ name, disk, device }) => (disk ? `${name} ${device ?? 'down'}` : []));
  return `record ${store} | ${copies.join(' | ')} | pod on ${pod.machine?.name ?? 'no node'}`;
}
