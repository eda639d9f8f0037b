import { readdir, readFile, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  cgroupProcesses,
  listProcesses,
  readCgroupHierarchies,
  removeCgroup,
  removeDirectory,
  signalAll,
  unmountBelow,
  waitForEnd,
  withDescendants,
} from '@trireme/adapter-node-os';
import { messageOf } from '@trireme/base';
import { removeCniResults } from './cni-results.ts';
import type { NodePaths } from './node-paths.ts';
import { containerdOf, shimsOf } from './node-processes.ts';
import { sandboxIds } from './pod-sandboxes.ts';
import { releaseStandardPaths } from './standard-paths.ts';

/** Stops the node's containerd. Its containers keep running. */
export async function stopContainerd(paths: NodePaths, graceMs = 5000): Promise<void> {
  const pids = containerdOf(await listProcesses(), paths).map(({ pid }) => pid);
  signalAll(pids, 'SIGTERM');
  if (await waitForEnd(pids, graceMs)) return;
  signalAll(pids, 'SIGKILL');
  await waitForEnd(pids, graceMs);
}

/**
 * Stops all processes of a node, and removes its mounts, cgroups and state. `purge` also removes its root directory with images,
 * logs and configuration. The network plan removes its network. A failed step does not stop the others; errors are thrown at
 * the end. Can be repeated.
 */
export async function removeNode(paths: NodePaths, options: { readonly purge?: boolean } = {}): Promise<void> {
  const sandboxes = await sandboxIds(paths);
  const steps = [
    () => stopContainerd(paths),
    () => killContainers(paths),
    () => removeShimSockets(paths),
    () => releaseStandardPaths(paths),
    () => unmountBelow(paths.state),
    () => unmountBelow(paths.root),
    async () => removeCgroup(await readCgroupHierarchies(), paths.cgroupParent),
    () => removeDirectory(paths.state),
    // Fails while another node of the cluster has a directory there.
    () => rmdir(dirname(paths.state)).catch(() => undefined),
    () => removeCniResults(paths, sandboxes),
    () => (options.purge ? removeDirectory(paths.root) : undefined),
  ];
  const failures: unknown[] = [];
  for (const step of steps) {
    try {
      await step();
    } catch (error) {
      failures.push(error);
    }
  }
  if (failures.length > 0) throw new AggregateError(failures, `remove node ${paths.node}: ${messageOf(failures[0])}`);
}

/** Kills the shims with their descendants, and all processes in the node's cgroups. */
async function killContainers(paths: NodePaths): Promise<void> {
  const all = await listProcesses();
  const shims = shimsOf(all, paths).map(({ pid }) => pid);
  const inGroups = await cgroupProcesses(await readCgroupHierarchies(), paths.cgroupParent);
  const doomed = [...new Set([...withDescendants(all, shims), ...inGroups])];
  signalAll(doomed, 'SIGKILL');
  await waitForEnd(doomed, 5000);
}

/** A killed shim leaves its socket in a directory that all nodes share. */
async function removeShimSockets(paths: NodePaths): Promise<void> {
  for (const path of await shimSockets(paths)) await rm(path, { force: true });
}

/** The sockets of the node's shims, from the bundles of their containers. */
export async function shimSockets(paths: NodePaths): Promise<readonly string[]> {
  const tasks = join(paths.containerdState, 'io.containerd.runtime.v2.task', 'k8s.io');
  const sockets: string[] = [];
  for (const id of await readdir(tasks).catch(() => [])) {
    // containerd 1.x writes only the address, and 2.x a JSON object with the address.
    for (const file of ['address', 'bootstrap.json']) {
      const text = await readFile(join(tasks, id, file), 'utf8').catch(() => '');
      const path = /unix:\/\/([^\s"]+)/.exec(text)?.[1] ?? '';
      if (dirname(path) === '/run/containerd/s') sockets.push(path);
    }
  }
  return [...new Set(sockets)];
}
