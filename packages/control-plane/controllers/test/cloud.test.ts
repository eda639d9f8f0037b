import { createCluster, type SimulatedCluster } from '@trireme/cluster/node';
import { sleep } from '@trireme/ports';
import { events, nodes, services } from '@trireme/schema/resources';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createFakeCloud } from './fake-cloud.ts';

// The tests are steps in the life of one cluster.
const fake = createFakeCloud();
let cluster: SimulatedCluster;
const web = { name: 'web', namespace: 'default' };
const pass = (seconds: number) => cluster.run(sleep(cluster.time, seconds * 1000));
const node = (name: string) => cluster.client.resource(nodes).get({ name });
const taintsOf = async (name: string) => (await node(name)).spec?.taints?.map(({ key }) => key.split('/')[1]) ?? [];
const messages = async () => (await cluster.client.resource(events).listAll()).items.map(({ message }) => message);

beforeAll(async () => {
  fake.routes.set('0.0.0.0/0', 'gateway').set('10.128.0.0/24', 'earlier-node');
  cluster = await createCluster({ time: 'virtual', members: 1, nodes: 1, cloud: fake.cloud });
});
afterAll(() => cluster[Symbol.asyncDispose]());

it('a new node takes pods only when the cloud has described it and has its route', async () => {
  fake.failing.add('describeMachine node-2').add('createRoute node-2');
  await cluster.addNode();
  await pass(5);
  expect(await taintsOf('node-2')).toEqual(['uninitialized']);
  fake.failing.delete('describeMachine node-2');
  await pass(10);
  expect(await taintsOf('node-2')).toEqual(['network-unavailable']);
  expect(await messages()).toContain('Could not create route 10.128.1.0/24 for node node-2: quota exceeded');
  fake.failing.clear();
  await pass(20);
  expect(await taintsOf('node-2')).toEqual([]);
  expect(await node('node-2')).toMatchObject({
    metadata: { labels: { 'topology.kubernetes.io/zone': 'a' } },
    spec: { providerID: 'fake://node-2' },
    status: { addresses: [{ type: 'InternalIP' }, { address: '192.0.2.2' }, { type: 'Hostname' }] },
  });
  expect([...fake.routes.values()]).toEqual(['gateway', 'node-1', 'node-2']);
});

it('a Service without a class gets a load balancer, with one call for each change', async () => {
  const api = cluster.client.resource(services);
  const spec = { type: 'LoadBalancer', ports: [{ port: 80 }] } as const;
  const service = { apiVersion: 'v1', kind: 'Service', metadata: web, spec } as const;
  await api.create(service);
  await api.create({
    ...service,
    metadata: { ...web, name: 'other' },
    spec: { ...spec, loadBalancerClass: 'example.com/own' },
  });
  await pass(1);
  expect((await api.get(web)).status?.loadBalancer?.ingress).toEqual([{ hostname: 'web.example' }]);
  await api.patch(web, { type: 'merge', body: { spec: { ports: [{ port: 81 }] } } });
  await pass(15);
  expect([...fake.balancers]).toEqual([['web', '81 to node-1,node-2']]);
  expect(fake.calls.filter((call) => call.startsWith('ensure'))).toHaveLength(2);
});

it('a node is tainted while its machine is off, and deleted only when the machine is gone', async () => {
  fake.states.set('node-2', 'stopped');
  await cluster.nodes[1]?.stop();
  await pass(60);
  expect(await taintsOf('node-2')).toContain('shutdown');
  fake.states.set('node-2', 'gone');
  fake.failing.add('describeMachine node-2');
  await pass(10);
  expect(await taintsOf('node-2')).toContain('shutdown');
  fake.failing.clear();
  await pass(10);
  await expect(node('node-2')).rejects.toThrow('not found');
  expect([...fake.routes.values()]).toEqual(['gateway', 'node-1']);
  expect(fake.balancers.get('web')).toBe('81 to node-1');
});

it('a deleted Service stays until its load balancer is gone', async () => {
  const api = cluster.client.resource(services);
  fake.failing.add('deleteLoadBalancer web');
  await api.delete(web);
  await pass(5);
  expect((await api.get(web)).metadata.finalizers).toHaveLength(1);
  expect(await messages()).toContain('Error syncing load balancer: failed to delete load balancer: quota exceeded');
  expect(fake.calls.filter((call) => call.startsWith('delete'))).toHaveLength(3);
  fake.failing.clear();
  await pass(5);
  await expect(api.get(web)).rejects.toThrow('not found');
  expect(fake.balancers.size).toBe(0);
});
