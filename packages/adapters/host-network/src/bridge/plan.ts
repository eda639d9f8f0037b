import { shortTag } from '@trireme/adapter-containerd';
import {
  cidrAddressAt,
  cidrSubnetAt,
  formatCidr,
  type IpFamily,
  ipFamilyOf,
  parseCidr,
  rangeOfFamily,
  splitRanges,
} from '@trireme/base';
import { familyKeywords } from '../firewall/cluster-rules.ts';
import { forwardingSteps, routerSteps } from './forwarding.ts';
import { machineFilter } from './machine-filter.ts';
import type { NetworkStep } from './network-step.ts';

/** Each address and range is one, or one of each IP family with a comma between them. */
export interface NodeNetworkOptions {
  readonly cluster: string;
  /** The address of a node, and its default pod range, depend on its position. */
  readonly nodes: readonly { readonly name: string; readonly netns: string; readonly podCidr?: string | undefined }[];
  readonly nodeCidr: string;
  readonly podCidr: string;
  readonly serviceCidr: string;
  /** Nodes and pods can reach other networks through the host, with masquerading. Default false. */
  readonly uplink?: boolean | undefined;
  /** A network plugin makes the routes between the pods of nodes. Default false. */
  readonly hasPlugin?: boolean | undefined;
}

export interface PlannedNode {
  readonly name: string;
  readonly netns: string;
  readonly address: string;
  readonly podCidr: string;
  /** The host's end of the node's veth pair. */
  readonly hostLink: string;
}

export interface NodeNetworkPlan {
  readonly bridge: string;
  /** The address of the host on the node network. Nodes use it to reach members that run on the host. */
  readonly hostAddress: string;
  readonly nodes: readonly PlannedNode[];
  readonly steps: readonly NetworkStep[];
  /** The steps that a reload of the host's firewall undoes. Repeat them periodically. */
  readonly upkeep: readonly NetworkStep[];
  /** Removes everything, also after an incomplete setup. */
  readonly undo: readonly NetworkStep[];
}

/** The part of the network that has addresses of one family. */
interface FamilyNetwork {
  readonly family: IpFamily;
  readonly nodeCidr: string;
  readonly podCidr: string | undefined;
  readonly serviceCidr: string | undefined;
  readonly uplink: boolean;
}

const exists = 'File exists';
/** The lowest priority, so that any other route for the same range wins. */
const lastMetric = '4294967000';

const podPrefixes = { IPv4: 24, IPv6: 64 } as const;

/** Plans the network of a cluster on one host. `applyNetworkPlan` performs the steps. */
export function nodeNetworkPlan(options: NodeNetworkOptions): NodeNetworkPlan {
  const { cluster, nodeCidr, podCidr, serviceCidr, uplink = false } = options;
  const tag = shortTag(cluster);
  const bridge = `tr-${tag}`;
  const networks = splitRanges(nodeCidr).map((range): FamilyNetwork => {
    const family = ipFamilyOf(range);
    const [pods, services] = [podCidr, serviceCidr].map((ranges) => rangeOfFamily(ranges, family));
    return { family, nodeCidr: range, podCidr: pods, serviceCidr: services, uplink };
  });
  const nodes = options.nodes.map(
    ({ name, netns, podCidr: given }, index): PlannedNode => ({
      name,
      netns,
      address: networks.map((network) => addressIn(network, 2 + index)).join(),
      podCidr:
        given ??
        splitRanges(podCidr)
          .map((range) => podRangeAt(range, index))
          .join(),
      hostLink: `tv${shortTag(`${cluster}/${name}`, 10)}`,
    }),
  );
  const upkeep = networks.flatMap((network) => filterSteps(network, bridge, tag));
  return {
    bridge,
    hostAddress: networks.map(hostAddressOf).join(),
    nodes,
    steps: [
      ...networks.flatMap(unreachableRouteSteps),
      ...upkeep,
      ...bridgeSteps(bridge, tag),
      ...networks.flatMap((network) => hostAddressSteps(network, bridge)),
      { do: 'ip', args: ['link', 'set', bridge, 'up'] },
      ...nodes.flatMap((node) => [
        ...linkSteps(node, bridge),
        ...networks.flatMap((network) => nodeSteps(network, node, nodes, options.hasPlugin)),
      ]),
      ...networks.flatMap((network) =>
        nodes.flatMap((node) => podRoute(network, node, bridge)).map((args) => ip(network, ...args)),
      ),
    ],
    upkeep,
    undo: undoSteps(networks, nodes, bridge, tag),
  };
}

function addressIn({ nodeCidr }: Pick<FamilyNetwork, 'nodeCidr'>, index: number): string {
  return cidrAddressAt(parseCidr(nodeCidr), index);
}

function hostAddressOf(network: FamilyNetwork): string {
  return addressIn(network, 1);
}

function podRangeAt(range: string, index: number): string {
  return formatCidr(cidrSubnetAt(parseCidr(range), podPrefixes[ipFamilyOf(range)], index));
}

function ofFamily(addresses: string, { family }: FamilyNetwork): string | undefined {
  return rangeOfFamily(addresses, family);
}

/** IPv4 is the default of the program `ip`. */
function ipArgs({ family }: FamilyNetwork, args: readonly string[]): readonly string[] {
  return family === 'IPv6' ? ['-6', ...args] : args;
}

function ip(network: FamilyNetwork, ...args: readonly string[]): NetworkStep {
  return { do: 'ip', args: ipArgs(network, args) };
}

function rangesOf({ podCidr, serviceCidr, nodeCidr }: FamilyNetwork): readonly string[] {
  return [podCidr, serviceCidr, nodeCidr].filter((range) => range !== undefined);
}

/** Makes the ranges of the cluster unreachable, so that packets for them never take the host's default route. */
function unreachableRouteSteps(network: FamilyNetwork): readonly NetworkStep[] {
  return rangesOf(network).map((range) => ip(network, 'route', 'replace', 'unreachable', range, 'metric', lastMetric));
}

function bridgeSteps(bridge: string, tag: string): readonly NetworkStep[] {
  // The default hardware address of a bridge changes with its ports, which would invalidate the ARP entries of nodes.
  const mac = `02:${(tag.match(/../g) ?? []).join(':')}:01`;
  return [{ do: 'ip', args: ['link', 'add', bridge, 'address', mac, 'type', 'bridge'], tolerates: exists }];
}

function hostAddressSteps(network: FamilyNetwork, bridge: string): readonly NetworkStep[] {
  return [
    ...enableSteps(network, bridge),
    ip(network, 'address', 'replace', ...addressArgs(network, hostAddressOf(network)), 'dev', bridge),
  ];
}

/** Some machines disable IPv6 on new links. */
function enableSteps({ family }: FamilyNetwork, link: string, netns?: string): readonly NetworkStep[] {
  const where = netns === undefined ? {} : { netns };
  return family === 'IPv4' ? [] : [{ do: 'sysctl', ...where, key: `net/ipv6/conf/${link}/disable_ipv6`, value: '0' }];
}

/** The addresses are unique, and a route cannot use an address while the kernel looks for duplicates. */
function addressArgs({ family, nodeCidr }: FamilyNetwork, address: string): readonly string[] {
  return [`${address}/${parseCidr(nodeCidr).prefix}`, ...(family === 'IPv6' ? ['nodad'] : [])];
}

/** The arguments of `ip` for the route to the pods of a node, unless it has none of this family. */
function podRoute(network: FamilyNetwork, { podCidr, address }: PlannedNode, device: string): readonly string[][] {
  const [range, via] = [podCidr, address].map((text) => ofFamily(text, network));
  return range && via ? [['route', 'replace', range, 'via', via, 'dev', device]] : [];
}

function linkSteps({ netns, hostLink }: PlannedNode, bridge: string): readonly NetworkStep[] {
  const veth = ['link', 'add', hostLink, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', netns];
  return [
    { do: 'netns-add', netns },
    { do: 'ip', args: veth, tolerates: exists },
    { do: 'ip', args: ['link', 'set', hostLink, 'master', bridge, 'up'] },
    { do: 'ip', netns, args: ['link', 'set', 'lo', 'up'] },
    { do: 'ip', netns, args: ['link', 'set', 'eth0', 'up'] },
  ];
}

function nodeSteps(
  network: FamilyNetwork,
  node: PlannedNode,
  all: readonly PlannedNode[],
  hasPlugin = false,
): readonly NetworkStep[] {
  const { netns } = node;
  const { family, podCidr, serviceCidr, uplink } = network;
  const address = ofFamily(node.address, network) ?? '';
  const inside = (...args: readonly string[]): NetworkStep => ({ do: 'ip', netns, args: ipArgs(network, args) });
  const sysctl = (key: string, value: string): NetworkStep => ({ do: 'sysctl', netns, key, value });
  return [
    ...enableSteps(network, 'eth0', netns),
    inside('address', 'replace', ...addressArgs(network, address), 'dev', 'eth0'),
    ...forwardingSteps([family], netns),
    ...(family === 'IPv4'
      ? [sysctl('net/ipv4/conf/all/rp_filter', '0'), sysctl('net/ipv4/conf/default/rp_filter', '0')]
      : []),
    ...(podCidr ? [inside('route', 'replace', 'unreachable', podCidr, 'metric', lastMetric)] : []),
    // Connections from the node to a Service need a route before the proxy translates them. Without a translation they end at
    // the bridge, where no host has these addresses.
    ...(serviceCidr ? [inside('route', 'replace', serviceCidr, 'dev', 'eth0', 'src', address)] : []),
    ...all
      .filter(({ name }) => name !== node.name && !hasPlugin)
      .flatMap((other) => podRoute(network, other, 'eth0').map((args) => inside(...args))),
    ...(uplink ? [inside('route', 'replace', 'default', 'via', hostAddressOf(network), 'dev', 'eth0')] : []),
    // Plugins find the node's link by its default route. Without a gateway, its packets also end at the bridge.
    ...(hasPlugin && !uplink ? [inside('route', 'replace', 'default', 'dev', 'eth0')] : []),
  ];
}

function filterSteps(network: FamilyNetwork, bridge: string, tag: string): readonly NetworkStep[] {
  const { family, nodeCidr, podCidr, uplink } = network;
  const sources = [nodeCidr, ...(podCidr ? [podCidr] : [])];
  return [
    { do: 'nft', script: machineFilter({ family, table: tableOf(tag), bridge, sources, uplink }) },
    { do: 'accept-traffic', name: tag, ranges: sources, link: bridge },
    ...(uplink ? routerSteps(family) : []),
  ];
}

function tableOf(tag: string): string {
  return `trireme_${tag}`;
}

function undoSteps(
  networks: readonly FamilyNetwork[],
  nodes: readonly PlannedNode[],
  bridge: string,
  tag: string,
): readonly NetworkStep[] {
  return [
    ...nodes.flatMap(({ netns, hostLink }): readonly NetworkStep[] => [
      { do: 'netns-delete', netns },
      { do: 'ip', args: ['link', 'delete', hostLink], tolerates: 'Cannot find device' },
    ]),
    ...networks.flatMap(({ family }): readonly NetworkStep[] => {
      const table = [familyKeywords[family], tableOf(tag)];
      return [
        { do: 'forget-traffic', name: tag, family },
        {
          do: 'nft',
          script: `delete table ${table.join(' ')}\n`,
          tolerates: 'No such file',
          shows: ['list', 'table', ...table],
        },
      ];
    }),
    { do: 'ip', args: ['link', 'delete', bridge], tolerates: 'Cannot find device' },
    // The last steps, because these routes were created first.
    ...networks.flatMap((network) =>
      rangesOf(network).map(
        (range): NetworkStep => ({
          do: 'ip',
          args: ipArgs(network, ['route', 'delete', 'unreachable', range, 'metric', lastMetric]),
          tolerates: 'No such process',
          shows: ipArgs(network, ['route', 'show', 'type', 'unreachable', 'exact', range]),
        }),
      ),
    ),
  ];
}
