import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from '@trireme/programs';
import { afterAll, expect, it } from 'vitest';
import { readProgress, readReport, type TestReport } from './test-report.ts';

const directory = mkdtempSync(join(tmpdir(), 'trireme-report-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const files = {
  'passes.test.js': `test('one', () => new Promise((end) => setTimeout(end, 50))); test.skip('two', () => {});`,
  'fails.test.js': `describe('a', () => test('breaks', () => { throw new Error('not so'); })); test('works', () => {});`,
  'hook.test.js': `describe('b', () => { beforeAll(() => { throw new Error('no hook'); }); test('waits', () => {}); });`,
  'load.test.js': `throw new Error('no such module');`,
  'late.test.js': `test('one', () => { Promise.reject(new Error('unhandled')); });`,
  'setup.js': `export const teardown = () => { throw new Error('no teardown'); };`,
};

async function reportOf(name: string, include: string, globalSetup: readonly string[] = []): Promise<TestReport> {
  const reporter = JSON.stringify(join(import.meta.dirname, 'report-tests.ts'));
  const options = JSON.stringify({ workspaceRoot: directory, reportFile: join(directory, `${name}.json`) });
  const test = JSON.stringify({ globals: true, include: [include], globalSetup });
  writeFileSync(
    join(directory, `${name}.config.ts`),
    `import { createTestReporter } from ${reporter};
export default { test: { ...${test}, reporters: [createTestReporter(${options})] } };`,
  );
  await run('vitest', ['run', '--root', directory, '--config', join(directory, `${name}.config.ts`)], {
    env: { VITEST: undefined, NODE_OPTIONS: undefined },
  });
  const report = readReport(directory, name);
  if (!report) throw new Error('vitest left no report');
  return report;
}

it('reports failures of tests, hooks, files and global hooks', async () => {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  const { files: reports, errors } = await reportOf('all', '*.test.js');
  const byName = Object.fromEntries(reports.map(({ file, durationMs: _, ...rest }) => [file, rest]));
  expect(reports.find(({ file }) => file === 'passes.test.js')?.durationMs).toBeGreaterThanOrEqual(40);
  const message = (text: string) => expect.stringContaining(text);
  expect(byName).toEqual({
    'passes.test.js': { passed: 1, skipped: 1, failures: [] },
    'fails.test.js': { passed: 1, skipped: 0, failures: [{ test: 'a > breaks', message: message('not so') }] },
    'hook.test.js': { passed: 0, skipped: 1, failures: [{ test: '', message: message('no hook') }] },
    'load.test.js': { passed: 0, skipped: 0, failures: [{ test: '', message: message('no such module') }] },
    'late.test.js': { passed: 1, skipped: 0, failures: [{ test: '', message: message('unhandled') }] },
  });
  expect(errors).toEqual([]);
  expect(readProgress(directory, 'all')).toBe('5/5 files, 3 failed');

  const { errors: after } = await reportOf('teardown', 'passes.test.js', [join(directory, 'setup.js')]);
  expect(after).toEqual([message('vitest exited with 1 after its tests')]);
});
