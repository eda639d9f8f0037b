import { utf8 } from '@trireme/base';
import type { HttpRequest } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import type { LogLine } from '../logs.ts';
import { logTimeAt } from '../queries/log-filter.ts';
import type { UsageSeries } from '../usage.ts';
import { createLineFormat } from './line-format.ts';
import { createLogPosition } from './log-position.ts';
import { readLogs } from './read-logs.ts';
import { suggestRequests } from './suggest-requests.ts';
import { sparkline } from './usage-values.ts';

const line = (text: string, second = 0): LogLine => ({
  time: `2026-01-01T12:00:0${second}.000000000Z`,
  ...{ pod: 'web', uid: 'u', container: 'c', node: 'n', stream: 'stdout', text },
});

it.each([
  ['\x1b[1;31mred', '<1;31>red<0>', 'red'],
  ['\x1b[38;5;8mgrey\x1b[m', '<38;5;8>grey<><0>', 'grey'],
  ['\x1b[31;8mhidden', '<0>hidden<0>', 'hidden'],
  ['\x1b[2Ja\rb\r', '\\u001b[2Ja\\rb', '\\u001b[2Ja\\rb'],
  ['\x1b]52;c;eA==\x07\t\x9b', '\\u001b]52;c;eA==\\u0007\t\\u009b', '\\u001b]52;c;eA==\\u0007\t\\u009b'],
])('lets only colours of %j reach a terminal', (text, coloured, plain) => {
  const shown = (hasColour: boolean): string => {
    const formatted = createLineFormat({ hasColour, namesContainer: false, nowMs: 0 })(line(text));
    return formatted
      .replaceAll('\x1b[', '<')
      .replace(/(<[\d;]*)m/g, '$1>')
      .replace(/^.*web\S* /, '');
  };
  expect([shown(true), shown(false)]).toEqual([coloured, plain]);
});

it('draws peaks, and unknown values not as zero', () => {
  expect(sparkline([null, null, 0, 0, 0, 7, null, 4], 4, 1)).toBe('·▁█▅');
  expect(sparkline([1, 2], 10, 100)).toBe('▁▁');
});

it('suggests requests from the usage of all pods', () => {
  const series = (cpu: (number | null)[], mebibytes: number, request: number) =>
    ({
      container: 'app',
      cpu,
      memoryPeak: [mebibytes * 2 ** 20],
      requests: { cpu: request },
      limits: { memory: 2 ** 27 },
    }) as unknown as UsageSeries;
  const usage = [
    series([0.1, 0.1, 0.1, 0.1, 3, null, null, null], 120, 1),
    series([null, 0.2, 0.1, 0.1, 0.1, 0.1, null, null], 50, 2),
  ];
  expect(suggestRequests({ start: '', stepSeconds: 30, series: usage, unread: [] })).toEqual([
    {
      container: 'app',
      requests: { cpu: 2 },
      suggested: { cpu: 0.23, memory: 140 * 2 ** 20 },
      pods: 2,
      seconds: 180,
      limited: ['memory'],
    },
  ]);
});

it('goes on after the loss of a server without repeating a line, until the right is lost', async () => {
  const time = createVirtualTime();
  await time.advance(Date.parse(line('', 9).time) - time.now());
  const answers = [[line('a', 1)], undefined, [line('a', 1), line('b', 2)]];
  const paths: string[] = [];
  const request = async ({ path }: HttpRequest) => {
    paths.push(decodeURIComponent(path.split('?')[1] ?? ''));
    const lines = answers[paths.length - 1];
    if (paths.length === 2) throw new Error('connection refused');
    return {
      status: lines ? 200 : 403,
      headers: {},
      body: utf8(lines?.map((each) => `${JSON.stringify(each)}\n`).join('') ?? ''),
    };
  };
  const seen: unknown[] = [];
  const read = async () => {
    for await (const items of readLogs({ transport: { request }, time, note: () => undefined }, 'shop', {
      follow: true,
      tail: 5,
    }))
      seen.push(...items);
  };
  const refused = expect(read()).rejects.toThrow('403');
  await time.advance(5000);
  await refused;
  expect(seen).toEqual([line('a', 1), line('b', 2)]);
  expect(paths[2]).toBe(`follow=true&since=${line('a', 1).time}`);
});

it.each([
  ['slow', 58, []],
  ['unreachable', 2, [{ unread: { node: 'other', message: 'no answer' } }]],
])('brings each line of a node that was %s after a new connection', (_, minute, notices) => {
  const at = (minutes: number): LogLine => ({ ...line('a'), time: logTimeAt(minutes * 60_000) });
  const late = { ...at(minute), uid: 'other', node: 'other' };
  const position = createLogPosition({ follow: true, tail: 1 }, 90_000);
  for (const item of [at(1), ...notices, at(59), at(60)]) position.take(item);
  const { since = '' } = position.resume();
  const answer = [{ ...late, time: logTimeAt(0) }, at(1), late, at(59), at(60), at(60)];
  expect(answer.filter(({ time }) => time >= since).filter(position.take)).toEqual([late, at(60)]);
});
