import {
  hasFinalizer,
  isConditionTrue,
  matchesNodeSelector,
  objectKey,
  parseTime,
  timeText,
  withFinalizer,
} from '@trireme/api-machinery';
import type { JsonObject } from '@trireme/base';
import {
  allocationFinalizer,
  bindingStateOf,
  isReservedForPod,
  maxConsumers,
  overusedDevice,
  usageOf,
  withConsumer,
  withoutConsumers,
} from '@trireme/rules/devices';
import { pods, resourceclaims } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { ResourceClaim } from '@trireme/schema/types/resource/v1';
import type { Action } from '../../framework/action.ts';
import type { NodeInfo } from '../../framework/node-info.ts';
import type { PreBind } from '../../framework/plugin.ts';
import type { Snapshot } from '../../framework/snapshot.ts';
import { extendedClaimOn, inventoryOf } from './pod-devices.ts';

export interface Binding {
  readonly pod: Pod;
  readonly node: NodeInfo;
  readonly snapshot: Snapshot;
  readonly nowMs: number;
  readonly timeoutMs: number;
}

/** Stores the planned claims of a pod, waits for their devices, and then names the claim of extended resources in the pod. */
export function bindClaims(binding: Binding): PreBind {
  const { pod, node, snapshot, timeoutMs } = binding;
  const plans = snapshot.objects.planned?.(resourceclaims) ?? [];
  const steps = plans.filter((plan) => isReservedForPod(plan, pod)).map((plan) => nextStep(binding, plan, plans));
  const refused = steps.find((step) => step && 'refusal' in step);
  if (refused) return refused;
  if (steps.some(Boolean)) {
    return { actions: steps.flatMap((step) => step?.actions ?? []), timeoutMs, repeatsAfterConflict: true };
  }
  const wanted = extendedClaimOn(pod, node, snapshot.objects)?.status;
  if (!wanted && !pod.status?.extendedResourceClaimStatus) return { actions: [] };
  const { name, namespace, uid } = pod.metadata;
  if (wanted && !plans.some((plan) => objectKey(plan) === `${namespace}/${wanted.resourceClaimName}`)) {
    return refuse('the extended resources of the node or of a device class changed in the meantime');
  }
  const patch = { status: { extendedResourceClaimStatus: (wanted as JsonObject | undefined) ?? null } };
  return { actions: [{ type: 'patch', ref: pods, target: { name, namespace, uid }, patch, subresource: 'status' }] };
}

/** Takes the pod's reservation from a claim, and the devices with the last reservation. */
export function releaseAction(claim: ResourceClaim, pod: Pod): Action {
  return { type: 'update-status', ref: resourceclaims, object: withoutConsumers(claim, [pod.metadata.uid]) };
}

function refuse(reason: string, ...actions: readonly Action[]): PreBind {
  return { refusal: { reasons: [reason], unresolvable: false }, actions };
}

/** Undefined once the claim is ready for the pod. */
function nextStep(binding: Binding, plan: ResourceClaim, plans: readonly ResourceClaim[]): PreBind | undefined {
  const { pod, node, snapshot, nowMs, timeoutMs } = binding;
  const { name, namespace, uid } = plan.metadata;
  const title = `claim ${objectKey(plan)}`;
  const claim = snapshot.objects.get(resourceclaims, name, namespace);
  if (!claim && !uid) {
    const { status: _, ...created } = withFinalizer(plan, allocationFinalizer);
    return { actions: [{ type: 'create', ref: resourceclaims, object: created }] };
  }
  if (!claim || claim.metadata.deletionTimestamp || (uid && claim.metadata.uid !== uid)) {
    return refuse(`${title} got deleted in the meantime`);
  }
  const { allocation } = claim.status ?? {};
  if (!allocation) {
    const planned = plan.status?.allocation;
    if (!planned) return refuse(`${title} got deallocated elsewhere in the meantime`);
    const status = { allocation: { ...planned, allocationTimestamp: timeText(nowMs) } };
    const object = withPlannedPods({ ...claim, status }, pod, plans);
    const protect: Action = { type: 'update', ref: resourceclaims, object: withFinalizer(claim, allocationFinalizer) };
    const write: Action = { type: 'update-status', ref: resourceclaims, object };
    return { actions: hasFinalizer(claim, allocationFinalizer) ? [write] : [protect, write] };
  }
  const giveUp = (reason: string): PreBind => refuse(reason, releaseAction(claim, pod));
  if (allocation.nodeSelector && !matchesNodeSelector(allocation.nodeSelector, node.node)) {
    return giveUp(`${title} got allocated elsewhere in the meantime`);
  }
  const { awaited, failure } = bindingStateOf(claim);
  if (failure) return giveUp(`device binding failed: ${title}: ${failure}`);
  if (awaited.length > 0 && nowMs >= (parseTime(allocation.allocationTimestamp) ?? nowMs) + timeoutMs) {
    return giveUp(`device binding timeout: ${title}: ${awaited.join(', ')}`);
  }
  const contested = contestedDevice(claim, snapshot);
  if (contested) return giveUp(`${title}: the device ${contested} got allocated to another claim in the meantime`);
  if (isReservedForPod(claim, pod)) return awaited.length > 0 ? { actions: [] } : undefined;
  if ((claim.status?.reservedFor?.length ?? 0) >= maxConsumers) return refuse('resourceclaim in use');
  return { actions: [{ type: 'update-status', ref: resourceclaims, object: withPlannedPods(claim, pod, plans) }] };
}

/** Reserves the claim for all pods that wait for it. Of their concurrent writes only one succeeds, and that one serves all. */
function withPlannedPods(claim: ResourceClaim, pod: Pod, plans: readonly ResourceClaim[]): ResourceClaim {
  const { status } = withConsumer(claim, pod);
  const others = plans.flatMap((plan) => (objectKey(plan) === objectKey(claim) && plan.status?.reservedFor) || []);
  const byUid = new Map([...(status?.reservedFor ?? []), ...others].map((each) => [each.uid, each]));
  return { ...claim, status: { ...status, reservedFor: [...byUid.values()].slice(0, maxConsumers) } };
}

/**
 * Finds a device that another claim also has. This can happen if a write was delayed: it timed out, or a former leader sent
 * it. The snapshot has this claim's allocation and all earlier ones, so the later claim finds the conflict before its pod is bound.
 */
function contestedDevice(claim: ResourceClaim, { objects, pods: placed }: Snapshot): string | undefined {
  const isBound = (uid: string): boolean => isConditionTrue(placed.get(uid)?.status?.conditions, 'PodScheduled');
  if (claim.status?.reservedFor?.some(({ uid }) => isBound(uid))) return undefined;
  return overusedDevice(claim, inventoryOf(objects), usageOf(objects.list(resourceclaims)));
}
