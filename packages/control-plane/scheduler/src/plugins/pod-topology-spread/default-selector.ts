import { controllerOf, type LabelSelector, selectorOf, selectorOfLabels } from '@trireme/api-machinery';
import { remember } from '@trireme/base';
import { replicasets, replicationcontrollers, services, statefulsets } from '@trireme/schema/resources';
import type { Pod, Service } from '@trireme/schema/types/core/v1';
import type { LabelSelector as LabelSelectorObject } from '@trireme/schema/types/meta/v1';
import type { ObjectReader } from '../../framework/reserved-objects.ts';

export const selectorSources = [services, replicationcontrollers, replicasets, statefulsets];

/** Selects the pods that have the same Services and the same controller as this pod; everything if there are none. */
export function defaultSelector(pod: Pod, objects: ObjectReader): LabelSelector {
  const { namespace, labels } = pod.metadata;
  const matchLabels = labels && selectedLabels(objects.list(services, namespace))(labels);
  const { matchLabels: ownerLabels, matchExpressions } = selectorOfOwner(pod, objects) ?? {};
  return selectorOf({ matchLabels: { ...matchLabels, ...ownerLabels }, matchExpressions });
}

/** The pods of a workload share their labels in memory, so the Services are searched once for all of them. */
const selectedLabels = remember((all: readonly Service[]) =>
  remember((labels: Readonly<Record<string, string>>): Record<string, string> => {
    const selectors = all
      .map(({ spec }) => spec?.selector)
      .filter((selector) => selectorOfLabels(selector).matches(labels));
    return Object.assign({}, ...selectors);
  }),
);

function selectorOfOwner(pod: Pod, objects: ObjectReader): LabelSelectorObject | undefined {
  const { namespace } = pod.metadata;
  const { apiVersion, kind, name = '' } = controllerOf(pod) ?? {};
  if (apiVersion === 'v1' && kind === 'ReplicationController') {
    return { matchLabels: objects.get(replicationcontrollers, name, namespace)?.spec?.selector };
  }
  if (apiVersion !== 'apps/v1') return undefined;
  if (kind === 'ReplicaSet') return objects.get(replicasets, name, namespace)?.spec?.selector;
  if (kind === 'StatefulSet') return objects.get(statefulsets, name, namespace)?.spec?.selector;
  return undefined;
}
