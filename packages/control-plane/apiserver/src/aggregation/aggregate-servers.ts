import type { Metrics } from '@trireme/base/metrics';
import { sleep } from '@trireme/ports';
import { apiservices, endpointslices, services } from '@trireme/schema/resources';
import type { APIService, APIServiceCondition } from '@trireme/schema/types/apiregistration/v1';
import { createKeyedWorker } from '../keyed-worker.ts';
import type { ServerCore } from '../server-core.ts';
import { followCache } from '../store/follow-cache.ts';
import type { ResourceCache } from '../store/resource-cache.ts';
import { checkServer } from './check-server.ts';
import type { FrontProxy } from './front-proxy.ts';
import { createRemoteGroups } from './remote-groups.ts';

const checkEveryMs = 30_000;

/**
 * Serves the group versions of other API servers, and keeps checking these servers. Every member checks, because each has
 * connections of its own.
 * https://kubernetes.io/docs/concepts/extend-kubernetes/api-extension/apiserver-aggregation/
 */
export function aggregateServers(core: ServerCore, frontProxy: FrontProxy | undefined): void {
  const groups = createRemoteGroups(core, frontProxy);
  const worker = createKeyedWorker(core, 'checking an APIService', async (name) => {
    const group = groups.get(name);
    if (group) await checkServer(core, groups, group);
  });
  const check = (chosen: (apiService: APIService) => boolean): void => {
    for (const apiService of groups.all()) if (chosen(apiService)) worker.add(apiService.metadata.name ?? '');
  };
  const cache = core.feed.cache(apiservices);
  observeAvailability(core.metrics.all, cache);
  followCache(cache, {
    changed({ object }) {
      const apiService = object as APIService;
      const { name = '' } = apiService.metadata;
      if (!apiService.spec.service) groups.delete(name);
      else if (groups.set(apiService)) worker.add(name);
    },
    removed: (key) => groups.delete(key.slice(cache.prefix.length)),
  });
  for (const ref of [services, endpointslices]) {
    const { prefix } = core.feed.cache(ref);
    // Slices are named after their Service. Changes of others are found by the regular check.
    const checkUsers = (key: string): void =>
      check(({ spec: { service } }) => key.startsWith(`${prefix}${service?.namespace}/${service?.name}`));
    followCache(core.feed.cache(ref), { changed: ({ key }) => checkUsers(key), removed: checkUsers });
  }
  core.tasks.start('checking APIServices', async (signal) => {
    while (!signal.aborted) {
      await sleep(core.time, checkEveryMs, signal);
      check(() => true);
    }
  });
}

/** Shows the condition Available of all APIServices in the metrics that the usual alerts read. */
function observeAvailability(metrics: Metrics, apiServices: ResourceCache): void {
  const available = new Map<string, boolean>();
  metrics.reading(
    'aggregator_unavailable_apiservice',
    '1 for each APIService that is unavailable, else 0.',
    'gauge',
    () => [...available].map(([name, is]) => [is ? 0 : 1, { name }]),
  );
  const outages = metrics.counter(
    'aggregator_unavailable_apiservice_total',
    'Times that an APIService became unavailable.',
    ['name', 'reason'],
  );
  followCache(apiServices, {
    changed({ object }) {
      const { name = '' } = object.metadata;
      const { status, reason = 'UnknownReason' } = availabilityOf(object as APIService) ?? {};
      if (available.get(name) && status !== 'True') outages.of(name, reason).add(1);
      available.set(name, status === 'True');
    },
    removed: (key) => void available.delete(key.slice(apiServices.prefix.length)),
  });
}

function availabilityOf({ status }: APIService): APIServiceCondition | undefined {
  return status?.conditions?.find(({ type }) => type === 'Available');
}
