import type { OptionsOf } from '@trireme/settings';

export interface ProxyOptions extends OptionsOf<'proxy'> {
  readonly directory: string;
  /** One address, or one of each IP family. The kubelet listens on the first. */
  readonly nodeIp: readonly string[];
  /** The ranges of the node's pods: one, or one of each family with a comma between them. */
  readonly podCidr: string;
  /** The traffic of pods leaves the node only through WireGuard. */
  readonly wireguard?: boolean;
  /** The addresses of the node that serve node ports. */
  readonly nodePortsOn: 'primary' | 'all';
  /** 'host:port' of a DNS server that is asked before the machine's own. */
  readonly dnsUpstream?: string;
}
