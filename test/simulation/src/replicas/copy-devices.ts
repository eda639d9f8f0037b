import { invariant } from '@trireme/base';
import { sleep, type Time } from '@trireme/ports';
import type { Step } from '@trireme/replication';
import type { CopyDevices } from '@trireme/replication/host';
import { Device } from './device.ts';
import { newDisk } from './disk.ts';
import { volumeName } from './object-store.ts';
import { agreeOnSize, disconnect } from './sessions.ts';
import { checkMount, checkOverwrite, excuseForgottenWrites } from './truth.ts';
import type { Machine, World } from './world.ts';

const noNote = { isConfirmed: false, isFormatted: false, mounts: [] };

/** Gives the model the commands that `DrbdDevices` gives the kernel. The agent can end between any two of them. */
export class ModelDevices implements CopyDevices {
  readonly #world: World;
  readonly #machine: Machine;
  readonly #time: Time;

  constructor(world: World, machine: Machine, time: Time) {
    this.#world = world;
    this.#machine = machine;
    this.#time = time;
    machine.isGranted = false;
  }

  saved() {
    const { saved } = this.#machine;
    return new Map(saved ? [[volumeName, saved]] : []);
  }

  save(_: string, assignment: Machine['saved']): void {
    this.#machine.saved = assignment;
  }

  observe() {
    const { disk, device } = this.#machine;
    const { isConfirmed, isFormatted, mounts } = device?.note ?? noNote;
    const state = device && { sizeBytes: device.store.agreedBytes, ...device.state };
    const diskBytes = disk?.sizeBytes ?? 0;
    return { id: disk?.id, diskBytes, device: state, link: device?.link, isConfirmed, isFormatted, mounts };
  }

  async perform(_: string, step: Step): Promise<void> {
    const machine = this.#machine;
    const { device } = machine;
    this.#world.happen(`${machine.name} step ${step.type}`);
    const grants = step.type === 'resume' || (step.type === 'promote' && step.isAlone);
    if (grants) machine.isGranted = true;
    try {
      if (step.type !== 'confirm') await this.#command();
      if (device && step.type !== 'grow-disk') await this.#changeDevice(device, step);
      else this.#changeDisk(step);
      await this.#command();
    } finally {
      if (grants) machine.isGranted = false;
    }
  }

  async mount(_: string, path: string): Promise<void> {
    const { device } = this.#machine;
    if (!device) throw new Error('the device has stopped');
    const { mounts } = device.note;
    if (mounts.includes(path)) return;
    device.note.mounts = [...mounts, path];
    try {
      await this.#command();
      await this.#access(device);
    } catch (error) {
      device.note.mounts = mounts;
      throw error;
    }
    checkMount(this.#world, this.#machine);
  }

  async unmount(_: string, path: string): Promise<void> {
    const { device } = this.#machine;
    if (!device?.note.mounts.includes(path)) return;
    await this.#command();
    while (device.isBlocked) await sleep(this.#time, 1000);
    device.note.mounts = device.note.mounts.filter((each) => each !== path);
  }

  async growFileSystem(): Promise<void> {}

  async #command(): Promise<void> {
    const { random, between } = this.#world;
    const isTroubled = this.#machine.troubles.steps > 0;
    await sleep(this.#time, between(5, isTroubled ? 6000 : 200));
    if (isTroubled && random.chance(0.3)) throw new Error('the command has failed');
  }

  /** A program that uses a frozen device waits without a limit. */
  async #access(device: Device): Promise<void> {
    while (device.isBlocked) await sleep(this.#time, 1000);
    if (!device.served) throw new Error('input/output error');
  }

  #changeDisk(step: Step): void {
    const machine = this.#machine;
    const { disk, saved, troubles } = machine;
    invariant(saved !== undefined, 'the volume has no assignment');
    if (troubles.disk) throw new Error('input/output error');
    if (step.type === 'create' || step.type === 'remove') {
      checkOverwrite(this.#world, disk, `the step ${step.type}`);
      if (step.type === 'create') excuseForgottenWrites(this.#world, machine);
      machine.disk = step.type === 'create' ? newDisk(step.id, saved.sizeBytes) : undefined;
    } else if (disk && step.type === 'attach') machine.device = new Device(this.#world, machine, disk);
    else if (disk && step.type === 'grow-disk') disk.sizeBytes = Math.max(disk.sizeBytes, saved.sizeBytes);
    else this.#world.fail('valid-steps', `${step.type} without a device`);
  }

  async #changeDevice(device: Device, step: Step): Promise<void> {
    const [world, machine] = [this.#world, this.#machine];
    switch (step.type) {
      case 'connect':
        device.link = step.link;
        return device.change({ connection: 'connecting' });
      case 'disconnect':
        return disconnect(world, device);
      case 'skip-sync':
        return skipSync(device);
      case 'confirm':
        device.note.isConfirmed = true;
        return;
      case 'promote':
        // A connected device asks its peer.
        while (device.session?.isBroken) await sleep(this.#time, 500);
        return device.promote(step.isForced);
      case 'demote':
        return demote(device);
      case 'down':
        disconnect(world, device);
        await this.#command();
        demote(device);
        machine.device = undefined;
        return;
      case 'resume':
        return device.outdatePeer();
      case 'abort':
        disconnect(world, device);
        await this.#command();
        device.change({ disk: 'Diskless' });
        await this.#command();
        if (machine.pod) machine.pod.process = undefined;
        return device.change({ isFrozen: false });
      case 'format':
        await this.#access(device);
        device.note.isFormatted = true;
        return;
      case 'grow-device':
        return agreeOnSize(device);
      default:
        return world.fail('valid-steps', `${step.type} with a device`);
    }
  }
}

function demote(device: Device): void {
  if (device.isPrimary && device.note.mounts.length > 0) throw new Error('the device is in use');
  device.change({ isPrimary: false });
}

function skipSync(device: Device): void {
  if (!device.session || !device.hasDisk || device.store.generation !== 0) throw new Error('the disk is not new');
  device.newGeneration();
  for (const end of [device, device.peer]) {
    if (!end?.hasDisk) continue;
    end.store.generation = device.exposed;
    end.exposed = device.exposed;
    end.change({ disk: 'UpToDate', peerDisk: 'UpToDate' });
  }
}
