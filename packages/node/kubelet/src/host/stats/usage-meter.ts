import { fromUtf8 } from '@trireme/base';
import type { Clock, ContainerRuntime, ContainerStats, DiskSpace, NodeFiles } from '@trireme/ports';
import { type MachineUsage, machineUsage } from '../../node/machine-usage.ts';
import type { ObservedContainer, ObservedPod } from '../../sync/observed.ts';
import type { RuntimeView } from '../runtime/runtime-view.ts';

export interface UsageMeterDeps {
  readonly runtime: ContainerRuntime;
  readonly view: RuntimeView;
  readonly files: NodeFiles;
  readonly time: Clock;
}

/** The usage of a node and of its running containers. `Rate`: the type of their CPU usage. */
export interface UsageSample<Rate = number | undefined> {
  readonly atMs: number;
  /** Undefined if the platform does not report it. */
  readonly machine: (MachineUsage & { readonly cpuNanoCores: Rate }) | undefined;
  readonly pods: readonly PodUsage<Rate>[];
  /** The file system with volumes and logs. */
  readonly nodeDisk: DiskSpace | undefined;
}

export interface NodeUsage extends UsageSample<number> {
  readonly images: { readonly disk: DiskSpace | undefined; readonly usedBytes: number } | undefined;
}

export interface PodUsage<Rate = number> {
  readonly pod: ObservedPod;
  readonly containers: readonly ContainerUsage<Rate>[];
}

export interface ContainerUsage<Rate = number> {
  readonly container: ObservedContainer;
  readonly stats: ContainerStats;
  /** The average CPU usage since the earlier sample. */
  readonly cpuNanoCores: Rate;
}

export interface UsageMeter {
  /**
   * Measures the node and these pods now. Rates are averages over one to two sampling periods, or since the start of a
   * container that is younger. Leaves out pods that the runtime does not have.
   */
  read(uids: readonly string[]): Promise<NodeUsage>;
  /**
   * Keeps the current CPU times, from which later rates are computed. Must be called once in every sampling period. Returns the
   * usage of the node and these pods in that period.
   */
  sample(uids: readonly string[]): Promise<UsageSample>;
}

/** Upstream's period. */
export const usageSamplingMs = 10_000;

/** A CPU time at a moment. */
interface Reading {
  readonly atMs: number;
  readonly cpuCoreNanoSeconds: number;
}

/** Readings by container id. The machine's has the id ''. */
type Sample = ReadonlyMap<string, Reading>;

export function createUsageMeter(deps: UsageMeterDeps, rootDirectory: string): UsageMeter {
  const { runtime, view, files, time } = deps;
  /** The last two, oldest first. */
  let samples: readonly Sample[] = [];

  const measure = async (): Promise<readonly [MachineUsage | undefined, readonly ContainerStats[]]> =>
    await Promise.all([readMachine(files), runtime.containerStats()]);

  const usageOf = async <Rate>(
    uids: readonly string[],
    [machine, stats]: Awaited<ReturnType<typeof measure>>,
    rate: (id: string, now: Reading, startedAtMs: number) => Rate,
  ): Promise<UsageSample<Rate>> => {
    const atMs = time.now();
    const statsById = new Map(stats.map((each) => [each.containerId, each]));
    const pods: PodUsage<Rate>[] = [];
    for (const uid of uids) {
      const pod = await view.known(uid);
      if (!pod) continue;
      const containers = pod.containers.flatMap((container): ContainerUsage<Rate>[] => {
        const found = container.state === 'running' ? statsById.get(container.id) : undefined;
        if (!found) return [];
        return [{ container, stats: found, cpuNanoCores: rate(container.id, readingOf(found), container.startedAtMs) }];
      });
      pods.push({ pod, containers });
    }
    const ofMachine = machine && { ...machine, cpuNanoCores: rate('', { ...machine, atMs }, machine.bootedAtMs) };
    return { atMs, machine: ofMachine, pods, nodeDisk: await files.spaceOf?.(rootDirectory) };
  };

  return {
    async read(uids) {
      const usage = await usageOf(uids, await measure(), (id, now, startedAtMs) =>
        nanoCores(samples[0]?.get(id), now, startedAtMs),
      );
      const [images] = await runtime.imageFsInfo();
      return {
        ...usage,
        images: images && { disk: await files.spaceOf?.(images.mountpoint), usedBytes: images.usedBytes },
      };
    },
    async sample(uids) {
      const [machine, stats] = await measure();
      const next = new Map(stats.map((each) => [each.containerId, readingOf(each)]));
      if (machine) next.set('', { atMs: time.now(), cpuCoreNanoSeconds: machine.cpuCoreNanoSeconds });
      const last = samples.at(-1);
      samples = [...samples, next].slice(-2);
      return await usageOf(uids, [machine, stats], (id, now, startedAtMs) => {
        const isYoung = now.atMs - startedAtMs <= 2 * usageSamplingMs;
        // The start of a process takes a whole CPU for a moment, which is no peak to plan for.
        const isMeasured = last?.has(id) || (isYoung && now.atMs - startedAtMs >= 1000);
        return isMeasured ? nanoCores(last?.get(id), now, startedAtMs) : undefined;
      });
    },
  };
}

function nanoCores(earlier: Reading | undefined, now: Reading, startedAtMs: number): number {
  const before = earlier ?? { atMs: startedAtMs, cpuCoreNanoSeconds: 0 };
  const elapsedMs = now.atMs - before.atMs;
  if (elapsedMs <= 0) return 0;
  return Math.max(0, Math.round(((now.cpuCoreNanoSeconds - before.cpuCoreNanoSeconds) / elapsedMs) * 1000));
}

function readingOf({ timestampMs, cpuCoreNanoSeconds }: ContainerStats): Reading {
  return { atMs: timestampMs, cpuCoreNanoSeconds };
}

async function readMachine(files: NodeFiles): Promise<MachineUsage | undefined> {
  const text = async (path: string): Promise<string> => {
    const content = await files.readFile(path, 1 << 20);
    return content ? fromUtf8(content) : '';
  };
  const [stat, meminfo, vmstat, netDev, loadavg, pidMax] = await Promise.all([
    text('/proc/stat'),
    text('/proc/meminfo'),
    text('/proc/vmstat'),
    text('/proc/net/dev'),
    text('/proc/loadavg'),
    text('/proc/sys/kernel/pid_max'),
  ]);
  return machineUsage({ stat, meminfo, vmstat, netDev, loadavg, pidMax });
}
