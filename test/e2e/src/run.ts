import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Done, type Running, type RunOptions, run, start } from '@trireme/programs';

export const root = join(import.meta.dirname, '../../..');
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

/** A busy machine may need this long for any step. */
const leastLimitMs = 120_000;

/** Most attempts start kubectl, which takes 60 ms of CPU. So the pause between them grows with the time waited. */
const pauseAfter = (waitedMs: number): number => Math.min(Math.max(waitedMs / 4, 100), 1000);

/**
 * Retries until `ask` succeeds, and fails with its last error. The limit only ends a test that hangs, so it is at least
 * two minutes.
 */
export async function eventually<T>(what: string, limitMs: number, ask: () => Promise<T | undefined>): Promise<T> {
  const mostMs = Math.max(limitMs, leastLimitMs);
  const startedMs = performance.now();
  let last: unknown;
  for (;;) {
    try {
      const answer = await ask();
      if (answer !== undefined) return answer;
      last = 'not yet';
    } catch (error) {
      last = error;
    }
    const waitedMs = performance.now() - startedMs;
    if (waitedMs > mostMs) throw new Error(`${what}: not within ${mostMs} ms`, { cause: last });
    await sleep(pauseAfter(waitedMs));
  }
}

/** Starts the example's three web servers. Each file that needs them calls this, so every file can run alone. */
export async function applyHello(): Promise<void> {
  await mustKubectl(['apply', '-f', 'examples/hello.yaml']);
  await mustKubectl(['rollout', 'status', 'deployment/hello', '--timeout=90s'], { timeoutMs: 100_000 });
}

function env(name: string): string {
  const value = process.env[name];
  if (!value) throw new Error(`${name} is not set: the global setup did not run`);
  return value;
}
