import type { RouteMode } from '@trireme/service-proxy';
import { type Command, Option } from 'commander';
import { integerIn } from '../options/index.ts';

export interface NetworkOptions {
  /** Absent: auto. */
  readonly nodeRoutes?: RouteMode;
  readonly networkMtu?: number;
}

export function withNetwork(command: Command): Command {
  return command
    .addOption(
      new Option(
        '--node-routes <mode>',
        'how to reach the pods of other nodes (default: auto, directly within a network and by VXLAN between networks)',
      ).choices(['auto', 'direct', 'vxlan', 'off'] satisfies RouteMode[]),
    )
    .option(
      '--network-mtu <bytes>',
      "the largest packet that reaches all other nodes (default: the MTU of the node's link)",
      integerIn(1280, 65_535),
    );
}
