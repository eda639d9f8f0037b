import { equalJson, familiesOf, type IpFamily, rangeOfFamily, rangesOfFamily } from '@trireme/base';
import type { Metrics } from '@trireme/base/metrics';
import type { InformerFactory } from '@trireme/client';
import type { ConnectionTable, Logger, PacketFilter, RouteTable, Time } from '@trireme/ports';
import { endpointslices, nodes, services } from '@trireme/schema/resources';
import type { Node } from '@trireme/schema/types/core/v1';
import { nftFamily } from '../rule-set.ts';
import { createServiceTable, type NodeRulesInput, type ServiceRulesOptions } from '../service-rules.ts';
import { clusterAddresses } from './cluster-addresses.ts';
import { createRouteHost } from './create-route-host.ts';
import { createHealthService, type OpenHealthPort } from './health/health-service.ts';
import { createProxyMetrics } from './proxy-metrics.ts';
import { areInPlace, createRuleKeeper } from './rule-keeper.ts';
import { followServiceTables } from './service-tables.ts';
import { createSyncLoop } from './sync-loop.ts';
import type { TunnelPorts } from './tunnel-keeper.ts';
import type { WireGuardSetup } from './wireguard-keeper.ts';

export interface ProxyHostDeps {
  readonly informers: InformerFactory;
  readonly nft: PacketFilter;
  readonly conntrack: ConnectionTable;
  /** Absent if something else routes between nodes. */
  readonly routes?: RouteTable | undefined;
  /** Needed if nodes are in different networks. */
  readonly tunnels?: TunnelPorts | undefined;
  /** Needed to encrypt the traffic of pods between nodes. */
  readonly wireGuard?: WireGuardSetup | undefined;
  /** Opens the ports on which load balancers check this proxy and Services. Default: there are none. */
  readonly openHealthPort?: OpenHealthPort | undefined;
  readonly time: Time;
  readonly logger: Logger;
  /** Receives the metrics of kube-proxy (`kubeproxy_...`). */
  readonly metrics?: Metrics | undefined;
}

export interface ProxyHostOptions {
  readonly nodeName: string;
  readonly nodeAddresses: readonly string[];
  /** The ranges of this node's pods. Default: `spec.podCIDRs` of the Node. */
  readonly podCidr?: string | undefined;
  /** The ranges of all pods, with commas between them. The proxy makes rules for their families. */
  readonly clusterCidr: string;
  /** One range, or one of each family. */
  readonly serviceCidr: string;
  /** 'off': this node's pods can connect only to pods, Services, nodes and API servers. Default 'on'. */
  readonly egress?: 'on' | 'off' | undefined;
  /** False: another program makes Services work. Routes, masquerading and `egress` stay. Default true. */
  readonly servesServices?: boolean | undefined;
  readonly rules?: ServiceRulesOptions | undefined;
  /** The minimum time between two changes of the kernel's rules. Default 50. */
  readonly minSyncMs?: number | undefined;
  /** How often an idle proxy compares all its rules with those of the kernel. Default 300 000. */
  readonly resyncMs?: number | undefined;
}

/** A node's service proxy. */
export interface ProxyHost {
  /** Resolves when the kernel has the rules for all current Services. Retries until then. */
  start(): Promise<void>;
  /** Resolves when no sync is running. The rules stay, so that Services work while the proxy restarts. */
  stop(): Promise<void>;
}

/** Each transaction starts nft, which takes more CPU than many changes do. */
const rate = { burst: 20, everyMs: 500 };

export function createProxyHost(deps: ProxyHostDeps, options: ProxyHostOptions): ProxyHost {
  const { minSyncMs = 50, resyncMs = 300_000, nodeName, clusterCidr } = options;
  const { informers, nft, conntrack, openHealthPort: open, time, logger } = deps;
  const serviceInformer = informers.informer(services);
  const sliceInformer = informers.informer(endpointslices);
  const nodeInformer = informers.informer(nodes);
  const families = familiesOf(clusterCidr);
  const metrics = createProxyMetrics(time, families, deps.metrics);
  const tables = families.map((family) => {
    const measured = metrics.of(family);
    const table = createServiceTable({ ...options.rules, family: nftFamily(family) });
    return { family, table, measured, rules: createRuleKeeper({ nft, conntrack, logger, refused: measured.refused }) };
  });
  const routes = deps.routes && createRouteHost({ ...deps, routes: deps.routes }, { nodeName, clusterCidr, resyncMs });
  const node = (): Node | undefined => nodeInformer.lister.get(nodeName);
  const health =
    open && createHealthService({ open, node, families, time, logger }, options.nodeAddresses[0] ?? '0.0.0.0');
  const wanted = followServiceTables(serviceInformer, sliceInformer, nodeName, options.servesServices);
  const unsubscribers = [wanted.stop];

  const nodeInput = (family: IpFamily): NodeRulesInput => ({
    ...nodeRulesInput(options, node(), family),
    clusterAddresses:
      options.egress === 'off'
        ? clusterAddresses(nodeInformer.lister.list(), wanted.slicesOf('default/kubernetes'))
        : undefined,
  });
  const loop = createSyncLoop(
    deps,
    {
      minPauseMs: minSyncMs,
      rate,
      resyncMs,
      isIntact: () => areInPlace(tables.map(({ rules }) => rules)),
      what: 'make Services work',
    },
    async (isResync) => {
      wanted.update(tables.map(({ family, table }) => ({ table, node: nodeInput(family) })));
      for (const { table, measured, rules } of tables) await measured.sync(() => rules.keepTable(table, isResync));
      await health?.synced(wanted.healthChecks());
    },
  );

  const request = (): void => {
    health?.changed();
    loop.request();
  };

  const onChange = (kind: 'service' | 'endpoint') => {
    const changed = (): void => {
      metrics.changed(kind);
      request();
    };
    return { added: changed, updated: changed, deleted: changed };
  };

  return {
    async start() {
      await Promise.all([serviceInformer.whenSynced(), sliceInformer.whenSynced(), nodeInformer.whenSynced()]);
      unsubscribers.push(serviceInformer.subscribe(onChange('service')), sliceInformer.subscribe(onChange('endpoint')));
      const updated = (node: Node, old: Node): void => {
        if (!equalJson(ruleFacts(node), ruleFacts(old))) request();
      };
      unsubscribers.push(nodeInformer.subscribe({ added: request, updated, deleted: request }));
      request();
      await Promise.all([loop.whenDone(), routes?.start()]);
    },
    async stop() {
      for (const unsubscribe of unsubscribers.splice(0)) unsubscribe();
      await Promise.all([loop.stop(), routes?.stop()]);
      await health?.stop();
    },
  };
}

function nodeRulesInput(options: ProxyHostOptions, node: Node | undefined, family: IpFamily): NodeRulesInput {
  return {
    nodeName: options.nodeName,
    nodeAddresses: options.nodeAddresses,
    clusterCidr: rangesOfFamily(options.clusterCidr, family).join(),
    // A cluster with one range for Services has no Services of the other family.
    serviceCidr: options.servesServices === false ? undefined : rangeOfFamily(options.serviceCidr, family),
    podCidr: rangeOfFamily(options.podCidr ?? rangesOf(node) ?? '', family),
    zone: zoneOf(node),
    externalAddresses: node?.status?.addresses
      ?.filter(({ type }) => type === 'ExternalIP')
      .map(({ address }) => address),
    options: { ...options.rules, family: nftFamily(family) },
  };
}

function rangesOf(node: Node | undefined): string | undefined {
  return node?.spec?.podCIDRs?.join() ?? node?.spec?.podCIDR;
}

/** The fields that rules depend on. Most updates of a node are heartbeats. */
function ruleFacts(node: Node): unknown {
  return [rangesOf(node), zoneOf(node), (node.status?.addresses ?? []).map(({ address }) => address)];
}

export function zoneOf(node: Node | undefined): string | undefined {
  return node?.metadata.labels?.['topology.kubernetes.io/zone'];
}
