import { readFile, writeFile } from 'node:fs/promises';
import { constants } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { calibrateControlPlane } from './control-plane/calibrate.ts';
import { controlPlaneBugs } from './control-plane/planted-bugs.ts';
import { bugsBySubject } from './planted/index.ts';
import { calibrate, describeCalibration, type Found } from './run/calibrate.ts';
import { runSeeds } from './run/run-seeds.ts';
import { loadSubject, type SubjectName, subjectNames } from './run/subjects.ts';
import { describeSummary, summarize, type Tally } from './run/summary.ts';

const root = join(import.meta.dirname, '../../..');
const calibrationPages = {
  store: 'docs/internals/simulation-calibration.md',
  'control-plane': 'docs/internals/simulation-control-plane.md',
  membership: 'docs/internals/simulation-membership.md',
  backups: 'docs/internals/simulation-backups.md',
  replicas: 'docs/internals/simulation-replicas.md',
};
const help = `Runs simulated clusters under faults, one for each seed, and checks their guarantees.

Usage: npm run simulate -- [store | control-plane | membership | backups | replicas] [options]

  store          the store alone (the default)
  control-plane  store, API servers, controllers, scheduler and kubelets
  membership     servers that join, lose their disks and rotate their keys
  backups        copies of the store and of volumes, restores, and the verdict of status
  replicas       a replicated volume on a model of DRBD

  --seeds N      the number of seeds (2000; with --minutes, no limit)
  --from S       the first seed (1)
  --seed S       only this seed; it runs the same each time, event by event
  --trace        print the events (with --seed)
  --members N    members at the start, instead of the seed's own choice
  --minutes M    start no seed after this time
  --workers N    processes (one per core)
  --calibrate    plant every known bug, one after another, run up to --seeds (2000) seeds
                 until it is found, and write the table in docs/
  --bug NAME     with --calibrate: only this bug; writes no file
  --aimed        with control-plane --calibrate: one bug for each checker, with only the
                 workload and the faults that it needs; writes no file
  -o json        print the summary as JSON

Examples:
  npm run simulate -- --seeds 2000
  npm run simulate -- --seed 1234 --trace
  npm run simulate -- control-plane --minutes 240`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string' },
    from: { type: 'string', default: '1' },
    seed: { type: 'string' },
    trace: { type: 'boolean', default: false },
    members: { type: 'string' },
    minutes: { type: 'string' },
    calibrate: { type: 'boolean', default: false },
    aimed: { type: 'boolean', default: false },
    bug: { type: 'string' },
    workers: { type: 'string' },
    output: { type: 'string', short: 'o', default: 'text' },
    help: { type: 'boolean', short: 'h', default: false },
  },
});

function readNumber(name: 'seeds' | 'from' | 'seed' | 'members' | 'minutes' | 'workers'): number | undefined {
  const text = values[name];
  if (text === undefined) return undefined;
  const number = Number(text);
  if (Number.isFinite(number) && number > 0) return number;
  console.error(`--${name} takes a positive number, not '${text}'. See --help.`);
  process.exit(2);
}

function readSubject(): SubjectName {
  const name = positionals.join(' ') || 'store';
  const known = subjectNames.find((each) => each === name);
  if (known) return known;
  console.error(`there is no simulation '${name}'. Choose one of ${subjectNames.join(', ')}.`);
  process.exit(2);
}

/** A signal also ends the processes that this one has started. */
const stopping = new AbortController();
const { signal } = stopping;
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(name, () => {
    stopping.abort();
    process.exit(128 + constants.signals[name]);
  });

const subject = readSubject();
const members = readNumber('members');
const again = (seed: number): string =>
  `npm run simulate -- ${subject} --seed ${seed}${members === undefined ? '' : ` --members ${members}`} --trace`;

async function runOne(seed: number): Promise<boolean> {
  const { simulate } = await loadSubject(subject);
  const report = await simulate(seed, { members, trace: values.trace ? (line) => console.log(line) : undefined });
  const { violation } = report;
  if (values.output === 'json') console.log(JSON.stringify(report));
  else {
    console.log(
      `seed ${seed}: ${report.events} events in ${(report.virtualMs / 1000).toFixed(1)} virtual seconds, digest ${report.digest}`,
    );
    console.log(violation ? `${violation.checker}: ${violation.what}\nagain: ${again(seed)}` : 'no violation');
  }
  return violation === undefined;
}

async function runMany(): Promise<boolean> {
  const startedMs = performance.now();
  const seconds = (): number => (performance.now() - startedMs) / 1000;
  const seeds = readNumber('seeds') ?? (values.minutes ? Number.POSITIVE_INFINITY : 2000);
  let told = 0;
  const progress = ({ seeds: done, events, virtualMs, failures }: Tally): void => {
    if (values.output === 'json') return;
    // Print failures at once, so that they can be examined while a long run continues.
    for (const { seed } of failures.slice(told)) console.error(`seed ${seed} failed; again: ${again(seed)}`);
    told = failures.length;
    const line = `${done}${Number.isFinite(seeds) ? `/${seeds}` : ''} seeds, ${events} events, ${(virtualMs / 3_600_000).toFixed(2)} virtual hours, ${failures.length} failed`;
    if (process.stderr.isTTY) process.stderr.write(`\r${line}`);
    else if (done % 500 < 25) console.error(line);
  };
  const from = readNumber('from') ?? 1;
  const options = {
    subject,
    from,
    seeds,
    minutes: readNumber('minutes'),
    workers: readNumber('workers'),
    plan: { members },
    signal,
  };
  const summary = summarize(await runSeeds({ ...options, progress }), (await loadSubject(subject)).faultNames);
  if (process.stderr.isTTY) process.stderr.write('\n');
  if (values.output === 'json') console.log(JSON.stringify({ ...summary, seconds: seconds() }));
  else console.log(describeSummary(summary, seconds(), again));
  return summary.failures.length === 0;
}

async function runCalibration(): Promise<boolean> {
  const seeds = readNumber('seeds') ?? 2000;
  const { bug } = values;
  const isChosen = ({ name }: Found['bug']): boolean => bug === undefined || name === bug;
  const progress = ({ bug: { name }, seeds: needed, checker, what }: Found): void => {
    console.log(`${name}: ${needed === undefined ? `NOT FOUND in ${seeds} seeds` : `${needed} seeds, ${checker}`}`);
    if (bug !== undefined) console.log(what);
  };
  const found =
    subject !== 'control-plane'
      ? await calibrate({
          subject,
          seeds,
          bugs: bugsBySubject[subject].filter(isChosen),
          signal,
          progress,
        })
      : await calibrateControlPlane({
          seeds,
          bugs: controlPlaneBugs.filter(isChosen),
          isAimed: values.aimed,
          progress,
        });
  const page = calibrationPages[subject];
  if (found.length === 0) console.error(`there is no planted bug '${bug}'. ${page} lists them.`);
  if (bug === undefined && !values.aimed) {
    const [head] = (await readFile(join(root, page), 'utf8')).split(/^\d+ of \d+ bugs were found/m);
    await writeFile(join(root, page), head + describeCalibration(found, seeds, page === calibrationPages.store));
  }
  return found.length > 0 && found.every((one) => one.seeds !== undefined);
}

if (values.help) console.log(help);
else if (values.calibrate) process.exit((await runCalibration()) ? 0 : 1);
else {
  const seed = readNumber('seed');
  const passed = seed === undefined ? await runMany() : await runOne(seed);
  process.exit(passed ? 0 : 1);
}
