import { ipFamilyOf } from '@trireme/base';
import { podBridge, type Tunnel } from '@trireme/ports';
import { anyOf, type NftSet, nftFamily, type RuleSet } from '../rule-set.ts';

export const tunnelTable = 'trireme-tunnel';

/**
 * The table that lets only nodes send tunnel packets. The sender of such a packet chooses the inner source address, and so could
 * pass any network policy. `nodeAddresses`: those of all nodes in the tunnel's family.
 */
export function tunnelRules(tunnel: Tunnel, nodeAddresses: readonly string[], clusterCidr: string): RuleSet {
  const { device, port, id, peers } = tunnel;
  const family = nftFamily(ipFamilyOf(clusterCidr));
  const set = (name: string, addresses: readonly string[]): NftSet => ({
    name,
    type: family === 'ip' ? 'ipv4_addr' : 'ipv6_addr',
    elements: new Map(addresses.map((address) => [address, ''])),
  });
  // The network identifier begins 12 bytes after the UDP header's start. Tunnels of other programs have another one.
  const tunnelled = `udp dport ${port} @th,96,24 ${id}`;
  const onlyFrom = (senders: string): readonly string[] => [
    `${tunnelled} iifname { "${podBridge}", "${device}" } drop`,
    `${tunnelled} ${family} saddr != @${senders} drop`,
  ];
  const peerAddresses = peers.map(({ outerAddress }) => outerAddress);
  return {
    family,
    table: tunnelTable,
    sets: [set('nodes', nodeAddresses), set('peers', peerAddresses)],
    chains: [
      { name: 'input', hook: 'type filter hook input priority -115; policy accept', rules: onlyFrom('peers') },
      // Masquerading would give forwarded packets the address of this node, which its peers trust.
      { name: 'forward', hook: 'type filter hook forward priority -115; policy accept', rules: onlyFrom('nodes') },
      {
        name: 'postrouting',
        // Runs after the chain of Services, which must see its packets to clear their mark.
        hook: 'type nat hook postrouting priority 105; policy accept',
        // Replies return through the tunnel only to addresses in the range of pods.
        rules: [`oifname "${device}" ${family} saddr != ${anyOf(clusterCidr)} masquerade fully-random`],
      },
    ],
    udp: [],
  };
}
