/**
 * The nftables table of the service proxy. The caller must not run two calls at the same time, and no other program may write
 * the table.
 */
export interface PacketFilter {
  /** Applies a script in one transaction. Throws 'nft-failed' with the message of the kernel. */
  apply(script: string): Promise<void>;
  /**
   * The kernel's listing of the table of this family, or '' if it does not exist. Omits counters and elements that packets add,
   * so that two listings differ only if a program changed the table.
   */
  list(family: 'ip' | 'ip6'): Promise<string>;
  /** The kernel's number for the table, which changes when the table is created again. Undefined if it does not exist. */
  handle?(family: 'ip' | 'ip6'): Promise<number | undefined>;
}

/** A tracked UDP flow. `answeredBy` is the address after translation; it equals `destination` for untranslated flows. */
export interface UdpFlow {
  readonly source: string;
  readonly sourcePort: number;
  readonly destination: string;
  readonly destinationPort: number;
  readonly answeredBy: string;
  readonly answeredByPort: number;
}

/** A node's table of tracked connections, with their address translations. */
export interface ConnectionTable {
  /**
   * Forgets all connections that match the filter, so that their next packet is translated again. `filter` has the arguments of
   * `conntrack -D`: ['-p', 'udp', '--orig-dst', '10.96.0.10']. No match is no error.
   */
  forget(filter: readonly string[]): Promise<void>;
  /** All tracked UDP flows of this family. Absent if they cannot be read. */
  listUdp?(family: 'ip' | 'ip6'): Promise<readonly UdpFlow[]>;
}

/** A route to a range of addresses through another node. */
export interface NodeRoute {
  /** '10.244.1.0/24' */
  readonly cidr: string;
  readonly via: string;
  /** The tunnel in which `via` is a gateway. Absent: `via` is in a network of this node. */
  readonly device?: string | undefined;
}

/** The proxy's routes in the main table of a node. Routes of other programs are not listed or removed. */
export interface RouteTable {
  list(): Promise<readonly NodeRoute[]>;
  /** Adds the route, or replaces a route for the same range. */
  replace(route: NodeRoute): Promise<void>;
  /** Does nothing if the route does not exist. */
  remove(route: NodeRoute): Promise<void>;
}

/** The bridge that connects the pods of a node. */
export const podBridge = 'cni0';

/** The link over which a machine reaches other nodes. */
export interface MachineLink {
  /** The ranges that it reaches without a router. */
  readonly networks: readonly string[];
  readonly mtu: number;
}

/** A VXLAN device with fixed peers, all of one IP family. It neither learns addresses nor floods packets. */
export interface Tunnel {
  readonly device: string;
  /** The VXLAN network identifier. */
  readonly id: number;
  /** The UDP port on all nodes. */
  readonly port: number;
  readonly mtu: number;
  /** The address of this node, from which encapsulated packets leave. */
  readonly outerAddress: string;
  /** The source of the node's own packets within the tunnel. */
  readonly innerAddress: string;
  readonly mac: string;
  readonly peers: readonly TunnelPeer[];
}

export interface TunnelPeer {
  readonly outerAddress: string;
  /** The address by which routes name this peer. */
  readonly gateway: string;
  readonly mac: string;
}

/** The tunnels of a node. */
export interface Tunnels {
  /** Creates or changes the device. Traffic to unchanged peers goes on, unless the device's own addresses change. */
  replace(tunnel: Tunnel): Promise<void>;
  /** Removes the device and its routes. Does nothing if it does not exist. */
  remove(device: string): Promise<void>;
}

/** A WireGuard device with fixed peers, for both IP families. */
export interface WireGuardLink {
  readonly device: string;
  /** The UDP port of this node. */
  readonly port: number;
  readonly mtu: number;
  /** The sources of the node's own packets within the tunnel. */
  readonly addresses: readonly string[];
  readonly peers: readonly {
    /** In base64. */
    readonly publicKey: string;
    /** 'host:port' */
    readonly endpoint: string;
    /** The peer gets the packets to these ranges, and may send only from them. */
    readonly ranges: readonly string[];
  }[];
}

/** The WireGuard devices of a node. The implementation holds the private key. */
export interface WireGuard {
  /** Creates or changes the device. Sessions with unchanged peers go on. */
  replace(link: WireGuardLink): Promise<void>;
  /** Removes the device and its routes. Does nothing if it does not exist. */
  remove(device: string): Promise<void>;
}
