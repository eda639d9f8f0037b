import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { type NodePaths, readNodeRecord, shimsOf, startContainerd } from '@trireme/adapter-containerd';
import { createCriRuntime } from '@trireme/adapter-cri';
import { hasSystemd, type ServicePart, serviceFiles, systemctl } from '@trireme/adapter-installation';
import { createNodeFiles, listProcesses } from '@trireme/adapter-node-os';
import { createProber } from '@trireme/adapter-probes';
import { endProcess, isRunning, readProcessTable } from '@trireme/adapter-supervisor';
import { firstAddress, pathsIn } from '@trireme/adapter-system';
import { suspendPods } from '@trireme/kubelet/host';
import { silentLogger, type Time } from '@trireme/ports';
import { processTables } from '../machine-parts.ts';

const endMs = 10_000;
/** Kubernetes' default grace period. */
const podLimitMs = 30_000;

type Recorded = Parameters<typeof isRunning>[0];

/** Ends the main process of a part, as a service or started by hand. */
export async function stopPart(time: Time, part: ServicePart, dataDir: string): Promise<void> {
  const { unit, unitName } = serviceFiles(part);
  if (hasSystemd() && existsSync(unit)) systemctl('stop', unitName);
  await endAll(
    time,
    processTables(part, dataDir).flatMap((file) => readProcessTable(file)?.supervisor ?? []),
  );
}

/** Ends the processes that a part leaves running, and those that they have started. */
export async function endChildren(time: Time, part: ServicePart, dataDir: string): Promise<void> {
  const tables = processTables(part, dataDir)
    .flatMap((file) => pathsIn(dirname(file)))
    .flatMap((file) => (file.endsWith('.json') ? (readProcessTable(file) ?? []) : []));
  // Supervisors first, or they would start their processes again.
  await endAll(
    time,
    tables.flatMap(({ supervisor }) => supervisor ?? []),
  );
  await endAll(
    time,
    tables.flatMap(({ processes }) => processes ?? []),
  );
}

async function endAll(time: Time, all: readonly Recorded[]): Promise<void> {
  await Promise.all(all.map((each) => isRunning(each) && endProcess(time, each.pid, each.startMark, endMs)));
}

/** Stops the pods with their hooks and grace periods. Stopping a sandbox also removes its link and the rules of its host ports. */
export async function stopPods(time: Time, paths: NodePaths): Promise<void> {
  const { runtimeSocket } = readNodeRecord(paths);
  if (!runtimeSocket) {
    if (shimsOf(await listProcesses(), paths).length === 0) return;
    await startContainerd(paths);
  }
  const runtime = createCriRuntime({ socketPath: runtimeSocket ?? paths.socket });
  try {
    const ports = { runtime, files: createNodeFiles({ logger: silentLogger }), prober: createProber() };
    const node = { name: paths.node, address: firstAddress(), rootDirectory: paths.kubelet, ...ports };
    await suspendPods(time, [node], { limitMs: podLimitMs });
    for (const { id } of await runtime.listPodSandboxes()) {
      await runtime.stopPodSandbox(id);
      // An existing runtime stays, and would keep them.
      if (runtimeSocket) await runtime.removePodSandbox(id);
    }
  } finally {
    runtime.close();
  }
}
