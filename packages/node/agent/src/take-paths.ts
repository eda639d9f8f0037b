import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  changeNodeRecord,
  earlierCniConfig,
  findMountNamespace,
  type HostFacts,
  mountStandardPaths,
  type NodePaths,
  type PathChoice,
  prepareStandardPaths,
  readNodeRecord,
  releaseStandardPaths,
  type StandardSetup,
  standardPaths,
} from '@trireme/adapter-containerd';
import { cgroupProcesses, readCgroupHierarchies } from '@trireme/adapter-node-os';
import { thisProgram, waitForLock } from '@trireme/adapter-supervisor';
import { commandEnvironment } from '@trireme/adapter-system';
import { CodedError, invariant } from '@trireme/base';
import type { Logger } from '@trireme/ports';
import { type AgentOptions, mountNamespaceVariable } from './agent-options.ts';
import { choosePaths } from './choose-paths.ts';

type Options = Pick<AgentOptions, 'nodePaths' | 'logDir' | 'podNetwork' | 'containerRuntimeEndpoint'>;

/** The directories of the kubelet, as it and its pods see them. */
export interface KubeletPaths {
  readonly choice: PathChoice;
  readonly rootDirectory: string;
  readonly logDirectory: string;
}

export function ownPaths(paths: NodePaths, { logDir }: Options): KubeletPaths {
  return { choice: 'own', rootDirectory: paths.kubelet, logDirectory: join(logDir, 'pods') };
}

/**
 * For a node that shares its machine: replaces this process by the same command in the node's mount namespace, and does not
 * return then. Containers outlive the agent, so it joins their namespace if they have one.
 */
export async function enterMountNamespace(paths: NodePaths, options: Options): Promise<void> {
  if (process.env[mountNamespaceVariable] !== 'wanted') return;
  if ((await decide(setupOf(paths, options), options)).choice === 'own') return;
  const existing = await findMountNamespace(paths);
  const enter = existing ? ['nsenter', `--mount=${existing}`] : ['unshare', '--mount', '--propagation', 'slave'];
  const self = thisProgram();
  const command = [...enter, '--', self.node, ...self.args, ...process.argv.slice(2)];
  const env = { ...commandEnvironment(), ...process.env, [mountNamespaceVariable]: 'entered' };
  invariant(process.execve, 'real nodes run on Linux');
  process.execve('/usr/bin/env', ['env', ...command], env);
}

/** Gives the node the standard paths or its own, and records the choice for later starts. */
export async function takePaths(
  logger: Logger,
  paths: NodePaths,
  host: HostFacts,
  options: Options,
): Promise<KubeletPaths> {
  const setup = setupOf(paths, options);
  const { scope } = setup;
  const runDirectory = dirname(dirname(paths.state));
  mkdirSync(runDirectory, { recursive: true, mode: 0o711 });
  // Of two agents that start together, only one may find the machine's paths free.
  const lock = scope === 'machine' ? await waitForLock(join(runDirectory, 'node-paths.lock')) : undefined;
  try {
    const { choice, warning } = await decide(setup, options);
    if (warning) logger.log('warn', warning);
    if (choice === 'standard' && process.env[mountNamespaceVariable] === 'wanted')
      throw new CodedError('paths-changed', `choose the paths of ${paths.node}: the machine changed. Start it again`);
    if (choice === 'own' && readNodeRecord(paths).paths === 'standard') await releaseStandardPaths(paths);
    changeNodeRecord(paths, { paths: choice, runtimeSocket: options.containerRuntimeEndpoint });
    if (choice === 'own') return ownPaths(paths, options);
    await mountStandardPaths(setup, host.cniBin);
    const logs = scope === 'machine' ? options.logDir : standardPaths.logs;
    return { choice, rootDirectory: standardPaths.kubelet, logDirectory: join(logs, 'pods') };
  } finally {
    lock?.remove();
  }
}

function setupOf(paths: NodePaths, { logDir, podNetwork }: Options): StandardSetup {
  const scope = process.env[mountNamespaceVariable] ? 'namespace' : 'machine';
  return { paths, scope, hasPlugin: podNetwork === 'off', logDirectory: logDir };
}

async function decide(setup: StandardSetup, options: Options): Promise<ReturnType<typeof choosePaths>> {
  const { paths, scope, hasPlugin } = setup;
  const { nodePaths: asked, containerRuntimeEndpoint: endpoint } = options;
  const { paths: recorded, runtimeSocket } = readNodeRecord(paths);
  const hasContainers = (await cgroupProcesses(await readCgroupHierarchies(), paths.cgroupParent)).length > 0;
  // The new runtime would start each pod a second time, on the same volumes.
  if (hasContainers && recorded && endpoint !== runtimeSocket)
    throw new CodedError(
      'runtime-in-use',
      `change the container runtime of ${paths.node}: containers still run in ${runtimeSocket ?? 'its own containerd'}. Reboot the machine first`,
    );
  const neededBy = hasPlugin ? '--pod-network off' : endpoint && '--container-runtime-endpoint';
  const facts = { node: paths.node, neededBy, asked, recorded, hasContainers };
  const unhindered = choosePaths(facts);
  if (unhindered.choice === 'own') return unhindered;
  // Later, such a file is the work of a plugin that wraps the built-in network, such as Multus.
  const foreign = scope === 'machine' && recorded !== 'standard' && !hasPlugin ? await earlierCniConfig() : undefined;
  const obstacle = foreign ? `${foreign} configures another network` : await prepareStandardPaths(setup);
  return choosePaths({ ...facts, obstacle });
}
