import { joinObjectKey, objectKey, splitObjectKey } from '@trireme/api-machinery';
import { deviceClaimsOf, ruleSelects } from '@trireme/rules/devices';
import { devicetaintrules, pods, resourceclaims, resourceslices } from '@trireme/schema/resources';
import type { DeviceRequestAllocationResult } from '@trireme/schema/types/resource/v1';
import { deleteAction, eventAction } from '../actions.ts';
import {
  type Action,
  type Controller,
  nothing,
  type Plan,
  type View,
  watchFacts,
  watchOf,
  watchSelf,
} from '../controller.ts';
import { markDisrupted } from '../taint-eviction/reconcile.ts';
import { claimEvictionMs, evictablePods } from './tainted-claims.ts';

/** Deletes the pods of a claim whose device has a NoExecute taint, once the claim's tolerations have expired. */
export function createDeviceTaintEvictionController(): Controller {
  const claimsWith = (view: View, isAffected: (result: DeviceRequestAllocationResult) => boolean) =>
    view
      .list(resourceclaims)
      .filter(({ status }) => status?.allocation?.devices?.results?.some(isAffected))
      .map(objectKey);
  return {
    name: 'device-taint-eviction',
    reads: [pods, resourceclaims, resourceslices, devicetaintrules],
    watches: [
      watchSelf(resourceclaims),
      watchFacts(
        pods,
        ({ spec }) => spec.nodeName,
        (pod) => deviceClaimsOf(pod).flatMap(({ name }) => (name ? joinObjectKey(pod.metadata.namespace, name) : [])),
      ),
      watchOf(resourceslices, ({ spec }, view) =>
        spec.devices?.some(({ taints }) => taints?.length)
          ? claimsWith(view, ({ driver, pool }) => driver === spec.driver && pool === spec.pool.name)
          : [],
      ),
      watchOf(devicetaintrules, (rule, view) => claimsWith(view, (result) => ruleSelects(rule, result))),
    ],
    reconcile: reconcileClaim,
  };
}

function reconcileClaim(key: string, view: View, nowMs: number): Plan {
  const { name, namespace } = splitObjectKey(key);
  const claim = view.get(resourceclaims, name, namespace);
  if (!claim) return nothing;
  const dueMs = claimEvictionMs(claim, view.list(resourceslices), view.list(devicetaintrules));
  if (dueMs === Number.POSITIVE_INFINITY) return nothing;
  if (dueMs > nowMs) return { actions: [], requeueAfterMs: dueMs - nowMs };
  const actions = evictablePods(claim, view).flatMap((pod): readonly Action[] => [
    eventAction(pod, 'Normal', 'DeviceTaintManagerEviction', 'Marking for deletion'),
    markDisrupted(pod, 'DeletionByDeviceTaintManager', 'Device Taint manager: deleting due to NoExecute taint', nowMs),
    deleteAction(pods, pod),
  ]);
  return { actions };
}
