import { joinObjectKey, statusErrors } from '@trireme/api-machinery';
import type { Kind } from '@trireme/kinds';
import { isNodeSimulated, simulatedUsageNote } from '@trireme/rules/nodes';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { nodes, pods } from '@trireme/schema/resources';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import type { Endpoint } from '../handlers/endpoint.ts';
import { selectionOf } from '../handlers/selection.ts';
import { rendererOf, respondStored } from '../handlers/served.ts';
import { headersFor } from '../request/respond.ts';
import type { ServerCore } from '../server-core.ts';
import { encodeForStore, StoredObject } from '../store/stored-object.ts';
import { createKubeletSummaries, type ReadSummary } from './kubelet-summaries.ts';
import { metricsTypes, metricsVersions } from './metrics-kinds.ts';
import { nodeMetricsOf, podMetricsOf } from './metrics-of.ts';

/**
 * Serves metrics.k8s.io from the kubelets, for `kubectl top` and autoscalers. An APIService with a Service, such as that of
 * metrics-server, replaces its version.
 */
export function serveResourceMetrics(core: ServerCore): void {
  if (!core.dialNode) return;
  const read = createKubeletSummaries(core);
  core.catalogue.set('resource-metrics', {
    kinds: [],
    types: metricsTypes,
    endpoints: metricsVersions.flatMap((kinds) => [
      metricsEndpoint(core, {
        kind: kinds.nodes,
        measures: nodes,
        metricsOf: async (node) => nodeMetricsOf(kinds.nodes.ref, node, await read(node.metadata.name)),
      }),
      metricsEndpoint(core, {
        kind: kinds.pods,
        measures: pods,
        metricsOf: (pod) => metricsOfPod(kinds.pods.ref, read, pod),
      }),
    ]),
  });
}

async function metricsOfPod(ref: ResourceRef, read: ReadSummary, pod: ApiObject): Promise<ApiObject | undefined> {
  const { spec, status } = pod as Pod;
  if (!spec.nodeName || status?.phase !== 'Running') return undefined;
  return podMetricsOf(ref, pod, await read(spec.nodeName));
}

function hasSimulatedNodes(core: ServerCore): boolean {
  const cache = core.feed.cache(nodes);
  return cache.list(cache.prefix).some(({ object }) => isNodeSimulated(object as Node));
}

interface Measurement {
  readonly kind: Kind;
  /** The resource whose objects are measured. Metrics have their names and labels. */
  readonly measures: ResourceRef<ApiObject>;
  /** Undefined while the object has no metrics. */
  metricsOf(object: ApiObject): Promise<ApiObject | undefined>;
}

function metricsEndpoint(core: ServerCore, { kind, measures, metricsOf }: Measurement): Endpoint {
  const { ref, singular, verbs } = kind;
  const { group, version, resource, namespaced } = ref;
  const measured = async (object: ApiObject): Promise<readonly StoredObject[]> => {
    const metrics = await metricsOf(object);
    return metrics ? [new StoredObject(object.metadata.name, 0, encodeForStore(metrics))] : [];
  };
  return {
    group,
    version,
    resource,
    subresource: '',
    gvk: { group, version, kind: ref.kind },
    namespaced,
    verbs,
    singular,
    protobuf: false,
    async handle(context) {
      const { verb, name, namespace } = context.info;
      if (verb !== 'get' && verb !== 'list') throw statusErrors.methodNotSupported(ref, verb);
      if (hasSimulatedNodes(core)) context.warnings.push(simulatedUsageNote);
      if (verb === 'get') {
        const object = core.store.cached(measures, namespaced ? namespace : undefined, name)?.object;
        const [found] = object ? await measured(object) : [];
        // metrics-server names its resources differently in this error.
        const missing = { ...ref, resource: ref.kind.toLowerCase() };
        if (!found) throw statusErrors.notFound(missing, joinObjectKey(namespaced ? namespace : '', name));
        return respondStored(core, kind, context, 200, found);
      }
      const selection = selectionOf(kind, namespace, context.query);
      const cache = core.feed.cache(measures);
      const chosen = cache
        .list(namespaced && namespace ? `${cache.prefix}${namespace}/` : cache.prefix)
        .filter(selection.matches);
      const items = (await Promise.all(chosen.map(({ object }) => measured(object)))).flat();
      const headers = headersFor({ output: context.output, warnings: context.warnings });
      return { status: 200, headers, body: rendererOf(core, kind, context).list(items, {}), compressible: true };
    },
  };
}
