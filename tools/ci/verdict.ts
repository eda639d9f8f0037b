import type { Failure, FileReport, TestReport } from './test-report.ts';

/** Reports by task, for example `store:test`; undefined for a task whose tests did not run. */
export type Reports = ReadonlyMap<string, TestReport | undefined>;

/** A second run: of one file, or of the whole task if the failure is outside of its files. */
export interface Repeat {
  readonly task: string;
  readonly file?: string;
}

export interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

export interface Verdict extends Counts {
  /** One text for each failure. */
  readonly failures: readonly string[];
}

export function repeatsOf(reports: Reports): readonly Repeat[] {
  return [...reports].flatMap(([task, report]): Repeat[] => {
    if (!report || report.errors.length > 0) return [{ task }];
    return report.files.filter(({ failures }) => failures.length > 0).map(({ file }) => ({ task, file }));
  });
}

/** Replaces results of the first run with those of a second run. */
export function withRepeat(reports: Reports, { task, file }: Repeat, second: TestReport | undefined): Reports {
  const first = reports.get(task);
  if (file === undefined || !first) return new Map(reports).set(task, second);
  const again = second?.files.find((report) => report.file === file);
  const files = again ? first.files.map((report) => (report.file === file ? again : report)) : first.files;
  return new Map(reports).set(task, { files, errors: [...first.errors, ...(second?.errors ?? [])] });
}

/** A test of the store or of membership that fails only sometimes may have found a race that loses data. */
const mustBeStable = [
  'packages/storage/',
  'packages/control-plane/membership/',
  'test/simulation/',
  'test/fault-injection/',
  'test/linearizability/',
  'test/store-backup/',
  'test/machines/src/lost-data.test.ts',
];

export interface Unstable {
  readonly failure: string;
  readonly failsRun: boolean;
}

/** Failures of the first run that passed in the second. */
export function unstableOf(first: Reports, last: Reports): readonly Unstable[] {
  const failedAgain = new Set(repeatsOf(last).map(keyOf));
  return repeatsOf(first)
    .filter((repeat) => !failedAgain.has(keyOf(repeat)) && !failedAgain.has(keyOf({ task: repeat.task })))
    .flatMap(({ task, file }) => failuresOf(task, first.get(task), file))
    .map(({ path, text }) => ({ failure: text, failsRun: mustBeStable.some((start) => path.startsWith(start)) }));
}

export function judge(reports: Reports): Verdict {
  const files = [...reports.values()].flatMap((report) => report?.files ?? []);
  const total = (count: (report: FileReport) => number): number => files.reduce((sum, file) => sum + count(file), 0);
  const outside = [...reports.values()].reduce((sum, report) => sum + (report?.errors.length ?? 1), 0);
  return {
    passed: total(({ passed }) => passed),
    failed: total(({ failures }) => failures.length) + outside,
    skipped: total(({ skipped }) => skipped),
    failures: [...reports].flatMap(([task, report]) => failuresOf(task, report).map(({ text }) => text)),
  };
}

/** A line for each file, the slowest first. */
export function costsOf(reports: Reports): readonly string[] {
  return [...reports.values()]
    .flatMap((report) => report?.files ?? [])
    .sort((a, b) => b.durationMs - a.durationMs)
    .map(({ file, durationMs }) => `${(durationMs / 1000).toFixed(1).padStart(6)} s  ${file}`);
}

export function closingLine({ passed, failed, skipped }: Counts): string {
  return `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`;
}

function describeFailure(file: string, { test, message }: Failure): string {
  return [file, test, firstLines(message)].filter((part) => part !== '').join(': ');
}

const keyOf = ({ task, file }: Repeat): string => JSON.stringify([task, file]);

/** A failure outside of files has the path of its task's directory in `test/`. */
function failuresOf(
  task: string,
  report: TestReport | undefined,
  only?: string,
): readonly { path: string; text: string }[] {
  const outside = (message: string) => ({ path: `test/${task}/`, text: `${task}: ${firstLines(message)}` });
  if (!report) return [outside('its tests did not run, or left no report')];
  const files = report.files.filter(({ file }) => only === undefined || file === only);
  return [
    ...files.flatMap(({ file, failures }) =>
      failures.map((each) => ({ path: file, text: describeFailure(file, each) })),
    ),
    ...(only === undefined ? report.errors.map(outside) : []),
  ];
}

/** Keeps the first lines, without frames of the test runner, since this text ends a long log. */
function firstLines(message: string): string {
  const lines = message.split('\n').filter((line) => !/^\s+at .*(?:node_modules|node:internal)/.test(line));
  return lines.slice(0, 6).join('\n').slice(0, 800);
}
