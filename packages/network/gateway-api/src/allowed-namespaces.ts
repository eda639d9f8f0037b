import { SelectorError, selectorOf } from '@trireme/api-machinery';
import type { RoutingView } from '@trireme/http-routing';
import type { ApiObject } from '@trireme/schema';
import { namespaces } from '@trireme/schema/resources';
import type { AllowedNamespaces } from './kinds/gateway.ts';

/** True if `owner` lets objects of the namespace of `joining` attach. */
export function allowsNamespace(
  view: RoutingView,
  { from, selector }: AllowedNamespaces,
  owner: ApiObject,
  joining: ApiObject,
): boolean {
  const { namespace = '' } = joining.metadata;
  if (from === 'Same') return namespace === owner.metadata.namespace;
  if (from !== 'Selector') return from === 'All';
  try {
    return selectorOf(selector).matches(view.get(namespaces, namespace)?.metadata.labels);
  } catch (error) {
    // The schemas do not check selectors. An invalid one selects nothing.
    if (error instanceof SelectorError) return false;
    throw error;
  }
}
