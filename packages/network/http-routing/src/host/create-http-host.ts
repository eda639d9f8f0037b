import { joinObjectKey } from '@trireme/api-machinery';
import { equalJson } from '@trireme/base';
import type { Discovery } from '@trireme/client';
import { type ApiClient, createDiscovery, type InformerFactory } from '@trireme/client';
import type { Time, Timer } from '@trireme/ports';
import { type CancelSignal, sleep } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { configmaps, endpointslices, networkpolicies, nodes, secrets, services } from '@trireme/schema/resources';
import { createSyncLoop, followServiceSlices, zoneOf } from '@trireme/service-proxy/host';
import { withAcmeChallenges } from '../acme-challenges.ts';
import { withClusterRanges } from '../cluster-ranges.ts';
import { httpBackend } from '../http-backend.ts';
import { mergeRoutings } from '../merge-routings.ts';
import type { RoutingSource, RoutingView } from '../routing-source.ts';
import type { ServicePort } from '../service-port.ts';
import { createDataPathKeeper, type DataPathKeeperDeps } from './data-path-keeper.ts';
import { createNamedObjects, type NamedObjects } from './named-objects.ts';
import { createPolicyFilter, type PolicyFilterDeps } from './policy-filter.ts';

const retryMs = 10_000;

/**
 * Resolves with true once the server serves all resources, such as those of the Gateway API, or with false after `signal`. Calls
 * `onAbsent` each time the server answers without them.
 */
async function whenServed(
  refs: readonly ResourceRef<ApiObject>[],
  { discovery, time }: { readonly discovery: Pick<Discovery, 'read'>; readonly time: Time },
  signal: CancelSignal,
  onAbsent: () => void,
): Promise<boolean> {
  while (!signal.aborted) {
    // A server that does not answer is asked again, like one without the resources.
    const found = await discovery.read(signal).catch(() => undefined);
    const isServed = (ref: ResourceRef<ApiObject>): boolean =>
      (found ?? []).some(
        (each) =>
          each.ref.group === ref.group && each.ref.version === ref.version && each.ref.resource === ref.resource,
      );
    if (refs.every(isServed)) return true;
    if (found) onAbsent();
    await sleep(time, retryMs, signal);
  }
  return false;
}

/** One read serves all resources that are awaited at about the same time. */
function sharingReads(discovery: Discovery, time: Time): Pick<Discovery, 'read'> {
  let last: { readonly atMs: number; readonly answer: ReturnType<Discovery['read']> } | undefined;
  return {
    read(signal) {
      const atMs = time.monotonic();
      if (!last || atMs - last.atMs > retryMs / 10) last = { atMs, answer: discovery.read(signal) };
      return last.answer;
    },
  };
}

export interface HttpHostDeps extends DataPathKeeperDeps, PolicyFilterDeps {
  readonly client: ApiClient;
  readonly informers: InformerFactory;
  readonly time: Time;
}

export interface HttpHostOptions {
  readonly nodeName: string;
  /** A source is used once the API server serves its resources. */
  readonly sources: readonly RoutingSource[];
  /** CIDRs of proxies in front. */
  readonly trustedRanges?: readonly string[] | undefined;
}

/** Keeps the HTTP data path of a node up to date. */
export interface HttpHost {
  /** Resolves when all sources take part. */
  start(): Promise<void>;
  /** The data path goes on serving, so that no request fails while the proxy restarts. */
  stop(): Promise<void>;
}

const resyncMs = 300_000;
/** The first routing waits at most this long for objects that the server does not send. */
const firstReadMs = 30_000;

export function createHttpHost(deps: HttpHostDeps, { nodeName, sources, trustedRanges }: HttpHostOptions): HttpHost {
  const { informers, time } = deps;
  const discovery = sharingReads(createDiscovery(deps.client), time);
  const stopped = new AbortController();
  const active = new Set<RoutingSource>();
  const unsubscribers: (() => void)[] = [];
  /** Sources that are neither read yet nor known to be absent. */
  const unread = new Set(sources);
  /**
   * True while routing must wait for all objects. A partial routing would take hosts or certificates from a running
   * data path.
   */
  let needsAllObjects = true;
  let firstReadLimit: Timer | undefined;
  /** An object that decides about the routing has changed, or the last routing could not be applied. */
  let isRoutingDue = true;

  const routingChanged = (): void => {
    isRoutingDue = true;
    loop.request();
  };
  const certificates = createNamedObjects(informers, routingChanged);
  /** Optional resources that the server does not serve. */
  const absent = new Set(sources.flatMap(({ optionalReads = [] }) => optionalReads));
  const view = createRoutingView(informers, certificates, absent);
  const backends = followBackends(deps, nodeName, () => loop.request(), routingChanged);
  const dataPath = createDataPathKeeper(deps, backends.of);

  const loop = createSyncLoop(deps, { minPauseMs: 50, resyncMs, what: 'serve HTTP on this node' }, async (isResync) => {
    const hasChanged = await backends.takeChanged();
    if (!isRoutingDue && !isResync) return dataPath.keepBackends(hasChanged);
    isRoutingDue = false;
    const routings = sources.filter((source) => active.has(source)).map((source) => source.route(view));
    const next = withClusterRanges(
      { ...withAcmeChallenges(mergeRoutings(routings), view), ...(trustedRanges && { trustedRanges }) },
      view,
    );
    certificates.forgetUnused();
    if (needsAllObjects && (unread.size > 0 || !certificates.areFetched())) return;
    needsAllObjects = false;
    try {
      await dataPath.keepRouting(next, isResync);
    } catch (error) {
      isRoutingDue = true;
      throw error;
    }
  });

  const handler = { added: routingChanged, updated: routingChanged, deleted: routingChanged };
  /** Resolves once the resource is read or known to be absent. An absent resource is read when it appears. */
  const followOptional = (ref: ResourceRef<ApiObject>): Promise<void> =>
    new Promise((resolve) => {
      const follow = async (): Promise<void> => {
        if (!(await whenServed([ref], { discovery, time }, stopped.signal, resolve))) return;
        await informers.informer(ref).whenSynced();
        if (stopped.signal.aborted) return;
        absent.delete(ref);
        unsubscribers.push(informers.informer(ref).subscribe(handler));
        routingChanged();
      };
      void follow().then(resolve);
    });
  const activate = async (source: RoutingSource): Promise<void> => {
    const markRead = (): void => {
      if (unread.delete(source)) routingChanged();
    };
    if (!(await whenServed(source.reads, { discovery, time }, stopped.signal, markRead))) return;
    const own = source.reads.map((ref) => informers.informer(ref));
    const shared = [...backends.informers, informers.informer(networkpolicies)];
    await Promise.all([...own, ...shared].map((informer) => informer.whenSynced()));
    for (const ref of source.optionalReads ?? []) await followOptional(ref);
    if (stopped.signal.aborted) return;
    active.add(source);
    markRead();
    firstReadLimit ??= time.after(firstReadMs, () => {
      needsAllObjects = false;
      routingChanged();
    });
    unsubscribers.push(...own.map((informer) => informer.subscribe(handler)));
    routingChanged();
  };

  return {
    async start() {
      await Promise.all(sources.map(activate));
      await loop.whenDone();
    },
    async stop() {
      stopped.abort();
      for (const unsubscribe of unsubscribers.splice(0)) unsubscribe();
      backends.stop();
      firstReadLimit?.cancel();
      await Promise.all([loop.stop(), dataPath.disconnect()]);
      certificates.stop();
    },
  };
}

function createRoutingView(
  informers: InformerFactory,
  named: NamedObjects,
  absent: ReadonlySet<ResourceRef<ApiObject>>,
): RoutingView {
  return {
    get<T extends ApiObject>(ref: ResourceRef<T>, name: string, namespace = ''): T | undefined {
      if ([secrets, configmaps].some(({ resource }) => resource === ref.resource))
        return named.get(ref, name, namespace);
      return absent.has(ref) ? undefined : informers.informer(ref).lister.get(name, namespace);
    },
    list: (ref, namespace) => (absent.has(ref) ? [] : informers.informer(ref).lister.list(namespace)),
  };
}

/** Follows the endpoints of Services, and the network policies that filter them. */
function followBackends(deps: HttpHostDeps, nodeName: string, onChange: () => void, onNodeChange: () => void) {
  const serviceInformer = deps.informers.informer(services);
  const sliceInformer = deps.informers.informer(endpointslices);
  const nodeInformer = deps.informers.informer(nodes);
  const slices = followServiceSlices(sliceInformer, onChange);
  const unsubscribe = nodeInformer.subscribe({
    added: onNodeChange,
    updated(node, old) {
      const hasMoved = node.metadata.name === nodeName && zoneOf(node) !== zoneOf(old);
      if (hasMoved || !equalJson(node.spec?.podCIDRs, old.spec?.podCIDRs)) onNodeChange();
    },
  });
  const policies = createPolicyFilter(deps, nodeName, onChange);
  return {
    informers: [serviceInformer, sliceInformer, nodeInformer],
    of({ namespace, service, port, protocol }: ServicePort) {
      const own = slices.of(joinObjectKey(namespace, service));
      const place = { nodeName, zone: zoneOf(nodeInformer.lister.get(nodeName)) };
      const backend = httpBackend(serviceInformer.lister.get(service, namespace), port, own, place, protocol);
      return policies.filter(backend, own, protocol);
    },
    /** Returns a test for the Services whose backends may have changed since the last call. */
    async takeChanged(): Promise<(service: string) => boolean> {
      const havePoliciesChanged = await policies.prepare();
      const changed = slices.takeChanged();
      return (service) => havePoliciesChanged || changed.has(service);
    },
    stop() {
      for (const stop of [unsubscribe, slices.stop, policies.stop]) stop();
    },
  };
}
