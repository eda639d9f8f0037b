import { type ClientTls, createHttpsTransport } from '@trireme/adapter-http';
import { httpsUrl } from '@trireme/adapter-system';
import { statusErrors } from '@trireme/api-machinery';
import type { NodeDialer } from '@trireme/apiserver';
import type { ApiClient } from '@trireme/client';
import type { HttpTransport } from '@trireme/ports';
import { nodes } from '@trireme/schema/resources';
import type { Node } from '@trireme/schema/types/core/v1';
import { relayedKubeletPort } from '../relayed-nodes.ts';

/**
 * Connects to kubelets at the addresses in their Node objects, with the apiserver's client certificate. A node reports its own
 * address and could report another node's, so a kubelet must show a certificate for its node's name. Connections are reused per
 * node and address.
 */
export function createNodeDialer(client: ApiClient, tls: () => ClientTls): NodeDialer {
  const known = new Map<string, HttpTransport>();
  return async (nodeName) => {
    const url = urlOf(await client.resource(nodes).get({ name: nodeName }));
    if (!url) throw statusErrors.serviceUnavailable(`node ${nodeName} has not reported its address yet`);
    const key = `${nodeName} ${url}`;
    const found = known.get(key);
    if (found) return found;
    const transport = createHttpsTransport({ endpoints: [url], tls: () => ({ ...tls(), serverName: nodeName }) });
    known.set(key, transport);
    return transport;
  };
}

function urlOf(node: Node): string | undefined {
  const relayed = relayedKubeletPort(node.metadata.name);
  if (relayed) return httpsUrl({ host: '127.0.0.1', port: relayed });
  const address = node.status?.addresses?.find((each) => each.type === 'InternalIP')?.address;
  const port = node.status?.daemonEndpoints?.kubeletEndpoint?.Port;
  return address && port ? httpsUrl({ host: address, port }) : undefined;
}
