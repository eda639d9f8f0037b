import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { signalAll } from '@trireme/adapter-node-os';
import { commandEnvironment } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';

export interface ScriptPlace {
  readonly cwd: string;
  /** Kills all processes of the script. The call then throws the signal's reason. */
  readonly signal: AbortSignal;
}

/**
 * Runs a shell script whose input and output are records that end with NUL. Names of files are bytes, so a record has one character for
 * each byte. Throws unless the script ends with 0.
 */
export async function runScript(
  { cwd, signal }: ScriptPlace,
  script: string,
  args: readonly string[] = [],
  input: readonly string[] = [],
): Promise<readonly string[]> {
  signal.throwIfAborted();
  const child = spawn('sh', ['-ec', script, 'sh', ...args], { cwd, env: commandEnvironment(), detached: true });
  const kill = (): void => signalAll(child.pid ? [-child.pid] : [], 'SIGKILL');
  let [output, errors] = ['', ''];
  child.stdout.setEncoding('latin1').on('data', (text: string) => {
    output += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    errors = (errors + text).slice(0, 500);
  });
  child.stdin.on('error', () => undefined).end(input.map((record) => `${record}\0`).join(''), 'latin1');
  signal.addEventListener('abort', kill);
  const [code] = await once(child, 'close').finally(() => signal.removeEventListener('abort', kill));
  signal.throwIfAborted();
  if (code !== 0) throw new CodedError('command-failed', `in ${cwd}: ${errors.trim() || `exit code ${code}`}`);
  return output.split('\0').slice(0, -1);
}
