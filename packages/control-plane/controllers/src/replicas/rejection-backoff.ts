import { parseTime } from '@trireme/api-machinery';
import { backoffMs } from '@trireme/base';
import { containerStatusesOf } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';

/** So many rejections can be chance, such as a race between the scheduler and a static pod. */
const freeRejections = 10;
const windowMs = 600_000;
const limits = { initialMs: 2000, maxMs: 60_000 };

/**
 * The time until an owner may create pods again. A kubelet can reject each new pod at once, for example if the template names a
 * full node. Without a delay, the owner would replace these pods in a hot loop.
 */
export function rejectionBackoffMs(owned: readonly Pod[], nowMs: number): number {
  const createdMs = owned
    .filter((pod) => pod.status?.phase === 'Failed' && !containerStatusesOf(pod).some(({ containerID }) => containerID))
    .map(({ metadata }) => parseTime(metadata.creationTimestamp) ?? 0)
    .filter((atMs) => nowMs - atMs < windowMs);
  if (createdMs.length <= freeRejections) return 0;
  const lastMs = createdMs.reduce((a, b) => Math.max(a, b));
  return Math.max(0, lastMs + backoffMs(createdMs.length - freeRejections, limits) - nowMs);
}
