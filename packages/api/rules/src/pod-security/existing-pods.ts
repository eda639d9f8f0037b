import { controllerOf } from '@trireme/api-machinery';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type LevelVersion, levelVersionText } from './security-policy.ts';
import { violationsOf } from './standards.ts';

const maxCheckedPods = 3000;

/** Warnings about pods that a namespace already has and that violate its new level. */
export function existingPodWarnings(namespace: string, enforce: LevelVersion, pods: readonly Pod[]): readonly string[] {
  const checked = onePerControllerFirst(pods).slice(0, maxCheckedPods);
  const podsByReasons = new Map<string, string[]>();
  for (const pod of checked) {
    const reasons = violationsOf(enforce, pod).map(({ reason }) => reason);
    if (reasons.length === 0) continue;
    const text = reasons.join(', ');
    podsByReasons.set(text, [...(podsByReasons.get(text) ?? []), pod.metadata.name ?? '']);
  }
  const warnings: string[] = [];
  if (checked.length < pods.length) {
    const counts = `${checked.length} of ${pods.length}`;
    warnings.push(`new PodSecurity enforce level only checked against the first ${counts} existing pods`);
  }
  if (podsByReasons.size > 0) {
    const level = levelVersionText(enforce);
    warnings.push(`existing pods in namespace "${namespace}" violate the new PodSecurity enforce level "${level}"`);
  }
  return [...warnings, ...[...podsByReasons].map(([reasons, names]) => `${podsText(names)}: ${reasons}`).sort()];
}

/** Pods of one controller are alike, so one of each is checked before the limit can be reached. */
function onePerControllerFirst(pods: readonly Pod[]): readonly Pod[] {
  const seen = new Set<string>();
  const first: Pod[] = [];
  const others: Pod[] = [];
  for (const pod of pods) {
    const controller = controllerOf(pod)?.uid;
    if (controller !== undefined && seen.has(controller)) {
      others.push(pod);
      continue;
    }
    if (controller !== undefined) seen.add(controller);
    first.push(pod);
  }
  return [...first, ...others];
}

function podsText(names: readonly string[]): string {
  const [first = ''] = [...names].sort();
  const others = names.length - 1;
  return others === 0 ? first : `${first} (and ${others} other ${others === 1 ? 'pod' : 'pods'})`;
}
