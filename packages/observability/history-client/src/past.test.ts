import { describe, expect, it } from 'vitest';
import { changedFields, formatField } from './changed-fields.ts';
import { compareMoments } from './compare-moments.ts';
import { diffObjects } from './diff-objects.ts';
import { parseMoment } from './parse-moment.ts';
import type { Change } from './wire.ts';

const pod = (image: string, more = {}) => ({
  kind: 'Pod',
  metadata: { name: 'web', resourceVersion: image, managedFields: [{ manager: image }] },
  spec: { containers: [{ name: 'web', image }] },
  status: { phase: image },
  ...more,
});

describe('a diff', () => {
  it('has the changed lines and their place, without noise or status', () => {
    const lines = [
      { sign: ' ', text: '  containers:' },
      { sign: '-', text: '  - image: a' },
      { sign: '+', text: '  - image: b' },
      { sign: ' ', text: '    name: web' },
    ];
    expect(diffObjects(pod('a'), pod('b'), { context: 1 })).toEqual([{ path: 'spec.containers', lines }]);
    expect(diffObjects(pod('a'), pod('b'), { context: 0, hasStatus: true }).map(({ path }) => path)).toEqual([
      'spec.containers',
      'status',
    ]);
    expect(diffObjects(pod('a'), pod('a', { status: {} }))).toEqual([]);
    expect(
      diffObjects(undefined, pod('a'))[0]
        ?.lines.map(({ sign }) => sign)
        .join(''),
    ).toBe('+++++++');
  });

  it('compares a file line by line, and replaces it whole if too much changed', () => {
    const map = (file: string) => ({ data: { 'a.yaml': file }, kind: 'ConfigMap' });
    const [hunk] = diffObjects(map('a:\n  b: 1\n'), map('a:\n  b: 2\n'), { context: 0 });
    expect([hunk?.path, hunk?.lines.length]).toEqual(['data.a.yaml', 2]);
    const long = (word: string) => map(Array.from({ length: 1100 }, (_, at) => `${word}${at}\n`).join(''));
    expect(diffObjects(long('a'), long('b'), { context: 1 })[0]?.lines).toHaveLength(2202);
  });

  it.each([
    [pod('b'), ['spec.containers[web].image: a → b']],
    [pod('a', { metadata: { name: 'web', labels: { tier: 'x' } } }), ['metadata.labels.tier: x']],
    [pod('a', { spec: {} }), ['spec.containers removed']],
  ])('names changed fields (%#)', (after, expected) => {
    expect(changedFields(pod('a'), after).map(formatField)).toEqual(expected);
  });
});

it('compares two moments by the first and last version of each object', () => {
  const change = (revision: number, name: string, from?: string, to?: string, uid = name) =>
    ({
      revision,
      name,
      uid,
      kind: 'Pod',
      author: { user: `user-${revision}` },
      before: from && pod(from),
      after: to && pod(to),
    }) as unknown as Change;
  const changes = [
    [change(2, 'edited', 'b', 'c'), change(1, 'edited', 'a', 'b'), change(3, 'edited', 'c', 'c')],
    [change(4, 'back', 'a', 'b'), change(5, 'back', 'b', 'a')],
    [change(6, 'brief', undefined, 'a'), change(7, 'brief', 'a')],
    [change(8, 'gone', 'a'), change(9, 'new', undefined, 'a')],
    [change(10, 'again', 'a'), change(11, 'again', undefined, 'a', 'other')],
  ].flat();
  const found = compareMoments(changes);
  expect(found.map(({ name, type }) => `${name} ${type}`)).toEqual([
    'again replaced',
    'edited updated',
    'gone deleted',
    'new created',
  ]);
  expect(found[1]).toMatchObject({
    before: pod('a'),
    after: pod('c'),
    authors: [{ user: 'user-1' }, { user: 'user-2' }],
  });
});

// It is Monday, the 15th, at 10:00. Times without a zone are local.
it.each([
  ['10m', '15T09:50'],
  ['1 hour 30 minutes ago', '15T08:30'],
  ['1d2h', '14T08:00'],
  ['03:12', '15T03:12'],
  ['23:00', '14T23:00'],
  ['3pm', '14T15:00'],
  ['Yesterday 14:00', '14T14:00'],
  ['yesterday', '14T00:00'],
  ['sat 14:00', '13T14:00'],
  ['monday 11:00', '08T11:00'],
  ['2026-06-13 14:00', '13T14:00'],
  ['2026-06-13T14:00:00Z', '13T14:00Z'],
  ['2026-06-13T14:00:00.000-05:30', '13T19:30Z'],
  ...['', '10', '25:00', '2026-02-30', 'soon', '1y', 'yesterday noonish', '99999999w'].map((text) => [text, undefined]),
])('reads the moment "%s"', (text = '', expected) => {
  expect(parseMoment(text, Date.parse('2026-06-15T10:00'))).toBe(expected && Date.parse(`2026-06-${expected}`));
});
