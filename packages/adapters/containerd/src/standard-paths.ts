import { copyFile, lstat, mkdir, open, readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { bindShared, isMountPoint, isSameFile, listProcesses, unmountBelow } from '@trireme/adapter-node-os';
import { mustRun } from '@trireme/adapter-system';
import { getOwn, messageOf, setOwn } from '@trireme/base';
import { cniConfigName } from './cni-config.ts';
import type { NodePaths } from './node-paths.ts';
import { isRuntimeProcess } from './node-processes.ts';
import { changeNodeRecord, readNodeRecord } from './node-record.ts';

/** The plugins that the built-in network and most others expect on a node. */
const basicPlugins = ['bandwidth', 'bridge', 'host-local', 'loopback', 'portmap'];

/** Where manifests expect the files of a node. The data stays below the node's own directories, which are mounted here. */
export const standardPaths = {
  kubelet: '/var/lib/kubelet',
  cniConf: '/etc/cni/net.d',
  cniBin: '/opt/cni/bin',
  /** Has containerd.sock. /run/containerd belongs to the machine's own containerd. */
  state: '/run/trireme-node',
  logs: '/var/log',
} as const;

/** 'machine': the node takes the machine's directories. 'namespace': it has a mount namespace, in which it hides them. */
export type PathScope = 'machine' | 'namespace';

export interface StandardSetup {
  readonly paths: NodePaths;
  readonly scope: PathScope;
  /** A network plugin replaces the built-in network. */
  readonly hasPlugin: boolean;
  /** Has the directories `pods` and `containers`. */
  readonly logDirectory: string;
}

type Bind = readonly [source: string, target: string];

function machineBinds({ kubelet, state }: NodePaths): readonly Bind[] {
  return [
    [kubelet, standardPaths.kubelet],
    [state, standardPaths.state],
  ];
}

/** Where flannel, Calico, Cilium and CNI's own plugins keep the state of a node. */
const pluginDirectories = ['/run/flannel', '/run/calico', '/var/lib/calico', '/run/cilium', '/var/lib/cni/networks'];

function bindsOf({ paths, scope, hasPlugin, logDirectory }: StandardSetup): readonly Bind[] {
  if (scope === 'machine') return machineBinds(paths);
  const logs = logDirectory === standardPaths.logs ? [] : ['pods', 'containers'];
  return [
    ...machineBinds(paths),
    [paths.cniConf, standardPaths.cniConf],
    [paths.cniBin, standardPaths.cniBin],
    ...(hasPlugin ? pluginDirectories : []).map((path): Bind => [join(paths.state, 'plugins', path), path]),
    ...logs.map((name): Bind => [join(logDirectory, name), join(standardPaths.logs, name)]),
  ];
}

/** Creates the mount points. Returns why the node cannot have the standard paths, if it cannot. */
export async function prepareStandardPaths(setup: StandardSetup): Promise<string | undefined> {
  const { paths, scope } = setup;
  const link = await lstat(standardPaths.kubelet).catch(() => undefined);
  if (link?.isSymbolicLink()) return `${standardPaths.kubelet} is a symbolic link`;
  if (scope === 'machine' && !(await isSameFile(paths.kubelet, standardPaths.kubelet))) {
    // Without links: the directory of a node that was deleted while it was mounted here.
    if (link?.nlink === 0) for (const [, target] of machineBinds(paths)) await unmountBelow(target);
    if (await isMountPoint(standardPaths.kubelet))
      return `another node or a disk is mounted at ${standardPaths.kubelet}`;
    const file = await firstFile(standardPaths.kubelet);
    if (file) return `${standardPaths.kubelet} has files of another kubelet, such as ${file}`;
  }
  const targets = [...bindsOf(setup).map(([, target]) => target), standardPaths.cniConf, standardPaths.cniBin];
  try {
    for (const target of targets) await mkdir(target, { recursive: true });
  } catch (error) {
    return messageOf(error);
  }
  return undefined;
}

async function firstFile(directory: string): Promise<string | undefined> {
  for (const entry of await readdir(directory, { withFileTypes: true }).catch(() => [])) {
    const path = join(directory, entry.name);
    const found = entry.isDirectory() ? await firstFile(path) : path;
    if (found) return found;
  }
  return undefined;
}

/** The file in the standard directory that the runtime would use instead of the built-in network's: it takes the first by name. */
export async function earlierCniConfig(directory: string = standardPaths.cniConf): Promise<string | undefined> {
  const names = await readdir(directory).catch(() => []);
  const first = names.sort().find((name) => /\.(conf|conflist|json)$/.test(name) && name < cniConfigName);
  return first && join(directory, first);
}

/** Call it after `prepareStandardPaths`. `cniPlugins`: the directory with the machine's plugins. Can be repeated. */
export async function mountStandardPaths(setup: StandardSetup, cniPlugins: string | undefined): Promise<void> {
  const { paths, scope } = setup;
  // Before the mounts, which may hide the machine's plugins.
  if (cniPlugins) await copyCniPlugins(paths, cniPlugins, scope === 'machine' ? standardPaths.cniBin : paths.cniBin);
  for (const [source, target] of bindsOf(setup)) {
    await mkdir(source, { recursive: true, mode: target.startsWith(standardPaths.logs) ? 0o755 : 0o711 });
    // A new namespace has copies of the machine's mounts, which the kubelet would take for its own.
    if (!(await isSameFile(source, target))) await unmountBelow(target);
    await bindShared(source, target);
  }
  // Volumes with mountPropagation need a shared mount. Those of a namespace still do not reach the machine.
  if (scope === 'namespace') await mustRun('mount', ['--make-rshared', '/']);
}

/** Frees the machine's standard paths, as far as this node has them. A namespace ends with its last process. */
export async function releaseStandardPaths(paths: NodePaths): Promise<void> {
  for (const [source, target] of machineBinds(paths))
    if ((await isSameFile(source, target)) && (await isMountPoint(target))) await unmountBelow(target);
  await removeCniConfig(paths, standardPaths.cniConf);
  await removeCniPlugins(paths, standardPaths.cniBin);
}

/** Removes the configuration of the built-in network, unless it is another node's. */
export async function removeCniConfig({ cniIpam }: NodePaths, directory: string): Promise<void> {
  const file = join(directory, cniConfigName);
  if ((await readFile(file, 'utf8').catch(() => '')).includes(JSON.stringify(cniIpam))) await rm(file);
}

/** The file of the node's mount namespace, if its containerd or one of its containers runs in one. */
export async function findMountNamespace({ kubelet }: Pick<NodePaths, 'kubelet'>): Promise<string | undefined> {
  for (const { pid } of (await listProcesses()).filter(isRuntimeProcess))
    if (await isSameFile(kubelet, `/proc/${pid}/root${standardPaths.kubelet}`)) return `/proc/${pid}/ns/mnt`;
  return undefined;
}

/**
 * Copies the machine's basic CNI plugins to `directory`, and keeps these copies current. It never replaces another program's file.
 * They are not links, because installers in pods cannot follow those.
 */
async function copyCniPlugins(paths: NodePaths, source: string, directory: string): Promise<void> {
  await mkdir(directory, { recursive: true });
  const cniPlugins = { ...readNodeRecord(paths).cniPlugins };
  for (const name of basicPlugins) {
    const [from, to] = [join(source, name), join(directory, name)];
    const stamp = await stampOf(to);
    if ((await stampOf(from)) === undefined) continue;
    if (
      stamp !== undefined &&
      (stamp !== getOwn(cniPlugins, name) || (await readFile(from)).equals(await readFile(to)))
    )
      continue;
    await copyFile(from, `${to}.new`);
    await using copy = await open(`${to}.new`);
    await copy.sync();
    await rename(`${to}.new`, to);
    setOwn(cniPlugins, name, (await stampOf(to)) ?? '');
  }
  changeNodeRecord(paths, { cniPlugins });
}

/** Removes the node's copies that no other program has replaced. */
async function removeCniPlugins(paths: NodePaths, directory: string): Promise<void> {
  for (const [name, stamp] of Object.entries(readNodeRecord(paths).cniPlugins ?? {}))
    if ((await stampOf(join(directory, name))) === stamp) await rm(join(directory, name));
}

async function stampOf(file: string): Promise<string | undefined> {
  const info = await stat(file, { bigint: true }).catch(() => undefined);
  return info && `${info.ino}:${info.size}:${info.mtimeNs}`;
}
