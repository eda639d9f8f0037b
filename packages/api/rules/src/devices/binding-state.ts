import { getCondition, isConditionTrue } from '@trireme/api-machinery';
import type { ResourceClaim } from '@trireme/schema/types/resource/v1';
import { deviceIdOf } from './device-name.ts';

interface BindingState {
  /** 'CONDITION of DEVICE' for each binding condition that is not true yet. */
  readonly awaited: readonly string[];
  /** The report of a driver that cannot make a device ready. */
  readonly failure: string | undefined;
}

/** How far the drivers are with the allocated devices that must be ready before a pod is bound. */
export function bindingStateOf({ status }: ResourceClaim): BindingState {
  const awaited: string[] = [];
  let failure: string | undefined;
  for (const result of status?.allocation?.devices?.results ?? []) {
    const { bindingConditions = [], bindingFailureConditions = [], shareID } = result;
    const id = deviceIdOf(result);
    const conditions = status?.devices?.find((each) => deviceIdOf(each) === id && each.shareID === shareID)?.conditions;
    for (const type of bindingConditions) if (!isConditionTrue(conditions, type)) awaited.push(`${type} of ${id}`);
    const failed = bindingFailureConditions.find((type) => isConditionTrue(conditions, type));
    const { reason, message } = (failed && getCondition(conditions, failed)) || {};
    if (failed) failure ??= `${failed} of ${id}: ${message || reason}`;
  }
  return { awaited, failure };
}
