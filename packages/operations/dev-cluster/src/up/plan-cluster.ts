import { existsSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { chooseRanges, hostRouteDestinations } from '@trireme/adapter-host-network';
import { checkRanges, dnsOrdinal, serviceAddress } from '@trireme/adapter-system';
import { CodedError, ipFamilyOf, rangeOfFamily, splitRanges } from '@trireme/base';
import { defaults, presetsOf } from '@trireme/settings';
import { type ClusterPorts, type ClusterSpec, clusterRanges } from '../cluster-spec.ts';
import { addressOf } from '../containers/container-plan.ts';
import type { Engine } from '../containers/engine.ts';
import { engineRanges } from '../containers/engine-objects.ts';
import { clusterNames, homeOf, readSpec } from '../home.ts';
import { networkPlanOf, pathsOfNode } from '../node-plan.ts';
import type { NodeChoice } from './choose-runtime.ts';
import type { UpOptions } from './up-options.ts';

/** Chooses all settings of a new cluster, without changing the machine. */
export async function planCluster(
  options: UpOptions,
  { runtime, driver, found }: NodeChoice,
  ports: ClusterPorts,
): Promise<ClusterSpec> {
  const nodeNames = Array.from({ length: options.nodes ?? defaults.nodes }, (_, index) => `node-${index + 1}`);
  const common = {
    formatVersion: 1,
    name: options.name,
    runtime,
    ...(driver && { driver }),
    port: ports.port,
    members: ports.members,
    clusterDomain: 'cluster.local',
  } as const;
  if (runtime === 'simulated') {
    const { podCidr, serviceCidr } = { ...presetsOf('server'), ...options };
    checkRanges(podCidr, serviceCidr);
    return {
      ...common,
      controlPlaneHost: '127.0.0.1',
      podCidr,
      serviceCidr,
      dnsAddress: serviceAddress(serviceCidr, dnsOrdinal),
      nodes: nodeNames.map((name) => ({ name, address: '127.0.0.1', kubeletPort: 0 })),
    };
  }
  const families = splitRanges(options.podCidr ?? '').some((range) => ipFamilyOf(range) === 'IPv6')
    ? (['IPv4', 'IPv6'] as const)
    : undefined;
  if (families && driver)
    throw new CodedError('no-ipv6', `use ${options.podCidr}: nodes in ${driver} have no IPv6. Give IPv4 ranges only`);
  if (families && !existsSync('/proc/net/if_inet6'))
    throw new CodedError(
      'no-ipv6',
      `use ${options.podCidr}: the kernel of this machine has no IPv6. Give IPv4 ranges only`,
    );
  const used = await (found ? rangesAround(found.engine) : hostRouteDestinations(families));
  const taken = [...used, ...rangesOfOtherClusters()];
  const ranges = chooseRanges(taken, options);
  checkRanges(ranges.podCidr, ranges.serviceCidr);
  const home = homeOf(options.name);
  const unplaced: ClusterSpec = {
    ...common,
    ...ports,
    ...ranges,
    controlPlaneHost: '',
    dnsAddress: serviceAddress(ranges.serviceCidr, dnsOrdinal),
    nodes: nodeNames.map((name) => ({
      name,
      address: '',
      ...(!driver && { namespace: pathsOfNode(home, options.name, name).netns }),
      kubeletPort: 10250,
    })),
  };
  const plan = networkPlanOf(home, unplaced);
  const primary = ipFamilyOf(ranges.serviceCidr.split(',')[0] ?? '');
  return {
    ...unplaced,
    controlPlaneHost: driver ? addressOf(ranges, 'servers') : (rangeOfFamily(plan.hostAddress, 'IPv4') ?? ''),
    ...(primary === 'IPv6' && { advertisedHost: rangeOfFamily(plan.hostAddress, 'IPv6') ?? '' }),
    nodes: unplaced.nodes.map((node, index) => ({
      ...node,
      address: likeRanges(plan.nodes[index]?.address ?? '', ranges.podCidr),
      podCidr: plan.nodes[index]?.podCidr ?? '',
    })),
  };
}

/** The networks of the engine and of this machine. Without the program `ip`, as on macOS, only those of its interfaces are known. */
async function rangesAround(engine: Engine): Promise<readonly string[]> {
  const ofInterfaces = () =>
    Object.values(networkInterfaces()).flatMap((all = []) => all.flatMap(({ cidr }) => cidr ?? []));
  return [...(await engineRanges(engine)), ...(await hostRouteDestinations().catch(ofInterfaces))];
}

/** The addresses of the families that the ranges have, in their order. */
function likeRanges(addresses: string, ranges: string): string {
  return splitRanges(ranges)
    .map((range) => rangeOfFamily(addresses, ipFamilyOf(range)))
    .join();
}

/**
 * The address ranges of all other clusters with real nodes, also of stopped ones: they have no routes now, but need the same
 * ranges when they start again.
 */
function rangesOfOtherClusters(): readonly string[] {
  return clusterNames().flatMap((name) => {
    const spec = readSpec(name);
    return spec?.nodeCidr ? clusterRanges(spec) : [];
  });
}
