import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The result of one vitest run, in `dist/test-results/PROJECT.json`. */
export interface TestReport {
  readonly files: readonly FileReport[];
  /** Errors outside of test files, such as a failed global setup or teardown. */
  readonly errors: readonly string[];
}

export interface FileReport {
  /** Relative to the workspace's root. */
  readonly file: string;
  readonly passed: number;
  readonly skipped: number;
  /** On the real clock, with the loading of the file. */
  readonly durationMs: number;
  /** Empty for a file that passed. */
  readonly failures: readonly Failure[];
}

export interface Failure {
  /** The full name of the test; empty if the file did not load or a hook failed. */
  readonly test: string;
  readonly message: string;
}

/** The progress of a run as text, such as '12/80 files, 1 failed'. Empty before its first file. */
export function readProgress(directory: string, project: string): string {
  const file = progressFileOf(join(directory, `${project}.json`));
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

export const progressFileOf = (reportFile: string): string => reportFile.replace(/(\.json)?$/, '.progress');

/** Undefined if the run crashed or did not start, and so left no report. */
export function readReport(directory: string, project: string): TestReport | undefined {
  const file = join(directory, `${project}.json`);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as TestReport) : undefined;
}
