import { equalJson, ipFamilyOf, messageOf } from '@trireme/base';
import type { Informer, InformerFactory } from '@trireme/client';
import type { Logger, Time, VirtualAddresses } from '@trireme/ports';
import { isPodTerminal } from '@trireme/rules/pods';
import type { ApiObject } from '@trireme/schema';
import { namespaces, networkpolicies, nodes, pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import {
  type DataPathSources,
  dataPathAccess,
  dataPathIdentity,
  dataPathSources,
  type Family,
  nftFamily,
} from '@trireme/service-proxy';
import { nodeFacts, podFacts } from '@trireme/service-proxy/host';
import type { HttpBackend, HttpEndpoint } from '../http-backend.ts';

export interface PolicyFilterDeps {
  readonly informers: InformerFactory;
  /** Holds the data path's own address. Absent: policies that select the data path work only for the pods of this node. */
  readonly ownAddresses?: VirtualAddresses | undefined;
  readonly time: Time;
  readonly logger: Logger;
}

/** Applies network policies to the endpoints of the HTTP data path. */
export interface PolicyFilter {
  /** Reads what `filter` needs. Resolves with true if earlier results of `filter` may be outdated. */
  prepare(): Promise<boolean>;
  /** `slices` are those that the backend was made from. */
  filter(backend: HttpBackend, slices: readonly EndpointSlice[], protocol?: 'UDP'): HttpBackend;
  stop(): void;
}

/** The kernel removes the address of a node that has left the cluster. */
const holdSeconds = 3600;
const extendMs = 600_000;
const families: readonly Family[] = ['ip', 'ip6'];

export function createPolicyFilter(deps: PolicyFilterDeps, nodeName: string, changed: () => void): PolicyFilter {
  const { informers } = deps;
  const policies = informers.informer(networkpolicies);
  const hold = createHolder(deps);
  const unsubscribers: (() => void)[] = [];
  let sources = new Map<Family, DataPathSources | undefined>();
  let isFollowingPods = false;
  let isOutdated = false;

  const follow = <T extends ApiObject>(
    informer: Informer<T>,
    factsOf: (object: T) => unknown,
    matters = (_: T) => true,
  ): void => {
    const touch = (object: T): void => {
      if (!matters(object)) return;
      isOutdated = true;
      changed();
    };
    const updated = (object: T, old: T): void => (equalJson(factsOf(object), factsOf(old)) ? undefined : touch(object));
    unsubscribers.push(informer.subscribe({ added: touch, deleted: touch, updated }));
  };
  const hasPolicies = (namespace: string | undefined): boolean => policies.lister.list(namespace).length > 0;
  /** Pods are watched only once a policy exists, because the pods of a large cluster need much memory. */
  const followPods = async (): Promise<void> => {
    await Promise.all([informers.informer(pods).whenSynced(), informers.informer(namespaces).whenSynced()]);
    isFollowingPods = true;
    follow(informers.informer(pods), podFacts, ({ metadata }) => hasPolicies(metadata.namespace));
    follow(informers.informer(namespaces), ({ metadata }) => metadata.labels);
    follow(informers.informer(nodes), nodeFacts);
  };
  const admit = (
    endpoint: HttpEndpoint,
    pod: Pod | 'unknown' | undefined,
    protocol?: 'UDP',
  ): readonly HttpEndpoint[] => {
    if (typeof pod !== 'object') return pod ? [] : [endpoint];
    const from = sources.get(nftFamily(ipFamilyOf(endpoint.address)));
    const access = dataPathAccess({
      pod,
      port: endpoint.port,
      protocol,
      policies: policies.lister.list(pod.metadata.namespace),
      namespaceLabels: informers.informer(namespaces).lister.get(dataPathIdentity.namespace)?.metadata.labels,
      sources: from,
    });
    if (access === 'denied') return [];
    // Only other nodes filter the packets.
    return [access === 'own-address' && pod.spec.nodeName !== nodeName ? { ...endpoint, source: from?.own } : endpoint];
  };
  follow(policies, ({ spec }) => spec);

  return {
    async prepare() {
      if (!isFollowingPods && hasPolicies(undefined)) await followPods();
      const wasOutdated = isOutdated;
      isOutdated = false;
      if (!hasPolicies(undefined)) return wasOutdated;
      const all = informers.informer(nodes).lister.list();
      if (wasOutdated) sources = new Map(families.map((family) => [family, dataPathSources(all, nodeName, family)]));
      for (const each of sources.values()) if (each) await hold(each.own);
      return wasOutdated;
    },
    filter(backend, slices, protocol) {
      if (!isFollowingPods || !hasPolicies(undefined)) return backend;
      const podAt = podFinder(informers.informer(pods), slices, hasPolicies);
      const endpoints = backend.endpoints.flatMap((endpoint) => admit(endpoint, podAt(endpoint.address), protocol));
      return { ...backend, endpoints, ...(endpoints.length < backend.endpoints.length && { isRestricted: true }) };
    },
    stop() {
      for (const unsubscribe of unsubscribers.splice(0)) unsubscribe();
    },
  };
}

/** Finds the pod of an address. 'unknown': it may be isolated, and has not been read yet. Undefined: no policy applies. */
function podFinder(
  { lister }: Informer<Pod>,
  slices: readonly EndpointSlice[],
  hasPolicies: (namespace: string | undefined) => boolean,
): (address: string) => Pod | 'unknown' | undefined {
  const targets = new Map(
    slices.flatMap(({ endpoints = [], metadata }) =>
      endpoints.map(
        ({ addresses, targetRef }) =>
          [addresses[0], { ...targetRef, namespace: targetRef?.namespace ?? metadata.namespace }] as const,
      ),
    ),
  );
  return (address) => {
    const { kind, name = '', namespace } = targets.get(address) ?? {};
    if (kind === 'Pod') return hasPolicies(namespace) ? (lister.get(name, namespace) ?? 'unknown') : undefined;
    // Slices that users write name only addresses.
    return lister.list().find((pod) => pod.status?.podIPs?.some(({ ip }) => ip === address) && !isPodTerminal(pod));
  };
}

/** A failure must not stop the routing, and is tried again at the next call. */
function createHolder({ ownAddresses, time, logger }: PolicyFilterDeps): (address: string) => Promise<void> {
  const dueMs = new Map<string, number>();
  return async (address) => {
    if (time.monotonic() < (dueMs.get(address) ?? 0)) return;
    try {
      await ownAddresses?.hold(address, holdSeconds);
      dueMs.set(address, time.monotonic() + extendMs);
    } catch (error) {
      logger.log('warn', 'could not add the address of the HTTP data path', { address, error: messageOf(error) });
    }
  };
}
