/** Texts of files in /proc. Absent files are ''. */
export interface KernelFiles {
  readonly stat: string;
  readonly meminfo: string;
  readonly vmstat: string;
  readonly netDev: string;
  readonly loadavg: string;
  readonly pidMax: string;
}

/** The usage of the whole machine. Counters start with its boot. */
export interface MachineUsage {
  readonly bootedAtMs: number;
  readonly cpuCoreNanoSeconds: number;
  readonly memory: {
    readonly totalBytes: number;
    readonly usageBytes: number;
    readonly workingSetBytes: number;
    readonly rssBytes: number;
    readonly pageFaults: number;
    readonly majorPageFaults: number;
  };
  readonly swap: { readonly availableBytes: number; readonly usageBytes: number };
  readonly interfaces: readonly InterfaceUsage[];
  readonly processes: { readonly running: number; readonly limit: number };
}

export interface InterfaceUsage {
  readonly name: string;
  readonly rxBytes: number;
  readonly rxPackets: number;
  readonly rxErrors: number;
  readonly rxDropped: number;
  readonly txBytes: number;
  readonly txPackets: number;
  readonly txErrors: number;
  readonly txDropped: number;
}

/** The kernel counts CPU time in hundredths of a second. */
const nanosecondsPerTick = 10_000_000;

/** Undefined if the platform does not have these files. */
export function machineUsage(files: KernelFiles): MachineUsage | undefined {
  const ticks = /^cpu +(.+)$/m.exec(files.stat)?.[1]?.split(' ').map(Number);
  if (!ticks) return undefined;
  // The time of guests is part of `user` and `nice`.
  const [user = 0, nice = 0, system = 0, , , interrupts = 0, softInterrupts = 0, stolen = 0] = ticks;
  const memory = (name: string): number => numberAfter(files.meminfo, `${name}:`) * 1024;
  const usageBytes = memory('MemTotal') - memory('MemFree');
  return {
    bootedAtMs: numberAfter(files.stat, 'btime') * 1000,
    cpuCoreNanoSeconds: (user + nice + system + interrupts + softInterrupts + stolen) * nanosecondsPerTick,
    memory: {
      totalBytes: memory('MemTotal'),
      usageBytes,
      workingSetBytes: Math.max(0, usageBytes - memory('Inactive(file)')),
      rssBytes: memory('AnonPages'),
      pageFaults: numberAfter(files.vmstat, 'pgfault'),
      majorPageFaults: numberAfter(files.vmstat, 'pgmajfault'),
    },
    swap: { availableBytes: memory('SwapFree'), usageBytes: memory('SwapTotal') - memory('SwapFree') },
    interfaces: interfacesOf(files.netDev),
    processes: { running: Number(/\/(\d+) /.exec(files.loadavg)?.[1] ?? 0), limit: Number(files.pidMax) },
  };
}

/** The number in the line that starts with this word; 0 without the line. */
function numberAfter(text: string, word: string): number {
  const line = text.split('\n').find((each) => each.startsWith(`${word} `));
  return Number(line?.slice(word.length).trim().split(' ')[0] ?? 0);
}

/** The interface that stands for the network of a pod or node, as upstream. */
export function mainInterface(interfaces: readonly InterfaceUsage[]): InterfaceUsage | undefined {
  return interfaces.find(({ name }) => name === 'eth0') ?? interfaces[0];
}

/** Parses /proc/net/dev. Leaves out the loopback interface, as upstream. */
export function interfacesOf(netDev: string): readonly InterfaceUsage[] {
  return netDev.split('\n').flatMap((line) => {
    const [name = '', counters] = line.split(':');
    if (counters === undefined || name.trim() === 'lo') return [];
    const numbers = counters.trim().split(/ +/).map(Number);
    const [rxBytes = 0, rxPackets = 0, rxErrors = 0, rxDropped = 0] = numbers;
    const [txBytes = 0, txPackets = 0, txErrors = 0, txDropped = 0] = numbers.slice(8);
    const received = { rxBytes, rxPackets, rxErrors, rxDropped };
    return [{ name: name.trim(), ...received, txBytes, txPackets, txErrors, txDropped }];
  });
}
