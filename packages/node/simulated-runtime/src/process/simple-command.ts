import { getOwn } from '@trireme/base';
import type { LogStream, Step } from '../behaviour.ts';

/** The steps and the exit code of a command. Without an exit code the command runs until it is stopped. */
export interface CommandEffect {
  readonly steps: readonly Step[];
  readonly exitCode: number | undefined;
}

/** The environment of a command. */
export interface CommandContext {
  readonly env: ReadonlyMap<string, string>;
  readonly hostname: string;
  /**
   * The result of unknown programs. The main process of a container keeps running, like a server. Programs of probes, hooks
   * and init containers succeed. For `kubectl exec` the program is not found, because the simulation has no output for it.
   */
  readonly unknownPrograms: 'run-on' | 'succeed' | 'not-found';
}

// A simulated container has no files and no other processes. These commands succeed without output.
const silent = new Set([
  ...['mkdir', 'touch', 'cp', 'mv', 'rm', 'ln', 'chmod', 'chown', 'cat', 'ls', 'test', '[', 'cd', 'set', 'trap'],
  ...['export', 'wait', 'sync', 'kill', 'stty'],
]);

/** Whether the result of the command does not depend on files, processes or servers that the simulation lacks. */
export function isDecided(words: readonly string[]): boolean {
  return ['true', ':', 'false', 'sleep', 'echo', 'hostname', 'printenv', 'env'].includes(words[0] ?? '');
}

const durations: Readonly<Record<string, number>> = { '': 1, s: 1, m: 60, h: 3600, d: 86_400 };

function sleepEffect(argument: string | undefined): CommandEffect {
  const match = /^(\d+(?:\.\d+)?)([smhd]?)$/.exec(argument ?? '');
  if (!match) return { steps: [], exitCode: argument === 'infinity' || argument === 'inf' ? undefined : 1 };
  const ms = Number(match[1]) * (getOwn(durations, match[2] ?? '') ?? 1) * 1000;
  // More than some weeks means for ever, and exceeds the range of real timers.
  return ms > 2_000_000_000 ? { steps: [], exitCode: undefined } : { steps: [{ do: 'wait', ms }], exitCode: 0 };
}

function print(lines: readonly string[], stream: LogStream): CommandEffect {
  return { steps: lines.map((line) => ({ do: 'log', line, stream })), exitCode: 0 };
}

/** The effect of a known command; undefined for an unknown command. */
export function simpleCommand(
  words: readonly string[],
  context: CommandContext,
  stream: LogStream,
): CommandEffect | undefined {
  const [path = '', ...rest] = words;
  const name = path.slice(path.lastIndexOf('/') + 1);
  switch (name) {
    case 'busybox':
    case 'exec':
    case 'env':
      if (rest.length > 0) return simpleCommand(rest, context, stream);
      return name === 'env' ? print(environmentLines(context), stream) : { steps: [], exitCode: 0 };
    case 'true':
    case ':':
      return { steps: [], exitCode: 0 };
    case 'false':
      return { steps: [], exitCode: 1 };
    case 'sleep':
      return sleepEffect(rest[0]);
    case 'echo':
      return print((rest[0] === '-n' || rest[0] === '-e' ? rest.slice(1) : rest).join(' ').split('\n'), stream);
    case 'hostname':
      return print([context.hostname], stream);
    case 'printenv': {
      const value = context.env.get(rest[0] ?? '');
      if (rest.length === 0) return print(environmentLines(context), stream);
      return value === undefined ? { steps: [], exitCode: 1 } : print([value], stream);
    }
    default:
      return silent.has(name) ? { steps: [], exitCode: 0 } : undefined;
  }
}

function environmentLines(context: CommandContext): readonly string[] {
  return [...context.env].map(([key, value]) => `${key}=${value}`);
}
