import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, relative } from 'node:path';
import type { Reporter, TestModule, Vitest } from 'vitest/node';
import { type Failure, type FileReport, progressFileOf, type TestReport } from './test-report.ts';

type VitestError = ReturnType<TestModule['errors']>[number];

export interface TestReporterOptions {
  readonly workspaceRoot: string;
  readonly reportFile: string;
}

/** A reporter for vitest that writes its progress and a `TestReport`. Vitest's own JSON report lacks errors outside of tests. */
export function createTestReporter({ workspaceRoot, reportFile }: TestReporterOptions): Reporter {
  let report: TestReport | undefined;
  let counts = { all: 0, done: 0, failed: 0 };
  const running = new Set<string>();
  const write = (file = reportFile, text = JSON.stringify(report)): void => {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  };
  const count = (change: Partial<typeof counts>): void => {
    counts = { ...counts, ...change };
    const { all, done, failed } = counts;
    const [oldest] = running;
    const more = `${failed > 0 ? `, ${failed} failed` : ''}${oldest ? `, at ${basename(oldest)}` : ''}`;
    write(progressFileOf(reportFile), `${done}/${all} files${more}`);
  };
  return {
    onInit(vitest: Vitest) {
      if (vitest.config.watch) return;
      // A global teardown runs after the reporter's last event, so its failure shows only in the exit code.
      process.once('exit', (code) => {
        if (code === 0 || !report || hasFailures(report)) return;
        report = { ...report, errors: [`vitest exited with ${code} after its tests: its output says why`] };
        write();
      });
    },
    onTestRunStart: (files) => count({ all: files.length, done: 0, failed: 0 }),
    onTestModuleQueued({ moduleId }) {
      running.add(moduleId);
      count({});
    },
    onTestModuleEnd(module) {
      running.delete(module.moduleId);
      count({ done: counts.done + 1, failed: counts.failed + (module.ok() ? 0 : 1) });
    },
    onTestRunEnd(modules, unhandled) {
      const files = modules.map((module) => ({
        file: relative(workspaceRoot, module.moduleId),
        ...describeModule(module, unhandled),
      }));
      const known = new Set<unknown>(modules.map(({ moduleId }) => moduleId));
      const errors = unhandled.filter((error) => !known.has(error.VITEST_TEST_PATH)).map(messageOf);
      report = { files, errors };
      write();
    },
  };
}

function describeModule(module: TestModule, unhandled: readonly VitestError[]): Omit<FileReport, 'file'> {
  const failures: Failure[] = [];
  let passed = 0;
  let skipped = 0;
  for (const test of module.children.allTests()) {
    const { state, errors } = test.result();
    if (state === 'passed') passed += 1;
    else if (state === 'failed')
      failures.push({ test: test.fullName, message: (errors ?? []).map(messageOf).join('\n') });
    else skipped += 1;
  }
  const outside = [
    ...module.errors(),
    ...[...module.children.allSuites()].flatMap((suite) => suite.errors()),
    ...unhandled.filter((error) => error.VITEST_TEST_PATH === module.moduleId),
  ];
  failures.push(...outside.map((error) => ({ test: '', message: messageOf(error) })));
  const isFine = ['passed', 'skipped'].includes(module.state());
  if (!isFine && failures.length === 0)
    failures.push({
      test: '',
      message: `the file ended as '${module.state()}', without an error: did its worker crash?`,
    });
  const { collectDuration, duration } = module.diagnostic();
  return { passed, skipped, durationMs: Math.round(collectDuration + duration), failures };
}

function hasFailures({ files, errors }: TestReport): boolean {
  return errors.length > 0 || files.some(({ failures }) => failures.length > 0);
}

function messageOf(error: VitestError): string {
  return error.stack || error.message;
}
