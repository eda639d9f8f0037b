import { objectKey } from '@trireme/api-machinery';
import { minuteMs } from '@trireme/base';
import {
  type ApiClient,
  createEventRecorder,
  createInformerFactory,
  createLeaderElector,
  type InformerFactory,
} from '@trireme/client';
import { type CancelSignal, randomSuffix, sleep } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import { customresourcedefinitions } from '@trireme/schema/resources';
import {
  chartDefinition,
  configDefinition,
  type HelmChart,
  helmchartconfigs,
  helmcharts,
  managedByLabel,
} from '../helm/helm-kinds.ts';
import { type ChartDeps, syncChart, unlessMissing } from './sync-chart.ts';

export type { Helm } from './sync-chart.ts';

/** `client` only reads, and records events. */
interface FollowDeps extends Omit<ChartDeps, 'events'> {
  /** An administrator's client. Called when the cluster first has the kinds. */
  connect(): Promise<ApiClient>;
}

const name = 'trireme-helm';
const everyMs = 2000;

/**
 * Installs, upgrades and removes the releases of HelmCharts until the signal aborts. Of the servers that have helm, one at a time does.
 * Nothing happens until the cluster has our definitions of the kinds: by `defines`, or because a manifest has needed them.
 */
export async function followCharts(
  deps: FollowDeps,
  { server, defines }: { readonly server: string; readonly defines: boolean },
  signal: CancelSignal,
): Promise<void> {
  const events = createEventRecorder(deps, { component: name, host: server });
  const informers = createInformerFactory(deps);
  const fieldSelector = `metadata.name=${chartDefinition.metadata.name}`;
  const { lister } = informers.informer(customresourcedefinitions, { fieldSelector });
  const isDefined = (): boolean => lister.list().some(isOwnDefinition);
  let client: ApiClient | undefined;
  for (; !signal.aborted; await sleep(deps.time, everyMs, signal)) {
    if (!defines && !isDefined()) continue;
    try {
      client ??= await deps.connect();
      if (defines) await defineHelmKinds(client);
      await serveCharts({ ...deps, client, events }, server, isDefined, signal);
    } catch (error) {
      deps.logger.log('warn', 'cannot follow the HelmCharts, retrying', { error });
    }
  }
  informers.stop();
}

/** Leaves the definitions of another controller alone, so that two never act on one chart. */
export async function ensureHelmKinds(client: ApiClient): Promise<void> {
  const present = await client.resource(customresourcedefinitions).get(chartDefinition.metadata).catch(unlessMissing);
  if (!present || isOwnDefinition(present)) await defineHelmKinds(client);
}

/** Also replaces the definitions of k3s, whose status has other fields. */
async function defineHelmKinds(client: ApiClient): Promise<void> {
  for (const body of [configDefinition, chartDefinition])
    await client
      .resource(customresourcedefinitions)
      .patch(body.metadata, { type: 'apply', body }, { fieldManager: name, force: true });
}

function isOwnDefinition({ metadata }: ApiObject): boolean {
  return metadata.labels?.[managedByLabel] === 'trireme';
}

/** Ends when this server gets or loses helm, or the cluster loses the definition. */
async function serveCharts(
  deps: ChartDeps,
  server: string,
  isDefined: () => boolean,
  signal: CancelSignal,
): Promise<void> {
  const { time, random, helm, events } = deps;
  const informers = createInformerFactory(deps);
  const { lister } = informers.informer(helmcharts);
  const lease = { name, namespace: 'kube-system', identity: `${server}_${randomSuffix(random)}` };
  const elector = createLeaderElector(deps, { ...lease, lead: (leading) => syncCharts(deps, informers, leading) });
  const ending = new AbortController();
  const obstacle = helm.obstacle();
  let election: Promise<void> | undefined;
  let waiting: readonly HelmChart[] = [];
  while (!signal.aborted && isDefined() && helm.obstacle() === obstacle) {
    if (obstacle) {
      // No other server has taken these since the last round.
      for (const chart of lister.list().filter((each) => waiting.includes(each)))
        events.event(chart, 'Warning', 'NoHelm', `${server}: ${obstacle}`);
      waiting = lister
        .list()
        .filter(({ metadata, status }) => status?.conditions?.[0]?.observedGeneration !== metadata.generation);
    } else if (lister.list().length > 0) election ??= elector.run(ending.signal);
    await sleep(time, obstacle ? 10_000 : everyMs, signal);
  }
  ending.abort();
  await election;
  informers.stop();
}

/** Runs one helm at a time, because each can take hundreds of megabytes. Secrets are not watched, but read each minute. */
async function syncCharts(deps: ChartDeps, informers: InformerFactory, signal: CancelSignal): Promise<void> {
  const { client, time, logger } = deps;
  const [charts, configs] = [informers.informer(helmcharts).lister, informers.informer(helmchartconfigs).lister];
  let attempts = new Map<string, { readonly failures: number; readonly atMs: number }>();
  const stampOf = ({ metadata }: HelmChart): string =>
    [
      metadata.uid,
      metadata.generation,
      metadata.deletionTimestamp,
      configs.get(metadata.name, metadata.namespace)?.metadata.resourceVersion,
    ].join();
  for (; !signal.aborted; await sleep(time, everyMs, signal)) {
    const sorted = charts.list().toSorted((a, b) => Number(!a.spec?.bootstrap) - Number(!b.spec?.bootstrap));
    const stamps = new Map(sorted.map((chart) => [stampOf(chart), chart]));
    // A change waits for one round, so that a HelmChartConfig of the same apply can arrive.
    const fresh = { failures: 0, atMs: time.monotonic() + everyMs };
    attempts = new Map([...stamps.keys()].map((stamp) => [stamp, attempts.get(stamp) ?? fresh]));
    for (const [stamp, listed] of stamps) {
      const { failures, atMs } = attempts.get(stamp) ?? fresh;
      if (signal.aborted || time.monotonic() < atMs) continue;
      try {
        const chart = await client.resource(helmcharts).get(listed.metadata).catch(unlessMissing);
        if (chart) await syncChart(deps, chart, signal);
        attempts.set(stamp, { failures: 0, atMs: time.monotonic() + minuteMs });
      } catch (error) {
        logger.log('warn', 'a HelmChart has failed, retrying', { chart: objectKey(listed), error });
        attempts.set(stamp, {
          failures: failures + 1,
          atMs: time.monotonic() + Math.min(5000 * 2 ** failures, 5 * minuteMs),
        });
      }
    }
  }
}
