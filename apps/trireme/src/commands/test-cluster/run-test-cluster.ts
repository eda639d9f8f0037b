import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { startUserProgram } from '@trireme/adapter-system';
import { createCluster } from '@trireme/cluster/node';
import { readManifestFiles } from '../options/manifest-files.ts';

export interface TestClusterFlags {
  readonly members: number;
  readonly nodes: number;
  readonly port?: number;
  readonly filename: readonly string[];
  readonly recursive?: boolean;
}

const endSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

export async function runTestCluster(command: readonly string[], flags: TestClusterFlags): Promise<void> {
  const { members, nodes, port = 0, recursive = false } = flags;
  const manifests = await readManifestFiles(flags.filename, { recursive });
  await using cluster = await createCluster({ members, nodes, https: { port } });
  for (const manifest of manifests) await cluster.apply(manifest);
  const directory = mkdtempSync(join(tmpdir(), 'trireme-test-cluster-'));
  try {
    const path = join(directory, 'kubeconfig');
    writeFileSync(path, cluster.kubeconfig, { mode: 0o600 });
    process.exitCode = command.length > 0 ? await runCommand(command, path) : await serve(path, cluster.url);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Returns the exit code, as a shell reports it. */
async function runCommand(command: readonly string[], kubeconfigPath: string): Promise<number> {
  const child = await startUserProgram(command, kubeconfigPath, { stdio: 'inherit' });
  // A terminal sends SIGINT to both processes. The cluster stays while the command cleans up.
  for (const name of endSignals)
    process.on(name, () => (name !== 'SIGINT' || !process.stdin.isTTY) && child.kill(name));
  const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
  return code ?? 128 + constants.signals[signal];
}

async function serve(kubeconfigPath: string, url: string): Promise<number> {
  const ended = Promise.race(endSignals.map((name) => once(process, name)));
  console.log(kubeconfigPath);
  console.error(`${url} serves until you press Ctrl+C. Set KUBECONFIG to the path above. Its nodes are simulated.`);
  await ended;
  return 0;
}
