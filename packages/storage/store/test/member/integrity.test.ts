import { fromUtf8, utf8 } from '@trireme/base';
import type { Kv, KvEvent, WatchResponse } from '@trireme/ports';
import type { SeededRandom } from '@trireme/testkit';
import { describe, expect, it } from 'vitest';
import type { Member, MemberOptions } from '../../src/index.ts';
import { decodeFrame } from '../../src/member/peers/peer-codec.ts';
import { metaKey } from '../../src/member/storage/state-keys.ts';
import { decodeRecord, encodeRecord } from '../../src/mvcc/index.ts';
import { createSimCluster, type SimCluster, type SimNode, type SimOptions } from './sim-cluster.ts';

const put = (kv: Kv, key: string, value: string) =>
  kv.txn({ success: [{ type: 'put', request: { key: utf8(key), value: utf8(value) } }] });
const corrupt = ({ id }: Member | SimNode) => ({ memberId: id, type: 'corrupt' }) as const;

async function read(cluster: SimCluster, { kv }: Member, key: string): Promise<string | undefined> {
  const { kvs } = await cluster.run(kv.range({ key: utf8(key), serializable: true }));
  return kvs[0] && fromUtf8(kvs[0].value);
}

async function startWith(size = 3, more: Partial<MemberOptions> = {}, options: SimOptions = {}) {
  // Small values stay in memory until larger ones evict them.
  const member = { valueCacheBytes: 0, hashCheckMs: 10_000, ...more };
  const cluster = await createSimCluster({ ...options, size, member });
  const leader = await cluster.awaitLeader();
  for (let i = 0; i < 60; i++) await cluster.run(put(leader.kv, `k${i}`, `value of ${i}.`));
  for (let i = 0; i < 6; i++) await cluster.run(put(leader.kv, 'large', 'x'.repeat(100_000)));
  for (let i = 0; i < 60; i++) await cluster.run(put(leader.kv, 'small', String(i)));
  await cluster.time.advance(1000);
  const leading = cluster.nodes.find(({ member }) => member === leader) as SimNode;
  const followers = cluster.nodes.filter((node) => node !== leading);
  return { cluster, leading, follower: followers[0] as SimNode, other: followers[1] as SimNode };
}

/** Changes the stored records of a value. `kind` 3: those of its history. */
async function change(node: SimNode, value: string, how: (record: Uint8Array) => Uint8Array, kind = 1): Promise<void> {
  const wanted = Buffer.from(value);
  for (const [key, record] of await node.level.iterator().all())
    if (key[0] === kind && Buffer.from(record).includes(wanted)) await node.level.put(key, how(record));
}

const flip = (record: Uint8Array): Uint8Array => record.with(record.length - 1, 0);

/** Changes the value and keeps the checksums valid, so that only a comparison finds it. */
function forge(record: Uint8Array): Uint8Array {
  const version = decodeRecord(record);
  return version ? encodeRecord({ ...version, value: utf8('forged') }) : record;
}

/** Replaces three values and compacts, so that the old values become history. */
async function compactNew(cluster: SimCluster, { kv }: Member): Promise<void> {
  for (const key of ['k7', 'k8']) await cluster.run(put(kv, key, 'new'));
  const { header } = await cluster.run(put(kv, 'k9', 'new'));
  await cluster.run(kv.compact(header.revision));
  await cluster.time.advance(2000);
}

/** Turns a put into a deletion. */
function bury(record: Uint8Array): Uint8Array {
  const version = decodeRecord(record);
  return version ? encodeRecord({ ...version, createRevision: 0, version: 0, value: new Uint8Array(0) }) : record;
}

async function restartWith(cluster: SimCluster, node: SimNode, tamper: () => Promise<void>): Promise<Member> {
  node.crash();
  await tamper();
  return cluster.run(node.start());
}

const outOfService = (node: SimNode): boolean => node.member?.status().outOfService ?? true;

async function untilServing(cluster: SimCluster, ...nodes: readonly SimNode[]): Promise<void> {
  await cluster.time.advanceUntil(() => !nodes.some(outOfService), 60_000, 'the repair');
  await cluster.time.advance(500);
}

async function expectAllEqual(cluster: SimCluster): Promise<void> {
  const hashes = await cluster.run(Promise.all(cluster.members.map((member) => member.hash())));
  expect(new Set(hashes.map(({ hash }) => hash)).size).toBe(1);
  for (const member of cluster.members) expect(await cluster.run(member.alarms())).toEqual([]);
}

describe('a damaged value', () => {
  it('takes its member out of service when it is read, until the member is repaired from the others', async () => {
    const { cluster, follower, leading } = await startWith();
    const member = follower.member as Member;
    await change(follower, 'value of 7.', flip);
    await expect(read(cluster, member, 'k7')).rejects.toMatchObject({ code: 'corrupt' });
    expect(member.status().outOfService).toBe(true);
    for (const work of [() => read(cluster, member, 'k8'), () => cluster.run(put(member.kv, 'k8', 'new'))])
      await expect(work()).rejects.toMatchObject({ code: 'corrupt' });
    expect(await read(cluster, leading.member as Member, 'k7')).toBe('value of 7.');
    await cluster.time.advanceUntil(
      () => cluster.members.every((each) => each.status().outOfService === (each === member)),
      5000,
    );
    await untilServing(cluster, follower);
    expect(await read(cluster, member, 'k7')).toBe('value of 7.');
    await expectAllEqual(cluster);
    // The member works normally again, also after a restart.
    await cluster.run(put(member.kv, 'k7', 'on'));
    const again = await restartWith(cluster, follower, async () => undefined);
    await cluster.time.advance(2000);
    expect(again.status().outOfService).toBe(false);
    expect(await read(cluster, again, 'k7')).toBe('on');
    await cluster.stop();
  });

  it('on the leader makes it transfer leadership first', async () => {
    const { cluster, leading } = await startWith();
    const member = leading.member as Member;
    await change(leading, 'value of 7.', flip);
    await expect(read(cluster, member, 'k7')).rejects.toMatchObject({ code: 'corrupt' });
    await untilServing(cluster, leading);
    expect(member.isLeader()).toBe(false);
    expect(await read(cluster, member, 'k7')).toBe('value of 7.');
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('on two members lets the third one lead, and both are repaired', async () => {
    const { cluster, leading } = await startWith(5);
    const damaged = cluster.nodes.slice(0, 2) as [SimNode, SimNode];
    await cluster.run((leading.member as Member).transferLeadership(damaged[0].id));
    for (const node of damaged) {
      await change(node, 'value of 7.', flip);
      await expect(read(cluster, node.member as Member, 'k7')).rejects.toMatchObject({ code: 'corrupt' });
    }
    await untilServing(cluster, ...damaged);
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('is repaired if there is only one other member', async () => {
    const { cluster, follower } = await startWith(2);
    await change(follower, 'value of 7.', flip);
    await expect(read(cluster, follower.member as Member, 'k7')).rejects.toMatchObject({ code: 'corrupt' });
    await untilServing(cluster, follower);
    expect(await read(cluster, follower.member as Member, 'k7')).toBe('value of 7.');
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it.each<[string, (record: Uint8Array) => Uint8Array]>([
    ['a head', (record) => record.with(20, (record[20] ?? 0) ^ 1)],
    ['a name', (record) => record.slice(0, 10)],
  ])('in %s makes the record unreadable, so the whole state is taken from the others', async (_, how) => {
    const { cluster, follower, leading } = await startWith();
    await restartWith(cluster, follower, () => change(follower, 'value of 7.', how));
    expect(outOfService(follower)).toBe(true);
    for (let i = 0; i < 90; i++) await cluster.run(put(leading.member?.kv as Kv, 'more', String(i)));
    await untilServing(cluster, follower);
    expect(await read(cluster, follower.member as Member, 'k7')).toBe('value of 7.');
    await expectAllEqual(cluster);
    await restartWith(cluster, follower, async () => undefined);
    await cluster.time.advance(1000);
    expect(outOfService(follower)).toBe(false);
    expect(await read(cluster, follower.member as Member, 'more')).toBe('89');
    await cluster.stop();
  });

  it('in the state of a lagging member is found during an incremental transfer, and the whole state follows', async () => {
    const { cluster, follower, leading } = await startWith();
    await change(follower, 'value of 7.', (record) => record.with(20, (record[20] ?? 0) ^ 1));
    const others = cluster.nodes.filter((node) => node !== follower).map(({ id }) => id);
    cluster.network.partition([follower.id], others);
    await cluster.time.advance(3_000);
    for (let i = 0; i < 200; i++) await cluster.run(put(leading.member?.kv as Kv, 'more', String(i)));
    cluster.network.heal();
    const isBack = (): boolean => follower.member?.status().revision === leading.member?.status().revision;
    await cluster.time.advanceUntil(isBack, 60_000, 'the repair');
    await untilServing(cluster, follower);
    expect(await read(cluster, follower.member as Member, 'more')).toBe('199');
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('in the stored meta makes the member take the whole state from the others', async () => {
    const { cluster, follower, leading } = await startWith();
    const damageMeta = async (): Promise<void> => {
      const meta = (await follower.level.get(metaKey)) as Uint8Array;
      await follower.level.put(metaKey, meta.with(meta.length >> 1, (meta[meta.length >> 1] ?? 0) ^ 1));
    };
    await restartWith(cluster, follower, damageMeta);
    expect(outOfService(follower)).toBe(true);
    await cluster.run(put(leading.member?.kv as Kv, 'more', '1'));
    await untilServing(cluster, follower);
    expect(await read(cluster, follower.member as Member, 'k7')).toBe('value of 7.');
    await expectAllEqual(cluster);
    await restartWith(cluster, follower, async () => undefined);
    await cluster.time.advance(1000);
    expect(await read(cluster, follower.member as Member, 'more')).toBe('1');
    await cluster.stop();
  });

  it('in an unreadable part of the database is repaired like any other', async () => {
    const { cluster, follower } = await startWith();
    const { getSync } = follower.level;
    follower.level.getSync = () => {
      throw Object.assign(new Error('corrupted compressed block contents'), { code: 'LEVEL_CORRUPTION' });
    };
    await expect(read(cluster, follower.member as Member, 'k7')).rejects.toMatchObject({ code: 'corrupt' });
    follower.level.getSync = getSync;
    await untilServing(cluster, follower);
    expect(await read(cluster, follower.member as Member, 'k7')).toBe('value of 7.');
    await cluster.stop();
  });

  it.each([
    ['the last records', -10, undefined],
    ['some records in the middle', -20, -10],
  ])('also counts as damage if %s are missing', async (_, from, to) => {
    const { cluster, follower } = await startWith();
    await restartWith(cluster, follower, async () => {
      const keys = (await follower.level.keys().all()).filter((key) => key[0] === 1);
      for (const key of keys.slice(from, to)) await follower.level.del(key);
    });
    expect(outOfService(follower)).toBe(true);
    await untilServing(cluster, follower);
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('that an entry needs halts the replica until it is repaired, while the others go on', async () => {
    const { cluster, follower, leading } = await startWith(3, { transferBytesPerSecond: 1_000_000 });
    await change(follower, 'value of 7.', flip);
    const { kv } = leading.member as Member;
    const compare = [{ key: utf8('k7'), target: 'value', result: 'equal', value: utf8('value of 7.') }] as const;
    const request = { key: utf8('k7'), value: utf8('new') };
    const { succeeded } = await cluster.run(kv.txn({ compare, success: [{ type: 'put', request }] }));
    expect(succeeded).toBe(true);
    for (let i = 0; i < 90; i++) await cluster.run(put(kv, 'more', String(i)));
    await untilServing(cluster, follower);
    expect(await read(cluster, follower.member as Member, 'k7')).toBe('new');
    expect(await read(cluster, follower.member as Member, 'more')).toBe('89');
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('is repaired during heavy writes and interruptions', async () => {
    const { cluster, follower, leading } = await startWith(3, { transferBytesPerSecond: 200_000 });
    const { kv } = leading.member as Member;
    await change(follower, 'value of 7.', flip);
    await expect(read(cluster, follower.member as Member, 'k7')).rejects.toMatchObject({ code: 'corrupt' });
    for (let i = 0; i < 300; i++) {
      await cluster.run(put(kv, `busy${i % 20}`, 'y'.repeat(300)));
      if (i % 100 === 50) await restartWith(cluster, follower, async () => undefined);
      await cluster.time.advance(10);
    }
    await untilServing(cluster, follower);
    expect(await read(cluster, follower.member as Member, 'k7')).toBe('value of 7.');
    expect(follower.member?.status().revision).toBe(leading.member?.status().revision);
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('is repaired by the first transfer, even during heavy writes', async () => {
    const transfers = new Set<number>();
    const onDelivery = (_from: bigint, _to: bigint, frame: Uint8Array): void => {
      for (const message of decodeFrame(frame)) if (message.type === 'snapshot-offer') transfers.add(message.transfer);
    };
    const network = () => ({ onDelivery });
    const { cluster, follower, leading } = await startWith(3, { transferBytesPerSecond: 200_000 }, { network });
    const { kv } = leading.member as Member;
    await change(follower, 'value of 7.', flip);
    await expect(read(cluster, follower.member as Member, 'k7')).rejects.toMatchObject({ code: 'corrupt' });
    // Checkpoints keep the log from the start of the transferred state on, and no earlier entries.
    for (let i = 0; i < 2000 && outOfService(follower); i++) {
      await cluster.run(put(kv, `busy${i % 20}`, String(i)));
      await cluster.time.advance(5);
    }
    expect(outOfService(follower)).toBe(false);
    expect(transfers.size).toBe(1);
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('is repaired by the next leader if the sender loses leadership', async () => {
    const { cluster, follower, leading, other } = await startWith(3, { transferBytesPerSecond: 200_000 });
    const member = follower.member as Member;
    await change(follower, 'value of 7.', flip);
    await expect(read(cluster, member, 'k7')).rejects.toMatchObject({ code: 'corrupt' });
    await cluster.time.advance(1500);
    expect(member.status().outOfService).toBe(true);
    await cluster.run((leading.member as Member).transferLeadership(other.id));
    await untilServing(cluster, follower);
    expect(await read(cluster, member, 'k7')).toBe('value of 7.');
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('that is found during an incremental transfer causes a full one', async () => {
    const { cluster, follower, leading } = await startWith(3, { transferBytesPerSecond: 60_000, keepEntries: 5 });
    follower.kill();
    await cluster.time.advance(5000);
    for (let i = 0; i < 300; i++) await cluster.run(put((leading.member as Member).kv, `new${i}`, 'y'.repeat(500)));
    const member = await cluster.run(follower.start());
    await cluster.time.advance(1500);
    expect(member.status().revision).toBeLessThan(leading.member?.status().revision ?? 0);
    await change(follower, 'value of 7.', flip);
    await expect(read(cluster, member, 'k7')).rejects.toMatchObject({ code: 'corrupt' });
    // The old state stays until the new one is complete, even if the transfer is interrupted now.
    await cluster.time.advance(4000);
    expect(member.status().outOfService).toBe(true);
    const again = await restartWith(cluster, follower, async () => undefined);
    await untilServing(cluster, follower);
    expect(await read(cluster, again, 'k7')).toBe('value of 7.');
    expect(await read(cluster, again, 'new299')).toBe('y'.repeat(500));
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('ends the watches on its member, so that clients watch through another one', async () => {
    const { cluster, follower } = await startWith();
    const member = follower.member as Member;
    await change(follower, 'value of 7.', flip);
    const follow = async (startRevision: number): Promise<number> => {
      let last = 0;
      for await (const response of member.kv.watch({
        key: utf8('k'),
        rangeEnd: utf8('l'),
        startRevision,
      }) as AsyncIterable<WatchResponse>)
        if (response.type === 'events') last = response.revision;
      return last;
    };
    const idle = follow(10_000);
    idle.catch(() => undefined);
    // One of the watches finds the damage, and the others end with it.
    await expect(cluster.run(follow(2))).rejects.toMatchObject({ code: 'unavailable' });
    await expect(cluster.run(idle)).rejects.toMatchObject({ code: 'unavailable' });
    await untilServing(cluster, follower);
    await cluster.stop();
  });

  it('does not stay repaired on a failing disk: after three repairs in an hour the member stays out of service', async () => {
    const { cluster, follower } = await startWith();
    const member = follower.member as Member;
    expect(member.status().repairedAtMs).toBeUndefined();
    const beforeMs = cluster.time.now();
    for (let i = 0; i < 3; i++) {
      await change(follower, 'value of 7.', flip);
      await expect(read(cluster, member, 'k7')).rejects.toMatchObject({ code: 'corrupt' });
      await untilServing(cluster, follower);
    }
    await change(follower, 'value of 7.', flip);
    await expect(read(cluster, member, 'k7')).rejects.toMatchObject({ code: 'corrupt' });
    await cluster.time.advance(120_000);
    expect(member.status().outOfService).toBe(true);
    expect(await cluster.run((cluster.leader() as Member).alarms())).toEqual([corrupt(member)]);
    // A restart does not reset the count.
    const again = await restartWith(cluster, follower, async () => undefined);
    await cluster.time.advance(60_000);
    expect(again.status().outOfService).toBe(true);
    expect(again.status().repairedAtMs).toBeGreaterThan(beforeMs);
    await cluster.stop();
  });
});

describe('a database that refuses writes', () => {
  const refuse = (node: SimNode): void => {
    const refusal = () => Promise.reject(Object.assign(new Error('bad block type'), { code: 'LEVEL_CORRUPTION' }));
    const batch = { put: () => batch, write: refusal };
    const { level } = node;
    level.batch = ((...args: unknown[]) => (args.length > 0 ? refusal() : batch)) as unknown as typeof level.batch;
    level.clear = refusal as typeof level.clear;
  };
  const writeMuch = async (cluster: SimCluster, { kv }: Member): Promise<void> => {
    for (let i = 0; i < 120; i++) await cluster.run(put(kv, `much${i % 7}`, String(i)));
  };

  it('is found by the next checkpoint, and replaced by a new database with the state of another member', async () => {
    const { cluster, follower, leading } = await startWith();
    const { level } = follower;
    refuse(follower);
    await writeMuch(cluster, leading.member as Member);
    await cluster.time.advanceUntil(() => follower.level !== level, 30_000, 'another database');
    await untilServing(cluster, follower);
    await expectAllEqual(cluster);
    // The new database is used, also after a restart.
    await writeMuch(cluster, leading.member as Member);
    await cluster.time.advance(1000);
    const again = await restartWith(cluster, follower, async () => undefined);
    await cluster.time.advance(2000);
    expect(again.status().outOfService).toBe(false);
    expect(await read(cluster, again, 'k7')).toBe('value of 7.');
    expect(await read(cluster, again, 'much0')).toBe('119');
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('is replaced even if values in it are damaged and cannot be deleted', async () => {
    const { cluster, follower } = await startWith();
    const { level } = follower;
    refuse(follower);
    await change(follower, 'value of 7.', flip);
    await expect(read(cluster, follower.member as Member, 'k7')).rejects.toMatchObject({ code: 'corrupt' });
    await untilServing(cluster, follower);
    expect(follower.level).not.toBe(level);
    expect(await read(cluster, follower.member as Member, 'k7')).toBe('value of 7.');
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('is replaced with the archived history too', async () => {
    const { cluster, follower, leading } = await startWith(3, { retentionMs: 86_400_000 });
    await compactNew(cluster, leading.member as Member);
    const archived = async ({ level }: SimNode): Promise<readonly string[]> =>
      (await level.keys().all()).flatMap((key) => (key[0] === 3 ? [Buffer.from(key).toString('hex')] : []));
    const before = await archived(follower);
    expect(before.length).toBeGreaterThan(2);
    const { level } = follower;
    refuse(follower);
    await writeMuch(cluster, leading.member as Member);
    await cluster.time.advanceUntil(() => follower.level !== level, 30_000, 'another database');
    await untilServing(cluster, follower);
    expect(await archived(follower)).toEqual(before);
    await cluster.stop();
  });

  it('is replaced without the history that is damaged on the sender', async () => {
    const { cluster, follower, leading } = await startWith(3, { retentionMs: 86_400_000 });
    await compactNew(cluster, leading.member as Member);
    const archived = async ({ level }: SimNode): Promise<readonly string[]> => {
      const records = (await level.iterator().all()).flatMap(([key, record]) => (key[0] === 3 ? [record] : []));
      return records.flatMap((record) => /value of .\./.exec(Buffer.from(record).toString('latin1')) ?? []);
    };
    expect(await archived(leading)).toEqual(['value of 7.', 'value of 8.', 'value of 9.']);
    await change(leading, 'value of 8.', flip, 3);
    refuse(follower);
    await writeMuch(cluster, leading.member as Member);
    await cluster.time.advanceUntil(() => outOfService(follower), 5000, 'the refusal');
    await untilServing(cluster, follower);
    for (const node of [leading, follower]) expect(await archived(node)).toEqual(['value of 9.']);
    await cluster.stop();
  });

  it('is replaced by another transfer if the leader disappears during the first', async () => {
    const { cluster, follower, leading } = await startWith(3, { transferBytesPerSecond: 100_000 });
    refuse(follower);
    await writeMuch(cluster, leading.member as Member);
    await cluster.time.advanceUntil(() => outOfService(follower), 5000, 'the refusal');
    await cluster.time.advance(3000);
    leading.kill();
    await cluster.time.advance(5000);
    await cluster.run(leading.start());
    await untilServing(cluster, follower);
    expect(await read(cluster, follower.member as Member, 'k7')).toBe('value of 7.');
    await expectAllEqual(cluster);
    await cluster.stop();
  });
});

describe('the only member of a cluster', () => {
  it('reads only those previous values from its disk that a watcher does not have', async () => {
    const { cluster, leading } = await startWith(1);
    const { kv } = leading.member as Member;
    const [known] = (await cluster.run(kv.range({ key: utf8('k7') }))).kvs;
    const cachedValue = (_key: Uint8Array, revision: number) =>
      revision === known?.modRevision ? known.value : undefined;
    const stream = kv.watch({ key: utf8('k'), rangeEnd: utf8('l'), prevKv: true, cachedValue });
    const events: KvEvent[] = [];
    const follow = async (): Promise<void> => {
      for await (const response of stream)
        if (response.type === 'events' && events.push(...response.events) === 2) return;
    };
    const following = follow();
    await change(leading, 'value of 7.', flip);
    await cluster.time.advance(100);
    for (const key of ['k7', 'k8']) await cluster.run(put(kv, key, 'new'));
    await cluster.run(following);
    expect(events[0]?.prevKv).toEqual(known);
    expect(events.map(({ prevKv }) => prevKv && fromUtf8(prevKv.value))).toEqual(['value of 7.', 'value of 8.']);
    await cluster.stop();
  });

  it.each([true, false])(
    'leads before an election timeout only with campaignsAtStart: %s',
    async (campaignsAtStart) => {
      const cluster = await createSimCluster({ size: 1, member: { campaignsAtStart } });
      await cluster.time.advance(100);
      expect(cluster.leader() !== undefined).toBe(campaignsAtStart);
      await cluster.stop();
    },
  );

  it.each([1, 10_000])('ends a watch from revision %i that needs a damaged value', async (from) => {
    const { cluster, leading } = await startWith(1);
    const { kv } = leading.member as Member;
    const startRevision = Math.min(from, (leading.member?.status().revision ?? 0) + 1);
    const stream = kv.watch({ key: utf8('k'), rangeEnd: utf8('l'), startRevision, prevKv: true });
    const told: number[] = [];
    const follow = async (): Promise<void> => {
      for await (const response of stream) if (response.type === 'events') told.push(response.revision);
    };
    await change(leading, 'value of 7.', flip);
    const following = follow();
    following.catch(() => undefined);
    await cluster.time.advance(100);
    // This watch also needs the previous value.
    for (const key of ['k8', 'k7', 'k9']) await cluster.run(put(kv, key, 'new'));
    await expect(cluster.run(following)).rejects.toMatchObject({ code: 'corrupt' });
    expect(told).toHaveLength(1);
    await cluster.stop();
  });
});

describe('a member that becomes the only one', () => {
  it('serves its intact values, whatever was damaged before', async () => {
    const { cluster, follower, leading } = await startWith(2, { transferBytesPerSecond: 1000 });
    const member = leading.member as Member;
    await cluster.run(member.raiseAlarm(corrupt(member)));
    await cluster.time.advanceUntil(() => member.status().outOfService, 5000, 'the alarm');
    await cluster.run(member.removeMember(follower.id));
    await cluster.time.advance(5000);
    expect(await read(cluster, member, 'k7')).toBe('value of 7.');
    await cluster.run(put(member.kv, 'k7', 'on'));
    await cluster.run(member.disarmAlarm(corrupt(member)));
    await cluster.stop();
  });
});

describe('a member with a different state', () => {
  it('is found by the comparison, taken out of service and repaired', async () => {
    const { cluster, follower } = await startWith();
    const member = await restartWith(cluster, follower, () => change(follower, 'value of 7.', forge));
    await cluster.awaitLeader();
    expect(await read(cluster, member, 'k7')).toBe('forged');
    await cluster.time.advanceUntil(() => member.status().outOfService, 30_000, 'the alarm');
    await untilServing(cluster, follower);
    expect(await read(cluster, member, 'k7')).toBe('value of 7.');
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('is repaired even if it leads', async () => {
    const { cluster, leading } = await startWith();
    const member = await restartWith(cluster, leading, () => change(leading, 'value of 7.', forge));
    await cluster.awaitLeader();
    await cluster.time.advance(500);
    if (!member.isLeader()) await cluster.run(member.transferLeadership(member.id));
    await cluster.time.advanceUntil(() => member.status().outOfService, 30_000, 'the alarm');
    await untilServing(cluster, ...cluster.nodes);
    expect(await read(cluster, member, 'k7')).toBe('value of 7.');
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('is found if all others have compacted beyond its revision and there are no more writes', async () => {
    const { cluster, leading, follower } = await startWith();
    const wrong = await restartWith(cluster, leading, () => change(leading, 'value of 7.', bury));
    await cluster.awaitLeader();
    await cluster.time.advance(500);
    if (!wrong.isLeader()) await cluster.run(wrong.transferLeadership(wrong.id));
    // The key does not exist on this member, so the deletion creates no revision there, and the compaction fails.
    const request = { key: utf8('k7') };
    await cluster.run(wrong.kv.txn({ success: [{ type: 'delete-range', request }] }));
    const right = follower.member as Member;
    await cluster.time.advanceUntil(() => right.status().revision > wrong.status().revision, 1_000, 'the deletion');
    await cluster.run(right.kv.compact(right.status().revision));
    await cluster.time.advanceUntil(() => wrong.status().outOfService, 30_000, 'the alarm');
    await untilServing(cluster, ...cluster.nodes);
    expect(wrong.status().revision).toBe(right.status().revision);
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('in a cluster of two is reported, and repaired only after an operator names the wrong member', async () => {
    const { cluster, leading, follower } = await startWith(2);
    const wrong = await restartWith(cluster, leading, () => change(leading, 'value of 7.', forge));
    await cluster.awaitLeader();
    await cluster.time.advance(500);
    if (!wrong.isLeader()) await cluster.run(wrong.transferLeadership(wrong.id));
    const right = follower.member as Member;
    await cluster.time.advanceUntil(() => right.status().outOfService, 30_000, 'the alarm');
    await cluster.time.advance(60_000);
    // Without a majority the leader's state is the reference, but no data is discarded because of that.
    expect(await cluster.run(wrong.alarms())).toEqual([corrupt(right)]);
    expect(await read(cluster, wrong, 'k7')).toBe('forged');
    await cluster.run(right.disarmAlarm(corrupt(right)));
    await cluster.run(right.raiseAlarm(corrupt(wrong)));
    await cluster.time.advanceUntil(() => wrong.status().outOfService, 5_000, 'the alarm');
    await untilServing(cluster, leading, follower);
    expect(await read(cluster, wrong, 'k7')).toBe('value of 7.');
    await expectAllEqual(cluster);
    await cluster.stop();
  });

  it('is not found if comparisons are turned off', async () => {
    const { cluster, follower } = await startWith(3, { hashCheckMs: 0 });
    const member = await restartWith(cluster, follower, () => change(follower, 'value of 7.', forge));
    await cluster.time.advance(200_000);
    expect(member.status().outOfService).toBe(false);
    await cluster.stop();
  });
});

describe('equal members', () => {
  it('never look different, during writes, compactions and restarts', async () => {
    const network = (random: SeededRandom) => ({ delayMs: () => random.float() * 30 });
    const { cluster } = await startWith(3, { hashCheckMs: 60 }, { network });
    const raised = new Set<bigint>();
    let writing = true;
    const write = async (i: number): Promise<void> => {
      for (let n = 0; writing; n++) {
        const member = cluster.members[(i + n) % cluster.members.length] as Member;
        const done = await put(member.kv, `k${(i * n) % 17}`, String(n)).catch(() => undefined);
        if (!done) await new Promise<void>((resolve) => void cluster.time.after(5, resolve));
        if (done && n % 5 === 4) await member.kv.compact(done.header.revision - 2).catch(() => undefined);
      }
    };
    const writers = Promise.all([1, 2, 3, 4].map(write));
    for (let i = 0; i < 200; i++) {
      if (i % 50 === 25) await restartWith(cluster, cluster.nodes[(i / 25) % 3] as SimNode, async () => undefined);
      await cluster.time.advance(23);
      for (const each of cluster.members) if (each.status().outOfService) raised.add(each.id);
    }
    writing = false;
    await cluster.run(writers);
    expect([...raised]).toEqual([]);
    await cluster.time.advance(1000);
    await expectAllEqual(cluster);
    await cluster.stop();
  });
});
