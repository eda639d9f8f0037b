import { type ChildProcess, spawn } from 'node:child_process';
import { chmod, mkdir, open, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';
import { ensureCgroup, isAlive, listProcesses, pause, readCgroupHierarchies } from '@trireme/adapter-node-os';
import { commandEnvironment } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { cniConfig, cniConfigName } from './cni-config.ts';
import { removeTornCniResults } from './cni-results.ts';
import { type ConfigAddition, readConfigAdditions } from './config-additions.ts';
import { checkAdditions, containerdConfig } from './containerd-config.ts';
import { detectHost, type HostFacts } from './detect-host.ts';
import { localSandboxImage } from './image/busybox-images.ts';
import type { NodePaths } from './node-paths.ts';
import { containerdOf } from './node-processes.ts';
import { releaseLostAddresses } from './pod-sandboxes.ts';
import { findMountNamespace, removeCniConfig, standardPaths } from './standard-paths.ts';

export interface NodeSetup {
  readonly paths: NodePaths;
  readonly host: HostFacts;
  readonly podCidr: string;
  /** Call `mountStandardPaths` first. Default false. */
  readonly hasStandardPaths?: boolean | undefined;
  /** False: another program writes the configuration of CNI. Default true. */
  readonly hasPodNetwork?: boolean | undefined;
  readonly additions?: readonly ConfigAddition[] | undefined;
  /** Default: the local image if the machine has a busybox to build it, else the official image. */
  readonly sandboxImage?: string | undefined;
  readonly mtu?: number | undefined;
  /** Closes exec, attach and port-forward connections without traffic after this time. 0: never. Default four hours. */
  readonly streamIdleTimeoutMs?: number | undefined;
}

/** Upstream's default. */
const defaultStreamIdleTimeoutMs = 4 * 3_600_000;

/** A command for the caller to start and supervise. */
export interface NodeCommand {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/** Creates the directories, configuration files and cgroup of a node, and starts nothing. Can be repeated. */
export async function prepareNode(setup: NodeSetup): Promise<void> {
  const { paths, host } = setup;
  if (host.containerdVersion === undefined || host.cniBin === undefined) {
    throw new CodedError('not-installed', `prepare node ${paths.node}: install containerd and the CNI plugins first`);
  }
  const { cniConf, cniBin } = setup.hasStandardPaths ? standardPaths : { ...paths, cniBin: host.cniBin };
  await prepareForAnyRuntime(setup);
  await linkIntoState(paths);
  const config = containerdConfig({
    version: host.containerdVersion,
    root: paths.containerdRoot,
    state: paths.containerdState,
    socket: paths.socket,
    sandboxImage: setup.sandboxImage ?? (host.busybox ? localSandboxImage : undefined),
    cniBin,
    cniConf,
    registryConfig: paths.registryConfig,
    restrictOomScoreAdj: host.restrictOomScoreAdj,
    selinux: host.selinux === 'enforcing',
    snapshotter: host.overlayfs ? 'overlayfs' : 'native',
    streamIdleTimeoutMs: setup.streamIdleTimeoutMs ?? defaultStreamIdleTimeoutMs,
    nriSocket: join(paths.state, 'nri', 'nri.sock'),
    handlers: host.handlers,
    additions: setup.additions,
  });
  await writePrivateFile(paths.containerdConfig, config);
  if (containerdOf(await listProcesses(), paths).length > 0) return;
  await releaseLostAddresses(paths);
  await removeTornCniResults(paths);
}

/** The state directory has one path on all nodes, which a chart such as Spegel's needs for these directories too. */
async function linkIntoState({ state, containerdRoot, registryConfig }: NodePaths): Promise<void> {
  const links = { content: join(containerdRoot, 'io.containerd.content.v1.content'), registries: registryConfig };
  for (const [name, target] of Object.entries(links)) {
    // A pod on an earlier release may have created a directory here.
    await rm(join(state, name), { recursive: true, force: true });
    await symlink(target, join(state, name));
  }
}

/** Throws 'bad-containerd-config' if the machine's containerd cannot have the additions in this directory. */
export async function checkConfigAdditions(directory: string): Promise<void> {
  checkAdditions((await detectHost()).containerdVersion ?? '', await readConfigAdditions(directory));
}

/** The part of `prepareNode` that a node with an existing runtime needs too: directories, cgroup and the network of pods. */
export async function prepareForAnyRuntime(setup: NodeSetup): Promise<void> {
  const { paths, podCidr, mtu, hasPodNetwork = true } = setup;
  const { containerdRoot, containerdLog, state, cniIpam, registryConfig } = paths;
  const { cniConf } = setup.hasStandardPaths ? standardPaths : paths;
  const directories = [containerdRoot, dirname(containerdLog), state, cniConf, cniIpam, registryConfig];
  for (const directory of directories) await mkdir(directory, { recursive: true, mode: 0o711 });
  // The CNI plugin creates files there that every user could read.
  await chmod(cniIpam, 0o700);
  await ensureCgroup(await readCgroupHierarchies(), paths.cgroupParent);
  if (!hasPodNetwork) return await removeCniConfig(paths, cniConf);
  const network = cniConfig({ network: paths.cniNetwork, podCidr, ipamDirectory: cniIpam, mtu });
  await writePrivateFile(join(cniConf, cniConfigName), network);
}

/** Only root can read these files. chmod is for files of older versions, which other users could read. */
async function writePrivateFile(path: string, text: string): Promise<void> {
  await writeFile(path, text, { mode: 0o600 });
  await chmod(path, 0o600);
}

/**
 * The command to run a program in the node's network namespace. It uses nsenter, because `ip netns exec` mounts another /sys
 * without the cgroups that containers need. nsenter replaces itself by the program, so both have the same pid.
 */
export function nodeCommand(paths: NodePaths, command: string, args: readonly string[]): NodeCommand {
  return { command: 'nsenter', args: [`--net=${paths.netnsPath}`, '--', command, ...args], env: commandEnvironment() };
}

/** The command to start containerd. It gets our proxy and certificate settings, because it pulls images itself. */
async function containerdCommand(paths: NodePaths): Promise<NodeCommand> {
  const { env, args, command } = nodeCommand(paths, 'containerd', ['--config', paths.containerdConfig]);
  const mounts = await findMountNamespace(paths);
  const passed = /^(https?_proxy|no_proxy|ssl_cert_(file|dir))$/i;
  const kept = Object.entries(process.env).filter(([name]) => passed.test(name));
  return {
    command,
    args: [...(mounts ? [`--mount=${mounts}`] : []), ...args],
    env: { ...env, ...Object.fromEntries(kept) },
  };
}

export interface StartedContainerd {
  readonly pid: number;
  /** Absent if containerd was already running. */
  readonly child?: ChildProcess | undefined;
}

/** Starts the node's containerd, if it is not running, and waits until it answers. It continues after this process. */
export async function startContainerd(paths: NodePaths, limitMs = 15_000): Promise<StartedContainerd> {
  const running = containerdOf(await listProcesses(), paths)[0];
  if (running) {
    await waitForContainerd(paths, running.pid, limitMs);
    return { pid: running.pid };
  }
  // A killed containerd leaves its socket.
  await rm(paths.socket, { force: true });
  const { command, args, env } = await containerdCommand(paths);
  const log = await open(paths.containerdLog, 'a');
  try {
    const child = spawn(command, args, { env, detached: true, stdio: ['ignore', log.fd, log.fd] });
    const failed = new Promise<never>((_, reject) => child.once('error', reject));
    child.unref();
    if (child.pid === undefined) return await failed;
    await waitForContainerd(paths, child.pid, limitMs);
    return { pid: child.pid, child };
  } finally {
    await log.close();
  }
}

/** Resolves when containerd accepts connections. Throws with the end of its log if it exits or the time is over. */
export async function waitForContainerd(paths: NodePaths, pid: number, limitMs = 15_000): Promise<void> {
  const deadline = performance.now() + limitMs;
  while (!(await accepts(paths.socket))) {
    const ended = !isAlive(pid);
    if (ended || performance.now() > deadline) {
      const log = await readFile(paths.containerdLog, 'utf8').catch(() => '');
      const why = ended ? 'it ended' : `it does not answer after ${limitMs} ms`;
      const lines = log.trim().split('\n').slice(-5).join('\n');
      throw new CodedError(
        'containerd-failed',
        `start containerd of node ${paths.node}: ${why}. Its log ends:\n${lines}`,
      );
    }
    await pause(10);
  }
}

function accepts(socketPath: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(socketPath);
    const answer = (yes: boolean): void => {
      socket.destroy();
      resolve(yes);
    };
    socket.once('connect', () => answer(true));
    socket.once('error', () => answer(false));
  });
}
