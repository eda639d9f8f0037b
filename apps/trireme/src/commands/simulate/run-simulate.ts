import { constants } from 'node:os';
import { escapeControls } from '@trireme/base';
import { formatProgramOutcome, type ProgramStep, simulateProgram } from '@trireme/cluster/node';
import { formatJson } from '@trireme/schema';
import { readManifestFiles } from '../options/manifest-files.ts';

export interface SimulateFlags {
  readonly setup: readonly string[];
  readonly recursive?: boolean;
  readonly serviceAccount?: string;
  readonly nodes: number;
  readonly seeds: number;
  readonly seed?: number;
  readonly faults?: readonly string[];
  readonly inject: readonly string[];
  readonly skip?: readonly string[];
  readonly ignoreField: readonly string[];
  readonly quiet?: number;
  readonly settle?: number;
  readonly output: 'text' | 'json';
}

/** A value of `--filename` or `--delete`. */
export interface StepFlag {
  readonly action: 'apply' | 'delete';
  readonly path: string;
}

export async function runSimulate(
  command: readonly string[],
  given: readonly StepFlag[],
  flags: SimulateFlags,
): Promise<void> {
  const read = (paths: readonly string[]) => readManifestFiles(paths, { recursive: flags.recursive ?? false });
  const setup = await read(flags.setup);
  const steps: ProgramStep[] = [];
  for (const { action, path } of given) steps.push({ action, name: path, manifests: await read([path]) });
  // The program is killed on the event 'exit', which the default handling of a signal leaves out.
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(name, () => process.exit(128 + constants.signals[name]));
  const { serviceAccount, nodes, faults, inject, skip } = flags;
  const outcome = await simulateProgram({
    command,
    setup,
    steps,
    serviceAccount,
    nodes,
    faults,
    inject,
    skip,
    seeds: flags.seed === undefined ? flags.seeds : [flags.seed],
    ignoreFields: flags.ignoreField,
    quietMs: flags.quiet,
    settleMs: flags.settle,
    onProgress: (line) => console.error(escapeControls(line, '')),
  });
  console.log(flags.output === 'json' ? formatJson(outcome, 2) : escapeControls(formatProgramOutcome(outcome), '\n\t'));
  process.exitCode = outcome.failure ? 1 : 0;
}
