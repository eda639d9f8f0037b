// npm run ecosystem: installs software of other projects on real nodes, and checks that it does its job.
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { programs } from './programs.ts';
import { runTrial } from './trial.ts';

const usage = `Usage: npm run ecosystem -- [--charts DIR] [--keep] [NAME...]

  --charts DIR  the directory with the programs' charts; test/ecosystem/README.md lists them
  --keep        leave the last cluster running; the next run removes it
  NAME          default: all of ${programs.map(({ name }) => name).join(', ')}

The exit code is 1 if a program failed or none passed.`;

function refuse(message: string): never {
  console.error(`${message}\n\n${usage}`);
  process.exit(2);
}

function parse() {
  const options = { charts: { type: 'string' }, keep: { type: 'boolean' }, help: { type: 'boolean' } } as const;
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return refuse((error as Error).message);
  }
}

const { values, positionals } = parse();
if (values.help) {
  console.log(usage);
  process.exit(0);
}
const named = positionals.map((name) => programs.find((one) => one.name === name) ?? refuse(`no program '${name}'`));
// npm runs scripts in the root of the checkout.
const charts = values.charts === undefined ? undefined : resolve(process.env.INIT_CWD ?? '.', values.charts);
const interrupt = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => interrupt.abort(new Error('interrupted')));

const rows: string[][] = [];
for (const program of named.length > 0 ? named : programs) {
  if (interrupt.signal.aborted) break;
  const startedMs = performance.now();
  const elapsed = (): string => `${Math.round((performance.now() - startedMs) / 1000)} s`;
  const log = (line: string): void => console.error(`${program.name}, ${elapsed()}: ${line}`);
  const options = { charts, keep: values.keep ?? false, log, signal: interrupt.signal };
  const { result, checks, reason } = await runTrial(program, options);
  log(reason === undefined ? result : `${result}: ${reason}`);
  rows.push([program.name, program.version, result, String(checks.length), elapsed(), reason?.split('\n')[0] ?? '']);
}

const table = [['PROGRAM', 'VERSION', 'RESULT', 'CHECKS', 'TIME', 'REASON'], ...rows];
const width = (column: number): number => Math.max(...table.map((row) => row[column]?.length ?? 0));
for (const row of table)
  console.log(
    row
      .map((cell, column) => cell.padEnd(width(column)))
      .join('  ')
      .trimEnd(),
  );
const results = rows.map(([, , result]) => result);
// An interrupted program may still wait for something.
process.exit(results.includes('passed') && !results.includes('failed') ? 0 : 1);
