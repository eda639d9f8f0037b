import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startUserProgram } from '@trireme/adapter-system';

/** An operator's program, one process at a time. */
export interface ProgramProcess {
  start(): Promise<void>;
  /** Ends it at once, with the processes that it has started. Resolves when its ports are free. */
  kill(): Promise<void>;
  isComputing(): boolean;
  /** The last lines that its processes have printed. */
  output(): readonly string[];
  /** Kills it, and removes its kubeconfig. */
  close(): Promise<void>;
}

const keptLines = 12;
const keptLength = 20_000;

/** `onExit` is called when a process ends without `kill`. */
export function createProgramProcess(
  command: readonly string[],
  kubeconfig: string,
  onExit: (how: string) => void,
): ProgramProcess {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-simulate-'));
  const path = join(directory, 'kubeconfig');
  writeFileSync(path, kubeconfig, { mode: 0o600 });
  let running: { readonly child: ChildProcess; readonly closed: Promise<unknown> } | undefined;
  let starting: Promise<unknown> = Promise.resolve();
  let isClosed = false;
  let printed = '';

  const removeAll = (): void => {
    killGroup(running?.child);
    rmSync(directory, { recursive: true, force: true });
  };
  // The group does not get the signals of the terminal.
  process.on('exit', removeAll);
  const launch = async (): Promise<void> => {
    const child = await startUserProgram(command, path, { stdio: ['ignore', 'pipe', 'pipe'], detached: true });
    running = { child, closed: whenClosed(child) };
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding('utf8').on('data', (text: string) => {
        printed = (printed + text).slice(-keptLength);
      });
    child.once('exit', (code, signal) => {
      if (running?.child === child) void kill().then(() => onExit(signal ?? `exit code ${code}`));
    });
  };
  const kill = async (): Promise<void> => {
    await starting;
    const ending = running;
    running = undefined;
    killGroup(ending?.child);
    await ending?.closed;
  };
  return {
    async start() {
      if (isClosed) return;
      const launched = launch();
      starting = launched.catch(() => undefined);
      await launched;
    },
    kill,
    isComputing: () => running?.child.pid !== undefined && isComputing(running.child.pid),
    output: () =>
      printed
        .split('\n')
        .filter((line, i, lines) => line !== '' && line !== lines[i - 1])
        .slice(-keptLines),
    async close() {
      isClosed = true;
      await kill();
      process.off('exit', removeAll);
      removeAll();
    },
  };
}

/** The pipes close when all processes have ended. One that has left the group would keep them open. */
function whenClosed(child: ChildProcess): Promise<unknown> {
  const closePipes = (): void => {
    child.stdout?.destroy();
    child.stderr?.destroy();
  };
  // The simulation's clock cannot time this: it is virtual, and stands still while a real process ends. The timer must also not keep Node alive.
  child.once('exit', () => setTimeout(closePipes, 2000).unref());
  return new Promise((resolve) => child.once('close', resolve));
}

/** The program may be a script, or a tool such as `go run`. */
function killGroup(child: ChildProcess | undefined): void {
  try {
    if (child?.pid) process.kill(-child.pid, 'SIGKILL');
  } catch {
    // All processes of the group have ended.
  }
}

/** True if a thread of the process or of its descendants runs, or waits for a CPU. Always false without Linux's /proc. */
function isComputing(pid: number | string): boolean {
  return attempt(() =>
    readdirSync(`/proc/${pid}/task`).some((thread) => {
      const read = (name: string): string => readFileSync(`/proc/${pid}/task/${thread}/${name}`, 'utf8');
      // The state follows the name, which is in parentheses and may contain any character.
      const runs = attempt(() => /\) R [^)]*$/.test(read('stat')));
      return runs || attempt(() => read('children').split(' ').filter(Boolean).some(isComputing));
    }),
  );
}

/** Processes and threads can end at any time. */
function attempt(test: () => boolean): boolean {
  try {
    return test();
  } catch {
    return false;
  }
}
