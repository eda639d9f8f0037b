import { fieldErrors, hasFinalizer, isControlledBy, semanticEqual } from '@trireme/api-machinery';
import { parseDurationMs } from '@trireme/base';
import {
  allocationFinalizer,
  alternativesOf,
  deviceClaimsOf,
  isReservedForPod,
  withConsumer,
} from '@trireme/rules/devices';
import { deviceclasses, devicetaintrules, resourceclaims, resourceslices } from '@trireme/schema/resources';
import { record, text } from '@trireme/schema/terms';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { ResourceClaim } from '@trireme/schema/types/resource/v1';
import type { ObjectChange } from '../../framework/cluster-change.ts';
import { definePlugin, type PostFilter } from '../../framework/plugin.ts';
import { definePluginFactory } from '../../framework/plugin-factory.ts';
import type { ObjectReader, ReservedObject } from '../../framework/reserved-objects.ts';
import { normalizeByMax } from '../../framework/scores.ts';
import { bindClaims, releaseAction } from './bind-claims.ts';
import { type ClaimsOn, prepareAllocation, storedClaimsOf, wantsDevices } from './pod-devices.ts';

const name = 'DynamicResources';
const defaultBindingTimeoutMs = 600_000;
/** The most alternatives of a request. */
const maxAlternatives = 8;

/**
 * Places a pod where its ResourceClaims have devices or can get them, and allocates these. Extended resources that a device class
 * provides get a claim of their own.
 */
export const dynamicResources = definePluginFactory<{ readonly bindingTimeout?: string }>({
  name,
  argsSchema: record({ bindingTimeout: text }),
  checkArgs: ({ bindingTimeout }, path) =>
    timeoutMsOf(bindingTimeout) >= 1000
      ? []
      : [fieldErrors.invalid(path.child('bindingTimeout'), bindingTimeout, 'must be a duration of at least 1s')],
  create({ bindingTimeout }) {
    const timeoutMs = timeoutMsOf(bindingTimeout);
    return definePlugin<ClaimsOn>({
      name,
      weight: 2,
      reads: [resourceclaims, resourceslices, deviceclasses, devicetaintrules],
      retryOn: {
        node: (_, { node, old }) =>
          !old ||
          !semanticEqual(
            [node.metadata.labels, node.status?.allocatable],
            [old.metadata.labels, old.status?.allocatable],
          ),
        object: mayHelp,
        // The devices that were planned for a pod are free if its binding fails.
        'pod-gone': (_, { pod }) => !pod.status?.startTime,
        itself: (pod, { old }) => !semanticEqual(pod.status?.resourceClaimStatuses, old.status?.resourceClaimStatuses),
      },
      preEnqueue(pod, { objects }) {
        const claims = pod.spec.resourceClaims && storedClaimsOf(pod, objects);
        return typeof claims === 'string' ? claims : undefined;
      },
      preFilter(pod, { objects }) {
        if (!wantsDevices(pod, objects)) return { skip: true };
        const state = prepareAllocation(pod, objects);
        return typeof state === 'string' ? { refusal: { reasons: [state], unresolvable: true } } : { state };
      },
      filter(_, node, claimsOn) {
        const claims = claimsOn(node);
        return typeof claims === 'string' ? { reasons: [claims], unresolvable: true } : undefined;
      },
      postFilter: (pod, { objects }, refusals) =>
        refusals.some(({ plugin, unresolvable }) => plugin === name && unresolvable)
          ? releaseClaims(pod, objects)
          : undefined,
      score(_, node, claimsOn) {
        const claims = claimsOn(node);
        return typeof claims === 'string' ? 0 : claims.reduce((sum, claim) => sum + preferenceOf(claim), 0);
      },
      normalizeScore: (scores) => normalizeByMax(scores, false),
      reserve(pod, node, { objects }) {
        if (!wantsDevices(pod, objects)) return { objects: [] };
        const claimsOn = prepareAllocation(pod, objects);
        const claims = typeof claimsOn === 'string' ? claimsOn : claimsOn(node);
        if (typeof claims === 'string') return { refusal: { reasons: [claims], unresolvable: true } };
        return { objects: claims.map((claim) => planOf(claim, pod, objects)) };
      },
      preBind(pod, node, snapshot, nowMs) {
        const isConcerned = pod.status?.extendedResourceClaimStatus || wantsDevices(pod, snapshot.objects);
        return isConcerned ? bindClaims({ pod, node, snapshot, nowMs, timeoutMs }) : { actions: [] };
      },
    });
  },
});

function timeoutMsOf(duration: string | undefined): number {
  return duration === undefined ? defaultBindingTimeoutMs : (parseDurationMs(duration) ?? 0);
}

/** A plan has the pod as its only consumer, and an allocation only if the stored claim has none. */
function planOf(claim: ResourceClaim, pod: Pod, objects: ObjectReader): ReservedObject {
  const stored = objects.get(resourceclaims, claim.metadata.name, claim.metadata.namespace);
  const status = stored?.status?.allocation ? {} : { allocation: claim.status?.allocation };
  return { ref: resourceclaims, object: withConsumer({ ...claim, status }, pod), isPlanned: true };
}

/** Higher if the claim got earlier alternatives of its requests. */
function preferenceOf({ spec, status }: ResourceClaim): number {
  const chosen = new Set(status?.allocation?.devices?.results?.map(({ request }) => request));
  const lists = (spec.devices?.requests ?? []).filter(({ exactly }) => !exactly).map(alternativesOf);
  return lists.reduce((sum, list) => sum + maxAlternatives - list.findIndex((each) => chosen.has(each.name)), 0);
}

/** A failed binding can leave devices that tie the pod to nodes which do not suit it any more. */
function releaseClaims(pod: Pod, objects: ObjectReader): PostFilter | undefined {
  const names = deviceClaimsOf(pod).map((claim) => claim.name);
  const isUnused = (claim: ResourceClaim): boolean =>
    !!claim.status?.allocation &&
    !claim.status.reservedFor?.length &&
    hasFinalizer(claim, allocationFinalizer) &&
    (names.includes(claim.metadata.name) || isControlledBy(claim, pod.metadata.uid));
  const held = objects
    .list(resourceclaims, pod.metadata.namespace)
    .filter((claim) => isReservedForPod(claim, pod) || isUnused(claim));
  if (held.length === 0) return undefined;
  return {
    message: 'deallocation of ResourceClaim completed',
    actions: held.map((claim) => releaseAction(claim, pod)),
  };
}

/** Any change of the supply may help, and a claim if it is the pod's own or gives devices back. */
function mayHelp(pod: Pod, { ref, object, old }: ObjectChange): boolean {
  if (ref.group !== resourceclaims.group) return false;
  if (ref.resource !== resourceclaims.resource) return true;
  const [claim, before] = [object, old] as readonly (ResourceClaim | undefined)[];
  if (before?.status?.allocation && !claim?.status?.allocation) return true;
  const isNear = claim !== undefined && claim.metadata.namespace === pod.metadata.namespace;
  return isNear && deviceClaimsOf(pod).some((own) => own.name === claim.metadata.name);
}
