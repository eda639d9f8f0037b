import { once } from 'node:events';
import { createServer } from 'node:http';
import { availableParallelism } from 'node:os';
import {
  acceptTraffic,
  createConntrack,
  createNftables,
  createRoutes,
  createTunnels,
  createWireGuard,
  restoreForwarding,
  tuneConntrack,
} from '@trireme/adapter-host-network';
import { familiesOf, rangesOfFamily } from '@trireme/base';
import { networkPolicyTable, nftFamily, tunnelTable, wireGuard } from '@trireme/service-proxy';
import type { OpenHealthPort } from '@trireme/service-proxy/host';
import { createPolicyHost, createProxyHost, createSyncLoop } from '@trireme/service-proxy/host';
import { clusterCidrOf } from '../identity/node-identity.ts';
import { readWireGuardKey } from '../node-wireguard.ts';
import type { NodeContext, NodePart } from './node-part.ts';

/** Closes connections of clients that send too slowly. */
const requestTimeoutMs = 5000;

const openHealthPort: OpenHealthPort = async (host, port, answer) => {
  const server = createServer({ requestTimeout: requestTimeoutMs }, (request, response) => {
    const { status, headers, body } = answer(request.url ?? '/');
    response.writeHead(status, { ...headers, 'content-length': Buffer.byteLength(body) }).end(body);
  });
  server.maxConnections = 256;
  server.listen(port, host);
  await once(server, 'listening');
  return {
    async close() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
};

/** A firewall that starts or reloads removes the rules for pods, and may switch forwarding off. Both return after this time at the latest. */
const firewallRepeatMs = 30_000;

/** The node's service proxy, its routes to the pods of other nodes, and its network policies. Rules and routes stay after `stop`. */
export function createNodeServices(context: NodeContext): NodePart {
  const { logger, identity, options } = context;
  const { clusterName, nodeName, network } = identity;
  const clusterCidr = clusterCidrOf(identity);
  const families = familiesOf(clusterCidr);
  const servesServices = options.serviceProxy !== 'off';
  const proxy = createProxyHost(
    {
      ...context,
      nft: createNftables({ logger }),
      conntrack: createConntrack({ logger }),
      routes: createRoutes({ logger }, { families: families.map(nftFamily) }),
      tunnels: { devices: createTunnels({ logger }), nft: createNftables({ logger }, { table: tunnelTable }) },
      wireGuard: {
        devices: createWireGuard({ logger }, () => readWireGuardKey(options.directory)),
        nft: createNftables({ logger }, { table: wireGuard.table }),
        encryptedCidr: options.wireguard ? options.podCidr : undefined,
      },
      // The program that replaces the proxy needs its ports.
      openHealthPort: servesServices ? openHealthPort : undefined,
    },
    {
      nodeName,
      nodeAddresses: options.nodeIp,
      podCidr: options.podCidr,
      clusterCidr,
      serviceCidr: network.serviceCidr,
      egress: options.egress,
      servesServices,
      rules: {
        hasPlugin: options.podNetwork === 'off',
        nodePortsOn: options.nodePortsOn === 'all' ? 'every-address' : 'node-addresses',
      },
    },
  );
  const policies = createNodePolicies(context);
  const what = 'let pods through the firewalls of this machine';
  const firewalls = createSyncLoop(
    context,
    { minPauseMs: firewallRepeatMs, resyncMs: firewallRepeatMs, what },
    async () => {
      const reset = await restoreForwarding(families);
      if (reset.length > 0)
        logger.log('warn', 'another program reset kernel settings that pods need; restored them', {
          reset: reset.join(),
        });
      const traffic = { name: `${clusterName}/${nodeName}`, revision: identity.extraPodCidr };
      for (const family of families) await acceptTraffic({ ...traffic, ranges: rangesOfFamily(clusterCidr, family) });
    },
  );
  return {
    async start() {
      firewalls.request();
      await tuneConntrack({ logger }, { cpus: availableParallelism() });
      await Promise.all([proxy.start(), policies.start()]);
      logger.log('info', 'service proxy started', { node: nodeName });
    },
    async stop() {
      await Promise.all([firewalls.stop(), proxy.stop(), policies.stop()]);
    },
  };
}

function createNodePolicies(context: NodeContext): NodePart {
  const { logger, identity, options } = context;
  const nft = createNftables({ logger }, { table: networkPolicyTable });
  if (options.networkPolicies !== 'off')
    return createPolicyHost({ ...context, nft }, { nodeName: identity.nodeName, podCidr: options.podCidr });
  return {
    // Rules of an earlier start would block traffic for ever.
    async start() {
      for (const family of familiesOf(options.podCidr).map(nftFamily))
        if (await nft.list(family)) await nft.apply(`delete table ${family} ${networkPolicyTable}\n`);
    },
    stop: async () => undefined,
  };
}
