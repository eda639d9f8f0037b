/**
 * The usage of a control group with its descendants. Counters start with the group. Parts are absent if their controller is not
 * mounted. A limit is absent if there is none.
 */
export interface CgroupUsage {
  readonly cpu?: CgroupCpu | undefined;
  readonly memory?: CgroupMemory | undefined;
  readonly processes?: { readonly threads: number; readonly limit?: number | undefined } | undefined;
  readonly disks: readonly CgroupDisk[];
  /** Absent without pressure stall information of the kernel. It exists for groups of cgroup v2. */
  readonly pressure?: CgroupPressure | undefined;
  /** The processes in the group itself, without those of its descendants. */
  readonly processIds: readonly number[];
}

export interface CgroupCpu {
  readonly usageNanoSeconds: number;
  readonly userNanoSeconds: number;
  readonly systemNanoSeconds: number;
  /** Periods in which the group could be throttled, and those in which it was. */
  readonly periods: number;
  readonly throttledPeriods: number;
  readonly throttledNanoSeconds: number;
  readonly periodUs: number;
  readonly quotaUs?: number | undefined;
  readonly shares: number;
}

export interface CgroupMemory {
  readonly usageBytes: number;
  readonly maxUsageBytes: number;
  /** Without the page cache that the kernel can drop at once. */
  readonly workingSetBytes: number;
  readonly cacheBytes: number;
  readonly rssBytes: number;
  readonly mappedFileBytes: number;
  readonly kernelBytes: number;
  readonly swapBytes: number;
  readonly activeFileBytes: number;
  readonly inactiveFileBytes: number;
  readonly pageFaults: number;
  readonly majorPageFaults: number;
  /** How often the group reached its limit. */
  readonly limitHits: number;
  readonly oomKills: number;
  readonly limitBytes?: number | undefined;
}

export interface CgroupDisk {
  /** Major and minor number: '8:0'. */
  readonly device: string;
  readonly readBytes: number;
  readonly writtenBytes: number;
  readonly reads: number;
  readonly writes: number;
}

export interface CgroupPressure {
  readonly cpu: PressureStall;
  readonly memory: PressureStall;
  readonly io: PressureStall;
}

/** The time in which some or all tasks waited for a resource. */
export interface PressureStall {
  readonly some: StallTime;
  readonly full: StallTime;
}

export interface StallTime {
  readonly totalUs: number;
  /** Percent of the last 10, 60 and 300 seconds. */
  readonly avg10: number;
  readonly avg60: number;
  readonly avg300: number;
}

/** How often a group has hit its limits of CPU and memory, since its creation. */
export interface CgroupLimitHits {
  readonly periods: number;
  readonly throttledPeriods: number;
  readonly oomKills: number;
}
