import { existsSync } from 'node:fs';
import { open, readdir, rm, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { mustRun, runCommand } from '@trireme/adapter-system';
import { mebibyte } from '@trireme/base';

/** The two block devices of a copy. DRBD's metadata has its own, so the data is a plain ext4 that grows in place. */
export interface BackingDisk {
  /** Replaces what an interrupted call has left. */
  create(sizeBytes: number): Promise<void>;
  /** False only if the data is certainly gone. */
  exists(): boolean;
  /** The devices exist during `work`, and afterwards for as long as DRBD holds them. */
  withDevices(work: (data: string, metadata: string) => Promise<void>): Promise<void>;
  grow(sizeBytes: number): Promise<void>;
  remove(): Promise<void>;
}

const metadataBytes = 128 * mebibyte;
const slow = { timeoutMs: 120_000 };

export function sparseFiles(directory: string): BackingDisk {
  const [data, metadata] = [join(directory, 'data.img'), join(directory, 'metadata.img')];
  const setSize = async (path: string, flags: 'w' | 'r+', sizeBytes: number): Promise<void> => {
    const file = await open(path, flags, 0o600);
    try {
      if ((await file.stat()).size < sizeBytes) await file.truncate(sizeBytes);
      await file.sync();
    } finally {
      await file.close();
    }
  };
  const withLoop = async (file: string, work: (device: string) => Promise<void>): Promise<void> => {
    const device = (await mustRun('losetup', ['--find', '--show', '--nooverlap', file])).trim();
    try {
      // Without the second page cache, writing back needs little memory. Some file systems refuse.
      await runCommand('losetup', ['--direct-io=on', device]);
      await work(device);
    } finally {
      // A loop device in use ends with its last user.
      await runCommand('losetup', ['--detach', device]);
    }
  };
  return {
    async create(sizeBytes) {
      await setSize(data, 'w', sizeBytes);
      await setSize(metadata, 'w', metadataBytes);
    },
    exists: () => existsSync(data),
    withDevices: (work) => withLoop(data, (first) => withLoop(metadata, (second) => work(first, second))),
    async grow(sizeBytes) {
      await setSize(data, 'r+', sizeBytes);
      const devices = await mustRun('losetup', ['--associated', data, '--output', 'NAME', '--noheadings']);
      for (const device of devices.match(/\S+/g) ?? []) await mustRun('losetup', ['--set-capacity', device]);
    },
    async remove() {
      for (const file of [data, metadata]) await rm(file, { force: true });
    },
  };
}

export function logicalVolumes(group: string, volume: string): BackingDisk {
  const [data, metadata] = [volume, `${volume}-metadata`];
  const sizes = async (): Promise<ReadonlyMap<string, number>> => {
    const lines = await mustRun('lvs', [...plainNumbers, '--options', 'lv_name,lv_size', '--', group], slow);
    return new Map([...lines.matchAll(/(\S+) +(\d+)/g)].map(([, name = '', size]) => [name, Number(size)]));
  };
  const activate = (name: string) => mustRun('lvchange', ['--activate', 'y', '--', `${group}/${name}`], slow);
  const add = (name: string, sizeBytes: number) =>
    mustRun('lvcreate', ['--yes', '--addtag', 'trireme', '--size', `${sizeBytes}b`, '--name', name, '--', group], slow);
  const remove = async (): Promise<void> => {
    const present = await sizes();
    for (const name of [data, metadata].filter((each) => present.has(each))) {
      await activate(name);
      // The next claim could be a raw device of another user.
      await mustRun('blkdiscard', ['--zeroout', '--force', `/dev/${group}/${name}`], { timeoutMs: 0 });
      await mustRun('lvremove', ['--yes', '--', `${group}/${name}`], slow);
    }
  };
  return {
    async create(sizeBytes) {
      await remove();
      await add(data, sizeBytes);
      await add(metadata, metadataBytes);
    },
    // The disk of the group can be unplugged.
    exists: () => true,
    async withDevices(work) {
      for (const name of [data, metadata]) if (!existsSync(`/dev/${group}/${name}`)) await activate(name);
      await work(`/dev/${group}/${data}`, `/dev/${group}/${metadata}`);
    },
    async grow(sizeBytes) {
      // LVM rounds sizes up, and refuses to extend by nothing.
      if (((await sizes()).get(data) ?? 0) < sizeBytes)
        await mustRun('lvextend', ['--size', `${sizeBytes}b`, '--', `${group}/${data}`], slow);
    },
    remove,
  };
}

const plainNumbers = ['--noheadings', '--nosuffix', '--units', 'b'];

/** The largest new copy. Sparse files count with the size that they can reach. */
export async function freeBytes(directory: string, group: string | undefined): Promise<number> {
  if (group !== undefined)
    return Number(await mustRun('vgs', [...plainNumbers, '--options', 'vg_free', '--', group])) - metadataBytes;
  const { bavail, bsize } = await statfs(directory);
  let free = bavail * bsize - metadataBytes;
  for (const name of await readdir(directory)) {
    const file = await stat(join(directory, name, 'data.img')).catch(() => undefined);
    if (file) free -= Math.max(0, file.size - file.blocks * 512);
  }
  return free;
}
