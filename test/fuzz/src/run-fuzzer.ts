import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, globSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installJazzer } from './install-jazzer.ts';
import type { FuzzTarget } from './target.ts';
import { coveredPaths, cpuMs, loadTarget, slowMs } from './targets.ts';

export interface FuzzResult {
  /** The executions, the coverage and the resources, as one line. */
  readonly summary: string;
  /** The files of the inputs that failed. */
  readonly findings: readonly string[];
  /** False if the fuzzer ended early: at the limit of time or memory, or because it could not start. */
  readonly isComplete: boolean;
  readonly log: string;
}

const limits = { heapMiB: 1_024, processMiB: 2_048, hangMs: 120_000, inputBytes: 16_384 };

/** Fuzzes one target with Jazzer.js. `results/NAME/corpus` stays, so each run continues the one before. */
export async function runFuzzer(name: string, seconds: number, results: string): Promise<FuzzResult> {
  const jazzer = await installJazzer();
  const directory = join(results, name);
  const target = await loadTarget(name);
  await prepare(target, directory);
  const hook = new URL('strip-types.mjs', import.meta.url);
  const args = [
    ...['--no-warnings', `--max-old-space-size=${limits.heapMiB}`],
    `--import=data:text/javascript,(await import("node:module")).register(${encodeURIComponent(JSON.stringify(hook))})`,
    jazzer.script,
    ...[join(import.meta.dirname, 'jazzer-entry.mjs'), 'corpus', 'seeds'],
    ...(coveredPaths.get(name) ?? []).map((path) => `--includes=${path}`),
    ...(target.isAsync ? [] : ['--sync']),
    // The detectors look for calls of programs and files, which parsers do not make.
    ...['--disable_bug_detectors=.*', `--timeout=${limits.hangMs}`, '--'],
    ...[`-max_total_time=${seconds}`, `-rss_limit_mb=${limits.processMiB}`, `-max_len=${limits.inputBytes}`],
    ...['-dict=words', '-artifact_prefix=findings/', '-report_slow_units=600', '-print_final_stats=1'],
    '-entropic_scale_per_exec_time=1',
  ];
  const log = join(directory, 'log');
  const output = openSync(log, 'w');
  // `times` prints the CPU time of the shell's children, however they end.
  const child = spawn('sh', ['-c', '"$@"; code=$?; times; exit $code', 'sh', ...jazzer.node, ...args], {
    cwd: directory,
    stdio: ['ignore', output, output],
  });
  const [code] = await once(child, 'exit').finally(() => closeSync(output));
  const findings = await confirmedFindings(target, join(directory, 'findings'));
  return { summary: summaryOf(readFileSync(log, 'latin1')), findings, isComplete: code === 0, log };
}

async function prepare(target: FuzzTarget, directory: string): Promise<void> {
  for (const part of ['seeds', 'findings']) rmSync(join(directory, part), { recursive: true, force: true });
  for (const part of ['seeds', 'findings', 'corpus']) mkdirSync(join(directory, part), { recursive: true });
  for (const [i, seed] of (await target.seeds()).entries()) writeFileSync(join(directory, 'seeds', String(i)), seed);
  const escaped = (word: string): string => Buffer.from(word).toString('hex').replaceAll(/../g, '\\x$&');
  const lines = (target.words ?? []).map((word) => `"${escaped(word)}"\n`);
  writeFileSync(join(directory, 'words'), `# One word on each line.\n${lines.join('')}`);
}

/** Instrumented code is many times as slow, so a slow input counts only if it is slow here too. */
async function confirmedFindings(target: FuzzTarget, directory: string): Promise<readonly string[]> {
  for (const file of globSync(join(directory, 'slow-*'))) {
    const startMs = cpuMs();
    await Promise.allSettled([Promise.resolve(readFileSync(file)).then(target.check)]);
    if (cpuMs() - startMs < slowMs) rmSync(file);
  }
  return globSync(join(directory, '*'));
}

function summaryOf(log: string): string {
  const last = (pattern: RegExp): readonly string[] => [...log.matchAll(pattern)].at(-1)?.slice(1) ?? [];
  const [executions = '?'] = last(/number_of_executed_units: (\d+)/g);
  const [ofSeeds = '?'] = last(/INITED +cov: (\d+)/g);
  const [covered = '?'] = last(/ cov: (\d+)/g);
  // The first number counts a reserve for CommonJS modules too.
  const [counters, reserve] = last(/\((\d+) inline 8-bit counters\): (\d+)/g);
  const edges = Number(counters) - Number(reserve) || '?';
  const [memory = '?'] = last(/peak_rss_mb: +(\d+)/g);
  const times = last(/^(\d+)m([\d.]+)s (\d+)m([\d.]+)s$/gm);
  const cpu = Math.round(times.reduce((sum, part, i) => sum + Number(part) * (i % 2 === 0 ? 60 : 1), 0));
  return `${executions} executions, ${covered} of ${edges} edges (${ofSeeds} at the start), ${cpu} s of CPU, ${memory} MiB`;
}
