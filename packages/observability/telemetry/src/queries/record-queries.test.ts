import { utf8 } from '@trireme/base';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { LogLine } from '../logs.ts';
import { compileGrep } from './grep.ts';
import { createLastLines } from './last-lines.ts';
import { logTime, logTimeAt } from './log-filter.ts';
import { byTime, mergeLogs } from './merge-logs.ts';
import { readPodFilter } from './pod-filter.ts';
import { readLines } from './text-lines.ts';
import { gridOf } from './usage-grid.ts';

const lineAt = (ms: number, text: string): LogLine => ({
  time: logTimeAt(ms),
  pod: '',
  uid: '',
  container: '',
  node: '',
  stream: 'stdout',
  text,
});

async function flat<T>(batches: AsyncIterable<readonly T[]>): Promise<T[]> {
  const all: T[] = [];
  for await (const batch of batches) all.push(...batch);
  return all;
}

it('merges as a stable sort does, and keeps the last lines', async () => {
  const logs = fc.array(fc.array(fc.nat(20)), { maxLength: 6 });
  const property = fc.asyncProperty(logs, fc.integer({ min: 1, max: 4 }), fc.nat(10), async (times, batch, tail) => {
    const all = times.map((own, source) =>
      own.toSorted((a, b) => a - b).map((ms, at) => lineAt(ms, `${source}.${at}`)),
    );
    const sources = all.map((lines) => ({
      since: lines[0]?.time ?? '',
      async *open() {
        for (let at = 0; at < lines.length; at += batch) yield* [[], lines.slice(at, at + batch)];
      },
    }));
    const merged = await flat(mergeLogs(sources));
    expect(merged).toEqual(all.flat().sort(byTime));
    const last = createLastLines(tail);
    for (const [rank, lines] of [...all.entries()].reverse()) last.add(lines, rank);
    expect([...last.batches()].flat()).toEqual(tail === 0 ? [] : merged.slice(-tail));
  });
  await fc.assert(property);
});

it('says when the last lines do not fit into memory', () => {
  const last = createLastLines(1000);
  last.add(Array.from({ length: 20 }, (_, ms) => lineAt(ms + 1, 'x'.repeat(2 ** 20))));
  last.add([lineAt(0, 'short and old')]);
  expect(last.shortfall).toContain('16 MiB');
  expect([...last.batches()].flat()).toHaveLength(15);
});

it('reads lines whose characters are split between pieces', async () => {
  async function* pieces() {
    for (const byte of utf8('größe\n\nzwei\ntorn')) yield Uint8Array.of(byte);
  }
  expect(await flat(readLines(pieces()))).toEqual(['größe', 'zwei']);
});

it.each([
  ['2026-01-01T00:00:00Z', '2026-01-01T00:00:00.000000000Z'],
  ['2026-01-01T00:30:00.1234+01:00', '2025-12-31T23:30:00.123400000Z'],
  ['2026-13-01T00:00:00Z', undefined],
])('reads the time %s', (text, expected) => expect(logTime(text)).toBe(expected));

it.each([
  ['(?i)ERROR|panic', 'an error', true],
  ['status=5\\d\\d', 'status=200', false],
  ['[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}', '123e4567-e89b-12d3-a456-426614174000', true],
  // A backtracking matcher would not end.
  ['^(a+)+$', `${'a'.repeat(200)}!`, false],
])('matches %s', (pattern, text, expected) => expect(compileGrep(pattern)(text)).toBe(expected));

it.each([
  ['x'.repeat(257), 'at most 256'],
  ['((abc.){30}){30}', 'smaller counts'],
  ['[ab]{400}', 'smaller counts'],
  ['(?i)[A-\\x{1e942}]', 'wide range'],
  ['(a)\\1', "RE2's syntax"],
])('refuses the pattern %s', (pattern, message) => expect(() => compileGrep(pattern)).toThrow(message));

const created = 'namespaceRevision=50&namespaceCreated=1970-01-01T01:00:00Z';
it.each([
  ['a pod of the namespace', created, { revision: 51, createdAtMs: 3_600_000 }, true],
  ['a pod from a member whose clock is behind', created, { revision: 51, createdAtMs: 3_590_000 }, true],
  ['a pod of its predecessor in the same second', created, { revision: 49, createdAtMs: 3_600_000 }, false],
  ['a pod from before the restore of a backup', created, { revision: 900, createdAtMs: 0 }, false],
  ['an older pod without a revision', created, { createdAtMs: 3_599_000 }, false],
  ['a run of a CronJob', 'jobs=a,backup-*', { labels: { 'job-name': 'backup-29451234' } }, true],
  ['a run of another CronJob', 'jobs=backup-*', { labels: { 'job-name': 'backup-db-29451234' } }, false],
])('selects %s: %s', (_, query, pod, expected) => {
  const described = { namespace: 'shop', name: 'web', uid: 'u', labels: {}, createdAtMs: 0, ...pod };
  expect(readPodFilter(new URLSearchParams(query)).matches(described)).toBe(expected);
});

it.each([
  ['', 30, 121],
  ['since=2026-01-07T23:58:00Z', 30, 5],
  ['since=2026-01-07T00:00:00Z&points=100', 1200, 73],
  ['since=2026-01-01T00:00:00Z&points=1500', 420, 1441],
])('lays a grid over "%s"', (query, stepSeconds, count) => {
  expect(gridOf(new URLSearchParams(query), Date.parse('2026-01-08T00:00:10Z'))).toMatchObject({ stepSeconds, count });
});
