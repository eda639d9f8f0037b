import { utf8 } from '@trireme/base';
import { DiskError, silentLogger } from '@trireme/ports';
import {
  createFailingDisk,
  createMemoryDisk,
  createSeededRandom,
  createVirtualTime,
  type MemoryDisk,
} from '@trireme/testkit';
import { describe, expect, it } from 'vitest';
import type { Entry } from '../raft/index.ts';
import { crc32cOfParts } from './crc32c-parts.ts';
import { crc32c, LogDamagedError, openLog, type WriteAheadLog } from './index.ts';

const entry = (index: number, term: number, size = 20): Entry => ({
  index,
  term,
  kind: 'normal',
  data: utf8(`${term}/${index}`.padEnd(size, '.')),
});

async function open(disk: MemoryDisk, applied = { index: 0, term: 0 }, repair = false) {
  const time = createVirtualTime();
  return {
    time,
    ...(await openLog({ disk: disk.attach(), time, logger: silentLogger }, { segmentBytes: 1024, applied, repair })),
  };
}

const places = (entries: readonly Entry[]): string[] => entries.map(({ index, term }) => `${term}/${index}`);

describe('checksum', () => {
  it.each([
    ['', 0],
    ['123456789', 0xe3069283],
    ['The quick brown fox jumps over the lazy dog', 0x22620404],
  ])('of %j has the published value', (text, expected) => {
    expect(crc32c(utf8(text))).toBe(expected);
  });

  it('continues from the checksum of a part', () => {
    const bytes = utf8('The quick brown fox jumps over the lazy dog');
    expect(crc32c(bytes, 10, bytes.length, crc32c(bytes, 0, 10))).toBe(crc32c(bytes));
  });

  it('of a part can be computed without reading it again', () => {
    const random = createSeededRandom(1);
    const bytes = Uint8Array.from({ length: 70_001 }, () => random.below(256));
    const ofPart = crc32cOfParts(bytes);
    for (let i = 0; i < 1_000; i++) {
      const start = 8 * random.below(8_751);
      const end = start + random.below(bytes.length - start + 1);
      const seed = random.below(2 ** 32);
      expect(ofPart(start, end, seed)).toBe(crc32c(bytes, start, end, seed));
    }
  });
});

describe('write-ahead log', () => {
  it('waits for space to write a vote, on a file system that copies on write', async () => {
    let isFull = false;
    const before = ({ path }: { readonly path: string }): void => {
      if (isFull && path.endsWith('hard-state')) throw new DiskError('no-space', 'the disk is full');
    };
    const { log, time } = await open(createMemoryDisk({ faults: { before } }));
    isFull = true;
    const voted = log.append({ entries: [], hardState: { term: 2, vote: 1, commit: 0 } });
    await time.advance(2000);
    expect(log.isFull).toBe(true);
    isFull = false;
    await time.advance(1000);
    await voted;
    expect(log.isFull).toBe(false);
  });

  it('returns all appended entries, across many segments', async () => {
    const disk = createMemoryDisk();
    const { log } = await open(disk);
    for (let index = 1; index <= 100; index++)
      await log.append({ hardState: { term: 2, vote: 3, commit: index - 1 }, entries: [entry(index, 2, 100)] });
    await log.append({ entries: [entry(90, 3)] });
    await log.close();
    const { contents } = await open(disk);
    expect(contents.hardState).toEqual({ term: 2, vote: 3, commit: 99 });
    expect(contents.entries.length).toBe(90);
    expect(places(contents.entries).slice(-2)).toEqual(['2/89', '3/90']);
    expect((await disk.attach().list('log')).length).toBeGreaterThan(5);
  });

  it('does not know a commit index whose entries were lost in a crash at the start of a segment', async () => {
    for (let operation = 1; operation < 20; operation++) {
      const { disk, failAfter } = createFailingDisk();
      const { log } = await open(disk);
      for (let index = 1; index <= 6; index++)
        await log.append({ hardState: { term: 1, vote: 0, commit: 1 }, entries: [entry(index, 1, 100)] });
      failAfter(operation);
      // Entries that were never committed are replaced, and their successors are committed.
      const entries = [2, 3, 4].map((index) => entry(index, 2, 200));
      const isKept = await log.append({ hardState: { term: 2, vote: 3, commit: 4 }, entries }).then(
        () => true,
        () => false,
      );
      failAfter(Number.POSITIVE_INFINITY);
      disk.crash(createSeededRandom(operation));
      const { contents } = await open(disk);
      const isNew = contents.entries[1]?.term === 2;
      expect(contents.hardState.commit).toBe(isNew ? 4 : 1);
      if (isKept) expect(isNew).toBe(true);
    }
  });

  it('drops old segments, and begins after the applied state', async () => {
    const disk = createMemoryDisk();
    const { log } = await open(disk);
    for (let index = 1; index <= 60; index++)
      await log.append({ hardState: { term: 1, vote: 0, commit: index }, entries: [entry(index, 1, 100)] });
    await log.compact(40);
    await log.close();
    const { contents } = await open(disk, { index: 40, term: 1 });
    expect(contents.mark.index).toBeGreaterThan(30);
    expect(contents.mark.index).toBeLessThanOrEqual(40);
    expect(contents.entries.at(-1)?.index).toBe(60);
    await expect(open(disk, { index: 3, term: 1 })).rejects.toThrow(LogDamagedError);
    // A snapshot of another branch was installed just before a crash.
    const beyond = await open(disk, { index: 50, term: 2 });
    expect(beyond.contents).toMatchObject({ mark: { index: 50, term: 2 }, entries: [], hardState: { commit: 60 } });
  });

  it('writes all waiting batches at once', async () => {
    const disk = createMemoryDisk();
    const { log } = await open(disk);

    const before = disk.usedBytes;
    await Promise.all(Array.from({ length: 8 }, (_, i) => log.append({ entries: [entry(i + 1, 1)] })));

    const { contents } = await open(disk);
    expect(contents.entries.length).toBe(8);
    expect(disk.usedBytes - before).toBeLessThanOrEqual(2048);
  });

  it('never loses acknowledged entries, and drops a torn tail after any crash', async () => {
    for (let seed = 1; seed <= 200; seed++) {
      const random = createSeededRandom(seed);
      const disk = createMemoryDisk();
      let next = 1;
      let acknowledged = 0;
      for (let life = 0; life < 5; life++) {
        const { log, contents } = await open(disk);
        const last = contents.entries.at(-1)?.index ?? 0;
        expect(last).toBeGreaterThanOrEqual(acknowledged);
        expect(places(contents.entries)).toEqual(Array.from({ length: last }, (_, i) => `1/${i + 1}`));
        next = last + 1;
        const stop = random.below(30);
        for (let step = 0; step < stop; step++) {
          const index = next++;
          void log.append({ entries: [entry(index, 1, 10 + random.below(800))] }).then(() => {
            acknowledged = index;
          });
          for (let i = random.below(12); i > 0; i--) await undefined;
        }
        disk.crash(random);
      }
    }
  });

  it('distinguishes damage from a torn tail, and reports its position', async () => {
    for (const segment of [1, 3]) {
      const disk = createMemoryDisk();
      const { log } = await open(disk);
      for (let index = 1; index <= 23; index++) await log.append({ entries: [entry(index, 1, 100)] });
      await log.close();
      disk.corrupt(`log/00000000000${segment}.log`, 300);
      const error = await open(disk).catch((thrown: unknown) => thrown);
      expect(error).toBeInstanceOf(LogDamagedError);
      expect(error).toMatchObject({ file: `log/00000000000${segment}.log` });
      expect((error as LogDamagedError).offset).toBeGreaterThan(100);
      expect((error as LogDamagedError).offset).toBeLessThanOrEqual(300);
    }
  });

  it('knows how much was lost at the end of a segment, even if a crash interrupted the start of the next one', async () => {
    const told = new Set<unknown>();
    for (let operation = 1; operation < 20; operation++) {
      const { disk, failAfter } = createFailingDisk();
      const { log } = await open(disk);
      for (let index = 1; index <= 3; index++) await log.append({ entries: [entry(index, 1, 100)] });
      failAfter(operation);
      await log.append({ entries: [entry(4, 1, 900)] }).catch(() => undefined);
      failAfter(Number.POSITIVE_INFINITY);
      disk.crash(createSeededRandom(operation));
      const isBegun = disk.paths().includes('log/000000000002.log');
      disk.corrupt('log/000000000001.log', disk.lastWriteOffset('log/000000000001.log') + 40);
      const { repair } = await open(disk, { index: 2, term: 1 }, true);
      // Without a record after it, the damage looks like a torn write.
      expect(repair !== undefined).toBe(isBegun);
      told.add(repair?.floor);
    }
    expect(told).toEqual(new Set([undefined, 3, 4]));
  });

  it('does not take an unreadable record for a torn tail if the next segment exists, even if that is empty', async () => {
    const disk = createMemoryDisk();
    const { log } = await open(disk);
    for (let index = 1; index <= 3; index++) await log.append({ entries: [entry(index, 1, 100)] });
    await log.close();
    // The first record of the second segment is lost too.
    const next = await disk.attach().open('log/000000000002.log', 'create');
    await next.write(0, new Uint8Array(1024));
    disk.corrupt('log/000000000001.log', disk.lastWriteOffset('log/000000000001.log') + 40);
    // The state has all but the third entry, and no other record knows of that entry.
    await expect(open(disk, { index: 2, term: 1 })).rejects.toThrow(LogDamagedError);
  });

  it('quickly finds the records after damage that looks like headers of long records', async () => {
    const disk = createMemoryDisk();
    const deps = { time: createVirtualTime(), logger: silentLogger };
    const { log } = await openLog({ ...deps, disk: disk.attach() }, { segmentBytes: 32 << 20 });
    const data = new Uint8Array(16 << 10).fill(1);
    await log.append({ entries: [{ index: 1, term: 1, kind: 'normal', data }] });
    await log.append({ entries: [entry(2, 1)] });
    await log.close();
    disk.corrupt('log/000000000001.log', 600);
    // Reading 16 MB for each of 2,048 positions would take a minute.
    const { repair } = await openLog({ ...deps, disk: disk.attach() }, { repair: true });
    expect(repair).toMatchObject({ floor: 2, damage: { file: 'log/000000000001.log' } });
  });

  it('waits while the disk is full, and continues when there is space', async () => {
    const disk = createMemoryDisk();
    const { log, time } = await open(disk);
    await time.advance(1);
    disk.setCapacity(disk.usedBytes);
    let written = 0;
    const append = async (log: WriteAheadLog): Promise<void> => {
      for (let index = 1; index <= 40; index++) {
        await log.append({ entries: [entry(index, 1, 100)] });
        written = index;
      }
    };
    const done = append(log);
    await time.advance(2000);
    expect(log.isFull).toBe(true);
    const stuck = written;
    expect(stuck).toBeLessThan(40);
    disk.setCapacity(undefined);
    await time.advance(2000);
    await done;
    expect(log.isFull).toBe(false);
    expect((await open(disk)).contents.entries.length).toBe(40);
  });

  it('stays full while there is no space for the next segment, even if records still fit into this one', async () => {
    const disk = createMemoryDisk();
    const { log, time } = await open(disk);
    disk.setCapacity(disk.usedBytes);
    await time.advance(1);
    expect(log.isFull).toBe(true);
    await log.append({ entries: [entry(1, 1, 100)] });
    expect(log.isFull).toBe(true);
    disk.setCapacity(undefined);
    await time.advance(1000);
    expect(log.isFull).toBe(false);
  });

  it.each([
    ['whole', []],
    ['damaged in its first copy', [20]],
    ['damaged in its second copy', [4096 + 20]],
  ])('starts with an empty log after damage, and keeps the vote: its file is %s', async (_, offsets) => {
    const disk = createMemoryDisk();
    const deps = { time: createVirtualTime(), logger: silentLogger };
    const reopen = (options: Parameters<typeof openLog>[1] = {}) =>
      openLog({ ...deps, disk: disk.attach() }, { segmentBytes: 65_536, ...options });
    const { log } = await reopen();
    for (let index = 1; index <= 3; index++)
      await log.append({ hardState: { term: index, vote: 7, commit: 0 }, entries: [entry(index, 1, 200)] });
    for (let index = 4; index <= 9; index++) await log.append({ entries: [entry(index, 3)] });
    await log.append({ entries: [entry(6, 4)] });
    await log.append({ hardState: undefined, entries: [] });
    await log.close();
    // The record with the last vote.
    disk.corrupt('log/000000000001.log', 600);
    for (const offset of offsets) disk.corrupt('log/hard-state', offset);
    // A state with all entries replaces the lost ones, but not the vote.
    const covered = await reopen({ applied: { index: 6, term: 4 } });
    expect(covered.contents.hardState).toMatchObject({ term: 3, vote: 7 });
    await covered.log.close();
    const opened = await reopen({ repair: true, applied: { index: 1, term: 1 } });
    expect(opened.contents).toMatchObject({
      hardState: { term: 3, vote: 7, commit: 1 },
      mark: { index: 1, term: 1 },
      entries: [],
    });
    expect(opened.repair).toMatchObject({ floor: 6, term: 3, damage: { file: 'log/000000000001.log' } });
    await opened.log.append({ entries: [entry(2, 3)] });
    await opened.log.close();
    // Every start reports the damage until the repair, and both copies of the vote are intact again.
    const again = await reopen({ repair: true, applied: { index: 1, term: 1 } });
    expect(again.contents).toMatchObject({ hardState: { term: 3, vote: 7 }, entries: [{ index: 2 }] });
    expect(again.repair?.floor).toBe(6);
    await again.log.repaired();
    await again.log.close();
    const whole = await reopen({ applied: { index: 1, term: 1 } });
    expect(whole.repair).toBeUndefined();
    expect(disk.paths().filter((path) => path.includes('damaged'))).toEqual([]);
  });

  it('recognizes damage to the last record after a pause', async () => {
    const disk = createMemoryDisk();
    const { log, time } = await open(disk);
    await log.append({ entries: [entry(1, 1, 100)] });
    await log.append({ entries: [entry(2, 1, 100)] });
    const last = disk.lastWriteOffset('log/000000000001.log');
    await time.advance(5000);
    disk.corrupt('log/000000000001.log', last + 50);
    await expect(open(disk)).rejects.toThrow(LogDamagedError);
  });
});
