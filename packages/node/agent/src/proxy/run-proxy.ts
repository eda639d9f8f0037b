import { createVirtualAddresses } from '@trireme/adapter-host-network';
import { createHttpsTransport } from '@trireme/adapter-http';
import { createProcessTasks, createSystemWorld, metricsSocket, serveMetrics } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { createMetrics } from '@trireme/base/metrics';
import { createApiClient, createInformerFactory, createRequestMetrics } from '@trireme/client';
import { sleep } from '@trireme/ports';
import { createAddressHost } from '@trireme/service-proxy/host';
import { followIdentity } from '../identity/held-identity.ts';
import { clusterCidrOf } from '../identity/node-identity.ts';
import { createNodeDns } from './node-dns.ts';
import { createNodeHttp } from './node-http.ts';
import type { NodeContext, NodePart } from './node-part.ts';
import { createNodeServices } from './node-services.ts';
import type { ProxyOptions } from './proxy-options.ts';

const compareMs = 5000;

/** Runs until a signal asks it to end, or the agent must start it with new ranges. The rules and the HTTP data path stay, so connections go on. */
export async function runProxy(options: ProxyOptions): Promise<void> {
  const world = createSystemWorld();
  const { time, random, logger } = world;
  const identityNow = followIdentity(options.directory);
  if (!identityNow)
    throw new CodedError('no-node', `read ${options.directory}: it holds no node. Start one with: ./trireme agent`);
  const transport = createHttpsTransport({
    endpoints: () => identityNow().endpoints,
    tls: () => {
      const { caPem, proxyClient, keys } = identityNow();
      return { ca: caPem, cert: proxyClient, key: keys.proxyClient };
    },
  });
  const metrics = createMetrics();
  const client = createApiClient(createRequestMetrics(metrics, time).measure('proxy', transport), { time });
  const informers = createInformerFactory({ time, random, logger, client });
  const context = { time, random, logger, client, informers, metrics, identity: identityNow(), options };
  const dns = createNodeDns(context);
  const parts = [createNodeServices(context), dns, createNodeAddresses(context)];
  const http = createNodeHttp(context);
  serveMetrics(metricsSocket(options.directory, 'proxy'), metrics, logger, dns.lookupsOf);
  const tasks = createProcessTasks(world);
  // Not awaited: API servers of an older version do not let nodes read Ingresses.
  tasks.start('serve HTTP routes', () => http.start());
  await Promise.all(parts.map((part) => part.start()));
  const untilOtherRanges = async (): Promise<string> => {
    while (clusterCidrOf(identityNow()) === clusterCidrOf(context.identity)) await sleep(time, compareMs);
    return 'the cluster has other ranges of pods';
  };
  const why = await Promise.race([tasks.untilEnd(), untilOtherRanges()]);
  logger.log('info', 'ending; the service rules stay in place', { why });
  await Promise.all([http, ...parts].map((part) => part.stop()));
  informers.stop();
  process.exit();
}

/** The addresses of Services that this node has beside its own, if the cluster has a pool of them. */
function createNodeAddresses(context: NodeContext): NodePart {
  const addresses = createVirtualAddresses(context);
  return createAddressHost({ ...context, addresses }, { nodeName: context.identity.nodeName });
}
