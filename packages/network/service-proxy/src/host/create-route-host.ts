import { createDeferred, equalJson, familiesOf, messageOf, rangesOfFamily } from '@trireme/base';
import type { InformerFactory } from '@trireme/client';
import type { Logger, NodeRoute, RouteTable, Time } from '@trireme/ports';
import { nodes } from '@trireme/schema/resources';
import type { Node } from '@trireme/schema/types/core/v1';
import { nodeLinkAnnotation } from '../between-nodes/node-link.ts';
import { nodeRoutes, nodeTunnel } from '../between-nodes/node-routes.ts';
import { nftFamily } from '../rule-set.ts';
import { areInPlace } from './rule-keeper.ts';
import { createSyncLoop } from './sync-loop.ts';
import { createTunnelKeeper, type TunnelPorts } from './tunnel-keeper.ts';
import { createWireGuardKeeper, type WireGuardSetup } from './wireguard-keeper.ts';

export interface RouteHostDeps {
  readonly informers: InformerFactory;
  readonly routes: RouteTable;
  /** Needed if nodes are in different networks. */
  readonly tunnels?: TunnelPorts | undefined;
  /** Needed to encrypt, and to clean up afterwards. */
  readonly wireGuard?: WireGuardSetup | undefined;
  readonly time: Time;
  readonly logger: Logger;
}

export interface RouteHostOptions {
  readonly nodeName: string;
  /** The ranges of all pods, with commas between them. */
  readonly clusterCidr: string;
  /** How often an idle host compares everything. It looks for lost routes and tables more often. */
  readonly resyncMs: number;
}

/** Keeps the routes and tunnels from this node to the pods of the others. */
export interface RouteHost {
  /** Resolves after the first attempt, so that a node without a route delays nothing else. Failures are retried. */
  start(): Promise<void>;
  /** Routes and tunnels stay. */
  stop(): Promise<void>;
}

/** If wireguard-go ends, its device and routes vanish. They return after this time. */
const wireGuardResyncMs = 15_000;

export function createRouteHost(deps: RouteHostDeps, options: RouteHostOptions): RouteHost {
  const { logger, tunnels, wireGuard } = deps;
  const { nodeName, clusterCidr } = options;
  const resyncMs = wireGuard?.encryptedCidr ? wireGuardResyncMs : options.resyncMs;
  const keepWireGuard = wireGuard && createWireGuardKeeper(wireGuard, logger, options);
  const informer = deps.informers.informer(nodes);
  const networks = familiesOf(clusterCidr).map((ipFamily) => {
    const family = nftFamily(ipFamily);
    const ranges = rangesOfFamily(clusterCidr, ipFamily).join();
    return { ranges, family, tunnel: tunnels && createTunnelKeeper(tunnels, logger, family) };
  });
  const attempted = createDeferred<void>();
  let wanted: readonly NodeRoute[] = [];
  let unsubscribe = (): void => undefined;

  const sync = async (isResync: boolean): Promise<void> => {
    const all = informer.lister.list();
    // A failed tunnel must not cut off the nodes that have direct routes.
    const errors: unknown[] = [];
    const collect = (error: unknown): void => void errors.push(error);
    await keepWireGuard?.(all, isResync).catch(collect);
    for (const { ranges, tunnel } of networks)
      await tunnel?.keep(nodeTunnel(all, nodeName, ranges), isResync).catch(collect);
    wanted = networks.flatMap(({ family }) => nodeRoutes({ nodes: all, self: nodeName, family }));
    await replaceRoutes(deps.routes, logger, wanted).catch(collect);
    attempted.resolve();
    if (errors.length > 0) throw errors[0];
  };
  // The kernel drops the routes of a link that goes down or is deleted, so they also stand for the tunnels' devices.
  const isIntact = async (): Promise<boolean> => {
    const there = wanted.length > 0 ? await deps.routes.list() : [];
    const present = new Map(there.map((route) => [route.cidr, route]));
    const hasRoutes = wanted.every((route) => isSameRoute(route, present.get(route.cidr)));
    return (await areInPlace(networks.map(({ tunnel }) => tunnel))) && hasRoutes;
  };
  const what = 'connect to the pods of other nodes';
  const loop = createSyncLoop(deps, { minPauseMs: 50, resyncMs, isIntact, what }, sync);

  return {
    async start() {
      await informer.whenSynced();
      const request = (): void => loop.request();
      const updated = (node: Node, old: Node): void => {
        if (!equalJson(routeFacts(node), routeFacts(old))) request();
      };
      unsubscribe = informer.subscribe({ added: request, updated, deleted: request });
      request();
      await Promise.race([attempted.promise, loop.whenDone()]);
    },
    async stop() {
      unsubscribe();
      await loop.stop();
    },
  };
}

/** The fields that routes depend on. Most updates of a node are heartbeats. */
function routeFacts({ metadata, spec, status }: Node): unknown {
  return [metadata.annotations?.[nodeLinkAnnotation], spec?.podCIDR, spec?.podCIDRs, status?.addresses];
}

function isSameRoute(route: NodeRoute, other: NodeRoute | undefined): boolean {
  return other?.via === route.via && other.device === route.device;
}

/** Makes the proxy's routes equal to `wanted`. Throws if some routes could not be made; the others are in place then. */
async function replaceRoutes(routes: RouteTable, logger: Logger, wanted: readonly NodeRoute[]): Promise<void> {
  const there = new Map((await routes.list()).map((route) => [route.cidr, route]));
  let failed = 0;
  for (const route of wanted) {
    const known = there.get(route.cidr);
    there.delete(route.cidr);
    if (isSameRoute(route, known)) continue;
    // A failed route to one node must not cut off the other nodes.
    await routes.replace(route).catch((error: unknown) => {
      failed++;
      const next = route.device ? '' : '. If it is in another network, start both agents with --node-routes auto';
      logger.log('warn', `could not add the route to a node${next}`, { ...route, error: messageOf(error) });
    });
  }
  for (const route of there.values()) await routes.remove(route);
  if (failed > 0) throw new Error(`${failed} of ${wanted.length} routes to other nodes could not be added`);
}
