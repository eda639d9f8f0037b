import { familiesOf } from '@trireme/base';
import type { Logger, PacketFilter, WireGuard } from '@trireme/ports';
import type { Node } from '@trireme/schema/types/core/v1';
import { nodeLinkOf } from '../between-nodes/node-link.ts';
import { wireGuard, wireGuardLink, wireGuardRules } from '../between-nodes/wireguard.ts';
import { deleteNft } from '../render-nft.ts';
import { nftFamily } from '../rule-set.ts';
import { createRuleKeeper } from './rule-keeper.ts';

export interface WireGuardSetup {
  readonly devices: WireGuard;
  /** Lists the table `wireGuard.table`. */
  readonly nft: PacketFilter;
  /** The ranges of this node's pods if the node encrypts. The Node object does not decide that: others can change it. */
  readonly encryptedCidr: string | undefined;
}

/** Makes device and peers match the nodes. With `compare` it also repairs rules that other programs changed. */
type KeepWireGuard = (nodes: readonly Node[], compare: boolean) => Promise<void>;

export function createWireGuardKeeper(
  { devices, nft, encryptedCidr }: WireGuardSetup,
  logger: Logger,
  { nodeName, clusterCidr }: { readonly nodeName: string; readonly clusterCidr: string },
): KeepWireGuard {
  if (encryptedCidr === undefined) {
    // An earlier process may have encrypted.
    const unchecked = new Set(familiesOf(clusterCidr).map(nftFamily));
    return async () => {
      for (const family of unchecked) {
        if (await nft.list(family)) {
          await devices.remove(wireGuard.device);
          await nft.apply(deleteNft({ family, table: wireGuard.table }));
        }
        unchecked.delete(family);
      }
    };
  }
  const deps = { nft, conntrack: { forget: async () => undefined }, logger, refused: () => undefined };
  const tables = wireGuardRules(clusterCidr, encryptedCidr).map((rules) => ({ rules, keeper: createRuleKeeper(deps) }));
  let reported = '';
  return async (nodes, compare) => {
    for (const { rules, keeper } of tables) await keeper.keep(rules, compare);
    const link = wireGuardLink(nodes, nodeName, clusterCidr);
    if (link) await devices.replace(link);
    const isPlain = (node: Node) =>
      node.metadata.name !== nodeName && (nodeLinkOf(node)?.routes ?? 'wireguard') !== 'wireguard';
    const names = nodes
      .filter(isPlain)
      .map(({ metadata }) => metadata.name)
      .sort()
      .join();
    if (names && names !== reported) {
      logger.log('warn', 'pods cannot reach those of nodes without --node-routes wireguard', { nodes: names });
    }
    reported = names;
  };
}
