import { expect, it } from 'vitest';
import { classicUsage, limitHits, unifiedUsage } from './cgroup-usage.ts';

const stall = (someUs: number, fullUs: number) =>
  `some avg10=1.50 avg60=0.25 avg300=0.05 total=${someUs}\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=${fullUs}\n`;

const classic: Readonly<Record<string, string>> = {
  'cpuacct.usage': '2500000000\n',
  'cpuacct.stat': 'user 200\nsystem 50\n',
  'cpu.stat': 'nr_periods 40\nnr_throttled 4\nthrottled_time 90000000\nnr_bursts 0\nburst_time 0\n',
  'cpu.cfs_quota_us': '50000\n',
  'cpu.cfs_period_us': '100000\n',
  'cpu.shares': '512\n',
  'memory.usage_in_bytes': '8192000\n',
  'memory.max_usage_in_bytes': '9000000\n',
  'memory.limit_in_bytes': '67108864\n',
  'memory.kmem.usage_in_bytes': '4096\n',
  'memory.failcnt': '3\n',
  'memory.oom_control': 'oom_kill_disable 0\nunder_oom 0\noom_kill 1\n',
  // The values without `total_` leave out the groups below.
  'memory.stat':
    'cache 1\nrss 1\ntotal_cache 3000000\ntotal_rss 5000000\ntotal_mapped_file 1000\ntotal_swap 2000\ntotal_pgfault 70\ntotal_pgmajfault 7\ntotal_inactive_file 192000\ntotal_active_file 50\n',
  'pids.current': '5\n',
  'pids.max': 'max\n',
  'blkio.throttle.io_service_bytes_recursive': '8:0 Read 4096\n8:0 Write 8192\n8:0 Total 12288\nTotal 12288\n',
  'blkio.throttle.io_serviced_recursive': '8:0 Read 1\n8:0 Write 2\n8:0 Total 3\nTotal 3\n',
  'cgroup.procs': '17\n18\n',
};

const unified: Readonly<Record<string, string>> = {
  'cpu.stat':
    'usage_usec 2500000\nuser_usec 2000000\nsystem_usec 500000\nnr_periods 40\nnr_throttled 4\nthrottled_usec 90000\n',
  'cpu.max': '50000 100000\n',
  'cpu.weight': '20\n',
  'memory.current': '8192000\n',
  'memory.peak': '9000000\n',
  'memory.max': '67108864\n',
  'memory.swap.current': '2000\n',
  'memory.events': 'low 0\nhigh 0\nmax 3\noom 1\noom_kill 1\noom_group_kill 0\n',
  'memory.stat':
    'anon 5000000\nfile 3000000\nkernel 4096\nfile_mapped 1000\ninactive_file 192000\nactive_file 50\npgfault 70\npgmajfault 7\n',
  'pids.current': '5\n',
  'pids.max': 'max\n',
  'io.stat': '8:0 rbytes=4096 wbytes=8192 rios=1 wios=2 dbytes=0 dios=0\n',
  'cgroup.procs': '17\n18\n',
  'cpu.pressure': stall(1000, 0),
  'memory.pressure': stall(2000, 1500),
  'io.pressure': stall(3000, 0),
};

const usage = {
  cpu: {
    usageNanoSeconds: 2_500_000_000,
    userNanoSeconds: 2_000_000_000,
    systemNanoSeconds: 500_000_000,
    periods: 40,
    throttledPeriods: 4,
    throttledNanoSeconds: 90_000_000,
    periodUs: 100_000,
    quotaUs: 50_000,
    shares: 512,
  },
  memory: {
    usageBytes: 8_192_000,
    maxUsageBytes: 9_000_000,
    workingSetBytes: 8_000_000,
    cacheBytes: 3_000_000,
    rssBytes: 5_000_000,
    mappedFileBytes: 1000,
    kernelBytes: 4096,
    swapBytes: 2000,
    activeFileBytes: 50,
    inactiveFileBytes: 192_000,
    pageFaults: 70,
    majorPageFaults: 7,
    limitHits: 3,
    oomKills: 1,
    limitBytes: 67_108_864,
  },
  processes: { threads: 5, limit: undefined },
  disks: [{ device: '8:0', readBytes: 4096, writtenBytes: 8192, reads: 1, writes: 2 }],
  processIds: [17, 18],
  pressure: undefined,
};

it('reads a group of cgroup v1', () => {
  expect(classicUsage((_, file) => classic[file] ?? '')).toEqual(usage);
});

it('reads a group of cgroup v2, with its pressure', () => {
  const found = unifiedUsage((_, file) => unified[file] ?? '');
  expect(found).toMatchObject({ ...usage, cpu: { ...usage.cpu, shares: 500 }, pressure: expect.anything() });
  expect(found.pressure?.memory).toEqual({
    some: { totalUs: 2000, avg10: 1.5, avg60: 0.25, avg300: 0.05 },
    full: { totalUs: 1500, avg10: 0, avg60: 0, avg300: 0 },
  });
});

it('has no limits for a group without limits', () => {
  const free: typeof classic = {
    ...classic,
    'cpu.cfs_quota_us': '-1\n',
    'memory.limit_in_bytes': '9223372036854771712\n',
  };
  const { cpu, memory } = classicUsage((_, file) => free[file] ?? '');
  expect([cpu?.quotaUs, memory?.limitBytes]).toEqual([undefined, undefined]);
});

it.each([
  ['v1', 'memory.oom_control', 'oom_kill_disable 0\nunder_oom 0\noom_kill 3\n'],
  ['v2', 'memory.events', 'max 9\noom 4\noom_kill 3\noom_group_kill 0\n'],
] as const)('reads the hits of limits on cgroup %s', (mode, name, text) => {
  const read = (_: string, file: string) =>
    file === name ? text : file === 'cpu.stat' ? 'nr_periods 40\nnr_throttled 4\n' : '';
  expect(limitHits(read, mode)).toEqual({ periods: 40, throttledPeriods: 4, oomKills: 3 });
  expect(limitHits(() => '', mode)).toBeUndefined();
});
