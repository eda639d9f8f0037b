import { splitRanges } from '@trireme/base';
import { podBridge } from '@trireme/ports';

export const cniConfigName = '10-trireme.conflist';

export const portmapPlugin = { type: 'portmap', capabilities: { portMappings: true }, snat: true } as const;

export interface CniConfigOptions {
  /** The name of the network. It must be unique for each node, because CNI uses it as the key for cached results. */
  readonly network: string;
  /** One range, or one of each IP family with a comma between them. */
  readonly podCidr: string;
  /** Where host-local stores allocated addresses. */
  readonly ipamDirectory: string;
  /** Inside the node's network namespace. Default cni0. */
  readonly bridge?: string | undefined;
  readonly mtu?: number | undefined;
}

/** The node's CNI configuration list: a bridge, addresses from the node's pod range, host ports. */
export function cniConfig(options: CniConfigOptions): string {
  const list = {
    cniVersion: '1.0.0',
    name: options.network,
    plugins: [
      {
        type: 'bridge',
        bridge: options.bridge ?? podBridge,
        isDefaultGateway: true,
        // A node that is added again may get another range.
        forceAddress: true,
        hairpinMode: true,
        // The service proxy masquerades traffic, and CNI must not add other rules.
        ipMasq: false,
        ...(options.mtu === undefined ? {} : { mtu: options.mtu }),
        ipam: {
          type: 'host-local',
          dataDir: options.ipamDirectory,
          // A pod gets one address of each list.
          ranges: splitRanges(options.podCidr).map((subnet) => [{ subnet }]),
        },
      },
      portmapPlugin,
    ],
  };
  return `${JSON.stringify(list, undefined, 2)}\n`;
}
