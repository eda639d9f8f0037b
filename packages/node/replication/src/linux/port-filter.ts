import { createNftables } from '@trireme/adapter-host-network';
import { KeyedMutex } from '@trireme/async';
import { ipFamilyOf } from '@trireme/base';
import { type Logger, podBridge } from '@trireme/ports';
import { deleteNft, nftFamily, type RuleSet, renderNft } from '@trireme/service-proxy';
import type { Link } from '../copy-facts.ts';

export const replicationTable = 'trireme-replication';

export type PortLink = Pick<Link, 'peerAddress'> & { readonly port: number };

/** Only the peer of a volume reaches its port at `address`, and no pod of this node passes for the node. */
function portRules(address: string, links: readonly PortLink[]): RuleSet {
  const family = nftFamily(ipFamilyOf(address));
  const own = links.filter(({ peerAddress }) => ipFamilyOf(peerAddress) === ipFamilyOf(address));
  const elements = (keyOf: (link: PortLink) => string) => new Map(own.map((link) => [keyOf(link), '']));
  const addressType = family === 'ip' ? 'ipv4_addr' : 'ipv6_addr';
  const toPort = `${family} daddr ${address} tcp dport @ports`;
  return {
    family,
    table: replicationTable,
    sets: [
      {
        name: 'peers',
        type: `${addressType} . inet_service`,
        elements: elements(({ peerAddress, port }) => `${peerAddress} . ${port}`),
      },
      { name: 'ports', type: 'inet_service', elements: elements(({ port }) => String(port)) },
    ],
    chains: [
      {
        name: 'incoming',
        hook: 'type filter hook input priority -10; policy accept',
        rules: [`${toPort} iifname "${podBridge}" drop`, `${toPort} ${family} saddr . tcp dport != @peers drop`],
      },
      {
        name: 'forwarded',
        // Masquerading would give these packets the address of this node.
        hook: 'type filter hook forward priority -10; policy accept',
        rules: [`${family} daddr . tcp dport @peers drop`],
      },
    ],
    udp: [],
  };
}

/** Returns a function that replaces the node's table. A node that has no links runs no program. */
export function createPortFilter(logger: Logger, address: string): (links: () => readonly PortLink[]) => Promise<void> {
  const [nft, mutex] = [createNftables({ logger }), new KeyedMutex()];
  let hasTable = false;
  return (links) =>
    mutex.run('', async () => {
      const now = links();
      const rules = portRules(address, now);
      if (now.length > 0 || hasTable) await nft.apply(now.length > 0 ? renderNft(rules) : deleteNft(rules));
      hasTable = now.length > 0;
    });
}
