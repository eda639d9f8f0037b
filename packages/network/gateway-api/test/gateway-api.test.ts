import { isBuiltInDefinition } from '@trireme/api-machinery';
import type { JsonObject } from '@trireme/base';
import { createApiClient } from '@trireme/client';
import { createCluster, type SimulatedCluster } from '@trireme/cluster/node';
import { ownPortsLabels } from '@trireme/http-routing';
import type { ApiObject } from '@trireme/schema';
import { customresourcedefinitions, endpointslices, services } from '@trireme/schema/resources';
import type { CustomResourceDefinition } from '@trireme/schema/types/apiextensions/v1';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { gatewayDefinitions } from '../src/definitions/index.ts';
import { type Gateway, gatewayclasses, gateways } from '../src/index.ts';

let cluster: SimulatedCluster;
beforeAll(async () => {
  cluster = await createCluster({ time: 'virtual', nodes: 0, gatewayApi: 'on' });
});
afterAll(() => cluster.stop());

it('a new cluster has a class that accepts Gateways', async () => {
  const accepted = async <T extends ApiObject>(read: () => Promise<T>): Promise<T | undefined> => {
    const found = await read();
    const { conditions = [] } = (found as { readonly status?: Gateway['status'] }).status ?? {};
    return conditions.some(({ type, status }) => type === 'Accepted' && status === 'True') ? found : undefined;
  };
  const { client } = cluster;
  await cluster.waitFor('the class', () => accepted(() => client.resource(gatewayclasses).get({ name: 'trireme' })));
  const target = { name: 'web', namespace: 'default' };
  await client.resource(gateways).create({
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'Gateway',
    metadata: target,
    spec: { gatewayClassName: 'trireme', listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }] },
  });
  const gateway = await cluster.waitFor('the Gateway', () => accepted(() => client.resource(gateways).get(target)));
  expect(gateway.status?.listeners?.map(({ name }) => name)).toEqual(['http']);
});

const gatewayOf = (name: string, port: number, protocol: string): Gateway => ({
  apiVersion: 'gateway.networking.k8s.io/v1',
  kind: 'Gateway',
  metadata: { name, namespace: 'default' },
  spec: {
    gatewayClassName: 'trireme',
    listeners: [{ name: 'a', port, protocol }],
    infrastructure: { labels: { team: 'git' } },
  },
});

it('a Gateway that cannot share gets a Service with the ports that nodes serve, until it is deleted', async () => {
  const { client } = cluster;
  const gateway = await client.resource(gateways).create(gatewayOf('git', 22, 'TCP'));
  const target = { name: 'git-trireme', namespace: 'default' };
  const service = await cluster.waitFor('the Service', () => client.resource(services).get(target));
  expect(service).toMatchObject({
    metadata: { labels: { team: 'git' } },
    spec: { type: 'NodePort', ports: [{ port: 22 }] },
  });
  await client.resource(endpointslices).create({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'trireme-gateways-a', namespace: 'kube-system', labels: ownPortsLabels },
    addressType: 'IPv4',
    endpoints: [{ addresses: ['10.0.0.1'] }],
    ports: [
      { name: `${gateway.metadata.uid}-port-22`, port: 28_001 },
      { name: 'of-another', port: 28_002 },
    ],
  });
  const programmed = await cluster.waitFor('the status', async () => {
    const { status } = await client.resource(gateways).get(gateway.metadata);
    return status?.conditions?.find(({ type, status: value }) => type === 'Programmed' && value === 'True');
  });
  const nodePort = service.spec.ports?.[0]?.nodePort;
  expect(programmed.message).toBe(
    `listener a: served at port ${nodePort} of the nodes, because port 22 belongs to SSH`,
  );
  const slices = async () =>
    (
      await client
        .resource(endpointslices)
        .list({ namespace: 'default', labelSelector: 'kubernetes.io/service-name=git-trireme' })
    ).items;
  const [slice] = await cluster.waitFor('the slice', async () =>
    (await slices()).length > 0 ? await slices() : undefined,
  );
  expect(slice?.ports).toEqual([{ name: 'port-22', port: 28_001, protocol: 'TCP' }]);
  await client.resource(gateways).delete(gateway.metadata);
  await cluster.waitFor('the end of the slice', async () => (await slices()).length === 0 || undefined);
});

it('Helm gets the same built-in definition as every other client', async () => {
  const client = createApiClient(cluster.transport, { time: cluster.time, userAgent: 'Helm/4.0.0' });
  const { metadata } = definitionOf('HTTPRoute');
  const expected = await cluster.client.resource(customresourcedefinitions).get(metadata);
  expect(isBuiltInDefinition(expected)).toBe(true);
  expect(await client.resource(customresourcedefinitions).get(metadata)).toEqual(expected);
});

function definitionOf(kind: string, version = 'v1', release = 'v9.9.9'): CustomResourceDefinition {
  const found = gatewayDefinitions.find(({ spec }) => spec.names.kind === kind) as CustomResourceDefinition;
  const annotations = { ...found.metadata.annotations, 'gateway.networking.k8s.io/bundle-version': release };
  const versions = found.spec.versions.filter(({ storage }) => storage).map((each) => ({ ...each, name: version }));
  return { ...found, metadata: { name: found.metadata.name, annotations }, spec: { ...found.spec, versions } };
}

const apply = (definition: CustomResourceDefinition, fieldManager: string) =>
  cluster.client
    .resource(customresourcedefinitions)
    .patch(definition.metadata, { type: 'apply', body: definition as unknown as JsonObject }, { fieldManager });

it('other definitions replace those of the cluster and stay, and those of an older Trireme are updated', async () => {
  const definitions = cluster.client.resource(customresourcedefinitions);
  const others = [
    definitionOf('GatewayClass'),
    definitionOf('TLSRoute', 'v1alpha2', 'v1.2.0'),
    definitionOf('UDPRoute', 'v1alpha2', 'v1.2.0'),
  ] as const;
  await apply(others[0], 'helm');
  await apply(others[1], 'argocd-controller');
  await definitions.create(others[2]);
  await expect(definitions.create(others[2])).rejects.toThrow('already exists');
  await expect(definitions.create(definitionOf('Gateway'))).rejects.toThrow('already exists');
  await expect(apply(definitionOf('Gateway', 'v1alpha2'), 'helm')).rejects.toThrow('previously a storage version');
  const old = definitionOf('GRPCRoute', 'v1', 'v1.6.1');
  await definitions.delete(old.metadata);
  await cluster.waitFor('the deletion', () =>
    definitions.get(old.metadata).then(
      () => undefined,
      () => true,
    ),
  );
  await apply(old, 'kubectl');
  await cluster.members[0]?.restart();
  // Only a start of the controllers updates a definition, so the updated one shows that they have looked at all.
  await cluster.waitFor(
    'the update',
    async () => isBuiltInDefinition(await definitions.get(old.metadata)) || undefined,
  );
  for (const { metadata, spec } of others) {
    expect(await definitions.get(metadata)).toMatchObject({
      metadata,
      spec: { versions: spec.versions.map(({ name }) => ({ name })) },
    });
  }
});

it('Gateways get their status although some kinds of routes are not served', async () => {
  const { metadata } = await cluster.client.resource(gateways).create(gatewayOf('later', 81, 'HTTP'));
  const listeners = await cluster.waitFor(
    'the status',
    async () => (await cluster.client.resource(gateways).get(metadata)).status?.listeners,
  );
  expect(listeners).toHaveLength(1);
});
