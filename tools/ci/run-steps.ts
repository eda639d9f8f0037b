import { spawn } from 'node:child_process';

export interface Step {
  readonly name: string;
  readonly command: readonly string[];
  readonly cwd: string;
  /** Added to the variables of all steps. */
  readonly env?: NodeJS.ProcessEnv;
  /** How far the step is, while it runs. */
  readonly progress?: () => string;
}

export interface RunStepsOptions {
  /** How many steps run at the same time. */
  readonly parallel: number;
  readonly env: NodeJS.ProcessEnv;
  /** Receives the whole output of a step when the step has ended. */
  readonly print: (text: string) => void;
  /** Receives the running steps with their progress, each second. */
  readonly show?: (running: readonly string[]) => void;
}

/**
 * Starts the steps in their order, and continues after a failure. The steps of an inner list run one after another. Resolves with the
 * names of the failed steps.
 */
export async function runSteps(
  steps: readonly (Step | readonly Step[])[],
  options: RunStepsOptions,
): Promise<readonly string[]> {
  const waiting = [...steps];
  const failed: string[] = [];
  const running = new Set<Step>();
  const describe = ({ name, progress }: Step): string => `${name} ${progress?.() ?? ''}`.trim();
  const timer = setInterval(() => options.show?.([...running].map(describe)), 1000);
  const runNext = async (): Promise<void> => {
    for (let next = waiting.shift(); next; next = waiting.shift()) {
      for (const step of [next].flat()) {
        running.add(step);
        if (!(await runStep(step, options))) failed.push(step.name);
        running.delete(step);
      }
    }
  };
  await Promise.all(Array.from({ length: options.parallel }, runNext));
  clearInterval(timer);
  return failed;
}

function runStep({ name, command, cwd, env: own }: Step, { env, print }: RunStepsOptions): Promise<boolean> {
  const [program = '', ...args] = command;
  const startedMs = performance.now();
  return new Promise((resolve) => {
    const child = spawn(program, args, { cwd, env: { ...env, ...own }, stdio: ['ignore', 'pipe', 'pipe'] });
    const output: Buffer[] = [];
    const end = (outcome: string): void => {
      const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
      print(`\n== ${name}\n${Buffer.concat(output)}== ${name}: ${outcome} in ${seconds} s\n`);
      resolve(outcome === 'ok');
    };
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => output.push(chunk));
    child.on('error', (error) => end(`FAILED (${error.message})`));
    // Not 'close': a process that the step left behind could keep the output open.
    child.on('exit', (status) => setImmediate(() => end(status === 0 ? 'ok' : 'FAILED')));
  });
}
