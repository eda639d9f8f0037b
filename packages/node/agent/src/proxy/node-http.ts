import { join } from 'node:path';
import { nodePaths } from '@trireme/adapter-containerd';
import { createLoopbackAddresses } from '@trireme/adapter-host-network';
import { thisProgram } from '@trireme/adapter-supervisor';
import { gatewayRouting } from '@trireme/gateway-api';
import { ingressSource } from '@trireme/http-routing';
import { createHttpHost, createHttpPortsPublisher } from '@trireme/http-routing/host';
import { createDataPathProcess } from './data-path-process.ts';
import type { NodeContext, NodePart } from './node-part.ts';

/** Serves the Ingresses and Gateways of the cluster on this node. */
export function createNodeHttp(context: NodeContext): NodePart {
  const { identity, options } = context;
  const { nodeName } = identity;
  const [host = ''] = options.nodeIp;
  const { directory } = options;
  // The node's own directory can have a path that is too long for a socket.
  const { state } = nodePaths({ cluster: identity.clusterName, node: nodeName, home: directory });
  const socket = join(state, 'http-proxy.sock');
  const logsRequests = options.httpAccessLog === 'on';
  return createHttpHost(
    {
      ...context,
      dataPathProcess: createDataPathProcess(context, thisProgram(), {
        directory,
        nodeIp: host,
        socket,
        logsRequests,
        httpThreads: options.httpThreads,
        hasEgress: options.egress !== 'off',
      }),
      ownAddresses: createLoopbackAddresses(context),
      publish: createHttpPortsPublisher(context, { nodeName, nodeAddress: host }),
    },
    { nodeName, sources: [ingressSource, gatewayRouting] },
  );
}
