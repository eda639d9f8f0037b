import type { Pod } from '@trireme/schema/types/core/v1';
import { nodeMilliCpu, nodeName, type Workload } from './workloads.ts';

/** Throws if the pods, which are all pods of the cluster, break a rule of the workload. Shares no code with the scheduler. */
export function checkPlacements({ measured, rule }: Workload, pods: readonly Pod[], nodes: number): void {
  const byNode = Map.groupBy(pods, ({ spec }) => spec.nodeName);
  const isMeasured = ({ metadata }: Pod): boolean => metadata.labels?.group === measured.name;
  const counts = Array.from({ length: nodes }, (_, position) => {
    const onNode = byNode.get(nodeName(position)) ?? [];
    const used = onNode.reduce((sum, pod) => sum + milliCpuOf(pod), 0);
    if (used > nodeMilliCpu)
      throw new Error(`wrong placements: the pods of ${nodeName(position)} request ${used}m CPU`);
    return onNode.filter(isMeasured).length;
  });
  const missing = counts.reduce((left, count) => left - count, pods.filter(isMeasured).length);
  if (missing > 0) throw new Error(`wrong placements: ${missing} pods are on none of the nodes`);
  if (rule && !rule.holds(counts)) throw new Error(`wrong placements: expected that ${rule.text}`);
}

function milliCpuOf({ spec }: Pod): number {
  const cpu = spec.containers[0]?.resources?.requests?.cpu ?? '0';
  return Number.parseFloat(cpu) * (cpu.endsWith('m') ? 1 : 1000);
}
