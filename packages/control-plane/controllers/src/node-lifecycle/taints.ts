import { getCondition } from '@trireme/api-machinery';
import type { Node, Taint } from '@trireme/schema/types/core/v1';

const notReadyTaint = 'node.kubernetes.io/not-ready';
const unreachableTaint = 'node.kubernetes.io/unreachable';

/** The taints that follow from conditions, and keep new pods away. */
const taintOfCondition: readonly (readonly [condition: string, status: string, key: string])[] = [
  ['Ready', 'False', notReadyTaint],
  ['Ready', 'Unknown', unreachableTaint],
  ['MemoryPressure', 'True', 'node.kubernetes.io/memory-pressure'],
  ['DiskPressure', 'True', 'node.kubernetes.io/disk-pressure'],
  ['PIDPressure', 'True', 'node.kubernetes.io/pid-pressure'],
  ['NetworkUnavailable', 'True', 'node.kubernetes.io/network-unavailable'],
];
const unschedulableTaint = 'node.kubernetes.io/unschedulable';

const noScheduleKeys: ReadonlySet<string> = new Set([...taintOfCondition.map(([, , key]) => key), unschedulableTaint]);
export const lostNodeTaints: ReadonlySet<string> = new Set([notReadyTaint, unreachableTaint]);

function isManaged({ key, effect }: Taint): boolean {
  return effect === 'NoSchedule' ? noScheduleKeys.has(key) : effect === 'NoExecute' && lostNodeTaints.has(key);
}

/**
 * The taints that a node should have: its conditions determine those of this controller, and all others stay. Without `evict`
 * it has no NoExecute taints, so its pods stay. A taint that remains keeps its timeAdded, from which tolerationSeconds count.
 */
export function taintsFor(node: Node, evict: boolean, now: string): readonly Taint[] {
  const current = node.spec?.taints ?? [];
  const conditions = node.status?.conditions;
  const keys = taintOfCondition
    .filter(([type, status]) => getCondition(conditions, type)?.status === status)
    .map(([, , key]) => key);
  if (node.spec?.unschedulable) keys.push(unschedulableTaint);
  const wanted: Taint[] = keys.map((key) => ({ key, effect: 'NoSchedule' }));
  if (evict) for (const key of keys) if (lostNodeTaints.has(key)) wanted.push({ key, effect: 'NoExecute' });
  const kept = current.filter((taint) => !isManaged(taint) || wanted.some((each) => isSameTaint(each, taint)));
  const missing = wanted.filter((each) => !current.some((taint) => isSameTaint(each, taint)));
  return [...kept, ...missing.map((taint) => ({ ...taint, timeAdded: now }))];
}

function isSameTaint(a: Taint, b: Taint): boolean {
  return a.key === b.key && a.effect === b.effect;
}
