import { type Bytes, CodedError } from '@trireme/base';
import { readManifest } from '@trireme/manifests';
import type { ApiObject } from '@trireme/schema';
import { type OptionNames, refuseUnknownOptions } from '../../known-options.ts';
import {
  parseRequestFault,
  type RequestFault,
  type RequestFaultName,
  requestFaultNames,
} from '../faults/request-faults.ts';
import { listSeeds } from '../seeds.ts';
import type { ScenarioStep } from './scenario.ts';

export interface ProgramOptions {
  /** The program and its arguments. It must use the cluster of `$KUBECONFIG`. */
  readonly command: readonly string[];
  /** Manifests that are applied before the program starts: definitions, roles, configuration. */
  readonly setup?: readonly (string | Bytes)[] | undefined;
  /** What the users do. The cluster comes to rest after each step. At the end, all applied objects are deleted. */
  readonly steps: readonly ProgramStep[];
  /** 'shop/operator': the program runs as this account of the setup. Default: as an administrator. */
  readonly serviceAccount?: string | undefined;
  /** Default 1. */
  readonly nodes?: number | undefined;
  /** A number: the seeds from 1 to it. A list: only these seeds. Default 20. */
  readonly seeds?: number | readonly number[] | undefined;
  /** The kinds of faults that may happen. Default: all. */
  readonly faults?: readonly string[] | undefined;
  /** In place of the seeds, one run with exactly these faults, as a failure names them. */
  readonly inject?: readonly string[] | undefined;
  /** Checks to leave out. */
  readonly skip?: readonly string[] | undefined;
  /** Fields that `same-result` leaves out, with all fields below them: 'status.attempts'. */
  readonly ignoreFields?: readonly string[] | undefined;
  /** A step has ended when no object has changed for this time. Default 2000. */
  readonly quietMs?: number | undefined;
  /** The same while a check does not hold yet. It must exceed the operator's longest pause before a retry. Default 15 000. */
  readonly settleMs?: number | undefined;
  /** Gets a line for each run. */
  readonly onProgress?: ((line: string) => void) | undefined;
}

export interface ProgramStep {
  readonly action: 'apply' | 'delete';
  /** Names the step in reports, for example by its file. */
  readonly name: string;
  readonly manifests: readonly (string | Bytes)[];
}

/** The options, checked and with their defaults. */
export interface ProgramSettings extends Pick<ProgramOptions, 'command' | 'serviceAccount'> {
  readonly setup: readonly ApiObject[];
  readonly steps: readonly ScenarioStep[];
  readonly nodes: number;
  readonly seeds: readonly number[];
  readonly faults: readonly RequestFaultName[];
  readonly inject: readonly RequestFault[];
  readonly skip: readonly string[];
  readonly ignoreFields: readonly string[];
  readonly quietMs: number;
  readonly settleMs: number;
  readonly onProgress: (line: string) => void;
}

const checkNames = ['has-owner', 'guarded-updates', 'no-hot-loop', 'retries-end', 'deletions-end', 'same-result'];
const optionNames: OptionNames<ProgramOptions> = {
  command: true,
  setup: true,
  steps: true,
  serviceAccount: true,
  nodes: true,
  seeds: true,
  faults: true,
  inject: true,
  skip: true,
  ignoreFields: true,
  quietMs: true,
  settleMs: true,
  onProgress: true,
};

/** Throws 'bad-options' or 'bad-manifest'. */
export function settingsOf(options: ProgramOptions): ProgramSettings {
  refuseUnknownOptions('simulate', options, optionNames);
  const { command, serviceAccount, nodes = 1, quietMs = 2000, settleMs = Math.max(15_000, quietMs) } = options;
  const objectsOf = (manifests: readonly (string | Bytes)[] = []) => manifests.flatMap((each) => readManifest(each));
  const steps = options.steps.map(({ action, name, manifests }) => ({ action, name, objects: objectsOf(manifests) }));
  if (!steps.some(({ action, objects }) => action === 'apply' && objects.length > 0))
    refuse('the scenario applies no object. Give manifests of objects that the operator acts on.');
  if (!(quietMs > 0 && settleMs >= quietMs))
    refuse(`the quiet time (${quietMs} ms) must be above 0, and at most the time to settle (${settleMs} ms).`);
  if (options.faults?.length === 0) refuse('no kind of fault is allowed. Give at least one.');
  return {
    command,
    serviceAccount,
    nodes,
    quietMs,
    settleMs,
    steps,
    setup: objectsOf(options.setup),
    seeds: listSeeds(options.seeds),
    faults: chosen('fault', options.faults ?? requestFaultNames, requestFaultNames),
    inject: (options.inject ?? []).map(
      (text) =>
        parseRequestFault(text) ??
        refuse(
          `cannot inject '${text}'. Give a fault and a request that it can hit, such as 'lost-answers: create jobs default/a #1'.`,
        ),
    ),
    skip: chosen('check', options.skip ?? [], checkNames),
    ignoreFields: options.ignoreFields ?? [],
    onProgress: options.onProgress ?? (() => undefined),
  };
}

function chosen<T extends string>(what: string, given: readonly string[], known: readonly T[]): readonly T[] {
  return given.map(
    (name) =>
      known.find((each) => each === name) ?? refuse(`there is no ${what} '${name}'. Choose from ${known.join(', ')}.`),
  );
}

function refuse(problem: string): never {
  throw new CodedError('bad-options', `simulate: ${problem}`);
}
