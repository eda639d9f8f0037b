import { getCondition, objectKey, semanticEqual, setCondition, timeText } from '@trireme/api-machinery';
import { counted } from '@trireme/base';
import { deviceClaimsOf, ruleSelects } from '@trireme/rules/devices';
import { devicetaintrules, pods, resourceclaims, resourceslices } from '@trireme/schema/resources';
import type { Condition } from '@trireme/schema/types/meta/v1';
import type { DeviceTaintRule } from '@trireme/schema/types/resource/v1';
import { updateStatusAction } from '../actions.ts';
import { type Controller, nothing, type View, watchOf, watchSelf } from '../controller.ts';
import { claimEvictionMs, evictablePods, publishedDevices } from './tainted-claims.ts';

const type = 'EvictionInProgress';

/** Reports in each DeviceTaintRule how many pods it evicts, or would evict with the effect NoExecute. */
export function createDeviceTaintRuleController(): Controller {
  const allRules = (view: View): readonly string[] => view.list(devicetaintrules).map(objectKey);
  return {
    name: 'device-taint-rule',
    reads: [pods, resourceclaims, resourceslices, devicetaintrules],
    watches: [
      watchSelf(devicetaintrules),
      watchOf(resourceclaims, (_, view) => allRules(view)),
      watchOf(resourceslices, (_, view) => allRules(view)),
      watchOf(pods, (pod, view) => (deviceClaimsOf(pod).length > 0 ? allRules(view) : [])),
    ],
    reconcile(key, view, nowMs) {
      const rule = view.get(devicetaintrules, key);
      if (!rule) return nothing;
      const now = timeText(nowMs);
      const observedGeneration = rule.metadata.generation;
      const condition: Condition = { type, ...progressOf(rule, view), observedGeneration, lastTransitionTime: now };
      const conditions = setCondition(rule.status?.conditions, condition, now);
      if (semanticEqual(conditions, rule.status?.conditions)) return nothing;
      return { actions: [updateStatusAction(devicetaintrules, { ...rule, status: { conditions } })] };
    },
  };
}

function progressOf(rule: DeviceTaintRule, view: View): Pick<Condition, 'status' | 'reason' | 'message'> {
  const { effect } = rule.spec.taint;
  if (effect !== 'NoExecute' && effect !== 'None') {
    return { status: 'False', reason: 'OtherEffect', message: 'Eviction only happens for the NoExecute effect.' };
  }
  const evicting = { ...rule, spec: { ...rule.spec, taint: { ...rule.spec.taint, effect: 'NoExecute' as const } } };
  const claims = view.list(resourceclaims);
  const affected = claims.filter((claim) => Number.isFinite(claimEvictionMs(claim, [], [evicting])));
  const victims = [...new Set(affected.flatMap((claim) => evictablePods(claim, view)))];
  const namespaces = counted(new Set(victims.map(({ metadata }) => metadata.namespace)).size, 'namespace');
  if (effect === 'None') {
    const devices = publishedDevices(view.list(resourceslices)).pools.flatMap((pool) => pool.devices);
    const selected = counted(devices.filter((device) => ruleSelects(rule, device)).length, 'published device');
    const message = `${selected} selected. ${counted(victims.length, 'pod')} in ${namespaces} would be evicted if the effect was NoExecute.`;
    return { status: 'False', reason: 'NoEffect', message };
  }
  if (victims.length > 0) {
    const message = `${counted(victims.length, 'pod')} in ${namespaces} must be evicted.`;
    return { status: 'True', reason: 'PodsPendingEviction', message };
  }
  const before = getCondition(rule.status?.conditions, type)?.reason;
  const hasEvicted = affected.length > 0 || before === 'PodsPendingEviction' || before === 'Completed';
  return { status: 'False', reason: hasEvicted ? 'Completed' : 'NotStarted', message: '' };
}
