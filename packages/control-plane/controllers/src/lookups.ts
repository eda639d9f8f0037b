import { type LabelSelector, requiredLabels, selectorOfLabels } from '@trireme/api-machinery';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { pods, services } from '@trireme/schema/resources';
import type { Pod, Service } from '@trireme/schema/types/core/v1';
import type { View } from './controller.ts';

// Lookups whose cost depends on the size of their result, and not on that of the cluster.

type ObjectIndex<T> = (object: T) => readonly string[];

const labelKeys = (namespace: string | undefined, labels: Readonly<Record<string, string>> = {}): readonly string[] =>
  Object.keys(labels).map((name) => `${namespace} ${name}=${labels[name]}`);

const byNode: ObjectIndex<Pod> = ({ spec }) => (spec.nodeName ? [spec.nodeName] : []);
const byLabel: ObjectIndex<Pod> = ({ metadata }) => labelKeys(metadata.namespace, metadata.labels);
/** A selected pod has all labels of the selector, so one of them is enough. */
const bySelector: ObjectIndex<Service> = ({ metadata, spec }) => labelKeys(metadata.namespace, spec.selector).slice(-1);

export function podsOnNode(view: View, name: string): readonly Pod[] {
  return find(view, pods, byNode, [name]);
}

export function selectedPods(view: View, namespace: string | undefined, selector: LabelSelector): readonly Pod[] {
  const keys = labelKeys(namespace, requiredLabels(selector));
  const candidates = keys.length > 0 ? find(view, pods, byLabel, keys) : view.list(pods, namespace);
  return candidates.filter(({ metadata }) => selector.matches(metadata.labels));
}

export function selectingServices(view: View, { metadata: { namespace, labels } }: Pod): readonly Service[] {
  return labelKeys(namespace, labels)
    .flatMap((key) => find(view, services, bySelector, [key]))
    .filter(({ spec }) => selectorOfLabels(spec.selector).matches(labels));
}

function find<T extends ApiObject>(
  view: View,
  ref: ResourceRef<T>,
  index: ObjectIndex<T>,
  keys: readonly string[],
): readonly T[] {
  return (
    view.indexed?.(ref, index, keys) ??
    view.list(ref).filter((object) => keys.every((key) => index(object).includes(key)))
  );
}
