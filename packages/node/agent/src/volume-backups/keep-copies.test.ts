import type { Snapshot } from '@trireme/adapter-restic';
import { KeyedMutex } from '@trireme/async';
import { CodedError, hourMs, minuteMs } from '@trireme/base';
import type { BackedUpVolume, VolumeBackupWork } from '@trireme/membership';
import { silentLogger, sleep } from '@trireme/ports';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { CopyPorts } from './copy-ports.ts';
import { createCopyKeeper } from './keep-copies.ts';
import { createMissingVolumes, fillerOf } from './missing-volumes.ts';
import type { ReplicatedData } from './replicated-data.ts';
import { createVolumeCopies } from './volume-copies.ts';

const intervalMs = 6 * hourMs;
const timesFile = '/node/volume-backups.json';

interface Directory {
  readonly takesMs?: number;
  readonly isEmpty?: boolean;
  readonly isUnreadable?: boolean;
}

/** A node with a disk and a repository in memory. */
function createNode(directories: Record<string, Directory>, files: Record<string, unknown> = {}) {
  const time = createVirtualTime();
  const stopper = new AbortController();
  onTestFinished(() => stopper.abort());
  const disk = new Map(Object.entries(directories).map(([name, each]) => [`/volumes/${name}`, each]));
  const volumes: BackedUpVolume[] = Object.keys(directories).map((name) => ({ name, claim: `shop/${name}` }));
  const work = { repository: { url: '/repository', password: '', credentials: {} }, host: 'c', intervalMs, volumes };
  const snapshots: Snapshot[] = [];
  const load = { now: 0, most: 0 };
  const saveDirectory: ReturnType<CopyPorts['resticOf']>['saveDirectory'] = async (path, labels, confirm) => {
    const at = snapshots.push({ ...labels, id: `s${snapshots.length}`, takenAtMs: time.now(), isIncomplete: true }) - 1;
    if (disk.get(path)?.isUnreadable) throw new CodedError('incomplete-copy', 'input/output error');
    await confirm?.();
    snapshots[at] = { ...labels, id: `s${at}`, takenAtMs: time.now(), sizeBytes: 1 };
  };
  const ports: CopyPorts = {
    resticOf: (_, { signal }) => ({
      identify: async () => 'id',
      snapshots: async () => [...snapshots],
      restoreDirectory: async () => undefined,
      async saveDirectory(path, labels, confirm) {
        load.most = Math.max(load.most, ++load.now);
        await sleep(time, disk.get(path)?.takesMs ?? 1000, signal);
        load.now--;
        if (signal.aborted) throw new CodedError('cancelled', 'cancelled');
        await saveDirectory(path, labels, confirm);
      },
    }),
    disk: {
      exists: (path) => disk.has(path),
      isEmpty: (path) => disk.get(path)?.isEmpty ?? false,
      hasMountInside: async () => false,
      pathsIn: (path) => [`${path}/volume`],
      readJson: <T>(file: string) => files[file] as T,
      writeJson: (file, value) => void Object.assign(files, { [file]: JSON.parse(JSON.stringify(value)) }),
      makeDirectory: () => undefined,
      remove: async () => undefined,
      settle: async () => undefined,
      replace: (target) => void disk.set(target, {}),
    },
  };
  const mounted = new Set<string>();
  const replaced: string[] = [];
  const replicated: ReplicatedData = {
    read(name, read) {
      mounted.add(name);
      return read(`/mounts/${name}`).finally(() => mounted.delete(name));
    },
    fill: async (name) => void disk.set(`/mounts/${name}`, {}),
    replace: async (name, _source, _kept, check) => void replaced.push(await check().then(() => name)),
  };
  const open = () =>
    createVolumeCopies(time, { root: '/node', volumesDirectory: '/volumes' }, stopper.signal, ports, { replicated });
  const copies = open();
  const waits = new Set<string>();
  const keeper = createCopyKeeper(
    {
      ...{ time, random: createSeededRandom(1), logger: silentLogger, copies, mutex: new KeyedMutex() },
      work: { ask: async () => ({ intervalMs, work }), last: () => ({ intervalMs, work }) },
      requireIntact: (name) => (waits.has(name) ? Promise.reject(new Error('it waits')) : Promise.resolve()),
      countFailure: () => undefined,
    },
    stopper.signal,
  );
  void keeper.keep();
  const whole = (name: string) => snapshots.filter(({ tags, isIncomplete }) => tags.volume === name && !isIncomplete);
  const problem = (name: string) => open().recordOf({ name }).problem;
  return {
    time,
    disk,
    volumes,
    work: work as VolumeBackupWork,
    snapshots,
    load,
    copies,
    open,
    keeper,
    waits,
    mounted,
    replaced,
    whole,
    problem,
  };
}

const db = { name: 'db', claim: 'shop/db' };
const ofRelease03 = (id: string, takenAtMs: number): Snapshot => ({
  ...{ id, takenAtMs, host: 'c' },
  tags: { claim: 'shop/db', volume: 'db' },
});

describe('the scheduled copies of a node', () => {
  it('reach a small volume within minutes, behind huge and failing ones, and those in the end', async () => {
    const huge = { takesMs: 2 * hourMs };
    const node = createNode({ a: huge, b: huge, c: huge, d: huge, broken: { isUnreadable: true }, db: {} });
    await node.time.advance(12 * minuteMs);
    expect(node.whole('db')).toHaveLength(1);
    await node.time.advance(5 * hourMs);
    expect(['a', 'b', 'c', 'd', 'broken', 'db'].map((name) => node.whole(name).length)).toEqual([1, 1, 1, 1, 0, 1]);
    expect([node.problem('broken'), node.problem('c')]).toEqual(['incomplete', undefined]);
    expect(node.load.most).toBeLessThanOrEqual(4);
  });

  it('report a volume that reaches the time limit, and give it more time', async () => {
    const node = createNode({ db: { takesMs: 10 * hourMs } });
    await node.time.advance(7 * hourMs);
    expect(node.problem('db')).toBe('too-slow');
    await node.time.advance(10 * hourMs);
    expect([node.whole('db').length, node.problem('db')]).toEqual([1, undefined]);
  });

  it('leave out a volume that is missing or waits', async () => {
    const node = createNode({ db: {}, gone: {} });
    node.disk.delete('/volumes/gone');
    node.waits.add('db');
    await node.time.advance(hourMs);
    expect(node.snapshots).toEqual([]);
  });

  it('do not count the copy of a claim that was deleted meanwhile', async () => {
    const node = createNode({ db: { takesMs: 10_000 } });
    const saving = expect(node.keeper.saveNow(node.work, db)).rejects.toThrow('has left this node');
    await node.time.advance(5000);
    node.volumes.pop();
    await node.time.advance(10_000);
    await saving;
    expect(node.whole('db')).toEqual([]);
  });

  it('keep the copies of an empty volume apart, and do not wait for the interval once it has files', async () => {
    const node = createNode({ db: { isEmpty: true } });
    await node.time.advance(hourMs);
    node.disk.set('/volumes/db', {});
    await node.time.advance(hourMs);
    expect(node.whole('db').map(({ tags }) => tags.empty)).toEqual(['true', undefined]);
  });

  it('are made again if the repository no longer has them', async () => {
    const node = createNode({ db: {} });
    await node.time.advance(10 * minuteMs);
    node.snapshots.length = 0;
    await node.time.advance(70 * minuteMs);
    expect(node.whole('db')).toHaveLength(1);
  });

  it('wait for a person if the directory was made by hand, and then begin another series', async () => {
    const node = createNode({ db: {} });
    node.snapshots.push(ofRelease03('former', node.time.now()));
    await node.time.advance(hourMs);
    expect([node.whole('db').length, node.problem('db')]).toEqual([1, 'not-restored']);
    await Promise.all([node.keeper.saveNow(node.work, db), node.time.advance(7 * hourMs)]);
    const generations = node.whole('db').map(({ tags }) => tags.generation);
    expect(generations).toEqual([undefined, expect.any(String), generations[1]]);
  });

  it('follow at once the restore of a former volume', async () => {
    const node = createNode({ db: {} });
    node.snapshots.push({ ...ofRelease03('former', node.time.now()), tags: { claim: 'shop/db', volume: 'lost' } });
    await node.time.advance(hourMs);
    await node.keeper.interrupt(db, () => node.copies.restore(node.work, db, 'former'));
    await node.time.advance(minuteMs);
    expect(node.whole('db')).toHaveLength(2);
  });
});

describe('the copy that a node fetches', () => {
  it('is the last whole one', async () => {
    const node = createNode({ db: {} });
    await node.time.advance(hourMs);
    node.disk.set('/volumes/db', { isUnreadable: true });
    await node.time.advance(6 * hourMs);
    expect(node.snapshots.length).toBeGreaterThan(2);
    expect((await node.copies.newest(node.work, db))?.id).toBe('s0');
  });

  it.each<[string, readonly number[], number | undefined, string]>([
    ['the one that it recorded', [1, 361], 1, 'at 1'],
    ['the newest, if the record is outdated', [1, 361, 721], 1, 'at 721'],
    ['the newest, on a new disk', [1, 361], undefined, 'at 361'],
    ['a question after retries, on a new disk', [1, 361, 366, 371], undefined, 'which-copy'],
  ])('is among those of 0.3 %s', async (_, minutes, recorded, expected) => {
    const node = createNode({}, { [timesFile]: recorded ? { db: recorded * minuteMs - 100 } : {} });
    await node.time.advance(13 * hourMs);
    node.snapshots.push(...minutes.map((minute) => ofRelease03(`at ${minute}`, minute * minuteMs)));
    const found = await node.copies.newest(node.work, db).catch((error: CodedError) => ({ id: error.code }));
    expect(found?.id).toBe(expected);
  });

  it('is of a former volume only if the claim asks for it, and only of that claim', async () => {
    const node = createNode({});
    node.snapshots.push(ofRelease03('former', 1));
    const fetched = async (claim: string, restoreFrom = '') =>
      (await node.copies.newest(node.work, { name: 'new', claim, restoreFrom }))?.id;
    expect(await fetched('shop/db')).toBeUndefined();
    expect([await fetched('shop/db', 'former'), await fetched('shop/db', 'db')]).toEqual(['former', 'former']);
    expect([await fetched('shop/other', 'former'), await fetched('shop/db', 'for')]).toEqual([undefined, undefined]);
  });

  it('is not one without files', async () => {
    const node = createNode({ db: { isEmpty: true } });
    await node.time.advance(hourMs);
    await expect(node.copies.newest(node.work, db)).rejects.toThrow('has no files');
  });

  it('is not of the data that a person gave up', async () => {
    const node = createNode({ db: {} });
    node.snapshots.push(ofRelease03('former', 1));
    node.copies.startAgain(db);
    await expect(node.open().newest(node.work, db)).rejects.toThrow('restore-claim shop/db');
  });
});

describe('the copies of a replicated volume', () => {
  const volume = { ...db, isReplicated: true };

  it("go on an interval after the other node's last, and are restored in place", async () => {
    const node = createNode({});
    node.snapshots.push({ ...ofRelease03('far', node.time.now() - hourMs), sizeBytes: 1, isMixed: true });
    node.volumes.push(volume);
    node.waits.add('db');
    await node.time.advance(4 * hourMs);
    expect([node.whole('db').length, node.copies.recordOf(db).outcome?.mixed?.reason]).toEqual([1, 'failed']);
    await node.time.advance(2 * hourMs);
    expect([node.whole('db').length, node.problem('db')]).toEqual([2, undefined]);
    await node.copies.restore(node.work, volume, 'far');
    expect([node.replaced, node.disk.size]).toEqual([['db'], 0]);
  });

  it('begin only after an undeleted claim has its data, which it gets once', async () => {
    const node = createNode({});
    const work = { ask: async () => ({ intervalMs, work: node.work }) };
    const fill = fillerOf(
      createMissingVolumes({ ...node, work, logger: silentLogger, mutex: new KeyedMutex(), countFailure() {} }),
    );
    node.disk.set('/mounts/new', { isEmpty: true });
    node.volumes.push({ ...volume, name: 'new', restoreFrom: 'former' });
    expect(await fill('new')).toContain('no whole copy former');
    node.snapshots.push({ ...ofRelease03('former', node.time.now()), sizeBytes: 1 });
    await node.time.advance(6 * minuteMs);
    expect(await fill('new')).toContain('was downloaded');
    await node.time.advance(6 * minuteMs);
    expect(node.whole('new').map(({ tags }) => tags.empty)).toEqual([undefined]);
    expect(await fill('new')).toBeUndefined();
  });

  it('free the volume within seconds when the other node needs it', async () => {
    const node = createNode({});
    node.disk.set('/mounts/db', { takesMs: hourMs });
    node.volumes.push(volume);
    await node.time.advance(6 * minuteMs);
    expect(node.mounted.size).toBe(1);
    node.volumes.pop();
    await node.time.advance(6000);
    expect([node.mounted.size, node.whole('db')]).toEqual([0, []]);
  });
});
