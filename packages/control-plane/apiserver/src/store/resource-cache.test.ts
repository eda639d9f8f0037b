import { utf8 } from '@trireme/base';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { CacheEvent } from './cache-event.ts';
import { WritableResourceCache } from './resource-cache.ts';
import { StoredObject } from './stored-object.ts';

const prefix = '/registry/core/pods/';
const historySize = 8;
const operation = fc.record({
  key: fc.constantFrom('a/x', 'a/y', 'ab/x', 'b/x', 'b/xx', 'c/z').map((name) => prefix + name),
  put: fc.boolean(),
});

const read = (events: readonly CacheEvent[]): readonly string[] =>
  events.map(({ type, stored, revision }) => `${revision} ${type} ${stored.key} @${stored.revision}`);

const isOdd = ({ revision }: StoredObject): string => (revision % 2 === 1 ? 'odd' : 'even');

describe('a resource cache', () => {
  it('equals a plain map with a log after any sequence of changes', () => {
    fc.assert(
      fc.property(fc.array(operation, { maxLength: 60 }), fc.nat(60), (operations, from) => {
        const cache = new WritableResourceCache(prefix, historySize);
        const model = new Map<string, number>();
        const log: string[] = [];
        const live: CacheEvent[] = [];
        cache.subscribe({ event: (event) => live.push(event), lost: () => undefined }, 0);
        const odd: CacheEvent[] = [];
        const topic = { by: 'revision', read: isOdd, value: 'odd' };
        cache.subscribe({ event: (event) => odd.push(event), lost: () => undefined }, 0, topic);
        operations.forEach(({ key, put }, i) => {
          const revision = i + 1;
          if (put) {
            log.push(`${revision} ${model.has(key) ? 'MODIFIED' : 'ADDED'} ${key} @${revision}`);
            model.set(key, revision);
            cache.put(new StoredObject(key, revision, utf8('{}'.padEnd(revision))));
          } else {
            if (model.delete(key)) log.push(`${revision} DELETED ${key} @${revision}`);
            cache.remove(key, revision);
          }
        });
        expect(read(live)).toEqual(log);
        const concerned = live.filter(({ stored, before }) =>
          [stored, before].some((one) => one && isOdd(one) === 'odd'),
        );
        expect(read(odd)).toEqual(read(concerned));
        for (const wanted of [prefix, `${prefix}a/`, `${prefix}b/x`]) {
          const listed = cache.list(wanted).map(({ key, revision }) => [key, revision]);
          expect(listed).toEqual([...model].filter(([key]) => key.startsWith(wanted)).sort());
          expect(cache.count(wanted)).toBe(listed.length);
        }
        const later = [...model.keys()].filter((key) => key >= `${prefix}ab/x`).sort();
        expect(cache.list(prefix, `${prefix}ab/x`).map(({ key }) => key)).toEqual(later);
        expect(cache.list(prefix, `${prefix}ab/x`, 2).map(({ key }) => key)).toEqual(later.slice(0, 2));
        expect(cache.count(prefix, `${prefix}ab/x`)).toBe(later.length);
        expect(cache.sizeBytes).toBe(cache.list(prefix).reduce((sum, { raw }) => sum + raw.length, 0));
        const late: CacheEvent[] = [];
        try {
          cache.subscribe({ event: (event) => late.push(event), lost: () => undefined }, from);
          expect(read(late)).toEqual(log.filter((line) => Number(line.split(' ', 1)[0]) > from));
        } catch (error) {
          // Only revisions before the history may be refused.
          expect((error as Error).message).toContain('too old resource version');
          expect(log.length).toBeGreaterThanOrEqual(historySize);
        }
      }),
    );
  });

  it('keeps a shorter history of large objects', () => {
    const cache = new WritableResourceCache(prefix, 1000);
    const large = new Uint8Array(1024 * 1024).fill(0x7b);
    for (let revision = 1; revision <= 1000; revision++) cache.put(new StoredObject(`${prefix}a/x`, revision, large));
    const from = (revision: number) => () =>
      cache.subscribe({ event: () => undefined, lost: () => undefined }, revision);
    expect(from(900)).not.toThrow();
    expect(from(700)).toThrow('too old resource version');
  });

  it('keeps enough history for a watch after a slow list of 5,000 Leases', () => {
    const watchAfterRenewals = (objects: number) => () => {
      const cache = new WritableResourceCache(prefix, 1000);
      for (let revision = 1; revision <= 20_000; revision++)
        cache.put(new StoredObject(`${prefix}a/${revision % objects}`, revision, utf8('{}')));
      cache.subscribe({ event: () => undefined, lost: () => undefined }, 15_000);
    };
    expect(watchAfterRenewals(5000)).not.toThrow();
    expect(watchAfterRenewals(1000)).toThrow('too old resource version');
  });

  it('ends all subscriptions with a gap when it is reset', () => {
    const cache = new WritableResourceCache(prefix, historySize);
    const heard: string[] = [];
    cache.subscribe({ event: () => heard.push('event'), lost: (why) => heard.push(why) }, 0);
    cache.reset([new StoredObject(`${prefix}a/x`, 5, utf8('{}'))], 7);
    cache.put(new StoredObject(`${prefix}a/y`, 8, utf8('{}')));
    expect([heard, cache.list(prefix).length]).toEqual([['gap'], 2]);
    expect(() => cache.subscribe({ event: () => undefined, lost: () => undefined }, 6)).toThrow(
      'too old resource version: 6 (7)',
    );
  });
});
