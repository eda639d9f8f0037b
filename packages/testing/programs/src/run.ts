import { spawn } from 'node:child_process';
import { hangMs } from './eventually.ts';

export interface Done {
  /** Null if a signal ended the program. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface StartOptions {
  /** Its standard input. */
  readonly input?: string;
  /** Added to this process's environment; undefined removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly cwd?: string;
}

export interface RunOptions extends StartOptions {
  /** The program is killed after this time. Default: twice `hangMs`, so that the program's own limit ends first. */
  readonly timeoutMs?: number;
}

/** A running program. The caller must stop it, also if a test fails. */
export interface Running {
  /** Resolves with the first match in standard output. Rejects if the program ends without one. */
  printed(pattern: RegExp): Promise<RegExpExecArray>;
  /** Standard error so far. */
  errors(): string;
  /** Rejects if the program could not start. */
  readonly done: Promise<Done>;
  /** Sends a signal (default SIGTERM) and resolves when the program has ended. */
  stop(signal?: NodeJS.Signals): Promise<Done>;
}

/** Runs a program and waits for its end. */
export async function run(
  command: string,
  args: readonly string[],
  { timeoutMs = 2 * hangMs, ...options }: RunOptions = {},
): Promise<Done> {
  const { done, stop } = start(command, args, options);
  const timer = setTimeout(() => void stop('SIGKILL'), timeoutMs);
  try {
    return await done;
  } finally {
    clearTimeout(timer);
  }
}

export function start(command: string, args: readonly string[], options: StartOptions = {}): Running {
  const env = { ...process.env, ...options.env };
  const child = spawn(command, args, { cwd: options.cwd, env, stdio: ['pipe', 'pipe', 'pipe'] });
  const lookers = new Set<() => void>();
  let [stdout, stderr] = ['', ''];
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
    for (const look of lookers) look();
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  const done = new Promise<Done>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => resolve({ code, stdout, stderr }));
  });
  // The program may end without reading its input.
  child.stdin.on('error', () => undefined);
  child.stdin.end(options.input ?? '');

  return {
    done,
    errors: () => stderr,
    printed: (pattern) =>
      new Promise((resolve, reject) => {
        const look = (): void => {
          const found = pattern.exec(stdout);
          if (!found) return;
          lookers.delete(look);
          resolve(found);
        };
        const tooSoon = ({ code }: Done): void => {
          const line = [command, ...args].join(' ');
          reject(new Error(`${line} ended (${code}) before it printed ${pattern}:\n${stderr}${stdout}`));
        };
        lookers.add(look);
        look();
        done.then(tooSoon, reject);
      }),
    stop(signal = 'SIGTERM') {
      child.kill(signal);
      // A child of the program, such as that of nsenter, could keep the output open for ever.
      if (signal === 'SIGKILL') for (const stream of [child.stdout, child.stderr]) stream.destroy();
      return done;
    },
  };
}
