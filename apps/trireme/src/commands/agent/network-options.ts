import type { RouteMode } from '@trireme/service-proxy';
import { type Command, Option } from 'commander';
import { httpAccessLogOption } from '../options/http-access-log.ts';
import { httpThreadsOption } from '../options/http-threads.ts';
import { integerIn, ipAddresses } from '../options/index.ts';

export function withNetwork(command: Command): Command {
  return command
    .addOption(
      new Option(
        '--node-external-ip <address>',
        'the address at which clients outside reach the node, or one of each IP family; Services get it (default: none)',
      )
        .argParser(ipAddresses)
        .conflicts(['cloudProvider', 'providerId']),
    )
    .addOption(
      new Option(
        '--node-routes <mode>',
        'how to reach the pods of other nodes (default: auto, directly within a network and by VXLAN between networks); wireguard encrypts',
      ).choices(['auto', 'direct', 'vxlan', 'wireguard', 'off'] satisfies RouteMode[]),
    )
    .option(
      '--network-mtu <bytes>',
      "the largest packet that reaches all other nodes (default: the MTU of the node's link)",
      integerIn(1280, 65_535),
    )
    .addOption(httpAccessLogOption())
    .addOption(httpThreadsOption());
}
