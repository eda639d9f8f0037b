import { randomInt } from 'node:crypto';
import { accessSync, constants, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '@trireme/base';
import { createSeededRandom } from '@trireme/testkit';
import { openSession } from '../driver.ts';
import type { Fault } from '../faults/fault.ts';
import { type FaultName, faults, isFaultName } from '../faults/registry.ts';
import { whyNot } from '../testbed/open-testbed.ts';
import { check, versionOf } from './checker.ts';
import { forgeries } from './forgeries.ts';
import type { History } from './record-history.ts';

/** The others fill disks with large values, which the checker's reports do not hold. */
const usable = Object.keys(faults)
  .filter(isFaultName)
  .filter((name) => !(faults[name] as Fault).bulkClients);

const help = `Records a history of three real members under faults, and has etcd's robustness checker judge it.

Usage: npm run faults -- robustness --checker PROGRAM [--seed N] [--faults N] [--fault NAME]... [--quiet]

  --checker PROGRAM   the test binary of go.etcd.io/etcd/tests/v3/robustness/validate (default: $TRIREME_ETCD_CHECKER)
  --seed N            chooses faults and requests (default: random)
  --faults N          how many faults (default: 6)
  --fault NAME        choose only among these
  --quiet             no timeline

Needs Linux and root. Faults: ${usable.join(', ')}`;

interface Options {
  readonly checker: string;
  readonly seed: number;
  readonly names: readonly FaultName[];
  readonly verbose: boolean;
}

function wholeNumber(flag: string, text: string): number {
  if (!/^\d+$/.test(text)) throw new Error(`--${flag} is '${text}', and has to be a whole number.`);
  return Number(text);
}

function findChecker(path: string | undefined): string {
  const remedy = 'docs/internals/fault-injection.md says how to get it.';
  if (!path) throw new Error(`name etcd's checker with --checker or TRIREME_ETCD_CHECKER. ${remedy}`);
  // npm runs scripts in the package's directory.
  const program = resolve(process.env.INIT_CWD ?? '.', path);
  try {
    accessSync(program, constants.X_OK);
  } catch {
    throw new Error(`the checker ${program} is not a program. ${remedy}`);
  }
  return program;
}

/** No fault comes twice before each has come once. */
function plan(seed: number, count: number, among: readonly FaultName[]): readonly FaultName[] {
  const random = createSeededRandom(seed);
  const left: FaultName[] = [];
  return Array.from({ length: count }, () => {
    if (left.length === 0) left.push(...among);
    return left.splice(random.below(left.length), 1);
  }).flat();
}

function readOptions(): Options | 'help' {
  const { values } = parseArgs({
    args: process.argv.slice(3),
    options: {
      checker: { type: 'string' },
      seed: { type: 'string', default: `${randomInt(1, 2 ** 31)}` },
      faults: { type: 'string', default: '6' },
      fault: { type: 'string', multiple: true, default: usable },
      quiet: { type: 'boolean', short: 'q', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
  if (values.help) return 'help';
  const wrong = values.fault.find((name) => !isFaultName(name) || !usable.includes(name));
  if (wrong !== undefined) throw new Error(`there is no fault ${wrong} for this checker. See --help.`);
  const seed = wholeNumber('seed', values.seed);
  const names = plan(seed, wholeNumber('faults', values.faults), values.fault.filter(isFaultName));
  const checker = findChecker(values.checker ?? process.env.TRIREME_ETCD_CHECKER);
  const reason = whyNot();
  if (reason) throw new Error(`${reason}.`);
  return { checker, seed, names, verbose: !values.quiet };
}

function describe({ clients, requestCount }: History): string {
  const operations = clients.flatMap((client) => client.operations);
  const watches = clients.flatMap((client) => client.watches);
  const answers = watches.flatMap(({ Responses }) => Responses);
  const failed = operations.filter(({ Output }) => Output.Error);
  const compactions = operations.filter(({ Output }) => Output.Compact);
  return [
    `${operations.length} operations (${failed.length} failed, ${compactions.length} compactions)`,
    `${requestCount} requests in the log`,
    `${watches.length} watches with ${answers.flatMap(({ Events = [] }) => Events).length} events`,
    `${answers.filter(({ IsProgressNotify }) => IsProgressNotify).length} progress notifications`,
  ].join(', ');
}

/** Returns the problems. */
async function judge(checker: string, directory: string, history: History): Promise<readonly string[]> {
  const refusal = await check(checker, join(directory, 'report'), history);
  if (refusal) return [refusal];
  console.log('the checker accepts the history: linearizability, watches, reads at old revisions');
  const problems: string[] = [];
  const forgedDirectory = join(directory, 'forged');
  for (const { name, forge, refusal: expected } of forgeries) {
    const clients = forge(history.clients);
    if (!clients) {
      problems.push(`the history is too short to forge ${name}`);
      continue;
    }
    const reason = await check(checker, forgedDirectory, { ...history, clients });
    rmSync(forgedDirectory, { recursive: true });
    if (reason && expected.test(reason)) console.log(`it refuses a copy with ${name}: ${reason.split(' - ')[0]}`);
    else problems.push(`the checker does not find ${name} in a forged copy: ${reason ?? 'accepted'}`);
  }
  return problems;
}

async function run({ checker, seed, names, verbose }: Options): Promise<number> {
  process.env.TRIREME_TEST_SEED = `${seed}`;
  console.log(`checker ${versionOf(checker)}, seed ${seed}, ${names.length} faults: ${names.join(', ')}`);
  const session = await openSession();
  const problems: string[] = [];
  try {
    const answer = await session.ask({ type: 'record', site: session.site, faults: names, verbose });
    if (answer.type !== 'history') throw new Error(`asked for a history, the runner answered ${answer.type}`);
    console.log(describe(answer.history));
    problems.push(...answer.history.problems, ...(await judge(checker, session.site.directory, answer.history)));
  } catch (error) {
    problems.push(messageOf(error));
  }
  for (const problem of problems) console.log(`PROBLEM: ${problem}`);
  const kept = await session.close(problems.length > 0);
  if (kept) console.log(`logs, the timeline and the report are in ${kept}`);
  return problems.length === 0 ? 0 : 1;
}

// An interrupted run also removes its namespaces and disks when the process exits.
process.on('SIGINT', () => process.exit(130));
process.on('SIGTERM', () => process.exit(143));

try {
  const options = readOptions();
  if (options === 'help') console.log(help);
  else process.exitCode = await run(options);
} catch (error) {
  console.error(`faults: ${messageOf(error)}`);
  process.exitCode = 2;
}
