import { describe, expect, it } from 'vitest';
import type { Failure, TestReport } from './test-report.ts';
import { closingLine, costsOf, judge, type Reports, repeatsOf, unstableOf, withRepeat } from './verdict.ts';

const failure: Failure = { test: 'a breaks', message: 'Error: not so' };
const file = (name: string, passed: number, ...failures: Failure[]): TestReport['files'][number] => ({
  ...{ file: name, passed, skipped: 0, durationMs: passed * 1500, failures },
});
const report = (...files: TestReport['files']): TestReport => ({ files, errors: [] });

describe('judge', () => {
  it('adds up all tasks, and counts a task without a report as failed', () => {
    const skipped = { ...file('a.test.ts', 2), skipped: 3 };
    const verdict = judge(new Map([...Object.entries({ one: report(skipped), two: report(file('b.test.ts', 4)) })]));
    expect(closingLine(verdict)).toBe('6 passed, 0 failed, 3 skipped');
    expect(judge(new Map([['one', undefined]]))).toMatchObject({
      ...{ passed: 0, failed: 1, failures: ['one: its tests did not run, or left no report'] },
    });
  });

  it('counts failed tests, files and global hooks, and omits stack frames of the test runner', () => {
    const frames = '\n    at /tree/a.test.ts:3:1\n    at run (/tree/node_modules/runner/index.js:1:1)';
    const reports: Reports = new Map([
      [
        'one',
        {
          files: [
            file('a.test.ts', 1, { test: 'a breaks', message: `Error: not so${frames}` }),
            file('b.test.ts', 0, { test: '', message: 'no such module' }),
          ],
          errors: ['teardown failed'],
        },
      ],
    ]);
    expect(judge(reports)).toEqual({
      passed: 1,
      failed: 3,
      skipped: 0,
      failures: [
        'a.test.ts: a breaks: Error: not so\n    at /tree/a.test.ts:3:1',
        'b.test.ts: no such module',
        'one: teardown failed',
      ],
    });
  });
});

it('lists the files of all tasks by their time', () => {
  const reports = { one: report(file('a.test.ts', 1)), crashed: undefined, two: report(file('b.test.ts', 7)) };
  expect(costsOf(new Map(Object.entries(reports)))).toEqual(['  10.5 s  b.test.ts', '   1.5 s  a.test.ts']);
});

describe('a second run', () => {
  const first: Reports = new Map([['one', report(file('a.test.ts', 1, failure), file('b.test.ts', 5))]]);
  const [repeat = { task: '' }] = repeatsOf(first);

  it('covers each failed file, and a whole task if the failure is outside of its files', () => {
    expect(repeatsOf(first)).toEqual([{ task: 'one', file: 'a.test.ts' }]);
    const others: Reports = new Map([
      ['crashed', undefined],
      ['teardown', { files: [file('a.test.ts', 1, failure)], errors: ['teardown failed'] }],
      ['fine', report(file('a.test.ts', 1))],
    ]);
    expect(repeatsOf(others)).toEqual([{ task: 'crashed' }, { task: 'teardown' }]);
  });

  it('that passes replaces the first result, and reports the failures as unstable', () => {
    const last = withRepeat(first, repeat, report(file('a.test.ts', 2)));
    expect(judge(last)).toEqual({ passed: 7, failed: 0, skipped: 0, failures: [] });
    expect(unstableOf(first, last)).toEqual([{ failure: 'a.test.ts: a breaks: Error: not so', failsRun: false }]);
  });

  it.each([
    ['fails again', report(file('a.test.ts', 1, failure)), 1],
    ['crashes', undefined, 1],
    ['passes, and then its teardown fails', { files: [file('a.test.ts', 2)], errors: ['teardown failed'] }, 1],
  ])('that %s leaves the run failed', (_, second, failed) => {
    const last = withRepeat(first, repeat, second);
    expect(judge(last).failed).toBe(failed);
    expect(unstableOf(first, last)).toEqual([]);
  });

  it('of a whole task replaces all of it', () => {
    const crashed: Reports = new Map([['one', undefined]]);
    const last = withRepeat(crashed, { task: 'one' }, report(file('a.test.ts', 2)));
    expect(judge(last)).toMatchObject({ passed: 2, failed: 0 });
    expect(unstableOf(crashed, last)).toEqual([
      { failure: 'one: its tests did not run, or left no report', failsRun: false },
    ]);
  });

  const failing = (path: string): TestReport => report(file(path, 0, failure));
  it.each([
    ['unit', failing('packages/storage/store/src/log/a.test.ts'), [true]],
    ['unit', failing('packages/control-plane/membership/test/a.test.ts'), [true]],
    ['unit', failing('test/linearizability/src/a.test.ts'), [true]],
    ['unit', failing('packages/node/kubelet/src/a.test.ts'), [false]],
    ['unit', { ...failing('packages/storage/etcd-api/a.test.ts'), errors: ['teardown failed'] }, [true, false]],
    ['machines', failing('test/machines/src/lost-data.test.ts'), [true]],
    ['machines', failing('test/machines/src/egress.test.ts'), [false]],
    ['simulation', undefined, [true]],
    ['fault-injection', { files: [], errors: ['teardown failed'] }, [true]],
    ['e2e', undefined, [false]],
  ])('that passes still fails the run for the store and membership: %s, case %#', (task, result, failsRun) => {
    const unstable = unstableOf(new Map([[task, result]]), new Map([[task, report()]]));
    expect(unstable.map((each) => each.failsRun)).toEqual(failsRun);
  });
});
