import type { ContainerRuntime, PodWatchdog, Random, Time, Timer } from '@trireme/ports';
import type { ContainerView, ImageBehaviour, SimulatedAnswer } from './behaviour.ts';
import { containerCalls } from './calls/container-calls.ts';
import { imageCalls } from './calls/image-calls.ts';
import { runningCalls } from './calls/running-calls.ts';
import { sandboxCalls } from './calls/sandbox-calls.ts';
import { endContainer } from './containers.ts';
import { behaviourKey } from './images.ts';
import { createIpPool } from './ip-pool.ts';
import { createSimulatedLogs, type SimulatedLogs } from './logs.ts';
import { answerOf, steerProbes } from './probes.ts';
import { type RuntimeState, restore } from './restore.ts';
import { stopSandbox } from './sandboxes.ts';
import { type MachineStats, machineStatsOf } from './stats.ts';
import {
  containerOf,
  type ProbeOutcome,
  type ProbeSelector,
  type SimulatedDelays,
  viewOf,
  type World,
} from './world.ts';

export interface SimulatedRuntimeOptions {
  /** The range for the addresses of sandboxes, or one of each family: '10.244.0.0/24,fd00::/64'. Default 10.244.0.0/24. */
  readonly podCidr?: string | undefined;
  /** The addresses of pods on the host network. Default 127.0.0.1. */
  readonly hostIps?: readonly string[] | undefined;
  readonly delays?: Partial<SimulatedDelays> | undefined;
  /** The log files of containers. Default: in the memory of this runtime. */
  readonly logs?: SimulatedLogs | undefined;
  /** Behaviours by image name. A name without a tag applies to all tags. */
  readonly images?: Readonly<Record<string, ImageBehaviour>> | undefined;
  /** The result of pulling an image without a registered behaviour. Default 'pull', which succeeds. */
  readonly missingImages?: 'pull' | 'fail' | undefined;
}

/** A container runtime without real containers, with methods that cause events and failures. */
export interface SimulatedRuntime extends ContainerRuntime {
  /** Sets the behaviour of containers that start from now on. */
  registerImage(image: string, behaviour: ImageBehaviour): void;
  /** Sets the outcome of exec probes and of `answer`. Undefined restores the behaviour of the image. */
  steerProbes(selector: ProbeSelector, outcome: ProbeOutcome | undefined): void;
  /** The answer to an HTTP or TCP client of a pod; undefined if the connection is refused or times out. */
  answer(ip: string, port: number, path: string): SimulatedAnswer | undefined;
  /** Ends the container's process now. Default exit code 137, as for SIGKILL. */
  crash(containerId: string, exitCode?: number, reason?: string): void;
  /** Ends all containers and sandboxes, like a reboot of the node. */
  killAll(): void;
  /** The containers that run now, also while the runtime is not available. */
  runningContainers(): readonly ContainerView[];
  /** The usage of the whole node: its containers, and a little for its own services. */
  machineStats(): MachineStats;
  /** With false, all calls fail with the code `unavailable`, while containers keep running. */
  setAvailable(available: boolean): void;
  /** Continues the pods of another runtime, with their ids, addresses and start times. */
  restore(state: RuntimeState): void;
  /** The watchdog of the node. It also works while the runtime is unavailable. */
  readonly watchdog: PodWatchdog;
}

const defaultDelays: SimulatedDelays = { sandboxMs: 60, createMs: 10, startMs: 40, pullMs: 200, termMs: 20 };

export function createSimulatedRuntime(deps: {
  readonly time: Time;
  readonly random: Random;
  readonly options?: SimulatedRuntimeOptions;
}): SimulatedRuntime {
  const world = createWorld(deps.time, deps.random, deps.options ?? {});
  return {
    ...sandboxCalls(world),
    ...containerCalls(world),
    ...runningCalls(world),
    ...imageCalls(world),
    ...switches(world),
  };
}

function createWorld(time: Time, random: Random, options: SimulatedRuntimeOptions): World {
  const behaviours = Object.entries(options.images ?? {});
  return {
    time,
    random,
    delays: { ...defaultDelays, ...options.delays },
    logs: options.logs ?? createSimulatedLogs(),
    ips: createIpPool(options.podCidr ?? '10.244.0.0/24'),
    hostIps: options.hostIps ?? ['127.0.0.1'],
    sandboxes: new Map(),
    containers: new Map(),
    sandboxSummaries: new Map(),
    containerSummaries: new Map(),
    behaviours: new Map(behaviours.map(([image, behaviour]) => [behaviourKey(image), behaviour])),
    images: new Map(),
    missingImages: options.missingImages ?? 'pull',
    steered: [],
    listeners: new Set(),
    available: true,
    createdAtMs: time.now(),
    cpuCoreNanoSeconds: 0,
  };
}

function switches(world: World): Omit<SimulatedRuntime, keyof ContainerRuntime> {
  return {
    registerImage: (image, behaviour) => void world.behaviours.set(behaviourKey(image), behaviour),
    steerProbes: (selector, outcome) => steerProbes(world, selector, outcome),
    answer: (ip, port, path) => answerOf(world, ip, port, path),
    crash(containerId, exitCode = 137, reason = 'Error') {
      endContainer(world, containerOf(world, containerId), exitCode, reason);
    },
    runningContainers: () =>
      [...world.containers.values()].filter(({ state }) => state === 'running').map((one) => viewOf(world, one)),
    machineStats: () => machineStatsOf(world),
    restore: (state) => restore(world, state),
    watchdog: createWatchdog(world),
    killAll() {
      for (const sandbox of world.sandboxes.values()) stopSandbox(world, sandbox);
    },
    setAvailable(available) {
      world.available = available;
      if (available) return;
      for (const queue of world.listeners) queue.end();
      world.listeners.clear();
    },
  };
}

function createWatchdog(world: World): PodWatchdog {
  let timers: readonly Timer[] = [];
  return {
    async arm(podUids, deadlineMs, extendedMs) {
      for (const timer of timers) timer.cancel();
      const byDeadline = Map.groupBy(podUids, (uid) => Math.max(deadlineMs, extendedMs?.get(uid) ?? deadlineMs));
      timers = [...byDeadline].map(([dueMs, uids]) =>
        world.time.after(Math.max(0, dueMs - world.time.monotonic()), () => {
          for (const sandbox of world.sandboxes.values()) {
            if (sandbox.ready && uids.includes(sandbox.config.uid)) stopSandbox(world, sandbox);
          }
        }),
      );
    },
  };
}
