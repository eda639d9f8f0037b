import { createHmac } from 'node:crypto';
import { timeText } from '@trireme/api-machinery';
import { createCluster } from '@trireme/cluster/node';
import { configmaps, endpointslices, nodes, secrets, services } from '@trireme/schema/resources';
import { expect, it } from 'vitest';

const namespace = 'kube-system';

it('a bootstrap token signs cluster-info until it expires, and is then deleted', async () => {
  await using cluster = await createCluster({ nodes: 0, time: 'virtual' });
  const { client } = cluster;
  const info = { name: 'cluster-info', namespace: 'kube-public' };
  await client
    .resource(configmaps)
    .create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: info, data: { kubeconfig: 'abc' } });
  const more = {
    signer: { 'usage-bootstrap-signing': 'true', expiration: timeText(cluster.time.now() + 20_000) },
    silent: {},
  };
  for (const [id, fields] of Object.entries(more))
    await client.resource(secrets).create({
      apiVersion: 'v1',
      kind: 'Secret',
      type: 'bootstrap.kubernetes.io/token',
      metadata: { name: `bootstrap-token-${id}`, namespace },
      stringData: { 'token-id': id, 'token-secret': 's'.repeat(16), ...fields },
    });
  const read = async () => (await client.resource(configmaps).get(info)).data ?? {};
  await cluster.waitFor('a signature', async () => (await read())['jws-kubeconfig-signer']);
  const header = btoa('{"alg":"HS256","kid":"signer"}');
  const signature = createHmac('sha256', 's'.repeat(16)).update(`${header}.YWJj`).digest('base64url');
  expect(await read()).toEqual({ kubeconfig: 'abc', 'jws-kubeconfig-signer': `${header}..${signature}` });
  await cluster.sleep(25_000);
  expect(await read()).toEqual({ kubeconfig: 'abc' });
  const { items } = await client
    .resource(secrets)
    .list({ namespace, fieldSelector: 'type=bootstrap.kubernetes.io/token' });
  expect(items.map(({ metadata }) => metadata.name)).toEqual(['bootstrap-token-silent']);
});

it('the Service for remote DNS has the servers of ready nodes', async () => {
  await using cluster = await createCluster({ nodes: 1, time: 'virtual' });
  const { client } = cluster;
  const slices = client.resource(endpointslices);
  const ready = (await client.resource(nodes).list()).items[0]?.metadata.name;
  await slices.create({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'servers', namespace, labels: { 'kubernetes.io/service-name': 'kube-dns' } },
    addressType: 'IPv4',
    endpoints: [ready, 'gone'].map((nodeName, at) => ({ nodeName, addresses: [`10.0.0.${at + 1}`] })),
  });
  const metadata = { name: 'trireme-dns-remote', namespace };
  await client
    .resource(services)
    .create({ apiVersion: 'v1', kind: 'Service', metadata, spec: { ports: [{ port: 53 }] } });
  const read = () => slices.get(metadata).catch(() => undefined);
  expect((await cluster.waitFor('the slice', read)).endpoints).toMatchObject([{ addresses: ['10.0.0.1'] }]);
  await client.resource(services).delete(metadata);
  await cluster.waitFor('its removal', async () => !(await read()));
});
