import {
  controllerOf,
  hasFinalizer,
  joinObjectKey,
  objectKey,
  splitObjectKey,
  withoutFinalizer,
} from '@trireme/api-machinery';
import { allocationFinalizer, deviceClaimsOf, isExtendedClaim, withoutConsumers } from '@trireme/rules/devices';
import { isPodTerminal } from '@trireme/rules/pods';
import { pods, resourceclaims } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { ResourceClaim } from '@trireme/schema/types/resource/v1';
import { inOrder, unchangedTargetOf, updateAction, updateStatusAction } from '../actions.ts';
import { type Action, type Controller, nothing, type Plan, type View, watchOf, watchSelf } from '../controller.ts';

/**
 * Takes pods that have ended out of their claims. A claim gives its devices back with its last pod, and a claim that was made for a
 * pod is deleted then.
 */
export function createResourceClaimController(): Controller {
  return {
    name: 'resource-claim',
    reads: [pods, resourceclaims],
    watches: [
      watchSelf(resourceclaims),
      watchOf(pods, (pod, view) => [
        ...deviceClaimsOf(pod).flatMap(({ name }) => (name ? joinObjectKey(pod.metadata.namespace, name) : [])),
        ...view.controlledBy(resourceclaims, pod.metadata.uid ?? '').map(objectKey),
      ]),
    ],
    reconcile: reconcileClaim,
  };
}

function reconcileClaim(key: string, view: View): Plan {
  const { namespace, name } = splitObjectKey(key);
  const claim = view.get(resourceclaims, name, namespace);
  if (!claim) return nothing;
  const podOf = (reference: { readonly name: string; readonly uid: string }): Pod | undefined => {
    const pod = view.get(pods, reference.name, namespace);
    return pod?.metadata.uid === reference.uid ? pod : undefined;
  };
  const { reservedFor = [], allocation } = claim.status ?? {};
  const ofPods = reservedFor.filter(({ apiGroup, resource }) => !apiGroup && resource === 'pods');
  const ended = ofPods.filter((consumer) => isDone(podOf(consumer), claim));
  if (ended.length > 0) {
    const released = withoutConsumers(
      claim,
      ended.map(({ uid }) => uid),
    );
    // The view can show a reservation before its pod.
    const onlyIfGone = ended
      .filter((each) => !podOf(each))
      .map(({ name, uid }) => ({ ref: pods, name, namespace, uid }));
    const { reservedFor: left = null, allocation: kept } = released.status ?? {};
    const status = {
      reservedFor: left?.map((each) => ({ ...each })) ?? null,
      ...(!kept && { allocation: null, devices: null }),
    };
    const target = unchangedTargetOf(claim);
    const release: Action = {
      type: 'patch',
      ref: resourceclaims,
      target,
      patch: { status },
      subresource: 'status',
      onlyIfGone,
    };
    return { actions: inOrder([release, ...(kept ? [] : unprotect(released))]) };
  }
  if (reservedFor.length > 0) return nothing;
  if (claim.metadata.deletionTimestamp) {
    const mustFree = allocation && hasFinalizer(claim, allocationFinalizer);
    const free = mustFree ? [updateStatusAction(resourceclaims, { ...claim, status: {} })] : [];
    return { actions: inOrder([...free, ...unprotect(claim)]) };
  }
  const owner = controllerOf(claim);
  // Garbage collection deletes the claims of a pod that is gone.
  const pod = owner?.apiVersion === 'v1' && owner.kind === 'Pod' ? podOf(owner) : undefined;
  if (!pod || !isDone(pod, claim)) return nothing;
  return { actions: [{ type: 'delete', ref: resourceclaims, target: unchangedTargetOf(claim) }] };
}

/** True if the pod will never use the claim again. */
function isDone(pod: Pod | undefined, claim: ResourceClaim): boolean {
  if (!pod || isPodTerminal(pod)) return true;
  if (!pod.spec.nodeName) return pod.metadata.deletionTimestamp !== undefined;
  // The claim is left from an attempt on another node.
  return isExtendedClaim(claim) && !deviceClaimsOf(pod).some(({ name }) => name === claim.metadata.name);
}

function unprotect(claim: ResourceClaim): readonly Action[] {
  const bare = withoutFinalizer(claim, allocationFinalizer);
  return bare === claim ? [] : [updateAction(resourceclaims, bare)];
}
