import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { createNodeFiles } from '@trireme/adapter-node-os';
import { type ContainerRuntime, NodeFilesError, silentLogger } from '@trireme/ports';
import type { UsageSeries } from '@trireme/telemetry';
import { logTimeAt, type NodeLogItem, readLogFilter, readPodFilter } from '@trireme/telemetry/queries';
import { createVirtualTime } from '@trireme/testkit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { rotateLog } from '../src/host/periodic/log-rotation.ts';
import type { PodWorker } from '../src/host/pods/pod-worker.ts';
import { createKeptLogs } from '../src/host/records/kept-logs.ts';
import { searchLogs } from '../src/host/records/log-search.ts';
import type { Subject } from '../src/host/records/usage-segments.ts';
import { createUsageSeries } from '../src/host/records/usage-series.ts';
import { createUsageStore, type UsageStore } from '../src/host/records/usage-store.ts';

// These tests use real files, because those in memory are not compressed.
const files = createNodeFiles();
let root = '';
beforeEach(() => {
  root = mkdtempSync(`${tmpdir()}/trireme-records-`);
});
afterEach(() => rmSync(root, { recursive: true }));

const filesIn = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .flatMap((each) => (each.isFile() ? `${each.parentPath}/${each.name}` : []))
    .sort();
const bytesIn = (directory: string): number =>
  filesIn(directory).reduce((sum, path) => sum + Math.ceil(statSync(path).size / 4096) * 4096, 0);
const pod = (name: string, namespace = 'shop') => ({
  namespace,
  name,
  uid: name,
  labels: {},
  createdAtMs: 0,
  revision: 1,
});
const allPods = readPodFilter(new URLSearchParams());
const day = 86_400;
const start = 20_000 * day;

async function flat<T>(batches: AsyncIterable<readonly T[]>): Promise<T[]> {
  const all: T[] = [];
  for await (const batch of batches) all.push(...batch);
  return all;
}

describe('usage', () => {
  const subjectOf = (name: string): Subject => ({ pod: pod(name), requests: {}, limits: {} });
  const web = subjectOf('web');
  const add = (store: UsageStore, seconds: number, cpu = 1, subjects = [web]) =>
    store.add(
      (start + seconds) * 1000,
      subjects.map((each) => [each, [1, cpu * 1e6, cpu * 1e6, 1, 1, null, null, null, 1]]),
    );
  const read = async (store: UsageStore, seconds: number, stepSeconds: number, count: number) => {
    const query = {
      node: 'n',
      level: 'pod',
      pods: allPods,
      grid: { startSeconds: start + seconds, stepSeconds, count },
    } as const;
    return (await flat(createUsageSeries()(store, query))) as UsageSeries[];
  };

  it('keeps a day in detail, and the peaks of a week', async () => {
    const store = createUsageStore(files, root, 2 ** 26);
    for (const days of [0, 2, 9]) {
      for (const [at, cpu] of [1, 1, 7].entries()) await add(store, days * day + at * 30, cpu);
    }
    await add(store, 9 * day + 600);
    expect((await read(store, 0, day, 3))[0]?.cpuPeak).toEqual([null, null, 7]);
    expect((await read(store, 2 * day, 300, 3))[0]).toMatchObject({
      cpu: [3, 3, null],
      cpuPeak: [7, 7, null],
      restarts: [3, 0, null],
    });
    expect((await read(store, 9 * day, 30, 4))[0]).toMatchObject({
      cpu: [1, 1, 7, null],
      disk: [null, null, null, null],
    });
  });

  it('goes on after a crash with a torn write, and after a full disk, and counts nothing twice', async () => {
    const crashed = createUsageStore(files, root, 2 ** 26);
    for (const seconds of [0, 600, 630, 660]) await add(crashed, seconds);
    appendFileSync(filesIn(`${root}/detail`)[0] ?? '', `[${start + 660},[0,1,9`);
    let isFull = false;
    const appendFile: typeof files.appendFile = async (path, bytes) => {
      await files.appendFile(path, isFull ? bytes.subarray(0, 5) : bytes);
      if (isFull) throw new NodeFilesError('no-space', 'full');
    };
    const store = createUsageStore({ ...files, appendFile }, root, 2 ** 26);
    for (const seconds of [690, 720]) await add(store, seconds);
    isFull = true;
    await expect(add(store, 750)).rejects.toThrow('full');
    isFull = false;
    for (const seconds of [780, 1200]) await add(store, seconds);
    expect((await read(store, 600, 30, 7))[0]?.restarts).toEqual([1, 1, null, 1, null, 1, 1]);
    expect((await read(store, 0, 600, 3))[0]?.restarts).toEqual([1, 6, 1]);
    truncateSync(filesIn(`${root}/detail`)[0] ?? '', 30);
    expect(await read(store, 0, 30, 40)).toContainEqual({
      unread: { node: 'n', message: expect.stringContaining('damaged') },
    });
  });

  it('stays within its size when all pods are new in each step', async () => {
    const maxBytes = 2 ** 17;
    const store = createUsageStore(files, root, maxBytes);
    for (let step = 0; step < 150; step++) {
      await add(
        store,
        step * 300,
        1,
        Array.from({ length: 20 }, (_, each) => subjectOf(`${step}-${each}`)),
      );
      expect(bytesIn(root)).toBeLessThanOrEqual(maxBytes);
    }
    expect((await read(store, 148 * 300, 30, 1))[0]?.pod).toBe('148-0');
  });
});

describe('logs', () => {
  const setUp = (maxBytes?: number) => {
    const time = createVirtualTime(start * 1000);
    const keptLogs = createKeptLogs(
      { files, time, logger: silentLogger, isDiskShort: () => false },
      `${root}/kept`,
      maxBytes,
    );
    const metadata = { namespace: 'shop', name: 'web', uid: 'web', creationTimestamp: '2020-01-01T00:00:00Z' };
    const workers = [
      { uid: 'web', pod: { metadata, spec: { containers: [{ name: 'app' }] } } } as unknown as PodWorker,
    ];
    const directory = `${root}/pods/shop_web_web/app`;
    const path = `${directory}/0.log`;
    mkdirSync(directory, { recursive: true });
    let count = 0;
    const timeOf = (line: number): string => logTimeAt(start * 1000 + line * 10);
    const write = (lines: number): void => {
      // Each line has two parts.
      const parts = () => `${timeOf(count)} stdout P line \n${timeOf(count)} stdout F ${count++}\n`;
      appendFileSync(path, Array.from({ length: lines }, parts).join(''));
    };
    const runtime = { reopenContainerLog: async () => writeFileSync(path, '') } as unknown as ContainerRuntime;
    const rotate = () =>
      rotateLog(
        { runtime, files },
        { id: '', logPath: path },
        { maxSizeBytes: 1, maxFiles: 5 },
        start * 1000 + count * 1000,
      );
    const search = (query: string) =>
      searchLogs({
        ...{
          files,
          keptLogs,
          node: 'n',
          pause: () => undefined,
          podFilter: allPods,
          signal: new AbortController().signal,
        },
        // Polls do not wait.
        time: {
          now: time.now,
          monotonic: time.monotonic,
          after: (_, callback) => ({ cancel: () => undefined, ...{ timer: setImmediate(callback) } }),
        },
        settings: { rootDirectory: root, logDirectory: `${root}/pods` },
        pods: { list: () => workers },
        view: { known: async () => undefined },
        filter: readLogFilter(new URLSearchParams(query)),
      });
    const removePod = async (): Promise<void> => {
      await keptLogs.keep(pod('web'), directory);
      rmSync(directory, { recursive: true });
      workers.pop();
    };
    return { time, keptLogs, directory, path, timeOf, write, rotate, search, removePod };
  };
  const textsOf = (items: readonly NodeLogItem[]) =>
    items.flatMap((item) => ('text' in item ? item.text : 'unread' in item ? item.unread.message : []));
  const numbered = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => `line ${from + at}`);

  it('reads any range from rotated, compressed and kept files', async () => {
    const { directory, timeOf, write, rotate, search, removePod } = setUp();
    for (let file = 0; file < 2; file++) {
      write(3000);
      await rotate();
    }
    write(3000);
    expect(filesIn(directory).filter((path) => path.endsWith('.gz'))).toHaveLength(1);
    const texts = async (query: string) => textsOf(await flat(search(query)));
    for (const change of [async () => undefined, removePod]) {
      await change();
      expect(await texts('')).toEqual(numbered(0, 9000));
      expect(await texts('tail=7000')).toEqual(numbered(2000, 9000));
      expect(await texts(`since=${timeOf(7777)}&until=${timeOf(7780)}`)).toEqual(numbered(7777, 7781));
      expect(await texts(`until=${timeOf(4500)}&tail=2`)).toEqual(numbered(4499, 4501));
      expect(await texts('grep=^line .?500$&tail=20')).toEqual(
        [500, 1500, 2500, 3500, 4500, 5500, 6500, 7500, 8500].map((at) => `line ${at}`),
      );
    }
    truncateSync(filesIn(`${root}/kept`)[0] ?? '', 2000);
    expect((await texts('')).slice(-2)).toEqual(['line 8999', expect.stringContaining('lines of web/app are missing')]);
  });

  it('loses no line of a slow follower through rotations and the deletion of the pod', async () => {
    const { write, rotate, search, removePod } = setUp();
    write(1);
    const batches = search('follow=true');
    const seen: string[] = [];
    const readUntil = async (count: number): Promise<void> => {
      for (let left = 100; left > 0 && seen.length < count; left--)
        seen.push(...textsOf((await batches.next()).value ?? []));
    };
    // The search has found its files, and has not opened them yet.
    await batches.next();
    for (let file = 0; file < 3; file++) {
      write(2);
      await rotate();
    }
    await readUntil(7);
    write(2);
    await removePod();
    await readUntil(10);
    await batches.return(undefined);
    expect(seen).toEqual(numbered(0, 9));
  });

  it('stays within its size and age, at the cost of the namespace that writes the most', async () => {
    const maxBytes = 2 ** 17;
    const { time, keptLogs, directory, write } = setUp(maxBytes);
    const names = async (logs = keptLogs) => (await logs.list(allPods, () => true)).map((log) => log.pod.name);
    for (let job = 0; job < 20; job++) {
      write(1);
      await keptLogs.keep(pod(`job-${job}`, job === 0 ? 'quiet' : 'loud'), directory);
      expect(bytesIn(`${root}/kept`)).toBeLessThanOrEqual(maxBytes);
    }
    expect(await names()).toEqual([0, 13, 14, 15, 16, 17, 18, 19].map((job) => `job-${job}`));
    writeFileSync(`${root}/kept/job-19.json`, '{"name');
    writeFileSync(`${root}/kept/unfinished.log.gz.tmp`, '');
    const restarted = createKeptLogs(
      { files, time, logger: silentLogger, isDiskShort: () => false },
      `${root}/kept`,
      maxBytes,
    );
    expect(await names(restarted)).toHaveLength(7);
    await time.advance(8 * day * 1000);
    await restarted.prune();
    expect(filesIn(`${root}/kept`)).toEqual([]);
  });
});
