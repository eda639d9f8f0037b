import { tolerates } from '@trireme/api-machinery';
import { storedQosClass } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { Reason } from '../sync/memory.ts';
import { isCriticalPod } from './critical-pod.ts';
import type { PressureCondition } from './node-pressure.ts';

/**
 * Returns upstream's reason and message if the node is short of resources. Under memory pressure alone it still takes pods that
 * request resources or tolerate the condition. Critical pods always start.
 */
export function pressureProblem(pod: Pod, pressure: readonly PressureCondition[]): Reason | undefined {
  if (pressure.length === 0 || isCriticalPod(pod)) return undefined;
  const isMemoryOnly = pressure.every((type) => type === 'MemoryPressure');
  if (isMemoryOnly && (storedQosClass(pod) !== 'BestEffort' || toleratesMemoryPressure(pod))) return undefined;
  return { reason: 'Evicted', message: `The node had condition: [${pressure.join(' ')}]. ` };
}

function toleratesMemoryPressure({ spec }: Pod): boolean {
  const taint = { key: 'node.kubernetes.io/memory-pressure', effect: 'NoSchedule' } as const;
  return (spec.tolerations ?? []).some((toleration) => tolerates(toleration, taint));
}
