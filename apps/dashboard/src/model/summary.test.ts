import type { Finding } from '@trireme/why';
import { groupProblems } from '@trireme/why/problems';
import { expect, it } from 'vitest';
import { logLineOf } from './problems.ts';
import { type Evidence, summarize } from './summary.ts';

const problemsOf = (state: Finding['state'], kind = 'Pod', details: readonly string[] = []) =>
  groupProblems([{ object: { apiVersion: 'v1', kind, name: 'a' }, state, reason: 'Crashed', message: '', details }]);
const scanWith = (change: object) => ({ scan: { value: { problems: [], unread: [], ...change } } });
const nodeFinding = (level: 'warning' | 'unmeasured') => ({
  status: { value: { findings: [{ level, topic: 'node', message: 'a' }] } },
});
const fine: Evidence = {
  ...scanWith({}),
  status: { value: { findings: [] } },
  isScanBehind: false,
  isLost: false,
  isPast: false,
};
const error = { code: 502, message: 'refused' };

it.each<[string, Partial<Evidence>, string, number]>([
  ['all evidence', {}, 'ok', 0],
  ['another Kubernetes', { status: { error: { ...error, code: 404 } } }, 'ok', 0],
  ['a lost connection', { isLost: true }, 'unknown', 0],
  ['no report yet', { scan: {} }, 'unknown', 0],
  ['an old report after a failure', { scan: { ...fine.scan, error } }, 'unknown', 0],
  ['trouble that is newer than the report', { isScanBehind: true }, 'unknown', 0],
  ['a kind that may not be listed', scanWith({ unread: ['nodes (forbidden)'] }), 'unknown', 0],
  ['no status yet', { status: {} }, 'unknown', 0],
  ['a failed status', { status: { error } }, 'unknown', 0],
  ['a node that was not measured', nodeFinding('unmeasured'), 'unknown', 0],
  ['a lost node outside the namespace', nodeFinding('warning'), 'waiting', 1],
  [
    'a lost node in both sources',
    { ...nodeFinding('warning'), ...scanWith({ problems: problemsOf('failing', 'Node') }) },
    'failing',
    1,
  ],
  ['a waiting object', scanWith({ problems: problemsOf('waiting') }), 'waiting', 0],
])('sums up %s', (_, change, level, count) => {
  expect(summarize({ ...fine, ...change })).toMatchObject({ level, count });
});

it('quotes the error of a log, and not its stack trace', () => {
  expect(problemsOf('failing', 'Pod', ['log: fatal: no key', 'log: at main', 'other']).map(logLineOf)).toEqual([
    'fatal: no key',
  ]);
});
