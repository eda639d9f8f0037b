import { remember } from '@trireme/base';
import { createInventory, deviceEvictionMs, deviceIdOf, type Inventory, ruleSelects } from '@trireme/rules/devices';
import { isPodTerminal } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { DeviceTaintRule, ResourceClaim, ResourceSlice } from '@trireme/schema/types/resource/v1';
import type { View } from '../controller.ts';

/** The devices with the taints of their drivers only. */
export const publishedDevices = remember((slices: readonly ResourceSlice[]): Inventory => createInventory(slices, []));

/**
 * When the pods of a claim must leave, in milliseconds since the epoch, or Infinity. A rule also applies to a device that is no
 * longer published.
 */
export function claimEvictionMs(
  { status }: ResourceClaim,
  slices: readonly ResourceSlice[],
  rules: readonly DeviceTaintRule[],
): number {
  const times = (status?.allocation?.devices?.results ?? []).map((result) => {
    const own = publishedDevices(slices).find(deviceIdOf(result))?.device.taints ?? [];
    const ruled = rules.filter((rule) => ruleSelects(rule, result)).map(({ spec }) => spec.taint);
    return deviceEvictionMs([...own, ...ruled], result.tolerations);
  });
  return Math.min(...times);
}

/** The pods on nodes that use the claim and are not leaving already. */
export function evictablePods({ metadata, status }: ResourceClaim, view: View): readonly Pod[] {
  return (status?.reservedFor ?? []).flatMap(({ name, uid }) => {
    const pod = view.get(pods, name, metadata.namespace);
    const isRunning = pod?.metadata.uid === uid && pod.spec.nodeName && !pod.metadata.deletionTimestamp;
    return isRunning && !isPodTerminal(pod) ? pod : [];
  });
}
