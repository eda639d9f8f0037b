import type { Logger, PacketFilter, Tunnels } from '@trireme/ports';
import type { GuardedTunnel } from '../between-nodes/node-routes.ts';
import { tunnelDevices } from '../between-nodes/tunnel.ts';
import { tunnelTable } from '../between-nodes/tunnel-rules.ts';
import { deleteNft } from '../render-nft.ts';
import type { Family } from '../rule-set.ts';
import { createRuleKeeper, type RuleKeeper } from './rule-keeper.ts';

export interface TunnelPorts {
  readonly devices: Tunnels;
  /** Lists the table `tunnelTable`. */
  readonly nft: PacketFilter;
}

export interface TunnelKeeper {
  /** Creates, changes or removes the tunnel. With `compare` it also repairs rules that other programs changed. */
  keep(wanted: GuardedTunnel | undefined, compare: boolean): Promise<void>;
  /** See `RuleKeeper`. */
  isInPlace(): Promise<boolean>;
}

/** Keeps the tunnel of one family. Its rules come before the device and go after it, so the tunnel is never open to all. */
export function createTunnelKeeper({ devices, nft }: TunnelPorts, logger: Logger, family: Family): TunnelKeeper {
  const conntrack = { forget: async () => undefined };
  let rules: RuleKeeper | undefined;
  // An earlier process may have left a tunnel.
  let mayExist = true;
  return {
    isInPlace: async () => (await rules?.isInPlace()) ?? true,
    async keep(wanted, compare) {
      if (wanted) {
        mayExist = true;
        rules ??= createRuleKeeper({ nft, conntrack, logger, refused: () => undefined });
        await rules.keep(wanted.rules, compare);
        await devices.replace(wanted.tunnel);
      } else if (mayExist) {
        rules = undefined;
        await devices.remove(tunnelDevices[family]);
        await nft.apply(deleteNft({ family, table: tunnelTable }));
        mayExist = false;
      }
    },
  };
}
