import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import type { ApiClient } from '@trireme/client';
import { endpointslices, services } from '@trireme/schema/resources';
import { endpointPort } from './testbed.ts';

export const namespace = 'default';

/** The addresses begin after the first 256, which belong to the cluster's own Services and to the pods of this node. */
const addressIn = (network: string, index: number): string => `${network}.${1 + (index >> 8)}.${index & 255}`;
export const clusterIpOf = (index: number): string => addressIn('10.96', index);

/** Returns a function that gives the next address of a pod. They repeat after 60,000 calls. */
export function createPodAddresses(): () => string {
  let count = 0;
  return () => addressIn('10.244', count++ % 60_000);
}

const endpointsAt = (addresses: readonly string[]) =>
  addresses.map((address) => ({ addresses: [address], conditions: { ready: true }, nodeName: 'other' }));

/** Creates a Service at port 80, and an EndpointSlice of the same name. */
export async function createService(
  client: ApiClient,
  name: string,
  clusterIP: string,
  addresses: readonly string[],
): Promise<void> {
  const spec = { clusterIP, ports: [{ port: 80 }] };
  await client.resource(services).create({ apiVersion: 'v1', kind: 'Service', metadata: { name, namespace }, spec });
  await client.resource(endpointslices).create({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name, namespace, labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    ports: [{ name: '', port: endpointPort }],
    endpoints: endpointsAt(addresses),
  });
}

/** Replaces the first endpoints of a Service, and keeps the others. */
export async function replaceEndpoints(client: ApiClient, name: string, addresses: readonly string[]): Promise<void> {
  const body = endpointsAt(addresses).map(
    (value, index) => ({ op: 'replace', path: `/endpoints/${index}`, value }) as const,
  );
  await client.resource(endpointslices).patch({ name, namespace }, { type: 'json', body });
}

/** The address of the endpoint that answers a new connection. */
export async function askEndpoint(host: string, port = 80): Promise<string> {
  const request = get({ host, port, agent: false, signal: AbortSignal.timeout(200) }).on('error', () => undefined);
  const [answer] = (await once(request, 'response')) as [IncomingMessage];
  return text(answer);
}
