import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { type Done, type Running, type RunOptions, run, start, waitLimit } from '@trireme/programs';

const root = join(import.meta.dirname, '../../..');
/** The same for each run of a checkout, so that a run removes the cluster of a killed run, but no other checkout's. */
export const clusterName = `e2e-${createHash('sha256').update(root).digest('hex').slice(0, 4)}`;

export function trireme(args: readonly string[], options: RunOptions = {}): Promise<Done> {
  return run('./trireme', args, { cwd: root, ...options });
}

export function startTrireme(args: readonly string[]): Running {
  return start('./trireme', args, { cwd: root });
}

/** The kubectl that the product chose, started directly, which is faster than through ./trireme. */
export function kubectl(args: readonly string[], options: RunOptions = {}): Promise<Done> {
  return run(env('E2E_KUBECTL'), args, ofCluster(options));
}

export function startKubectl(args: readonly string[]): Running {
  return start(env('E2E_KUBECTL'), args, ofCluster());
}

/** Relative paths start at the root, as in the documentation. */
const ofCluster = (options: RunOptions = {}): RunOptions => ({
  cwd: root,
  ...options,
  env: { KUBECONFIG: env('E2E_KUBECONFIG'), ...options.env },
});

/** Runs kubectl and returns its output. Throws if it fails. */
export async function mustKubectl(args: readonly string[], options: RunOptions = {}): Promise<string> {
  const done = await kubectl(args, options);
  if (done.code !== 0)
    throw new Error(`kubectl ${args.join(' ')} exited with ${done.code}:\n${done.stderr}${done.stdout}`);
  return done.stdout;
}

export async function getJson<T>(...args: readonly string[]): Promise<T> {
  return JSON.parse(await mustKubectl(['get', ...args, '-o', 'json'])) as T;
}

/** Starts the example's three web servers. Each file that needs them calls this, so every file can run alone. */
export async function applyHello(): Promise<void> {
  await mustKubectl(['apply', '-f', 'examples/hello.yaml']);
  await mustKubectl(['rollout', 'status', 'deployment/hello', waitLimit]);
}

function env(name: string): string {
  const value = process.env[name];
  if (!value) throw new Error(`${name} is not set: the global setup did not run`);
  return value;
}
