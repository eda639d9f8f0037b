import {
  createDnsForwarder,
  createDnsRelay,
  createDnsServer,
  type DnsServer,
  type Upstream,
} from '@trireme/adapter-dns';
import { readResolvConf } from '@trireme/adapter-node-os';
import { isInRanges } from '@trireme/adapter-system';
import type { Logger } from '@trireme/ports';
import { type ClusterSpec, clusterRanges } from '../cluster-spec.ts';

/** The address of the DNS relay: the port after the pull proxy's. Undefined if the cluster has no direct nodes, or egress is off. */
export function dnsRelayOf(spec: ClusterSpec): { readonly host: string; readonly port: number } | undefined {
  if (!spec.pullProxyPort || spec.driver || spec.egress === 'off') return undefined;
  return { host: spec.controlPlaneHost, port: spec.pullProxyPort + 1 };
}

/**
 * Starts a DNS server that forwards the nodes' queries to the machine's resolver. Nodes run in their own network namespaces, so
 * they cannot reach a resolver on a loopback address, such as systemd-resolved, dnsmasq or Docker's.
 */
export async function startDnsRelay(spec: ClusterSpec, logger: Logger): Promise<DnsServer | undefined> {
  const address = dnsRelayOf(spec);
  return address && (await relayDns(address, clusterRanges(spec), logger));
}

/** Answers clients in these ranges. Undefined if it cannot listen. */
export async function relayDns(
  address: { readonly host: string; readonly port: number },
  ranges: readonly string[],
  logger: Logger,
): Promise<DnsServer | undefined> {
  const upstreams = async (): Promise<readonly Upstream[]> =>
    (await readResolvConf()).servers.map((host) => ({ host }));
  const server = createDnsServer({
    answer: createDnsRelay(createDnsForwarder({ upstreams, logger }), logger),
    listen: [address],
    isClient: (client) => isInRanges(client, ranges),
    logger,
  });
  try {
    await server.start();
    return server;
  } catch (error) {
    // The nodes then query the machine's DNS servers directly, which works unless these are on loopback addresses.
    logger.log('warn', "cannot relay the nodes' DNS queries to this machine's resolver", { error });
    return undefined;
  }
}
