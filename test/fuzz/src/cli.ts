import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { runFuzzer } from './run-fuzzer.ts';
import { coveredPaths, cpuMs, loadTarget, slowMs } from './targets.ts';

const all = [...coveredPaths.keys()];
const usage = `Fuzzes the parsers with Jazzer.js, one after another. The first run installs it in the user's cache.

Usage: npm run fuzz -- [TARGET...] [--minutes N]
       npm run fuzz -- TARGET --replay FILE

  TARGET          ${all.join(', ')}. Default: all
  --minutes N     for each target. Default: 10
  --replay FILE   checks one input, without the fuzzer

dist/fuzz/TARGET has the log and the findings of the last run, and the corpus, from which the next run continues.`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    minutes: { type: 'string', default: '10' },
    replay: { type: 'string' },
    help: { type: 'boolean', short: 'h' },
  },
});
const names = positionals.length > 0 ? positionals : all;
const seconds = Math.ceil(Number(values.minutes) * 60);
const isValid = names.every((name) => all.includes(name)) && seconds > 0 && (!values.replay || names.length === 1);
if (values.help || !isValid) {
  console.log(usage);
  process.exit(values.help ? 0 : 2);
}

for (const name of names) {
  if (values.replay) {
    const target = await loadTarget(name);
    const startMs = cpuMs();
    const isAccepted = await target.check(readFileSync(values.replay));
    const tookMs = Math.round(cpuMs() - startMs);
    console.log(
      `${name}: ${isAccepted ? 'accepted' : 'refused'} in ${tookMs} ms of CPU time; the limit is ${slowMs} ms`,
    );
    if (tookMs > slowMs) process.exitCode = 1;
    continue;
  }
  const results = join(import.meta.dirname, '../../../dist/fuzz');
  const { summary, findings, isComplete, log } = await runFuzzer(name, seconds, results);
  console.log(`${name}: ${summary}, ${findings.length} findings`);
  for (const file of findings) console.log(`  npm run fuzz -- ${name} --replay ${file}`);
  if (!isComplete) console.log(`  the fuzzer ended early: see ${log}`);
  if (!isComplete || findings.length > 0) process.exitCode = 1;
}
