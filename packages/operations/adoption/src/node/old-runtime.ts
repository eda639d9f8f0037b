import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, statfsSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { detectHost, type NodePaths, nodePaths, shimsOf, waitForContainerd } from '@trireme/adapter-containerd';
import { createCriRuntime } from '@trireme/adapter-cri';
import {
  createNodeFiles,
  listProcesses,
  signalAll,
  unmountBelow,
  waitForEnd,
  withDescendants,
} from '@trireme/adapter-node-os';
import { createProber } from '@trireme/adapter-probes';
import {
  commandEnvironment,
  createSystemTime,
  firstAddress,
  mustRun,
  namesIn,
  runCommand,
} from '@trireme/adapter-system';
import { createProgress } from '@trireme/adapter-terminal';
import { messageOf } from '@trireme/base';
import { suspendPods } from '@trireme/kubelet/host';
import { type ContainerRuntime, silentLogger } from '@trireme/ports';
import { type AdoptionRecord, refusal } from './record.ts';
import { until } from './until.ts';

const startMs = 60_000;

/** The paths on the disk are those of the later node. They do not depend on the name of the cluster. */
export function pathsOf({ nodeName, agentDir }: Pick<AdoptionRecord, 'nodeName' | 'agentDir'>): NodePaths {
  return nodePaths({ cluster: 'trireme-adopt', node: nodeName, home: agentDir, runtimeDirectory: '/run' });
}

/** Runs a containerd during `work`. It ends with this process, so that it never holds a directory against the real one. */
async function withContainerd(paths: NodePaths, command: readonly string[], work: () => Promise<void>): Promise<void> {
  const env = commandEnvironment();
  const PATH = command[0]?.startsWith('/') ? `${dirname(command[0])}:${env.PATH}` : env.PATH;
  const args = ['--pdeathsig', 'KILL', 'env', `PATH=${PATH}`, ...command, `--address=${paths.socket}`];
  const child = spawn('setpriv', args, { env, stdio: 'ignore' });
  await once(child, 'spawn');
  const ended = once(child, 'exit');
  try {
    await waitForContainerd(paths, child.pid ?? 0, startMs).catch(() => {
      throw refusal(`this command did not open ${paths.socket}: ${command.join(' ')}`);
    });
    await work();
  } finally {
    child.kill();
    await ended;
  }
}

async function withOldRuntime(
  record: AdoptionRecord,
  work: (runtime: ContainerRuntime) => Promise<void>,
): Promise<void> {
  const { socket, containerd } = record.old;
  const use = async (): Promise<void> => {
    const runtime = createCriRuntime({ socketPath: socket });
    try {
      await until(startMs, () => runtime.listPodSandboxes());
      await work(runtime);
    } finally {
      runtime.close();
    }
  };
  const paths = { ...pathsOf(record), socket };
  const answers = await waitForContainerd(paths, process.pid, 0).then(
    () => true,
    () => false,
  );
  await (answers || !containerd ? use() : withContainerd(paths, containerd, use));
}

/** Copies the images of containers, so that no pod waits for a pull, and all images that no registry has. */
export async function copyImages(record: AdoptionRecord): Promise<void> {
  const paths = pathsOf(record);
  for (const directory of [paths.state, paths.containerdRoot, paths.kubelet]) {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    // As an agent creates them: pods with a user namespace must pass through.
    chmodSync(directory, 0o711);
  }
  const config = `${paths.state}/config.toml`;
  writeFileSync(
    config,
    'version = 2\ndisabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]\n',
  );
  const command = [
    'containerd',
    `--config=${config}`,
    `--root=${paths.containerdRoot}`,
    `--state=${paths.containerdState}`,
  ];
  const snapshotter = (await detectHost()).overlayfs ? 'overlayfs' : 'native';
  const script =
    'a=$1 b=$2; shift 2; ctr -a "$a" -n k8s.io images export - "$@" | ctr -a "$b" -n k8s.io images import --snapshotter "$0" -';
  const copy = async (runtime: ContainerRuntime): Promise<void> => {
    const statuses = (await runtime.listContainers()).map(({ id }) =>
      runtime.containerStatus(id).catch(() => undefined),
    );
    const used = (await Promise.all(statuses)).map((status) => status?.imageRef);
    for (const { id, repoTags, repoDigests, sizeBytes } of await runtime.listImages()) {
      const [names, wasPulled] = [[...repoTags, ...repoDigests], repoDigests.length > 0];
      if (names.length === 0 || (wasPulled && ![id, ...names].some((name) => used.includes(name)))) continue;
      const { bavail, blocks, bsize } = statfsSync(paths.containerdRoot);
      // An image takes about four times its size. Below 15 % of free space, the old kubelet may evict pods.
      const hasRoom = (bavail - 0.15 * blocks) * bsize > 4 * sizeBytes;
      const args = ['-c', script, snapshotter, record.old.socket, paths.socket, ...names];
      const { code, stderr } = hasRoom
        ? await runCommand('sh', args, { timeoutMs: 3_600_000 })
        : { code: 1, stderr: 'the disk has no room for it' };
      if (code === 0) continue;
      if (!wasPulled)
        throw refusal(`copy the image ${names[0]}, which no registry has: ${stderr}. Repair or remove it`);
      createProgress().line(`  ${names[0]} must be pulled again: ${stderr}`);
    }
  };
  await withContainerd(paths, command, () => withOldRuntime(record, copy));
  await mustRun('sync', ['--file-system', paths.containerdRoot], { timeoutMs: 0 });
}

/** With kubeadm, the API server is a container that outlives the kubelet. */
export async function stopOldApiServer(record: AdoptionRecord): Promise<void> {
  if (record.old.containerd) return;
  await withOldRuntime(record, async (runtime) => {
    for (const { id, name } of await runtime.listPodSandboxes())
      if (name === `kube-apiserver-${record.nodeName}`) await runtime.stopPodSandbox(id);
  });
}

/** Stops the pods with their hooks, signals and grace periods. Returns only if none of their processes is left. */
export async function stopOldPods(record: AdoptionRecord): Promise<void> {
  const { pods, old } = record;
  const { line } = createProgress();
  const limitMs = 2000 * Math.max(30, ...pods.map(({ spec }) => Number(spec.terminationGracePeriodSeconds ?? 0)));
  const readPod = async (namespace: string, name: string) =>
    pods.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
  await withOldRuntime(record, async (runtime) => {
    const ports = { runtime, files: createNodeFiles({ logger: silentLogger }), prober: createProber() };
    const node = { name: record.nodeName, address: firstAddress(), rootDirectory: pathsOf(record).kubelet, ...ports };
    const { killed, problems } = await suspendPods(createSystemTime(), [node], { limitMs, readPod });
    for (const text of [...problems, ...killed.map((each) => `${each} did not exit in time`)]) line(`  ${text}`);
    await Promise.allSettled((await runtime.listPodSandboxes()).map(({ id }) => runtime.stopPodSandbox(id)));
  }).catch((error: unknown) => line(`  The pods get SIGTERM, without their hooks: ${messageOf(error)}`));
  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    const pids = await processesOfPods(record);
    signalAll(pids, signal);
    await waitForEnd(pids, 30_000);
  }
  const left = await processesOfPods(record);
  if (left.length > 0) throw refusal(`the processes ${left.join(', ')} of old pods do not end. Reboot this machine`);
  for (const name of ['pods', 'plugins']) await unmountBelow(`${old.kubelet}/${name}`);
}

/** By their shims, and by their control groups, since a container can outlive its shim. */
async function processesOfPods(record: AdoptionRecord): Promise<readonly number[]> {
  const all = await listProcesses();
  const shims = shimsOf(all, { ...pathsOf(record), socket: record.old.socket })
    .filter(({ argv }) => argv.includes('k8s.io'))
    .map(({ pid }) => pid);
  const found = new Set(withDescendants(all, shims).filter((pid) => !shims.includes(pid)));
  const uids = [...record.pods.map(({ metadata }) => metadata.uid), ...namesIn(`${record.old.kubelet}/pods`)];
  for (const { pid } of all) {
    const groups = (await readFile(`/proc/${pid}/cgroup`, 'utf8').catch(() => '')).replaceAll('_', '-');
    if (uids.some((uid) => groups.includes(`pod${uid}`))) found.add(pid);
  }
  return [...found];
}
