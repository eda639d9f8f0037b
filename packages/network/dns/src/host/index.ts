/**
 * Runs a node's DNS server against a cluster: keeps its records current, and publishes the node as an endpoint of the cluster's
 * DNS Service.
 *
 * @example
 * import { createDnsHost } from '@trireme/dns/host';
 *
 * await createDnsHost({ informers, logger }, { clusterDomain: 'cluster.local' }).start();
 */
export { createDnsHost, type DnsHost } from './create-dns-host.ts';
export { publishClusterDns } from './publish-cluster-dns.ts';
