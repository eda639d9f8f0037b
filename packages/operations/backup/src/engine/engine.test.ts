import { type Bytes, concatBytes, utf8 } from '@trireme/base';
import type { ClusterSecrets, MemberRecord } from '@trireme/membership';
import { silentLogger } from '@trireme/ports';
import { createMember, type Member, openSnapshot, storedRevision } from '@trireme/store';
import { createMemoryDisk, createPeerNetwork, createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { MemoryLevel } from 'memory-level';
import { expect, it } from 'vitest';
import { perform, prepareRecovery, type RestorePorts, restore } from './engine.ts';

const key = utf8('/registry/core/namespaces/kube-system');
const destination = { type: 'server', directory: '/1' } as const;

/** Members under virtual time, and the ports of the engine on their directories. The engine's clock stands at `nowMs`. */
function createWorld(nowMs: number, checkpointEntries: number) {
  const time = createVirtualTime();
  const random = createSeededRandom(1);
  const network = createPeerNetwork({ time, random: random.fork() });
  const newData = () => ({
    disk: createMemoryDisk(),
    level: new MemoryLevel<Uint8Array, Uint8Array>({ keyEncoding: 'view', valueEncoding: 'view' }),
  });
  const all = new Map<string, ReturnType<typeof newData>>();
  const open = async (state: string) => {
    const data = all.get(state) ?? newData();
    all.set(state, data);
    await data.level.open();
    return { disk: data.disk.attach(), level: data.level, time, logger: silentLogger };
  };
  const run = async <T>(work: Promise<T>): Promise<T> => {
    let isDone = false;
    const end = (): void => {
      isDone = true;
    };
    work.then(end, end);
    await time.advanceUntil(() => isDone, 30_000);
    return work;
  };
  const restored = { id: 0n };
  const ports: RestorePorts = {
    ...{ clock: { now: () => nowMs }, random, hostName: 'host', names: { ofKey: String, ofTime: String } },
    inspect: async (directory) => ({
      ...{ directory, isEmpty: false, isUsed: true, holdsStore: false, secrets: {} as ClusterSecrets },
      record: { id: '1', name: 'm1', peers: [] } as unknown as MemberRecord,
    }),
    revisionIn: async (state) => storedRevision(await open(state)),
    withData: async ({ state }, use) => use(await open(state)),
    isListening: async () => false,
    change(step) {
      if (step.type === 'install') all.set(`${step.to}/state`, all.get(`${step.from}/state`) ?? newData());
      if (step.type === 'remove') all.delete(`${step.path}/state`);
      if (step.type === 'note' && step.note?.type === 'restored') restored.id = BigInt(step.note.id);
    },
  };
  const start = async (id: bigint, ids: readonly bigint[], join = false, directory = `/${id}`): Promise<Member> => {
    const { level, ...deps } = await open(`${directory}/state`);
    const peers = ids.map((each) => ({ id: each, url: `https://member-${each}` }));
    const own = { id, peers, level: () => level, transport: network.connect(id), random: random.fork() };
    return run(createMember({ ...deps, ...own, options: { join, checkpointEntries } }));
  };
  const write = async (member: Member, count: number): Promise<number> => {
    for (let left = count; ; left--) {
      const { header } = await run(member.kv.txn({ success: [{ type: 'put', request: { key, value: key } }] }));
      if (left === 1) return header.revision;
    }
  };
  /** What a client gets that resumes its watch after `seen`. */
  const resume = async (member: Member, seen: number) => {
    const watch = member.kv.watch({ key, startRevision: seen + 1 })[Symbol.asyncIterator]();
    await run(watch.next());
    return (await run(watch.next())).value?.type;
  };
  const save = async (member: Member) => {
    const pieces: Bytes[] = [];
    const collect = async (): Promise<void> => {
      for await (const piece of (await member.snapshot()).pieces) pieces.push(piece);
    };
    await run(collect());
    const file = concatBytes(pieces);
    return openSnapshot({ sizeBytes: file.length, read: async (at, size) => file.subarray(at, at + size) });
  };
  return { time, ports, restored, run, start, write, resume, save };
}

const clocks = [
  ['a right clock', Date.UTC(2026, 0)],
  ['a clock in 1970', 0],
] as const;

it.each(clocks)('a lagging member with %s recovers above all revisions that clients saw', async (_, nowMs) => {
  const { time, ports, run, start, write, resume } = createWorld(nowMs, 1000);
  const ids = [1n, 2n, 3n];
  const [last, second, third] = [await start(1n, ids), await start(2n, ids), await start(3n, ids)];
  await write(last, 3);
  await run(last.stop());
  await time.advance(10_000);
  const seen = await write(second, 10);
  for (const member of [second, third]) await run(member.stop());

  await run(prepareRecovery(ports, { destination, isGuarded: false }).then((plan) => perform(ports, plan)));
  const alone = await start(1n, [1n]);
  expect(await write(alone, 1)).toBeGreaterThan(seen);
  const revision = await write(alone, 20);
  expect(await resume(alone, seen)).toBe('compacted');
  expect((await run(alone.kv.range({ key }))).kvs[0]?.version).toBe(24);

  await run(alone.addMember({ id: 4n, peerUrls: ['https://member-4'], isLearner: true }));
  const joined = await start(4n, [1n, 4n], true);
  await time.advance(5000);
  expect(joined.status().revision).toBe(revision);
  for (const member of [alone, joined]) await run(member.stop());
});

it.each(clocks)('the same snapshot, restored twice with %s, repeats no revision', async (_, nowMs) => {
  const { ports, restored, run, start, write, resume, save } = createWorld(nowMs, 5);
  let member = await start(1n, [1n]);
  await write(member, 3);
  const snapshot = await save(member);
  for (const _time of ['first', 'second']) {
    const seen = await write(member, 10);
    await run(member.stop());
    await run(restore(ports, { destination, snapshot }));
    member = await start(restored.id, [restored.id], false, '/1');
    expect(await write(member, 1)).toBeGreaterThan(seen);
    expect(await resume(member, seen)).toBe('compacted');
  }
  await run(member.stop());
});

it.each([
  ['/registry/namespaces/kube-system', 'a kube-apiserver wrote it'],
  ['/registry/registry/core/namespaces/kube-system', 'holds no objects of a Trireme cluster'],
  ['greeting', 'holds no objects of a Trireme cluster'],
])('a server refuses a snapshot with the key %s, and changes no file', async (name, why) => {
  const { ports, run, start, save } = createWorld(Date.UTC(2026, 0), 5);
  const member = await start(1n, [1n]);
  await run(member.kv.txn({ success: [{ type: 'put', request: { key: utf8(name), value: key } }] }));
  const snapshot = await save(member);
  await run(member.stop());
  const changes: unknown[] = [];
  const watched = { ...ports, change: (step: unknown) => void changes.push(step) };
  await expect(run(restore(watched, { destination, snapshot }))).rejects.toThrow(why);
  expect(changes).toEqual([]);
});
