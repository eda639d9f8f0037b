import { removeNode } from '@trireme/adapter-containerd';
import { applyNetworkPlan, undoNetworkPlan } from '@trireme/adapter-host-network';
import { parseAddress } from '@trireme/adapter-system';
import { untilAborted } from '@trireme/async';
import { messageOf } from '@trireme/base';
import { createSyncLoop } from '@trireme/service-proxy/host';
import { type ClusterSpec, clusterRanges, presentNodes } from './cluster-spec.ts';
import { removeFromEngine } from './containers/engine-objects.ts';
import { stopPods } from './down/stop-pods.ts';
import type { Home } from './home.ts';
import { dial, forward } from './link/sockets.ts';
import type { NodeDriver } from './node-driver.ts';
import { networkPlanOf, pathsOfNode, registryRouteOf, writeRegistryRoute } from './node-plan.ts';

const repeatMs = 30_000;

/** Nodes in network namespaces of this machine. */
export function createDirectDriver(home: Home, spec: ClusterSpec): NodeDriver {
  const plan = networkPlanOf(home, spec);
  const pathsOf = (name: string) => pathsOfNode(home, spec.name, name);
  const registry = registryRouteOf(spec);
  return {
    async start(progress) {
      await progress.stage('network of the nodes', () => applyNetworkPlan(plan.steps));
      for (const { name } of presentNodes(spec)) writeRegistryRoute(pathsOf(name), registry);
    },
    async keep(deps) {
      // A firewall removes the rules of the node network when it reloads.
      const what = 'keep the network of the nodes open';
      const options = { minPauseMs: repeatMs, resyncMs: repeatMs, what };
      const loop = createSyncLoop(deps, options, () => applyNetworkPlan(plan.upkeep));
      loop.request();
      deps.tasks.start(what, (signal) => untilAborted(signal).then(() => loop.stop()));
      if (registry) {
        const { host, port } = parseAddress(registry.address);
        // The registry asks for no password, and Linux accepts packets for this address from other machines too.
        await forward(host, port, () => dial('127.0.0.1', registry.port), clusterRanges(spec));
      }
      return undefined;
    },
    stopPods: (time, nodes, options) => stopPods(time, home, { ...spec, nodes }, options),
    removeNode: (name) => removeNode(pathsOf(name)),
    async remove(purge) {
      const failures: string[] = [];
      const attempt = (work: Promise<void>): Promise<void> =>
        work.catch((error: unknown) => void failures.push(...messagesOf(error)));
      for (const { name } of spec.nodes) await attempt(removeNode(pathsOf(name)));
      await attempt(undoNetworkPlan(plan.undo));
      return [...failures, ...(await removeFromEngine(spec, purge))];
    },
  };
}

function messagesOf(error: unknown): readonly string[] {
  return error instanceof AggregateError ? error.errors.flatMap(messagesOf) : [messageOf(error)];
}
