import { anyOf, type Family, isOfFamily, type NftChain } from './rule-set.ts';

export interface BaseContext {
  readonly family: Family;
  readonly nodeAddresses: readonly string[];
  readonly podCidr?: string | undefined;
  readonly clusterCidr: string;
  readonly serviceCidr?: string | undefined;
  /** A network plugin masquerades the traffic of pods, and may give them any address of `clusterCidr`. */
  readonly hasPlugin?: boolean | undefined;
  readonly nodePortsOn: 'every-address' | 'node-addresses';
  /** The only addresses outside the cluster's ranges that pods may connect to. Absent: no restriction. */
  readonly clusterAddresses?: Iterable<string> | undefined;
}

// This bit of a packet's mark requests masquerading. kube-proxy uses the same bit, so firewalls may rely on it.
const masqueradeMark = '0x4000';

/** The chains that do not depend on Services. */
export function baseChains(context: BaseContext): readonly NftChain[] {
  return [...hookChains(), ...egressChains(context), ...lookupChains(context), ...masqueradeChains(context)];
}

/**
 * The chains that are attached to the kernel's hooks. Priorities set the order: `firewall-check` runs before destination NAT
 * and sees the address of the Service. The endpoint checks run after it, and see that address only if NAT found no endpoint.
 */
function hookChains(): readonly NftChain[] {
  const hook = (type: 'filter' | 'nat', at: string, priority: string): string =>
    `type ${type} hook ${at} priority ${priority}; policy accept`;
  return [
    { name: 'nat-prerouting', hook: hook('nat', 'prerouting', 'dstnat'), rules: ['jump services'] },
    { name: 'nat-output', hook: hook('nat', 'output', '-100'), rules: ['jump services'] },
    { name: 'nat-postrouting', hook: hook('nat', 'postrouting', 'srcnat'), rules: ['jump masquerading'] },
    {
      name: 'filter-prerouting',
      hook: hook('filter', 'prerouting', '-110'),
      rules: ['ct state new jump firewall-check'],
    },
    {
      name: 'filter-input',
      hook: hook('filter', 'input', '-110'),
      rules: ['ct state new jump nodeport-endpoints-check', 'ct state new jump service-endpoints-check'],
    },
    {
      name: 'filter-forward',
      hook: hook('filter', 'forward', '-110'),
      rules: [
        'ct state new jump service-endpoints-check',
        'ct state new jump cluster-ips-check',
        'jump egress',
        // The path to another network may have a smaller MTU than pods, and some networks drop ICMP "packet too big" messages.
        'tcp flags syn tcp option maxseg size set rt mtu',
      ],
    },
    {
      name: 'filter-output',
      hook: hook('filter', 'output', '-110'),
      rules: ['ct state new jump firewall-check'],
    },
    {
      name: 'filter-output-post-dnat',
      hook: hook('filter', 'output', '-90'),
      rules: ['ct state new jump service-endpoints-check', 'ct state new jump cluster-ips-check'],
    },
  ];
}

/**
 * Ranges whose packets never leave the link. They must pass, because the kernel also filters packets between pods on
 * one bridge, and neighbour discovery uses multicast.
 */
const linkRanges: Readonly<Record<Family, readonly string[]>> = { ip: [], ip6: ['fe80::/10', 'ff00::/8'] };

/**
 * Rejects new connections of pods to addresses outside the cluster. Replies pass, since clients outside may use node ports.
 * Packets without a tracked connection are rejected too, because they would leave without masquerading.
 */
function egressChains({
  family,
  podCidr,
  clusterCidr,
  serviceCidr,
  clusterAddresses,
  hasPlugin,
}: BaseContext): readonly NftChain[] {
  if (clusterAddresses === undefined || podCidr === undefined) return [{ name: 'egress', rules: [] }];
  const addresses = [...new Set(clusterAddresses)].filter((each) => isOfFamily(each, family)).sort();
  const ranges = [
    podCidr,
    anyOf(clusterCidr),
    ...(serviceCidr === undefined ? [] : [serviceCidr]),
    ...linkRanges[family],
  ];
  const others = ranges.map((range) => `${family} daddr != ${range}`);
  const toOthers = [...others, ...(addresses.length > 0 ? [`${family} daddr != { ${addresses.join(', ')} }`] : [])];
  const opening = `ct state invalid,new,untracked ${family} saddr ${hasPlugin ? anyOf(clusterCidr) : podCidr}`;
  return [{ name: 'egress', rules: [`${opening} ${toOthers.join(' ')} goto reject-chain`] }];
}

function lookupChains({ family, nodeAddresses, serviceCidr, nodePortsOn }: BaseContext): readonly NftChain[] {
  const byService = `${family} daddr . meta l4proto . th dport vmap`;
  const loopback = family === 'ip' ? '127.0.0.0/8' : '::1';
  const onFamily = nodeAddresses.filter((address) => isOfFamily(address, family));
  const toNode =
    nodePortsOn === 'every-address'
      ? `fib daddr type local ${family} daddr != ${loopback}`
      : `${family} daddr { ${[...onFamily].sort().join(', ')} }`;
  const byNodePort = (map: string): readonly string[] =>
    nodePortsOn === 'node-addresses' && onFamily.length === 0 ? [] : [`${toNode} meta l4proto . th dport vmap @${map}`];
  const toServices = serviceCidr === undefined ? [] : [`${family} daddr ${serviceCidr}`];
  return [
    { name: 'services', rules: [`${byService} @service-ips`, ...byNodePort('service-nodeports')] },
    { name: 'firewall-check', rules: [`${byService} @firewall-ips`] },
    { name: 'service-endpoints-check', rules: [`${byService} @no-endpoint-services`] },
    { name: 'nodeport-endpoints-check', rules: byNodePort('no-endpoint-nodeports') },
    // Packets that still have a destination in the Service range belong to no Service.
    { name: 'cluster-ips-check', rules: toServices.map((match) => `${match} goto reject-chain`) },
    { name: 'reject-chain', rules: ['meta l4proto tcp reject with tcp reset', 'reject'] },
  ];
}

function masqueradeChains({ family, podCidr, clusterCidr, hasPlugin }: BaseContext): readonly NftChain[] {
  const multicast = family === 'ip' ? '224.0.0.0/4' : 'ff00::/8';
  const own = podCidr === undefined || podCidr === clusterCidr ? '' : `${family} daddr != ${podCidr} `;
  const leaving = `${family} daddr != ${anyOf(clusterCidr)} ${own}${family} daddr != ${multicast}`;
  return [
    { name: 'mark-for-masquerade', rules: [`meta mark set meta mark or ${masqueradeMark}`] },
    {
      name: 'masquerading',
      rules: [
        // Clears the mark, since the packet passes this chain again if it is sent through a tunnel.
        `meta mark and ${masqueradeMark} == ${masqueradeMark} meta mark set meta mark xor ${masqueradeMark} masquerade fully-random`,
        // A pod that reaches itself through a shared chain would drop packets with its own source address.
        `ct status dnat ${family} saddr . ${family} daddr @hairpins masquerade fully-random`,
        ...(podCidr === undefined || hasPlugin
          ? []
          : [`${family} saddr ${podCidr} ${leaving} masquerade fully-random`]),
      ],
    },
  ];
}
