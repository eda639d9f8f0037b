import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { KeyedMutex } from '@trireme/async';
import { invariant } from '@trireme/base';
import type { LocalCopy } from '../copy-facts.ts';
import type { CopyDevices } from '../host/ports.ts';
import type { Step } from '../next-step.ts';
import { type BackingDisk, logicalVolumes, sparseFiles } from './backing-disks.ts';
import {
  type CopyNote,
  type DeviceNote,
  readCopyNotes,
  readDeviceNotes,
  removeDeviceNote,
  writeCopyNote,
  writeDeviceNote,
} from './copy-notes.ts';
import { abort, attach, connect, disconnect, drbdmeta, drbdsetup, resume, withGrant } from './drbd-commands.ts';
import { grantFileOf, installHandler, resourceOf } from './drbd-host.ts';
import { devicePathOf, format, growFileSystem, mountDevice, mountFileSystem, unmount } from './file-system.ts';
import type { PortLink } from './port-filter.ts';
import { readDevice } from './proc-drbd.ts';

export interface DrbdOptions {
  /** It exists, and has a directory for each copy. */
  readonly directory: string;
  /** The LVM volume group for new copies. Absent: sparse files. */
  readonly group: string | undefined;
  /** Closes the ports of replication to all but the peers of these links. */
  readonly filterPorts: (links: () => readonly PortLink[]) => Promise<void>;
}

export class DrbdDevices implements CopyDevices {
  readonly #options: DrbdOptions;
  readonly #copies: Map<string, CopyNote>;
  readonly #devices = new Map(readDeviceNotes().map((note) => [note.volume, note]));
  readonly #attaching = new KeyedMutex();
  readonly #mounting = new KeyedMutex();

  constructor(options: DrbdOptions) {
    this.#options = options;
    this.#copies = readCopyNotes(options.directory);
    // An earlier agent may have ended in the middle of a step.
    for (const { minor } of this.#devices.values()) rmSync(grantFileOf(minor), { force: true });
  }

  /** Call it again and again: another program can delete the rules. */
  keepPortsClosed(): Promise<void> {
    return this.#options.filterPorts(() =>
      [...this.#devices.values()].flatMap(({ link, minor }) => (link ? [{ ...link, port: minor }] : [])),
    );
  }

  saved() {
    return new Map([...this.#copies].map(([volume, { assignment }]) => [volume, assignment]));
  }

  save(volume: string, assignment: CopyNote['assignment'] | undefined): void {
    const directory = join(this.#options.directory, volume);
    if (assignment) this.#noteCopy(volume, { ...this.#copies.get(volume), version: 1, assignment });
    // Data without a note is not ours to delete.
    else if (this.#copies.delete(volume) && !sparseFiles(directory).exists())
      rmSync(directory, { recursive: true, force: true });
  }

  observe(volume: string): LocalCopy {
    const [disk, note] = [this.#copies.get(volume)?.disk, this.#devices.get(volume)];
    const device = note && readDevice(note.minor);
    const { link, isConfirmed = false, isFormatted = false, mounts = [] }: Partial<DeviceNote> = (device && note) ?? {};
    const id = disk && this.#diskOf(volume, disk.group).exists() ? disk.id : undefined;
    return { id, diskBytes: disk?.sizeBytes ?? 0, device, link, isConfirmed, isFormatted, mounts };
  }

  async perform(volume: string, step: Step): Promise<void> {
    const { assignment, disk } = this.#copyOf(volume);
    const [minor, link] = [assignment.record.port, this.#devices.get(volume)?.link];
    switch (step.type) {
      case 'create':
        return this.#create(volume, step.id);
      case 'attach':
        // After a restore, two volumes can have one port.
        return this.#attaching.run(String(minor), () => this.#attach(volume));
      case 'down':
        return this.#down(volume, minor);
      case 'remove':
        this.#noteDisk(volume, disk && { ...disk, isWiped: true });
        await this.#diskOf(volume, disk?.group).remove();
        return this.#noteDisk(volume, undefined);
      case 'connect':
        this.#noteDevice(volume, { link: step.link });
        await this.keepPortsClosed();
        return connect(minor, step.link);
      case 'disconnect':
        return disconnect(minor, link);
      case 'skip-sync':
        return drbdsetup('new-current-uuid', minor, '--clear-bitmap');
      case 'confirm':
        return this.#noteDevice(volume, { isConfirmed: true });
      case 'promote': {
        const promote = () => drbdsetup('primary', minor, ...(step.isForced ? ['--force'] : []));
        return step.isAlone ? withGrant(minor, promote) : promote();
      }
      case 'demote':
        return drbdsetup('secondary', minor);
      case 'resume':
        return resume(minor, link);
      case 'abort':
        return abort(minor, link, this.observe(volume).mounts);
      case 'format':
        await format(devicePathOf(minor));
        return this.#noteDevice(volume, { isFormatted: true });
      case 'grow-disk':
        await this.#diskOf(volume, disk?.group).grow(assignment.sizeBytes);
        return this.#noteDisk(volume, disk && { ...disk, sizeBytes: assignment.sizeBytes });
      case 'grow-device':
        return drbdsetup('resize', minor, '--assume-clean');
    }
  }

  mount(volume: string, path: string, options: readonly string[]): Promise<void> {
    return this.#mounting.run(volume, async () => {
      const { record, isBlock } = this.#copyOf(volume).assignment;
      const { mounts } = this.observe(volume);
      const others = mounts.filter((each) => each !== path);
      const device = devicePathOf(record.port);
      this.#noteDevice(volume, { mounts: [...others, path] });
      try {
        await (isBlock ? mountDevice(device, path) : mountFileSystem(device, path, options, others.length === 0));
      } catch (error) {
        this.#noteDevice(volume, { mounts });
        throw error;
      }
    });
  }

  unmount(volume: string, path: string): Promise<void> {
    return this.#mounting.run(volume, async () => {
      await unmount(path);
      const mounts = this.#devices.get(volume)?.mounts.filter((each) => each !== path);
      if (mounts) this.#noteDevice(volume, { mounts });
    });
  }

  async growFileSystem(volume: string): Promise<void> {
    const { record, isBlock } = this.#copyOf(volume).assignment;
    if (!isBlock) await growFileSystem(devicePathOf(record.port));
  }

  async #create(volume: string, id: number): Promise<void> {
    const { record, sizeBytes } = this.#copyOf(volume).assignment;
    const { group } = this.#options;
    const disk = this.#diskOf(volume, group);
    this.#noteDisk(volume, undefined);
    await disk.create(sizeBytes);
    await disk.withDevices((_, metadata) => drbdmeta(record.port, metadata, 'create-md'));
    this.#noteDisk(volume, { id, sizeBytes, group });
  }

  async #attach(volume: string): Promise<void> {
    const { assignment, disk } = this.#copyOf(volume);
    const minor = assignment.record.port;
    if (disk?.isWiped) throw new Error('the deletion of this copy has begun');
    if (readDevice(minor)) throw new Error(`another volume or program has ${devicePathOf(minor)}`);
    installHandler(this.#options.directory);
    for (const [other, note] of this.#devices) if (note.minor === minor) this.#devices.delete(other);
    const note = { volume, minor, isConfirmed: false, isFormatted: false, mounts: [] };
    writeDeviceNote(note);
    this.#devices.set(volume, note);
    try {
      await this.#diskOf(volume, disk?.group).withDevices((data, metadata) =>
        attach(minor, data, metadata, assignment.rebuildBytesPerSecond),
      );
    } catch (error) {
      await this.#down(volume, minor).catch(() => undefined);
      throw error;
    }
  }

  async #down(volume: string, minor: number): Promise<void> {
    await disconnect(minor, this.#devices.get(volume)?.link);
    await drbdsetup('down', resourceOf(minor));
    removeDeviceNote(minor);
    this.#devices.delete(volume);
  }

  #diskOf(volume: string, group: string | undefined): BackingDisk {
    return group === undefined ? sparseFiles(join(this.#options.directory, volume)) : logicalVolumes(group, volume);
  }

  #copyOf(volume: string): CopyNote {
    const note = this.#copies.get(volume);
    invariant(note !== undefined, `the volume ${volume} has no assignment`);
    return note;
  }

  #noteCopy(volume: string, note: CopyNote): void {
    writeCopyNote(this.#options.directory, volume, note);
    this.#copies.set(volume, note);
  }

  #noteDisk(volume: string, disk: CopyNote['disk']): void {
    this.#noteCopy(volume, { ...this.#copyOf(volume), disk });
  }

  #noteDevice(volume: string, fields: Partial<DeviceNote>): void {
    const former = this.#devices.get(volume);
    if (!former) throw new Error('the device of the volume has stopped');
    writeDeviceNote({ ...former, ...fields });
    this.#devices.set(volume, { ...former, ...fields });
  }
}
