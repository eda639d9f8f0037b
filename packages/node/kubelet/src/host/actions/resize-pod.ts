import { messageOf, setOwn } from '@trireme/base';
import type { EventRecorder } from '@trireme/client';
import type { ContainerRuntime, NodeFiles, Time } from '@trireme/ports';
import type { Pod } from '@trireme/schema/types/core/v1';
import { linuxResources } from '../../container/linux-resources.ts';
import { podCgroup } from '../../sandbox/pod-cgroups.ts';
import type { PodSettings } from '../../sandbox/sandbox-config.ts';
import { allocationOf } from '../../sync/allocation.ts';
import type { ContainerSize, PodMemory } from '../../sync/memory.ts';
import { type MemoryShrink, memoryShrinks, shrinkProblem } from '../../sync/memory-shrink.ts';
import { type ObservedPod, runningContainers } from '../../sync/observed.ts';
import { containerResizes } from '../../sync/resize.ts';
import { resizeMessage } from '../../sync/resize-events.ts';
import type { CgroupKeeper } from '../node/cgroup-keeper.ts';
import type { MemoryChange } from './memory-change.ts';

export interface ResizeDeps {
  readonly runtime: ContainerRuntime;
  readonly files: NodeFiles;
  readonly time: Time;
  readonly recorder: EventRecorder;
  readonly settings: PodSettings;
  readonly cgroups: CgroupKeeper;
}

interface ResizeInput {
  readonly pod: Pod;
  readonly observed: ObservedPod;
  readonly memory: PodMemory;
}

const retryMs = 10_000;

/**
 * Gives the control group of a pod and its running containers the resources of the spec. A failure does not throw, because it
 * must not hold up starts and kills of containers.
 */
export async function resizePod(deps: ResizeDeps, input: ResizeInput): Promise<MemoryChange> {
  const { runtime, time, recorder, settings, cgroups } = deps;
  const { pod, observed, memory } = input;
  const resizes = containerResizes(pod, observed, memory).filter(({ way }) => way === 'in-place');
  const resized: Record<string, ContainerSize> = {};
  const after =
    (change: Partial<PodMemory>): MemoryChange =>
    (before) => ({ ...before, ...change, resized: { ...before.resized, ...resized } });
  try {
    await checkUsage(deps, input, memoryShrinks(pod, memory, resizes));
    // The pod's control group must grow before the container and can shrink only after it, so it is set twice. Only a
    // failure of the second call is an error.
    await cgroups.prepare(pod);
    for (const { container, running } of resizes) {
      await runtime.updateContainerResources(running.id, linuxResources(pod, container, settings));
      setOwn(resized, running.id, { own: container.resources ?? {}, shared: pod.spec.resources ?? {} });
    }
    const problem = await cgroups.prepare(pod);
    if (problem !== undefined) throw new Error(problem);
    return after({ actuated: allocationOf(pod), resizeError: undefined });
  } catch (error) {
    const message = messageOf(error);
    recorder.event(pod, 'Warning', 'ResizeError', resizeMessage('Pod resize error', pod, message));
    return after({ resizeError: { message, generation: pod.metadata.generation, retryAtMs: time.now() + retryMs } });
  }
}

/** Throws if the pod or a container uses more memory than its new limit. */
async function checkUsage(
  { runtime, files, settings }: ResizeDeps,
  { pod, observed }: ResizeInput,
  shrinks: readonly MemoryShrink[],
): Promise<void> {
  if (shrinks.length === 0) return;
  const stats = new Map((await runtime.containerStats()).map((each) => [each.containerId, each]));
  const usageOf = ({ id }: { readonly id: string }): number => {
    const found = stats.get(id);
    return found?.memoryUsageBytes ?? found?.memoryWorkingSetBytes ?? 0;
  };
  const group = await files.cgroupUsage?.(podCgroup(pod, settings.rootCgroup));
  const podBytes =
    group?.memory?.usageBytes ?? runningContainers(observed).reduce((sum, each) => sum + usageOf(each), 0);
  const problem = shrinkProblem(shrinks, ({ container }) => (container ? usageOf(container) : podBytes));
  if (problem !== undefined) throw new Error(problem);
}
