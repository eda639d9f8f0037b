import { builtInManager, isBuiltInDefinition } from '@trireme/api-machinery';
import { defaultGatewayClass, gatewayController, gatewayclasses } from '@trireme/gateway-api';
import { customresourcedefinitions, namespaces } from '@trireme/schema/resources';
import type { CustomResourceDefinition } from '@trireme/schema/types/apiextensions/v1';
import { createAction, updateAction } from '../actions.ts';
import { type Controller, nothing, type Watch, watchOf } from '../controller.ts';

/** Queues `key` once at each start of the controllers. The trigger is the namespace kube-system, which always exists. */
function atStart(key: string): Watch {
  return watchOf(namespaces, ({ metadata }, _, old) => (metadata.name === 'kube-system' && !old ? [key] : []));
}

/**
 * Creates the missing CustomResourceDefinitions when the controllers start. It updates those that an older
 * Trireme has created. Definitions of users stay unchanged, and deleted ones return only at the next start.
 */
export function createDefinitionsController(
  name: string,
  definitions: readonly CustomResourceDefinition[],
): Controller {
  return {
    name,
    reads: [customresourcedefinitions],
    watches: [atStart('definitions')],
    reconcile(_, view) {
      const actions = definitions.flatMap((wanted) => {
        const present = view.get(customresourcedefinitions, wanted.metadata.name);
        if (!present) return [createAction(customresourcedefinitions, wanted, { applyAs: builtInManager })];
        return isOutdated(present, wanted) ? [updateAction(customresourcedefinitions, updated(present, wanted))] : [];
      });
      return { actions };
    },
  };
}

const releaseOf = ({ metadata }: CustomResourceDefinition): string =>
  metadata.annotations?.['gateway.networking.k8s.io/bundle-version'] ?? '';
const descriptionOf = ({ spec }: CustomResourceDefinition): string | undefined =>
  spec.versions[0]?.schema?.openAPIV3Schema?.description;

function isOutdated(present: CustomResourceDefinition, wanted: CustomResourceDefinition): boolean {
  // Trireme 0.2 created its definitions as the field manager kubectl. Their descriptions tell them from upstream's.
  const isOwn =
    isBuiltInDefinition(present) ||
    (releaseOf(present) === 'v1.6.1' && descriptionOf(present) === descriptionOf(wanted));
  const rank = (definition: CustomResourceDefinition): string =>
    releaseOf(definition).replaceAll(/\d+/g, (number) => number.padStart(4, '0'));
  return isOwn && !present.metadata.deletionTimestamp && rank(present) < rank(wanted);
}

function updated(present: CustomResourceDefinition, wanted: CustomResourceDefinition): CustomResourceDefinition {
  const { annotations, managedFields } = present.metadata;
  const metadata = {
    ...present.metadata,
    annotations: { ...annotations, ...wanted.metadata.annotations },
    managedFields: managedFields?.map((entry) =>
      entry.manager === 'kubectl' ? { ...entry, manager: builtInManager } : entry,
    ),
  };
  return { ...present, metadata, spec: wanted.spec };
}

/** Creates the default GatewayClass if it is missing when the controllers start. */
export function createDefaultGatewayClassController(): Controller {
  return {
    name: 'default-gateway-class',
    reads: [gatewayclasses],
    watches: [atStart(defaultGatewayClass)],
    reconcile(name, view) {
      if (view.get(gatewayclasses, name)) return nothing;
      const { group, version, kind } = gatewayclasses;
      const spec = { controllerName: gatewayController, description: 'Served by the nodes of this cluster' };
      const object = { apiVersion: `${group}/${version}`, kind, metadata: { name }, spec };
      return { actions: [createAction(gatewayclasses, object, { ignoreExists: true })] };
    },
  };
}
