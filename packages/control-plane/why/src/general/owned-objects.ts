import { isConditionTrue } from '@trireme/api-machinery';
import { isPodTerminal } from '@trireme/rules/pods';
import { type ApiObject, isKind, parseGvk, type ResourceRef } from '@trireme/schema';
import * as api from '@trireme/schema/resources';
import type { Finding } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { followPods } from '../pod/pod-status.ts';
import { collect, get, list, listMetadata, type Reading, servedResources } from '../reads.ts';

/** The built-in kinds that operators create, and that can be in trouble. */
const builtIn: readonly ResourceRef<ApiObject>[] = [
  api.deployments,
  api.statefulsets,
  api.daemonsets,
  api.replicasets,
  api.cronjobs,
  api.jobs,
  api.persistentvolumeclaims,
  api.services,
  api.ingresses,
];
const maxRelatedKinds = 30;
const maxOfKind = 20;

/**
 * Follows the objects that name the owner in their ownerReferences: those of built-in kinds, and those of the owner's own family
 * of API groups. `isReady`: the owner reports that it works, so Jobs and pods that have ended are its past.
 */
export function* followOwned(owner: ApiObject, isReady: boolean, inquiry: Inquiry): Reading<readonly Finding[]> {
  const { namespace, uid } = owner.metadata;
  const isOwned = ({ metadata }: ApiObject): boolean =>
    metadata.ownerReferences?.some((each) => each.uid === uid) ?? false;
  const family = familyOf(parseGvk(owner.apiVersion, '')?.group ?? '');
  const related = (yield* servedResources()).filter(
    (ref) => family !== '' && familyOf(ref.group) === family && (ref.namespaced || !namespace),
  );
  const findings = yield* collect([...builtIn, ...related.slice(0, maxRelatedKinds)], function* (ref) {
    const owned = ((yield* listMetadata(ref, { namespace })) ?? []).filter(isOwned).slice(0, maxOfKind);
    return yield* collect(owned, function* ({ metadata }) {
      const object = yield* get(ref, metadata.name, metadata.namespace);
      if (typeof object !== 'object') return [];
      const isPast = isReady && isKind(object, api.jobs) && isConditionTrue(object.status?.conditions, 'Failed');
      return isPast ? [] : yield* inquiry.follow(object);
    });
  });
  const ownedPods = ((yield* listMetadata(api.pods, { namespace })) ?? []).filter(isOwned);
  const pods = yield* collect(new Set(ownedPods.map(({ metadata }) => metadata.namespace)), function* (each) {
    return ((yield* list(api.pods, { namespace: each })) ?? []).filter(isOwned);
  });
  return [...findings, ...(yield* followPods(isReady ? pods.filter((pod) => !isPodTerminal(pod)) : pods, inquiry))];
}

/** 'cert-manager.io' for 'acme.cert-manager.io'. The groups of Kubernetes itself are not related to each other. */
function familyOf(group: string): string {
  const labels = group.split('.');
  return labels.slice(/k8s\.io$/.test(group) ? -3 : -2).join('.');
}
