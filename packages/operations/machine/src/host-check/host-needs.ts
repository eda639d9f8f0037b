import type { FirewallPort } from '@trireme/adapter-host-network';
import { replicaPorts } from '@trireme/rules/volumes';
import { wireGuard } from '@trireme/service-proxy';

export interface NeededPort extends FirewallPort {
  /** For users: 'the Kubernetes API'. */
  readonly use: string;
  /** No other program may listen at it. */
  readonly exclusive: boolean;
  /** Other machines connect to it, so a firewall must allow it. */
  readonly public: boolean;
}

/** What the machine is meant for. */
export interface HostNeeds {
  /** It runs real containers. */
  readonly node: boolean;
  /** The node uses an existing container runtime. */
  readonly hasRuntime?: boolean;
  /** The node encrypts the traffic of pods. */
  readonly wireguard?: boolean | undefined;
  readonly ports: readonly NeededPort[];
  /** It need not exist yet. */
  readonly dataDir: string;
  /** Each is one range, or one of each IP family with a comma between them. Absent: not known, and not checked. */
  readonly podCidr?: string | undefined;
  readonly extraPodCidr?: string | undefined;
  readonly serviceCidr?: string | undefined;
}

/** The ports of a server and of a node. The numbers default to those of `server` and `agent`. */
export function portsOfRoles(
  roles: { readonly server: boolean; readonly node: boolean; readonly wireguard?: boolean | undefined },
  { api = 6443, peer = 6380, kubelet = 10250 }: { api?: number; peer?: number; kubelet?: number } = {},
): readonly NeededPort[] {
  const tcp = { protocol: 'tcp', exclusive: true, public: true } as const;
  const server = [
    { ...tcp, port: api, use: 'the Kubernetes API' },
    { ...tcp, port: peer, use: 'the store' },
  ];
  const node: readonly NeededPort[] = [
    { ...tcp, port: kubelet, use: 'the kubelet' },
    roles.wireguard
      ? { ...tcp, port: wireGuard.port, protocol: 'udp', use: 'WireGuard between nodes' }
      : { ...tcp, port: 4789, protocol: 'udp', exclusive: false, use: 'the tunnel between nodes' },
    { ...tcp, port: 10080, exclusive: false, use: 'the Ingress' },
    { ...tcp, port: 10443, exclusive: false, use: 'the Ingress' },
    { ...tcp, port: 10053, public: false, use: 'the cluster DNS' },
    { ...tcp, port: 10053, protocol: 'udp', public: false, use: 'the cluster DNS' },
    { ...tcp, port: 10256, public: false, use: 'the service proxy' },
  ];
  return [...(roles.server ? server : []), ...(roles.node ? node : [])];
}

/** The further ports of a machine with DRBD. WireGuard carries that traffic inside its own port. */
export function portsOfCopies({ node, wireguard }: HostNeeds): readonly FirewallPort[] {
  return node && !wireguard ? [{ port: replicaPorts.first, lastPort: replicaPorts.last, protocol: 'tcp' }] : [];
}
