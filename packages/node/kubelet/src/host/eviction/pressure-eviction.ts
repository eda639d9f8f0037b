import type { EventRecorder } from '@trireme/client';
import type { Pod } from '@trireme/schema/types/core/v1';
import { podUid } from '../../identity.ts';
import { isCriticalPod } from '../../node/critical-pod.ts';
import { evictionMessage, evictionOrder } from '../../node/eviction-order.ts';
import { nodeReference } from '../../node/node-events.ts';
import type { Shortage } from '../../node/node-pressure.ts';
import type { PressureGauge } from '../node/pressure-gauge.ts';
import type { KeptLogs } from '../records/kept-logs.ts';
import type { DiskReclaimer } from './disk-reclaimer.ts';
import type { EvictionRule } from './evict-pods.ts';
import { type ConsumptionDeps, measurePods } from './pod-consumption.ts';

export interface PressureEvictionDeps extends ConsumptionDeps {
  readonly gauge: PressureGauge;
  readonly recorder: EventRecorder;
  readonly reclaimer: DiskReclaimer;
  readonly keptLogs: Pick<KeptLogs, 'giveWay'>;
}

export interface PressureEvictionOptions {
  readonly nodeName: string;
  /** For pods that are evicted for a soft threshold. Default 0. */
  readonly maxPodGraceSeconds?: number | undefined;
}

/** Evicts one pod at a time while the node is short of memory, disk space or process ids. */
export function createPressureEviction(
  deps: PressureEvictionDeps,
  { nodeName, maxPodGraceSeconds = 0 }: PressureEvictionOptions,
): EvictionRule {
  return {
    async choose(pods) {
      const shortage = await remainingShortage(deps, nodeName, pods);
      if (!shortage) return [];
      const { signal, resource, graceMs } = shortage;
      const maxGraceSeconds = graceMs > 0 ? maxPodGraceSeconds : 0;
      const candidates = pods.filter((pod) => !isCriticalPod(pod));
      const [first] = evictionOrder(await measurePods(deps, candidates, resource), resource);
      if (!first) return [];
      return [{ pod: first.pod, signal, message: evictionMessage(shortage, first), maxGraceSeconds }];
    },
  };
}

const isOfDisk = ({ resource }: Shortage): boolean => resource === 'ephemeral-storage' || resource === 'inodes';

/** The most urgent shortage that is left after the removal of kept logs, and then of images and containers that no pod needs. */
async function remainingShortage(
  { gauge, recorder, reclaimer, keptLogs }: PressureEvictionDeps,
  nodeName: string,
  pods: readonly Pod[],
): Promise<Shortage | undefined> {
  const [shortage] = await gauge.measure();
  if (!shortage) return undefined;
  const message = `Attempting to reclaim ${shortage.resource}`;
  recorder.event(nodeReference(nodeName), 'Warning', 'EvictionThresholdMet', message);
  if (!isOfDisk(shortage)) return shortage;
  while (await keptLogs.giveWay()) {
    const left = await gauge.measure();
    if (!left.some(isOfDisk)) return left[0];
  }
  await reclaimer.reclaim(new Set(pods.map(podUid)));
  return (await gauge.measure())[0];
}
