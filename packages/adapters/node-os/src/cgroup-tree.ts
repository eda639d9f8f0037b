import { access, mkdir, readdir, readFile, rmdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pause, signalAll } from './processes.ts';

/** v2 has one hierarchy. v1 has one for each controller; hybrid mode counts as v1. */
export type CgroupMode = 'v1' | 'v2' | 'none';

export interface CgroupHierarchies {
  readonly mode: CgroupMode;
  /** The mount points of the hierarchies. */
  readonly mounts: readonly { readonly path: string; readonly controllers: readonly string[] }[];
}

/** Parses the text of /proc/self/mounts. */
export function parseCgroupMounts(mounts: string): CgroupHierarchies {
  const entries = mounts.split('\n').map((line) => line.split(' '));
  const v1 = entries.flatMap(([, path, type, options]) =>
    path !== undefined && type === 'cgroup' ? [{ path, controllers: (options ?? '').split(',') }] : [],
  );
  const v2 = entries.flatMap(([, path, type]) =>
    path !== undefined && type === 'cgroup2' ? [{ path, controllers: [] }] : [],
  );
  // In hybrid mode the v2 hierarchy has no controllers, but runc also creates groups there.
  if (v1.length > 0) return { mode: 'v1', mounts: [...v1, ...v2] };
  return { mode: v2.length > 0 ? 'v2' : 'none', mounts: v2.slice(0, 1) };
}

export async function readCgroupHierarchies(): Promise<CgroupHierarchies> {
  return parseCgroupMounts(await readFile('/proc/self/mounts', 'utf8').catch(() => ''));
}

const usedControllers = ['cpu', 'cpuset', 'memory', 'pids', 'io'];

/** Creates the group and its parents in every hierarchy, and enables controllers for groups below it. Can be repeated. */
export async function ensureCgroup(hierarchies: CgroupHierarchies, group: string): Promise<void> {
  for (const { path, controllers } of hierarchies.mounts) {
    let current = path;
    for (const part of group.split('/').filter((name) => name !== '')) {
      if (hierarchies.mode === 'v2') await enableControllers(current);
      const parent = current;
      current = join(current, part);
      await mkdir(current, { recursive: true });
      if (controllers.includes('cpuset')) await inheritCpuset(parent, current);
    }
    if (hierarchies.mode === 'v2') await enableControllers(current);
  }
}

async function enableControllers(group: string): Promise<void> {
  const there = (await readFile(join(group, 'cgroup.controllers'), 'utf8').catch(() => '')).trim().split(/\s+/);
  for (const controller of usedControllers.filter((name) => there.includes(name))) {
    // Fails for a group with processes. Groups below it then lack this controller, and its limits have no effect.
    await writeFile(join(group, 'cgroup.subtree_control'), `+${controller}`).catch(() => undefined);
  }
}

/** A new cpuset group has no CPUs, and processes cannot run in it until it gets some. */
async function inheritCpuset(parent: string, child: string): Promise<void> {
  for (const file of ['cpuset.cpus', 'cpuset.mems']) {
    if ((await readFile(join(child, file), 'utf8')).trim() !== '') continue;
    await writeFile(join(child, file), await readFile(join(parent, file), 'utf8'));
  }
}

/** The processes in the group and all groups below it, in every hierarchy. */
export async function cgroupProcesses(hierarchies: CgroupHierarchies, group: string): Promise<readonly number[]> {
  const pids = new Set<number>();
  for (const { path } of hierarchies.mounts) {
    for (const directory of await treeOf(join(path, group))) {
      const text = await readFile(join(directory, 'cgroup.procs'), 'utf8').catch(() => '');
      for (const pid of text.split('\n').filter((line) => line !== '')) pids.add(Number(pid));
    }
  }
  pids.delete(0);
  return [...pids];
}

/** Kills the processes in the group and all groups below it. Returns their number. */
export async function killCgroup(hierarchies: CgroupHierarchies, group: string): Promise<number> {
  const pids = await cgroupProcesses(hierarchies, group);
  signalAll(pids, 'SIGKILL');
  // On version 1, a frozen process dies only when it thaws.
  const freezer = hierarchies.mode === 'v1' && pids.length > 0 ? freezerOf(hierarchies) : undefined;
  if (freezer)
    for (const directory of await treeOf(join(freezer.mount, group)))
      await thawCgroup(hierarchies, directory.slice(freezer.mount.length));
  return pids.length;
}

const freezers = {
  v1: { file: 'freezer.state', frozen: 'FROZEN', thawed: 'THAWED', stateFile: 'freezer.state', frozenState: 'FROZEN' },
  v2: { file: 'cgroup.freeze', frozen: '1', thawed: '0', stateFile: 'cgroup.events', frozenState: 'frozen 1' },
} as const;

/** The hierarchy that can freeze groups, with its files and their values. */
export function freezerOf({ mode, mounts }: CgroupHierarchies) {
  const mount = mounts.find(({ controllers }) => mode === 'v2' || controllers.includes('freezer'));
  return mount && { mount: mount.path, ...(mode === 'v2' ? freezers.v2 : freezers.v1) };
}

/** Does nothing for a group that is missing or not frozen. */
export async function thawCgroup(hierarchies: CgroupHierarchies, group: string): Promise<void> {
  const freezer = freezerOf(hierarchies);
  if (freezer) await writeFile(join(freezer.mount, group, freezer.file), freezer.thawed).catch(() => undefined);
}

/** Kills the processes of the group, and removes the group, all groups below it, and parents that are empty then. */
export async function removeCgroup(hierarchies: CgroupHierarchies, group: string): Promise<void> {
  for (let attempt = 0; attempt < 50; attempt++) {
    await killCgroup(hierarchies, group);
    const left = await Promise.all(hierarchies.mounts.map(({ path }) => removeTree(join(path, group))));
    if (!left.includes(true)) break;
    await pause(20);
  }
  for (const { path } of hierarchies.mounts) {
    for (let parent = dirname(join(path, group)); parent.startsWith(`${path}/`); parent = dirname(parent)) {
      // Fails while another node has groups there.
      await rmdir(parent).catch(() => undefined);
    }
  }
}

/** Returns true if the directory still exists. */
async function removeTree(directory: string): Promise<boolean> {
  for (const each of (await treeOf(directory)).toReversed()) await rmdir(each).catch(() => undefined);
  return access(directory).then(
    () => true,
    () => false,
  );
}

/** The directory and all directories below it, parents first. Empty if it does not exist. */
async function treeOf(directory: string): Promise<readonly string[]> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => undefined);
  if (!entries) return [];
  const below = entries.filter((entry) => entry.isDirectory()).map(({ name }) => treeOf(join(directory, name)));
  return [directory, ...(await Promise.all(below)).flat()];
}
