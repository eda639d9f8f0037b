import { isMirrorPod } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';

/** The value of the priority class system-cluster-critical. */
const criticalPriority = 2_000_000_000;

/** True for static pods and pods with a system priority. They start on a node under pressure, and are never evicted. */
export function isCriticalPod({ metadata, spec }: Pod): boolean {
  return isMirrorPod({ metadata }) || (spec.priority ?? 0) >= criticalPriority;
}
