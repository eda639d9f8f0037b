import { networkInterfaces } from 'node:os';
import { createDnsForwarder, createDnsServer, type Upstream } from '@trireme/adapter-dns';
import { isInRanges, parseAddress } from '@trireme/adapter-system';
import { ipFamilyOf } from '@trireme/base';
import { createDnsHost, type DnsHost, publishClusterDns } from '@trireme/dns/host';
import { clusterCidrOf } from '../identity/node-identity.ts';
import { readMachineResolvConf } from '../machine-resolv-conf.ts';
import type { NodeContext, NodePart } from './node-part.ts';
import type { ProxyOptions } from './proxy-options.ts';

/** The port of each node's DNS. The service kube-dns sends pods there. Port 53 may belong to the machine's own resolver. */
const port = 10053;

/** The node's DNS server. It answers pods and this machine only, and forwards names outside the cluster. */
export function createNodeDns(context: NodeContext): NodePart & Pick<DnsHost, 'lookupsOf'> {
  const { logger, identity, options } = context;
  const { nodeName, network } = identity;
  const upstreams = (): Promise<readonly Upstream[]> => upstreamsOf(options);
  const forwarder = options.egress === 'off' ? undefined : createDnsForwarder({ upstreams, logger });
  const dns = createDnsHost({ ...context, forwarder }, { clusterDomain: network.clusterDomain });
  const server = createDnsServer({
    answer: dns.answer,
    listen: options.nodeIp.map((host) => ({ host, port })),
    isClient: (address) => isInRanges(address, [clusterCidrOf(identity), options.podCidr]) || isOwn(address),
    logger,
  });
  const publisher = publishClusterDns(context, {
    nodeName,
    // Service kube-dns has one address, of the cluster's first family.
    nodeAddress: options.nodeIp.find((each) => ipFamilyOf(each) === ipFamilyOf(network.dnsAddress)) ?? '',
    dnsAddress: network.dnsAddress,
    port,
  });
  const parts = [dns, server, publisher];
  return {
    lookupsOf: dns.lookupsOf,
    async start() {
      await Promise.all(parts.map((part) => part.start()));
      logger.log('info', 'DNS started', { addresses: options.nodeIp, port });
    },
    async stop() {
      await Promise.all(parts.map((part) => part.stop()));
    },
  };
}

async function upstreamsOf({ dnsUpstream }: ProxyOptions): Promise<readonly Upstream[]> {
  const { servers } = await readMachineResolvConf();
  return [...(dnsUpstream ? [parseAddress(dnsUpstream)] : []), ...servers.map((host) => ({ host }))];
}

function isOwn(address: string): boolean {
  return Object.values(networkInterfaces()).some((each) => each?.some((own) => own.address === address));
}
