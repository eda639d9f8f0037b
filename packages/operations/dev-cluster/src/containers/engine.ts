import { runCommand } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';

export const enginePrograms = ['docker', 'podman'] as const;

/** Docker or Podman. Its own client finds and reaches it, so contexts, SSH, TLS and virtual machines work as the user has set them up. */
export interface Engine {
  readonly program: (typeof enginePrograms)[number];
  /** The variables that choose this engine, also after the user has switched to another. */
  readonly variables: Readonly<Record<string, string>>;
}

export const choosingVariables = {
  docker: ['DOCKER_HOST', 'DOCKER_CONTEXT', 'DOCKER_CONFIG', 'DOCKER_TLS', 'DOCKER_TLS_VERIFY', 'DOCKER_CERT_PATH'],
  podman: ['CONTAINER_HOST', 'CONTAINER_CONNECTION', 'CONTAINER_SSHKEY'],
} as const;

/** Changes to the environment of the engine's client. Undefined removes a variable. */
export function engineVariables({ program, variables }: Engine): Readonly<Record<string, string | undefined>> {
  // A node cannot run in an emulator, and its image must end up in the engine.
  const removed = [...choosingVariables[program], 'DOCKER_DEFAULT_PLATFORM', 'BUILDX_BUILDER'];
  return { ...Object.fromEntries(removed.map((name) => [name, undefined])), ...variables };
}

/** Runs the engine's client, and returns its output. Throws 'engine-failed' with the last lines of its errors. */
export async function askEngine(engine: Engine, args: readonly string[], timeoutMs = 300_000): Promise<string> {
  const env = { ...process.env, ...engineVariables(engine) };
  const { code, stdout, stderr } = await runCommand(engine.program, args, { env, timeoutMs });
  if (code === 0) return stdout.trim();
  // The steps of a build can write to either.
  const said = (args[0] === 'build' ? stdout + stderr : stderr || stdout).trim().split('\n').slice(-15).join('\n');
  throw new CodedError('engine-failed', `${engine.program} ${args[0]}: ${said}`);
}

/** For a command that prints one item in each line. */
export async function listInEngine(engine: Engine, args: readonly string[]): Promise<readonly string[]> {
  return (await askEngine(engine, args)).split('\n').filter(Boolean);
}
