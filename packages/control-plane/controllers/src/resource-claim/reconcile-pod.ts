import { isControlledBy, joinObjectKey, newControllerRef, objectKey, splitObjectKey } from '@trireme/api-machinery';
import {
  deviceClaimsOf,
  isReservedForPod,
  maxConsumers,
  podClaimAnnotation,
  withConsumer,
} from '@trireme/rules/devices';
import { isPodTerminal } from '@trireme/rules/pods';
import { pods, resourceclaims, resourceclaimtemplates } from '@trireme/schema/resources';
import type { Pod, PodResourceClaim } from '@trireme/schema/types/core/v1';
import type { ResourceClaim } from '@trireme/schema/types/resource/v1';
import { createAction, eventAction, targetOf, updateStatusAction } from '../actions.ts';
import { type Action, type Controller, nothing, type Plan, type View, watchOf } from '../controller.ts';

/**
 * Creates the claims of a pod from their templates, and names them in its status. A pod that got its node without the scheduler is
 * added to the consumers of its claims.
 */
export function createPodClaimsController(): Controller {
  const podsOf = (view: View, namespace: string | undefined, uses: (pod: Pod) => boolean): readonly string[] =>
    view
      .list(pods, namespace)
      .filter((pod) => pod.spec.resourceClaims && uses(pod))
      .map(objectKey);
  return {
    name: 'pod-resource-claims',
    reads: [pods, resourceclaims, resourceclaimtemplates],
    watches: [
      watchOf(pods, (pod) => (pod.spec.resourceClaims?.length ? [objectKey(pod)] : [])),
      watchOf(resourceclaims, ({ metadata: { name, namespace, ownerReferences = [], annotations } }, view) =>
        annotations?.[podClaimAnnotation]
          ? ownerReferences.map((owner) => joinObjectKey(namespace, owner.name))
          : podsOf(view, namespace, (pod) => deviceClaimsOf(pod).some((claim) => claim.name === name)),
      ),
      watchOf(resourceclaimtemplates, ({ metadata: { name, namespace } }, view) =>
        podsOf(
          view,
          namespace,
          ({ spec }) => !!spec.resourceClaims?.some((each) => each.resourceClaimTemplateName === name),
        ),
      ),
    ],
    reconcile: reconcilePod,
  };
}

function reconcilePod(key: string, view: View): Plan {
  const { namespace, name } = splitObjectKey(key);
  const pod = view.get(pods, name, namespace);
  if (!pod || pod.metadata.deletionTimestamp || isPodTerminal(pod)) return nothing;
  const owned = view.controlledBy(resourceclaims, pod.metadata.uid ?? '');
  const needed = deviceClaimsOf(pod);
  const actions: Action[] = [];
  const found = new Map<string, string>();
  for (const entry of pod.spec.resourceClaims ?? []) {
    const need = needed.find((each) => each.entry === entry.name);
    if (!need?.isGenerated || owned.some(({ metadata }) => metadata.name === need.name)) continue;
    const made = owned.find(({ metadata }) => metadata.annotations?.[podClaimAnnotation] === entry.name);
    if (made) found.set(entry.name, made.metadata.name);
    else if (!need.name) actions.push(creation(pod, entry, view));
    else actions.push(replacement(pod, entry, need.name, view));
  }
  return {
    actions: [...actions, ...(found.size > 0 ? [statusAction(pod, found)] : []), ...reservations(pod, view)],
    onFailure: (failures) => failures.map(({ message }) => failureEvent(pod, message)),
  };
}

const failureEvent = (pod: Pod, message: string): Action =>
  eventAction(pod, 'Warning', 'FailedResourceClaimCreation', message);

/** The view can show the name in the pod's status before the claim, so the server must confirm that the claim is gone. */
function replacement(pod: Pod, entry: PodResourceClaim, name: string, view: View): Action {
  const { namespace } = pod.metadata;
  if (view.get(resourceclaims, name, namespace)) return creation(pod, entry, view);
  return {
    type: 'ask',
    requests: [{ path: `/apis/resource.k8s.io/v1/namespaces/${namespace}/resourceclaims/${name}` }],
    onAnswers: ([answer]) => (answer && !answer.ok && answer.reason === 'NotFound' ? [creation(pod, entry, view)] : []),
  };
}

function creation(pod: Pod, { name: entry, resourceClaimTemplateName = '' }: PodResourceClaim, view: View): Action {
  const { name, namespace } = pod.metadata;
  const template = view.get(resourceclaimtemplates, resourceClaimTemplateName, namespace);
  if (!template) {
    return failureEvent(
      pod,
      `PodResourceClaim ${entry}: resource claim template "${resourceClaimTemplateName}" not found`,
    );
  }
  const { labels, annotations } = template.spec.metadata ?? {};
  const { blockOwnerDeletion: _, ...owner } = newControllerRef(pod, pods);
  const metadata = {
    name: '',
    generateName: namePrefix(name, entry),
    namespace,
    labels,
    annotations: { ...annotations, [podClaimAnnotation]: entry },
    ownerReferences: [owner],
  };
  const claim: ResourceClaim = {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceClaim',
    metadata,
    spec: template.spec.spec,
  };
  return createAction(resourceclaims, claim);
}

/** The server cuts a longer prefix at its end, which would lose the name of the entry. */
const maxPrefixLength = 57;

function namePrefix(podName: string, entry: string): string {
  const share = Math.min(1, maxPrefixLength / (podName.length + entry.length + 2));
  const cut = (text: string): string => text.slice(0, Math.max(1, text.length * share)).replace(/\.$/, '');
  return `${cut(podName)}-${cut(entry)}-`;
}

function statusAction(pod: Pod, found: ReadonlyMap<string, string>): Action {
  const kept = (pod.status?.resourceClaimStatuses ?? []).filter(({ name }) => !found.has(name));
  const added = [...found].map(([name, resourceClaimName]) => ({ name, resourceClaimName }));
  const resourceClaimStatuses = [...kept.map((each) => ({ ...each })), ...added].sort((a, b) =>
    a.name < b.name ? -1 : 1,
  );
  return {
    type: 'patch',
    ref: pods,
    target: targetOf(pod),
    patch: { status: { resourceClaimStatuses } },
    subresource: 'status',
  };
}

function reservations(pod: Pod, view: View): readonly Action[] {
  if (!pod.spec.nodeName) return [];
  return deviceClaimsOf(pod).flatMap(({ name, isGenerated }) => {
    const claim = name ? view.get(resourceclaims, name, pod.metadata.namespace) : undefined;
    if (!claim?.status?.allocation || claim.metadata.deletionTimestamp || isReservedForPod(claim, pod)) return [];
    if ((claim.status.reservedFor?.length ?? 0) >= maxConsumers) return [];
    if (isGenerated && !isControlledBy(claim, pod.metadata.uid)) return [];
    return updateStatusAction(resourceclaims, withConsumer(claim, pod));
  });
}
