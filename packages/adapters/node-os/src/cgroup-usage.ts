import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type {
  CgroupDisk,
  CgroupLimitHits,
  CgroupPressure,
  CgroupUsage,
  PressureStall,
  StallTime,
} from '@trireme/ports';
import { type CgroupHierarchies, readCgroupHierarchies } from './cgroup-tree.ts';

/** Reads a file of the group that a controller has: ('cpu', 'cpu.stat'). Empty if it does not exist. */
type ReadText = (controller: string, file: string) => string;

/** Undefined if the group does not exist. */
export async function cgroupUsage(cgroupPath: string): Promise<CgroupUsage | undefined> {
  const hierarchies = await readCgroupHierarchies();
  const read = groupReader(hierarchies, cgroupPath);
  if (read('memory', 'cgroup.controllers') === '' && read('memory', 'memory.stat') === '') return undefined;
  return hierarchies.mode === 'v2' ? unifiedUsage(read) : classicUsage(read);
}

/** Reads the table of mounts only once, because that table grows with the pods. */
export function createLimitHitsReader(): (cgroupPath: string) => Promise<CgroupLimitHits | undefined> {
  let hierarchies: CgroupHierarchies | undefined;
  return async (cgroupPath) => {
    if (!hierarchies?.mounts.length) hierarchies = await readCgroupHierarchies();
    return limitHits(groupReader(hierarchies, cgroupPath), hierarchies.mode);
  };
}

/** Undefined if the group does not exist. */
export function limitHits(read: ReadText, mode: CgroupHierarchies['mode']): CgroupLimitHits | undefined {
  const memory = read('memory', mode === 'v2' ? 'memory.events' : 'memory.oom_control');
  if (memory === '') return undefined;
  const cpu = table(read('cpu', 'cpu.stat'));
  return { periods: cpu('nr_periods'), throttledPeriods: cpu('nr_throttled'), oomKills: table(memory)('oom_kill') };
}

function groupReader({ mode, mounts }: CgroupHierarchies, cgroupPath: string): ReadText {
  // A machine with cgroup v1 can have the hierarchy of v2 beside it, without controllers but with pressure.
  const unified = mounts.find(({ controllers }) => controllers.length === 0);
  return (controller, file) => {
    const isUnified = mode === 'v2' || controller === 'pressure';
    const mount = isUnified ? unified : mounts.find(({ controllers }) => controllers.includes(controller));
    if (!mount) return '';
    try {
      // The kernel answers from memory, and a node has thousands of these files: asynchronous reads take ten times as long.
      return readFileSync(join(mount.path, cgroupPath, file), 'utf8');
    } catch {
      return '';
    }
  };
}

/** The kernel counts the CPU time of users and of itself in hundredths of a second. */
const nanosecondsPerTick = 10_000_000;

/** The highest value stands for "no limit"; it is rounded to whole pages. */
const unlimitedBytes = 2 ** 62;

/** Reads the files of cgroup v1. */
export function classicUsage(read: ReadText): CgroupUsage {
  const ticks = table(read('cpuacct', 'cpuacct.stat'));
  const cpu = table(read('cpu', 'cpu.stat'));
  const quotaUs = number(read('cpu', 'cpu.cfs_quota_us'));
  const memory = table(read('memory', 'memory.stat'));
  const usageBytes = number(read('memory', 'memory.usage_in_bytes'));
  const limitBytes = number(read('memory', 'memory.limit_in_bytes'));
  return {
    cpu: {
      usageNanoSeconds: number(read('cpuacct', 'cpuacct.usage')),
      userNanoSeconds: ticks('user') * nanosecondsPerTick,
      systemNanoSeconds: ticks('system') * nanosecondsPerTick,
      periods: cpu('nr_periods'),
      throttledPeriods: cpu('nr_throttled'),
      throttledNanoSeconds: cpu('throttled_time'),
      periodUs: number(read('cpu', 'cpu.cfs_period_us')),
      quotaUs: quotaUs > 0 ? quotaUs : undefined,
      shares: number(read('cpu', 'cpu.shares')),
    },
    memory: {
      usageBytes,
      maxUsageBytes: number(read('memory', 'memory.max_usage_in_bytes')),
      workingSetBytes: Math.max(0, usageBytes - memory('total_inactive_file')),
      cacheBytes: memory('total_cache'),
      rssBytes: memory('total_rss'),
      mappedFileBytes: memory('total_mapped_file'),
      kernelBytes: number(read('memory', 'memory.kmem.usage_in_bytes')),
      swapBytes: memory('total_swap'),
      activeFileBytes: memory('total_active_file'),
      inactiveFileBytes: memory('total_inactive_file'),
      pageFaults: memory('total_pgfault'),
      majorPageFaults: memory('total_pgmajfault'),
      limitHits: number(read('memory', 'memory.failcnt')),
      oomKills: table(read('memory', 'memory.oom_control'))('oom_kill'),
      limitBytes: limitBytes < unlimitedBytes ? limitBytes : undefined,
    },
    processes: processesOf(read),
    disks: classicDisks(
      read('blkio', 'blkio.throttle.io_service_bytes_recursive'),
      read('blkio', 'blkio.throttle.io_serviced_recursive'),
    ),
    pressure: pressureOf(read),
    processIds: processIdsOf(read),
  };
}

/** Reads the files of cgroup v2. */
export function unifiedUsage(read: ReadText): CgroupUsage {
  const cpu = table(read('cpu', 'cpu.stat'));
  const [quotaUs = 'max', periodUs = '100000'] = read('cpu', 'cpu.max').trim().split(' ');
  const memory = table(read('memory', 'memory.stat'));
  const events = table(read('memory', 'memory.events'));
  const usageBytes = number(read('memory', 'memory.current'));
  return {
    cpu: {
      usageNanoSeconds: cpu('usage_usec') * 1000,
      userNanoSeconds: cpu('user_usec') * 1000,
      systemNanoSeconds: cpu('system_usec') * 1000,
      periods: cpu('nr_periods'),
      throttledPeriods: cpu('nr_throttled'),
      throttledNanoSeconds: cpu('throttled_usec') * 1000,
      periodUs: number(periodUs),
      quotaUs: limit(quotaUs),
      shares: sharesOfWeight(number(read('cpu', 'cpu.weight'))),
    },
    memory: {
      usageBytes,
      maxUsageBytes: number(read('memory', 'memory.peak')),
      workingSetBytes: Math.max(0, usageBytes - memory('inactive_file')),
      cacheBytes: memory('file'),
      rssBytes: memory('anon'),
      mappedFileBytes: memory('file_mapped'),
      kernelBytes: memory('kernel'),
      swapBytes: number(read('memory', 'memory.swap.current')),
      activeFileBytes: memory('active_file'),
      inactiveFileBytes: memory('inactive_file'),
      pageFaults: memory('pgfault'),
      majorPageFaults: memory('pgmajfault'),
      limitHits: events('max'),
      oomKills: events('oom_kill'),
      limitBytes: limit(read('memory', 'memory.max')),
    },
    processes: processesOf(read),
    disks: unifiedDisks(read('io', 'io.stat')),
    pressure: pressureOf(read),
    processIds: processIdsOf(read),
  };
}

function processesOf(read: ReadText): CgroupUsage['processes'] {
  const threads = read('pids', 'pids.current');
  return threads === '' ? undefined : { threads: number(threads), limit: limit(read('pids', 'pids.max')) };
}

function processIdsOf(read: ReadText): readonly number[] {
  return read('memory', 'cgroup.procs').split('\n').map(Number).filter(Boolean);
}

/** Lines are '8:0 Read 4096'. */
function classicDisks(bytes: string, operations: string): readonly CgroupDisk[] {
  const [byteCounts, counts] = [table(bytes), table(operations)];
  const devices = new Set([...`${bytes}\n${operations}`.matchAll(/^(\d+:\d+) /gm)].map(([, device = '']) => device));
  return [...devices].map((device) => ({
    device,
    readBytes: byteCounts(`${device} Read`),
    writtenBytes: byteCounts(`${device} Write`),
    reads: counts(`${device} Read`),
    writes: counts(`${device} Write`),
  }));
}

/** Lines are '8:0 rbytes=4096 wbytes=0 rios=1 wios=0 dbytes=0 dios=0'. */
function unifiedDisks(stat: string): readonly CgroupDisk[] {
  return [...stat.matchAll(/^(\d+:\d+) (.*)$/gm)].map(([, device = '', line = '']) => {
    const value = assignments(line);
    return {
      device,
      readBytes: value('rbytes'),
      writtenBytes: value('wbytes'),
      reads: value('rios'),
      writes: value('wios'),
    };
  });
}

function pressureOf(read: ReadText): CgroupPressure | undefined {
  const [cpu, memory, io] = ['cpu', 'memory', 'io'].map((name) => read('pressure', `${name}.pressure`));
  if (!cpu || !memory || !io) return undefined;
  return { cpu: stallOf(cpu), memory: stallOf(memory), io: stallOf(io) };
}

/** Parses the format of /proc/pressure: 'some avg10=0.00 avg60=0.00 avg300=0.00 total=0', and a line for `full`. */
function stallOf(text: string): PressureStall {
  const lineOf = (name: string): StallTime => {
    const value = assignments(new RegExp(`^${name} (.*)$`, 'm').exec(text)?.[1] ?? '');
    return { totalUs: value('total'), avg10: value('avg10'), avg60: value('avg60'), avg300: value('avg300') };
  };
  return { some: lineOf('some'), full: lineOf('full') };
}

/** Parses 'name=1 other=2'. Missing names are 0. */
function assignments(line: string): (name: string) => number {
  const values = new Map(line.split(' ').map((part) => part.split('=') as [string, string]));
  return (name) => number(values.get(name) ?? '');
}

/** Parses lines that end with a number: 'nr_periods 12'. Missing names are 0. */
function table(text: string): (name: string) => number {
  const values = new Map([...text.matchAll(/^(.+) (\d+)$/gm)].map(([, name = '', value]) => [name, Number(value)]));
  return (name) => values.get(name) ?? 0;
}

function number(text: string): number {
  return Number(text.trim()) || 0;
}

function limit(text: string): number | undefined {
  return text.trim() === 'max' || text === '' ? undefined : number(text);
}

/** cAdvisor's conversion of a weight (1 to 10000) to shares (2 to 262144). */
function sharesOfWeight(weight: number): number {
  return weight === 0 ? 0 : Math.trunc(2 + ((weight - 1) * 262_142) / 9999);
}
