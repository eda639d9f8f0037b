import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** The kubectl in the environment variable KUBECTL, or on PATH; undefined if there is none. */
export function findKubectl(): string | undefined {
  const path = process.env.KUBECTL || 'kubectl';
  return spawnSync(path, ['version', '--client']).status === 0 ? path : undefined;
}

/** kubectl with a separate kubeconfig and home directory. */
export interface Kubectl {
  (args: readonly string[], input?: string): Promise<string>;
  /** What a user sees: output, warnings and errors. Does not reject if the command fails. */
  screen(args: readonly string[], input?: string): Promise<string>;
  close(): void;
}

interface Printed {
  readonly stdout: string;
  readonly stderr: string;
}

export function createKubectl(path: string, kubeconfig: string): Kubectl {
  const home = mkdtempSync(join(tmpdir(), 'cluster-from-code-'));
  const file = join(home, 'kubeconfig');
  writeFileSync(file, kubeconfig, { mode: 0o600 });
  const env = { PATH: process.env.PATH, HOME: home, KUBECONFIG: file };
  const finish = (args: readonly string[], input: string): Promise<Printed> => {
    const running = run(path, [...args], { env });
    running.child.stdin?.end(input);
    return running;
  };
  const kubectl = async (args: readonly string[], input = ''): Promise<string> => (await finish(args, input)).stdout;
  const screen = async (args: readonly string[], input = ''): Promise<string> => {
    const { stdout, stderr } = await finish(args, input).catch((error: Printed) => error);
    return stdout + stderr;
  };
  return Object.assign(kubectl, { screen, close: () => rmSync(home, { recursive: true, force: true }) });
}
