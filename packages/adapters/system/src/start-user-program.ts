import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { CodedError, messageOf } from '@trireme/base';

/**
 * Starts a program of the user with `KUBECONFIG`. It does not inherit the variables that clients prefer to that file, because in a pod
 * of a CI system these name a real cluster. Rejects with 'bad-command' if it cannot start.
 */
export async function startUserProgram(
  [program = '', ...args]: readonly string[],
  kubeconfigPath: string,
  options: Pick<SpawnOptions, 'stdio' | 'detached'>,
): Promise<ChildProcess> {
  const inherited = Object.entries(process.env).filter(([name]) => !otherCluster.test(name));
  const env = { ...Object.fromEntries(inherited), KUBECONFIG: kubeconfigPath };
  try {
    const child = spawn(program, args, { ...options, env });
    await new Promise((resolve, reject) => child.once('spawn', resolve).once('error', reject));
    return child;
  } catch (cause) {
    const why = (cause as NodeJS.ErrnoException).code === 'ENOENT' ? 'there is no such program' : messageOf(cause);
    throw new CodedError(
      'bad-command',
      `start '${program}': ${why}. Give the program and each argument as a word of its own.`,
      { cause },
    );
  }
}

const otherCluster = /^KUBERNETES_(SERVICE_|PORT|MASTER$|AUTH_|CERTS_|KUBECONFIG_FILE$)/;
