import { fromUtf8 } from '@trireme/base';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import type { AuditEvent } from './audit-event.ts';
import { type BufferLimits, createBufferedSink } from './buffered-sink.ts';
import { legacyLine } from './legacy-line.ts';
import { createWebhookDelivery } from './webhook-delivery.ts';

const event = (auditID: string): AuditEvent => ({
  kind: 'Event',
  apiVersion: 'audit.k8s.io/v1',
  level: 'Metadata',
  auditID,
  stage: 'ResponseComplete',
  requestURI: '/api',
  verb: 'get',
  user: { username: 'jane', groups: ['a', 'b'] },
  requestReceivedTimestamp: '2026-01-01T00:00:00.000000Z',
  stageTimestamp: '2026-01-01T00:00:00.000000Z',
});

function start(deliver: (texts: readonly string[]) => Promise<void>, limits: Partial<BufferLimits> = {}) {
  const time = createVirtualTime();
  const lost: unknown[] = [];
  const sink = createBufferedSink(
    { time, deliver, format: ({ auditID }) => auditID, lost: (...what) => void lost.push(what) },
    { mostEvents: 3, waitMs: 100, mostWaiting: 1000, ...limits },
  );
  return { time, sink, lost, write: (text: string) => [...text].forEach((id) => void sink.write(event(id))) };
}

it('delivers when events waited long enough, or are enough for a batch', async () => {
  const batches: string[] = [];
  const { time, write } = start(async (texts) => void batches.push(texts.join('')));
  write('ab');
  await time.advance(99);
  expect(batches).toEqual([]);
  await time.advance(1);
  write('cdef');
  await time.settle();
  // An event that came during a delivery waits too, or a busy server would write tiny batches without a break.
  expect(batches).toEqual(['ab', 'cde']);
  write('g');
  await time.advance(100);
  expect(batches).toEqual(['ab', 'cde', 'fg']);
});

it('keeps bounded memory while a delivery hangs, and goes on after one that fails', async () => {
  const batches: string[] = [];
  const first = Promise.withResolvers<void>();
  const { sink, write, lost } = start(
    (texts) => (batches.push(texts.join('')) === 1 ? first.promise : Promise.resolve()),
    { mostWaiting: 5 },
  );
  write('abcdefg');
  expect(lost).toEqual([
    [1, 'full'],
    [1, 'full'],
  ]);
  const error = new Error('disk');
  first.reject(error);
  await sink.flush();
  expect([batches, lost[2]]).toEqual([
    ['abc', 'de'],
    [3, error],
  ]);
  write('hijkl');
  await sink.flush();
  expect(batches.join('')).toBe('abcdehijkl');
});

it('throttles deliveries after a burst, but not when it is flushed', async () => {
  const times: number[] = [];
  const throttle = { perSecond: 2, burst: 2 };
  const { time, write, sink } = start(async () => void times.push(time.monotonic() - startedMs), {
    mostEvents: 1,
    throttle,
  });
  const startedMs: number = time.monotonic();
  write('abcdef');
  await time.advance(1200);
  await sink.flush();
  expect(times).toEqual([0, 0, 500, 1000, 1200, 1200]);
});

it('keeps only so many events behind a delivery', () => {
  const { write, lost } = start(() => new Promise(() => undefined), { mostWaitingEvents: 2 });
  write('abcde');
  expect(lost).toEqual([[1, 'full']]);
});

it('drops large bodies, loses events that stay too large, and splits large batches', async () => {
  const batches: AuditEvent[][] = [];
  const lost: unknown[] = [];
  const sink = createBufferedSink(
    {
      time: createVirtualTime(),
      deliver: async (texts) => void batches.push(texts.map((text) => JSON.parse(text))),
      lost: (...what) => void lost.push(what),
    },
    { mostEvents: 10, waitMs: 100, mostWaiting: 10_000, truncation: { eventBytes: 500, batchBytes: 800 } },
  );
  // Fewer than 500 characters, but more bytes.
  const large = 'ü'.repeat(150);
  const small = { ...event('small'), requestObject: 'x' };
  for (const each of [small, { ...event('body'), requestObject: large }, event(large), small]) void sink.write(each);
  await sink.flush();
  expect(batches).toEqual([[small, { ...event('body'), annotations: { 'audit.k8s.io/truncated': 'true' } }], [small]]);
  expect(lost).toEqual([[1, 'too-large']]);
});

it('posts a list of events to a webhook, and tries five times', async () => {
  const time = createVirtualTime();
  const bodies: string[] = [];
  const transport = {
    async request({ body }: { readonly body?: unknown }) {
      bodies.push(fromUtf8(body as Uint8Array));
      return { status: 503, headers: {}, body: new Uint8Array(0) };
    },
  };
  const deps = { time, random: createSeededRandom(1), connectRemote: () => transport };
  const deliver = createWebhookDelivery(deps, { url: 'https://audit.test/events' }, 1000);
  const outcome = expect(deliver(['{"a":1}', '{"a":2}'])).rejects.toThrow('the audit webhook answered with status 503');
  await time.advance(20_000);
  await outcome;
  expect(bodies).toHaveLength(5);
  expect(JSON.parse(bodies[4] ?? '')).toMatchObject({ kind: 'EventList', items: [{ a: 1 }, { a: 2 }] });
});

it('writes the legacy format', () => {
  expect(legacyLine(event('x'))).toBe(
    '2026-01-01T00:00:00.000000Z AUDIT: id="x" stage="ResponseComplete" ip="<unknown>" method="get" user="jane" ' +
      'groups="\\"a\\",\\"b\\"" as="<self>" asgroups="<lookup>" user-agent="" namespace="<none>" uri="/api" ' +
      'response="<deferred>"',
  );
});
