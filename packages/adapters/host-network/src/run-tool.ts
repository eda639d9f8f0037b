import { type CommandResult, runCommand } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { Logger } from '@trireme/ports';

export type ToolErrorCode = 'nft-failed' | 'conntrack-failed' | 'ip-failed' | 'wg-failed';

export interface ToolDeps {
  readonly logger: Logger;
  /** Arguments before every command: ['ip', 'netns', 'exec', 'x'] acts on another network namespace. Default none. */
  readonly prefix?: readonly string[] | undefined;
}

/** Enough to load the rules of thousands of Services on a busy machine. */
const timeoutMs = 60_000;

export function runTool(deps: ToolDeps, argv: readonly string[], stdin = ''): Promise<CommandResult> {
  const [command = '', ...args] = [...(deps.prefix ?? []), ...argv];
  return runCommand(command, args, { stdin, timeoutMs });
}

/** nft repeats every line of a refused script. The first lines name the cause. */
const quotedLength = 2000;

export function toolError(
  code: ToolErrorCode,
  action: string,
  argv: readonly string[],
  { code: exit, stderr }: CommandResult,
): CodedError<ToolErrorCode> {
  const said = stderr.slice(0, quotedLength);
  const advice = exit === 127 ? ` Install ${argv[0]} and see that it is on the PATH.` : '';
  return new CodedError(code, `${action}: '${argv.join(' ')}' ended with ${exit}${said && `: ${said}`}.${advice}`);
}
