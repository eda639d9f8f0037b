import { join } from 'node:path';
import { nodePaths } from '@trireme/adapter-containerd';
import { createLoopbackAddresses } from '@trireme/adapter-host-network';
import { createSupervisor, type ProgramCommand, revisionOf, thisProgram } from '@trireme/adapter-supervisor';
import { gatewayRouting } from '@trireme/gateway-api';
import { ingressSource } from '@trireme/http-routing';
import type { DataPathProcess } from '@trireme/http-routing/host';
import { createHttpHost, createHttpPortsPublisher } from '@trireme/http-routing/host';
import type { World } from '@trireme/ports';
import type { HttpProxyOptions } from '../http-proxy/http-proxy-options.ts';
import { connectDataPath, type DataPathTarget } from './connect-data-path.ts';
import type { NodeContext, NodePart } from './node-part.ts';

const name = 'http-proxy';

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
    { nodeName, sources: [ingressSource, gatewayRouting], trustedRanges: options.trustedProxies?.split(',') },
  );
}

/**
 * Runs the HTTP data path as a supervised process. It keeps its connections while the proxy restarts, and many requests delay
 * neither the DNS of the node nor its service rules.
 */
function createDataPathProcess(
  world: World,
  program: ProgramCommand,
  {
    directory,
    nodeIp,
    socket,
    logsRequests,
    hasEgress,
    httpThreads = 1,
  }: Omit<HttpProxyOptions & DataPathTarget, 'revision'>,
): DataPathProcess {
  const supervisor = createSupervisor(world, { tableFile: join(directory, 'run', 'proxy.json') });
  const revision = revisionOf(program, [nodeIp, String(httpThreads)]);
  const flags = ['--directory', directory, '--node-ip', nodeIp, '--socket', socket, '--revision', revision];
  const args = [...program.args, name, ...flags, '--http-threads', String(httpThreads)];
  return {
    connect() {
      supervisor.keep({ name, command: program.node, args, logFile: join(directory, 'logs', `${name}.log`) });
      return connectDataPath(world.time, { socket, revision, logsRequests, hasEgress });
    },
    end: () => supervisor.drop(name),
  };
}
