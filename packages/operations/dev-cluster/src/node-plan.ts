import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type NodePaths, nodePaths } from '@trireme/adapter-containerd';
import { type NodeNetworkPlan, nodeNetworkPlan } from '@trireme/adapter-host-network';
import { pathsIn } from '@trireme/adapter-system';
import { invariant } from '@trireme/base';
import type { ClusterSpec } from './cluster-spec.ts';
import { addressOf } from './containers/container-plan.ts';
import { registryPortInside } from './containers/recipes.ts';
import type { Home } from './home.ts';
import type { RegistryRoute } from './link/node-order.ts';

export function pathsOfNode(home: Home, clusterName: string, nodeName: string): NodePaths {
  return nodePaths({ cluster: clusterName, node: nodeName, home: home.directory });
}

/** The network of the cluster's nodes on this machine. It follows from the spec alone, so `down` can undo what `up` did. */
export function networkPlanOf(home: Home, spec: ClusterSpec): NodeNetworkPlan {
  invariant(spec.nodeCidr, 'a cluster with real nodes has a node range');
  return nodeNetworkPlan({
    cluster: spec.name,
    nodes: spec.nodes.map((node) => ({ name: node.name, netns: pathsOfNode(home, spec.name, node.name).netns })),
    nodeCidr: spec.nodeCidr,
    podCidr: spec.podCidr,
    serviceCidr: spec.serviceCidr,
    uplink: spec.egress !== 'off',
    hasPlugin: spec.podNetwork === 'off',
  });
}

/** Undefined without a registry. For direct nodes, the keeper relays the port after that of their DNS. */
export function registryRouteOf(spec: ClusterSpec): RegistryRoute | undefined {
  const { registry, registryPort: port, driver, controlPlaneHost, pullProxyPort = 0 } = spec;
  if (!registry || !port) return undefined;
  const address = driver
    ? `${addressOf(spec, 'registry')}:${registryPortInside}`
    : `${controlPlaneHost}:${pullProxyPort + 2}`;
  return { port, address };
}

/** Replaces the route of an earlier start. It is a file of the node, so `registries set` cannot remove it. */
export function writeRegistryRoute({ registryConfig }: NodePaths, route: RegistryRoute | undefined): void {
  const mark = 'registry-of-up';
  for (const each of pathsIn(registryConfig)) if (existsSync(join(each, mark))) rmSync(each, { recursive: true });
  if (!route) return;
  const [directory, url] = [join(registryConfig, `localhost:${route.port}`), `"http://${route.address}"`];
  mkdirSync(directory, { recursive: true, mode: 0o711 });
  writeFileSync(join(directory, mark), '', { mode: 0o600 });
  writeFileSync(join(directory, 'hosts.toml'), `server = ${url}\n\n[host.${url}]\n`, { mode: 0o600 });
}
