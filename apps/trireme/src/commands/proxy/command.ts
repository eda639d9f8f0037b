import type { ProxyOptions } from '@trireme/agent';
import { dnsUpstreamVariable } from '@trireme/membership';
import { type Command, Option } from 'commander';
import { withSettingsOf } from '../config/setting-option.ts';

/** Internal: `agent` keeps this process running beside the kubelet. */
export function registerProxy(program: Command): void {
  withSettingsOf('proxy', program.command('proxy', { hidden: true }))
    .description('run the service proxy, the routes and the DNS of a node')
    .requiredOption('--directory <path>', "the node's directory")
    .requiredOption('--node-ip <addresses>', 'the addresses of the node', (text) => text.split(','))
    .requiredOption('--pod-cidr <cidr>', "the range of the node's pods")
    .option('--wireguard', 'encrypt the traffic of pods between nodes')
    .addOption(
      new Option('--node-ports-on <which>', 'the addresses of this machine that serve node ports')
        .choices(['primary', 'all'])
        .default('primary')
        .env('TRIREME_NODE_PORTS_ON'),
    )
    .addOption(
      new Option('--dns-upstream <host:port>', "a DNS server to ask before the machine's own").env(dnsUpstreamVariable),
    )
    .action(async (options: ProxyOptions) => {
      const { runProxy } = await import('@trireme/agent/proxy');
      await runProxy(options);
    });
}
