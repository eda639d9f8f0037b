import { isStatus, parseResources, quantityAsNumber, type ResourceList, timeText } from '@trireme/api-machinery';
import { CodedError } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import { type Usage, type UsageQuery, type UsageSeries, usagePath } from '../usage.ts';
import { isUnknownRoute, type ReaderDeps, readInTime } from './api-reader.ts';
import { listPods } from './living-pods.ts';

const metricsRoot = '/apis/metrics.k8s.io/v1beta1';

type NodeMetrics = ApiObject & { readonly usage: ResourceList };
type PodMetrics = ApiObject & {
  readonly containers: readonly { readonly name: string; readonly usage: ResourceList }[];
};

/** From another Kubernetes it reads the present: one step, with a `stepSeconds` of 0. */
export async function readUsage(deps: ReaderDeps, query: UsageQuery): Promise<Usage> {
  try {
    return await readInTime<Usage>(deps, usagePath(query));
  } catch (error) {
    if (!isUnknownRoute(error)) throw error;
  }
  if (query.until)
    throw new CodedError('no-past', 'this cluster keeps no past usage. Leave out --until to see the present');
  const series = await presentSeries(deps, query).catch((cause: unknown) => {
    if (!isStatus(cause, 'NotFound') || query.pod || query.node) throw cause;
    throw new CodedError(
      'no-metrics',
      'this cluster keeps no past usage and does not serve metrics.k8s.io. Install metrics-server',
      { cause },
    );
  });
  deps.note('this cluster keeps no past usage, so this is the present only, from metrics.k8s.io');
  return { start: timeText(deps.time.now()), stepSeconds: 0, series, unread: [] };
}

async function presentSeries(deps: ReaderDeps, query: UsageQuery): Promise<readonly UsageSeries[]> {
  const { level, node, labelSelector = '' } = query;
  if (level === 'node') {
    const items = node
      ? [await readInTime<NodeMetrics>(deps, `${metricsRoot}/nodes/${encodeURIComponent(node)}`)]
      : (
          await readInTime<{ items: NodeMetrics[] }>(
            deps,
            `${metricsRoot}/nodes?${new URLSearchParams({ labelSelector })}`,
          )
        ).items;
    return items.map(({ metadata, usage }) => seriesOf({ node: metadata.name }, [usage]));
  }
  const measured = await listPods<PodMetrics>(deps, metricsRoot, query.namespace, query);
  return measured.flatMap(({ metadata: { name: pod, namespace = '' }, containers }) =>
    level === 'container'
      ? containers.map(({ name, usage }) => seriesOf({ namespace, pod, container: name }, [usage]))
      : seriesOf(
          { namespace, pod },
          containers.map(({ usage }) => usage),
        ),
  );
}

function seriesOf(names: Partial<UsageSeries>, parts: readonly ResourceList[]): UsageSeries {
  const total = (name: string) => {
    const amounts = parts.flatMap((part) => parseResources(part).get(name) ?? []);
    return [amounts.length > 0 ? amounts.reduce((sum, amount) => sum + quantityAsNumber(amount), 0) : null];
  };
  const unknown = [null];
  return {
    ...{ namespace: '', pod: '', uid: '', container: '', node: '', ...names },
    ...{ cpu: total('cpu'), cpuPeak: unknown, memory: total('memory'), memoryPeak: unknown },
    ...{ networkReceived: unknown, networkSent: unknown, disk: unknown, restarts: unknown, requests: {}, limits: {} },
  };
}
