import { fromUtf8, toBase64, utf8 } from '@trireme/base';
import { type Kv, type LeaseId, silentLogger } from '@trireme/ports';
import { createMemoryDisk, createMemoryKv, createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { describe, expect, it } from 'vitest';
import { createHistory, type History } from './history.ts';
import { forgottenPrefix } from './keys.ts';
import { zlibCodec } from './node/index.ts';
import type { HistoryDeps, HistoryLimits, HistoryPeer } from './ports.ts';
import type { PastMoment } from './read/past-state.ts';
import { Forgotten } from './record/forgotten.ts';

const [minuteMs, hourMs] = [60_000, 3_600_000];
const resource = 'core/things';
const everything = { sinceMs: 0, untilMs: Number.POSITIVE_INFINITY, hideStatus: false, includes: async () => true };

/** A store, the states that it has had, and members that record them. */
function createLab(seed = 1) {
  const time = createVirtualTime();
  const random = createSeededRandom(seed);
  const lab = {
    time,
    random,
    kv: createMemoryKv({ time }) as Kv,
    write,
    churn,
    member,
    seen: [] as Seen[],
    objects: new Map<string, string>(),
  };
  const running = new Set<History>();
  async function write(name: string, size: number | 'delete' = 8): Promise<Seen> {
    const key = utf8(`/registry/${resource}/${name}`);
    const text =
      size === 'delete'
        ? ''
        : JSON.stringify({ kind: 'Thing', metadata: { uid: name }, data: toBase64(random.bytes(size)) });
    const { header } = await lab.kv.txn({
      success: [
        text ? { type: 'put', request: { key, value: utf8(text) } } : { type: 'delete-range', request: { key } },
      ],
    });
    if (text) lab.objects.set(name, text);
    else lab.objects.delete(name);
    const seen = { revision: header.revision, timeMs: time.now(), objects: Object.fromEntries(lab.objects) };
    [...running][0]?.note({ ...seen, user: 'ann', manager: 'test' });
    lab.seen.push(seen);
    await time.advance(10);
    return seen;
  }
  async function churn(count: number, everyMs: number, size = 500): Promise<void> {
    for (let i = 0; i < count; i++) {
      const name = `ns-${random.below(2)}/thing-${random.below(5)}`;
      await write(name, lab.objects.has(name) && random.below(5) === 0 ? 'delete' : size);
      await time.advance(everyMs);
    }
  }
  function member(limits: Partial<HistoryLimits> = {}, more: Partial<HistoryDeps> = {}) {
    const disk = createMemoryDisk();
    const start = (): History => {
      const deps = { kv: lab.kv, time, logger: silentLogger, disk: disk.attach(), codec: zlibCodec, ...more };
      const history = createHistory(deps, { maxAgeMs: 168 * hourMs, maxBytes: 2 ** 20, ...limits });
      running.add(history);
      return history;
    };
    const own = {
      disk,
      history: start(),
      async stop() {
        running.delete(own.history);
        await own.history.stop();
      },
      crash() {
        running.delete(own.history);
        disk.crash(random);
        void own.history.stop();
      },
      async start() {
        own.history = start();
        await time.advance(10);
      },
      read: (moment: PastMoment) => objectsAt(own.history, moment),
      /** The states that it has, after a check of their content. */
      async known(states = lab.seen): Promise<Seen[]> {
        const known: Seen[] = [];
        for (const seen of states) {
          const found = await own.read({ timeMs: seen.timeMs });
          if (found) expect(found).toEqual(seen.objects);
          if (found) known.push(seen);
        }
        return known;
      },
    };
    return own;
  }
  return lab;
}

interface Seen {
  readonly revision: number;
  readonly timeMs: number;
  readonly objects: Readonly<Record<string, string>>;
}

async function objectsAt(history: History, moment: PastMoment): Promise<Seen['objects'] | undefined> {
  const read = history.at(moment, async (past) => {
    if (past.lacking.length > 0) return undefined;
    const values = await past.values(await past.list(resource, ''));
    return Object.fromEntries([...values].map(([{ path }, value]) => [path, value ? fromUtf8(value) : 'unreadable']));
  });
  return await read.catch((error) => (error.code === 'unknown-moment' ? undefined : Promise.reject(error)));
}

const peerOf = (other: { readonly history: History }): HistoryPeer => ({
  name: 'other',
  segments: () => other.history.segments(),
  read: async (segment, offset) =>
    (await other.history.readSegment(segment, offset)) ?? Promise.reject(new Error('gone')),
});

async function started(limits?: Partial<HistoryLimits>, more?: Partial<HistoryDeps>, seed?: number) {
  const lab = createLab(seed);
  const member = lab.member(limits, more);
  await lab.time.advance(10);
  return { lab, member, time: lab.time };
}

it.each([1, 2])('has every state and change after stops and power failures (seed %i)', async (seed) => {
  const { lab, member, time } = await started({}, {}, seed);
  for (let round = 0; round < 8; round++) {
    await lab.churn(lab.random.below(60), lab.random.pick([0, 5000]), 1500);
    await time.advance(1000);
    if (round % 2 === 0) member.crash();
    else await member.stop();
    await member.start();
  }
  expect((await member.history.segments()).length).toBeGreaterThan(2);
  expect(await member.known()).toHaveLength(lab.seen.length);
  for (const { revision, objects } of lab.seen) expect(await member.read({ revision })).toEqual(objects);
  const { changes } = await member.history.changes(everything, {
    order: 'oldest',
    limit: 1000,
    after: undefined,
    withObjects: true,
  });
  expect(
    changes.map(({ row, before, after }) => [
      row.revision,
      row.timeMs,
      row.user,
      before && fromUtf8(before),
      after && fromUtf8(after),
    ]),
  ).toEqual(
    lab.seen.map(({ revision, timeMs, objects }, i) => {
      const path = changes[i]?.row.path ?? '';
      return [revision, timeMs, 'ann', lab.seen[i - 1]?.objects[path], objects[path]];
    }),
  );
});

describe('limits', () => {
  it('keep the files within their size, and the newest states', async () => {
    const { lab, member } = await started();
    for (let i = 0; i < 40; i++) {
      await lab.churn(25, 0, 3000);
      expect(member.disk.usedBytes).toBeLessThanOrEqual(2 ** 20);
    }
    const known = await member.known(lab.seen.filter((_, i) => i % 10 === 9));
    expect(known.length).toBeGreaterThan(20);
    expect(known.length).toBeLessThan(60);
    expect(known.at(-1)).toBe(lab.seen.at(-1));
    expect(member.history.state().periods).toHaveLength(1);
  });

  it.each([[['busy']], [['busy-1', 'busy-2', 'busy-3']]])(
    'cost only %s the past when they write much',
    async (busy) => {
      const { lab, member } = await started();
      await lab.write('quiet/large', 20_000);
      const quiet: Seen[] = [await lab.write('quiet/precious'), await lab.write('quiet/precious', 'delete')];
      for (let i = 0; i < 400; i++) {
        await lab.write(`${busy[i % busy.length]}/cache`, 15_000);
        if (i % 40 === 0) quiet.push(await lab.write('quiet/counter'));
        if (i === 200) await member.stop().then(() => member.start());
        expect(member.disk.usedBytes).toBeLessThanOrEqual(2 ** 20);
      }
      for (const { revision, timeMs, objects } of quiet)
        for (const moment of [{ revision }, { timeMs }]) {
          const found = await member.history.at(moment, async (past) =>
            past.values(await past.list(resource, 'quiet/')),
          );
          const wanted = Object.entries(objects).filter(([path]) => path.startsWith('quiet/'));
          expect([...found].map(([{ path }, value]) => [path, value && fromUtf8(value)])).toEqual(wanted.toSorted());
        }
      const first = await member.history.at({ revision: quiet[0]?.revision ?? 0 }, async ({ lacking }) => lacking);
      expect(first.toSorted()).toEqual(busy);
      expect(member.history.lacksUntilMs('')).toBeDefined();
      expect(member.history.lacksUntilMs('quiet')).toBeUndefined();
      expect(await member.known(lab.seen.slice(-5))).toHaveLength(5);
    },
  );

  it('leave out a namespace whose objects do not fit, and go on with the others', async () => {
    const { lab, member, time } = await started();
    for (let i = 0; i < 30; i++) {
      await lab.write(`huge/large-${i}`, 60_000);
      await time.advance(5000);
    }
    const { revision } = await lab.write('quiet/precious');
    await time.advance(2 * minuteMs);
    const read = member.history.at({ revision }, async (past) => [past.lacking, await past.list(resource, '')]);
    expect(await read).toMatchObject([['huge'], [{ path: 'quiet/precious' }]]);
    expect([member.history.state().problem, member.history.lacksUntilMs('huge')]).toEqual([undefined, time.now()]);
  });

  it('remove files by their age', async () => {
    const { lab, member } = await started({ maxAgeMs: hourMs });
    await lab.churn(60, 3 * minuteMs, 8);
    expect(await member.known()).toHaveLength(19);
    expect((await member.history.segments())[0]?.sinceMs).toBeGreaterThan(lab.time.now() - 1.3 * hourMs);
  });

  it('stop a history that cannot hold the objects, and say so', async () => {
    const { lab, member } = await started();
    for (let i = 0; i < 30; i++) {
      await lab.write(`large-${i}`, 60_000);
      await lab.time.advance(5000);
    }
    expect(member.history.state().problem).toContain('--history-max-size');
    expect(member.disk.usedBytes).toBeLessThanOrEqual(2 ** 20);
  });
});

describe('a disk', () => {
  it('that is full pauses the history, which then catches up', async () => {
    const { lab, member, time } = await started();
    await lab.churn(5, minuteMs);
    member.disk.setCapacity(member.disk.usedBytes);
    await lab.churn(5, minuteMs);
    member.disk.setCapacity(undefined);
    await time.advance(2 * minuteMs);
    expect([member.history.state().problem, (await member.known()).length]).toEqual([undefined, 10]);
  });

  it('that is nearly full gets the space of the history', async () => {
    let free = 2 ** 30;
    const { lab, member } = await started({}, { freeBytes: async () => free });
    await lab.churn(100, 1000, 3000);
    expect((await member.history.segments()).length).toBeGreaterThan(1);
    free = 2 ** 20;
    await lab.churn(3, minuteMs);
    expect(await member.history.segments()).toHaveLength(1);
    expect(member.history.state().problem).toContain('MiB free');
  });

  it('with a torn tail loses nothing that the store still has', async () => {
    const { lab, member } = await started();
    await lab.churn(5, minuteMs);
    await member.stop();
    const path = member.disk.paths().find((each) => each.endsWith('.history')) ?? '';
    const file = await member.disk.attach().open(path, 'existing');
    await file.truncate((await file.size()) - 900);
    await member.start();
    expect(await member.known()).toHaveLength(5);
  });
});

describe('a gap', () => {
  it('is reported, and filled from another member', async () => {
    const { lab, member: other, time } = await started();
    let peers: HistoryPeer[] = [];
    const member = lab.member({}, { peers: async () => peers });
    await lab.churn(30, 1000, 3000);
    await member.stop();
    await lab.churn(60, 1000, 3000);
    await lab.kv.compact(lab.seen.at(-1)?.revision ?? 0);
    await member.start();
    await time.advance(minuteMs);
    await lab.churn(10, 1000);
    expect([member.history.state().periods.length, (await member.known()).length]).toEqual([2, 40]);
    peers = [{ ...peerOf(other), read: async () => new Uint8Array(100) }, peerOf(other)];
    await time.advance(hourMs);
    expect([member.history.state().periods.length, (await member.known()).length]).toEqual([1, 100]);
    const counted = await member.history.activity({ ...everything, untilMs: time.now() }, 1);
    expect(counted).toMatchObject([{ changes: 100 }]);
  });

  it('replaces a damaged file until another member fills it', async () => {
    const { lab, member: other, time } = await started();
    const member = lab.member({}, { peers: async () => [peerOf(other)] });
    await lab.churn(60, 1000, 3000);
    member.disk.corrupt(member.disk.paths().find((path) => path.endsWith('.history')) ?? '', 20_000);
    await expect(member.known()).rejects.toMatchObject({ code: 'damaged' });
    await time.advance(minuteMs);
    expect(await member.known()).toHaveLength(60);
  });

  it.each([1n, 2n])('separates the time before a restore from the time after it (cluster id %i)', async (clusterId) => {
    const { lab, member, time } = await started();
    await lab.churn(20, 1000);
    await member.stop();
    const era = (await lab.kv.range({ key: utf8('/trireme/history/era') })).kvs.map((request) => ({
      type: 'put' as const,
      request,
    }));
    lab.kv = createMemoryKv({ time }, { clusterId });
    lab.objects.clear();
    await lab.kv.txn({ success: era });
    await time.advance(hourMs);
    await member.start();
    await lab.churn(20, 1000);
    expect([member.history.state().periods.length, (await member.known()).length]).toEqual([2, 40]);
  });
});

describe('a wrong clock', () => {
  it.each([-1, 1])('that is corrected within minutes costs no history (direction %i)', async (direction) => {
    const { lab, member, time } = await started();
    await lab.churn(10, minuteMs);
    const before = [...lab.seen];
    time.skewWallClock(direction * 9000 * hourMs);
    await lab.churn(5, minuteMs);
    time.skewWallClock(-direction * 9000 * hourMs);
    await lab.churn(15, minuteMs);
    lab.seen.length = 0;
    await lab.churn(5, minuteMs);
    expect(await member.known([...before, ...lab.seen])).toHaveLength(15);
  });
});

it('forgets an object in the files, and keeps the present version of one that exists', async () => {
  const { lab, member, time } = await started();
  await lab.write('ns/gone');
  await lab.write('ns/stays');
  const old = await lab.write('ns/other');
  await time.advance(2 * minuteMs);
  await lab.write('ns/stays');
  await lab.write('ns/gone', 'delete');
  for (const path of ['ns/gone', 'ns/stays']) await member.history.forget({ resource, path });
  await time.advance(minuteMs);
  const last = await lab.write('ns/other');
  await member.stop();
  // A store without the orders shows what the files have.
  lab.kv = createMemoryKv({ time }, { clusterId: 2n });
  await member.start();
  expect(await member.read(old)).toEqual({ 'ns/other': old.objects['ns/other'] });
  expect(await member.read(last)).toEqual(last.objects);
});

it('leaves one lease for an object, and a limited number of orders for a namespace, in the store', async () => {
  const { kv } = createLab();
  const order = (path: string) => Forgotten.order(kv, { resource, path }, 1, hourMs);
  const leaseOf = async (path: string) =>
    (await kv.range({ key: utf8(`${forgottenPrefix}${resource}/${path}`) })).kvs[0]?.lease;
  for (let i = 0; i < 1000; i++) await order(`ns/thing-${i}`);
  await expect(order('ns/more')).rejects.toMatchObject({ code: 'too-many-orders' });
  await order('ns-2/more');
  const first = await leaseOf('ns/thing-0');
  await order('ns/thing-0');
  expect(await leaseOf('ns/thing-0')).toBeTruthy();
  await expect(kv.leaseRevoke(first as LeaseId)).rejects.toMatchObject({ code: 'lease-not-found' });
});
