import { boundedSeconds, parseTime } from '@trireme/api-machinery';
import type { DeviceTaint, DeviceTaintRule, DeviceToleration } from '@trireme/schema/types/resource/v1';
import type { DeviceName } from './device-name.ts';

/** A rule without a selector taints no device, and one with an empty selector taints all. */
export function ruleSelects({ spec: { deviceSelector: selector } }: DeviceTaintRule, name: DeviceName): boolean {
  if (!selector) return false;
  return (['driver', 'pool', 'device'] as const).every((part) => (selector[part] ?? name[part]) === name[part]);
}

function tolerates({ effect, key, operator, value = '' }: DeviceToleration, taint: DeviceTaint): boolean {
  if ((effect && effect !== taint.effect) || (key && key !== taint.key)) return false;
  return operator === 'Exists' || value === (taint.value ?? '');
}

/** The first taint that keeps a device from a request with these tolerations. */
export function blockingTaint(
  taints: readonly DeviceTaint[],
  tolerations: readonly DeviceToleration[] = [],
): DeviceTaint | undefined {
  const blocks = ({ effect }: DeviceTaint): boolean => effect === 'NoSchedule' || effect === 'NoExecute';
  return taints.find((taint) => blocks(taint) && !tolerations.some((toleration) => tolerates(toleration, taint)));
}

/**
 * When the pods that use a device with these taints must leave, in milliseconds since the epoch. Infinity if they may stay. Only
 * a toleration that names the effect NoExecute delays an eviction.
 */
export function deviceEvictionMs(
  taints: readonly DeviceTaint[],
  tolerations: readonly DeviceToleration[] = [],
): number {
  const times = taints.map((taint) => {
    if (taint.effect !== 'NoExecute') return Number.POSITIVE_INFINITY;
    const matching = tolerations.filter((each) => each.effect === 'NoExecute' && tolerates(each, taint));
    if (matching.length === 0) return 0;
    const limits = matching.flatMap(({ tolerationSeconds }) => tolerationSeconds ?? []);
    if (limits.length < matching.length) return Number.POSITIVE_INFINITY;
    return (parseTime(taint.timeAdded) ?? 0) + Math.max(0, Math.min(...limits.map(boundedSeconds))) * 1000;
  });
  return Math.min(...times);
}
