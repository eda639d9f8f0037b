import { isControlledBy, selectorOf } from '@trireme/api-machinery';
import { isJsonObject } from '@trireme/base';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { LabelSelector } from '@trireme/schema/types/meta/v1';
import { type Finding, waiting } from '../finding.ts';
import { list, type Reading } from '../reads.ts';
import { titleOf } from '../wording.ts';

/** The objects that the owner controls. */
export function* ownedBy<T extends ApiObject>(
  { metadata }: ApiObject,
  ref: ResourceRef<T>,
  selector: LabelSelector = {},
): Reading<readonly T[]> {
  const found = yield* list(ref, { namespace: metadata.namespace, labelSelector: selectorOf(selector).toString() });
  return (found ?? []).filter((object) => isControlledBy(object, metadata.uid));
}

/** The pods that `spec.selector` of a workload or budget selects. Empty for an object without a selector. */
export function* selectedPods(object: ApiObject): Reading<readonly Pod[]> {
  const selector = 'spec' in object && isJsonObject(object.spec) ? object.spec.selector : undefined;
  if (!isJsonObject(selector) || !/^(apps|batch|policy)\//.test(object.apiVersion)) return [];
  const labelSelector = selectorOf(selector as LabelSelector).toString();
  return (yield* list(pods, { namespace: object.metadata.namespace, labelSelector })) ?? [];
}

/** A finding if the status of the workload describes an earlier specification. */
export function unobserved(workload: ApiObject, observedGeneration = 0): Finding | undefined {
  if (observedGeneration >= (workload.metadata.generation ?? 0)) return undefined;
  return waiting(workload, 'NotObserved', 'waits for its controller to see its latest change', {
    next: 'If this lasts, check that the controllers of the cluster run.',
  });
}

/** 'deployment/web'. */
export function workloadOf(pod: Pod): string {
  const [owner] = pod.metadata.ownerReferences ?? [];
  const hash = pod.metadata.labels?.['pod-template-hash'];
  if (owner?.kind === 'ReplicaSet' && hash) return `deployment/${owner.name.slice(0, -hash.length - 1)}`;
  return titleOf(owner ?? pod);
}
