import { createMetrics } from '@trireme/base/metrics';
import { endpointslices, nodes, services } from '@trireme/schema/resources';
import { describe, expect, it } from 'vitest';
import { createProxyHost, type ProxyHost } from './create-proxy-host.ts';
import { createWorld, proxyOptions, type World } from './testing/index.ts';

async function started(world: World, options = proxyOptions): Promise<ProxyHost> {
  const proxy = createProxyHost(world, options);
  const start = proxy.start();
  await world.time.advance(1000);
  await start;
  return proxy;
}

describe('createProxyHost', () => {
  it('first creates the whole table, and then changes parts of it', async () => {
    const metrics = createMetrics();
    const world = { ...createWorld(), metrics };
    const { kernel, time } = world;
    await world.addService('web');
    await world.addSlice('web', ['10.244.0.5']);
    const proxy = await started(world);
    expect(kernel.scripts).toHaveLength(1);
    expect(kernel.scripts[0]).toContain('10.96.0.20 . tcp . 80 : 10.244.0.5 . 8080');
    await world.addService('other', { clusterIP: '10.96.0.21' });
    await time.advance(100);
    expect(kernel.scripts[1]).toBe(
      'add element ip trireme no-endpoint-services { 10.96.0.21 . tcp . 80 : goto reject-chain }\n',
    );
    const lines = metrics.text().split('\n');
    expect(lines).toEqual(
      expect.arrayContaining([
        'kubeproxy_sync_full_proxy_rules_duration_seconds_count{ip_family="IPv4"} 1',
        'kubeproxy_sync_partial_proxy_rules_duration_seconds_count{ip_family="IPv4"} 1',
        'kubeproxy_sync_proxy_rules_nftables_sync_failures_total{ip_family="IPv4"} 0',
        'kubeproxy_sync_proxy_rules_service_changes_total 2',
        'kubeproxy_sync_proxy_rules_service_changes_pending 0',
        'kubeproxy_sync_proxy_rules_endpoint_changes_total 1',
      ]),
    );
    await proxy.stop();
    await world.addSlice('other', ['10.244.0.6']);
    await time.advance(600_000);
    expect(kernel.scripts).toHaveLength(2);
  });

  it.each([
    ['Services', { servesServices: false }, /10\.96\./],
    ['masquerading', { rules: { hasPlugin: true } }, /ip saddr 10\.244\.0\.0\/24 .* masquerade/],
  ])('can leave %s to another program, and still restricts egress', async (_, change, rule) => {
    const scripts: string[] = [];
    for (const options of [{}, change]) {
      const world = createWorld();
      await world.addService('web');
      const proxy = await started(world, { ...proxyOptions, podCidr: '10.244.0.0/24', egress: 'off', ...options });
      scripts.push(world.kernel.scripts.join(''));
      await proxy.stop();
    }
    expect(scripts.map((script) => rule.test(script))).toEqual([true, false]);
    expect(scripts[1]).toContain(`untracked ip saddr 10.244.0.0/${'rules' in change ? 16 : 24} `);
  });

  it('applies many changes in one transaction', async () => {
    const world = createWorld();
    const proxy = await started(world);
    for (let i = 0; i < 20; i++) await world.addService(`s${i}`, { clusterIP: `10.96.1.${i}` });
    await world.time.advance(1000);
    expect(world.kernel.scripts.length).toBeLessThanOrEqual(3);
    expect(world.kernel.scripts.join('')).toContain('10.96.1.19');
    await proxy.stop();
  });

  it('leaves the kernel alone if a change does not affect the rules', async () => {
    const world = createWorld();
    const node = await world.addNode('n1', '10.244.0.0/24', '10.0.0.1');
    const slice = await world.addSlice('web', ['10.244.0.5']);
    const proxy = await started(world);
    const patch = { type: 'merge', body: { metadata: { annotations: { a: 'b' } } } } as const;
    await world.api.resource(endpointslices).patch({ name: slice.metadata.name, namespace: 'default' }, patch);
    await world.api.resource(nodes).patch({ name: node.metadata.name }, patch);
    await world.time.advance(700_000);
    expect(world.kernel.scripts).toHaveLength(1);
    expect(world.warnings).toEqual([]);
    await proxy.stop();
  });

  it('restores the table if another program changed it', async () => {
    const world = createWorld();
    const proxy = await started(world);
    world.kernel.meddle();
    await world.time.advance(290_000);
    expect(world.kernel.scripts).toHaveLength(1);
    await world.time.advance(20_000);
    expect(world.kernel.scripts).toHaveLength(2);
    expect(world.kernel.scripts[1]).toBe(world.kernel.scripts[0]);
    expect(world.warnings).toEqual(['another program changed the packet filter of this node; replacing it']);
    await proxy.stop();
  });

  it('restores a deleted table within 20 seconds, also while it is busy', async () => {
    const world = createWorld();
    await world.addService('web');
    const proxy = await started(world);
    world.kernel.flush();
    for (let i = 2; i < 6; i++) {
      await world.addNode(`n${i}`, `10.244.${i}.0/24`, `10.0.0.${i}`);
      await world.time.advance(5000);
    }
    expect(await world.nft.list('ip')).toBe(world.kernel.scripts[0]);
    await proxy.stop();
  });

  it('restores the table also after changes of its own', async () => {
    const world = createWorld();
    const proxy = await started(world);
    await world.addService('web');
    await world.time.advance(1000);
    world.kernel.meddle();
    await world.time.advance(1_000_000);
    expect(await world.nft.list('ip')).not.toContain('meddled');
    expect(world.kernel.scripts).toHaveLength(3);
    await proxy.stop();
  });

  it('applies a burst of changes at once, and a constant stream twice a second', async () => {
    const world = createWorld();
    const proxy = await started(world);
    const transactionsOf = async (network: number, changes: number): Promise<number> => {
      world.kernel.scripts.length = 0;
      for (let i = 0; i < changes; i++) {
        await world.addService(`s${network}-${i}`, { clusterIP: `10.96.${network}.${i}` });
        await world.time.advance(100);
      }
      return world.kernel.scripts.length;
    };
    expect(await transactionsOf(1, 20)).toBe(20);
    await transactionsOf(2, 20);
    expect(await transactionsOf(3, 20)).toBe(4);
    await proxy.stop();
  });

  it('replaces the table if the kernel refuses a change, and retries if it refuses the table', async () => {
    const metrics = createMetrics();
    const world = { ...createWorld(), metrics };
    const { kernel, time } = world;
    const proxy = await started(world);
    kernel.refuse = (what) => what.startsWith('add');
    await world.addService('web');
    await time.advance(1000);
    expect(kernel.scripts.at(-1)).toMatch(/^table ip trireme\ndelete table/);
    expect(kernel.scripts.at(-1)).toContain('10.96.0.20');
    kernel.refuse = () => true;
    await world.addService('late', { clusterIP: '10.96.0.30' });
    await time.advance(10_000);
    kernel.refuse = undefined;
    await time.advance(30_000);
    expect(kernel.scripts.at(-1)).toContain('10.96.0.30');
    const [, refused] = /nftables_sync_failures_total{.*} (\d+)/.exec(metrics.text()) ?? [];
    expect(Number(refused)).toBeGreaterThan(2);
    await proxy.stop();
  });

  it('has started when the kernel has the rules, and not before', async () => {
    const world = createWorld();
    world.kernel.refuse = () => true;
    const proxy = createProxyHost(world, proxyOptions);
    let done = false;
    const start = proxy.start().then(() => {
      done = true;
    });
    await world.time.advance(5000);
    expect(done).toBe(false);
    world.kernel.refuse = undefined;
    await world.time.advance(10_000);
    await start;
    expect(done).toBe(true);
    await proxy.stop();
  });

  it('forgets UDP connections to removed endpoints, and continues if it cannot', async () => {
    const world = createWorld();
    const { kernel, time } = world;
    await world.addService('dns', { ports: [{ name: 'p', port: 53, protocol: 'UDP' }] });
    const slice = await world.addSlice('dns', ['10.244.0.5', '10.244.0.6'], 'UDP');
    const proxy = await started(world);
    kernel.forgotten.length = 0;
    const endpoints = [{ addresses: ['10.244.0.6'] }];
    await world.api.resource(endpointslices).update({ ...slice, endpoints });
    await time.advance(1000);
    expect(kernel.forgotten).toEqual(['-p udp --orig-dst 10.96.0.20 --orig-port-dst 53 --dst-nat 10.244.0.5']);
    kernel.refuse = (what) => what === 'conntrack';
    const now = await world.api.resource(endpointslices).get({ name: 'dns', namespace: 'default' });
    await world.api.resource(endpointslices).update({ ...now, endpoints: [{ addresses: ['10.244.0.9'] }] });
    await time.advance(1000);
    expect(kernel.scripts.at(-1)).toContain('10.244.0.9');
    expect(world.warnings).toEqual(['could not forget connections to a removed endpoint']);
    await proxy.stop();
  });

  it('keeps client sessions and UDP flows over a restart', async () => {
    const world = createWorld();
    const { kernel } = world;
    await world.addService('dns', { sessionAffinity: 'ClientIP', ports: [{ name: 'p', port: 53, protocol: 'UDP' }] });
    await world.addSlice('dns', ['10.244.0.5'], 'UDP');
    await (await started(world)).stop();
    const client = { source: '10.244.0.9', destination: '10.96.0.20', destinationPort: 53, answeredByPort: 8080 };
    const flows = ['10.244.0.5', '10.244.0.6'].map((answeredBy, index) => ({
      ...client,
      sourcePort: index,
      answeredBy,
    }));
    kernel.forgotten.length = 0;
    const proxy = await started({ ...world, conntrack: { ...kernel.conntrack, listUdp: async () => flows } });
    expect(kernel.scripts[1]).toMatch(/^flush table ip trireme\n/);
    expect(kernel.scripts[1]).not.toMatch(/delete (table|set ip trireme affinity)/);
    expect(kernel.forgotten).toEqual([expect.stringContaining('--orig-port-src 1 ')]);
    // If the kernel refuses to keep the sessions, it gets the whole table.
    await proxy.stop();
    kernel.refuse = (what) => what.startsWith('flush');
    await (await started(world)).stop();
    expect(kernel.scripts[2]).toBe(kernel.scripts[0]);
  });

  it('adds routes to all other nodes that can be reached, and removes stale routes', async () => {
    const world = createWorld();
    const { kernel, time } = world;
    await world.addNode('n1', '10.244.0.0/24', '10.0.0.1');
    await world.addNode('n2', '10.244.1.0/24', '10.0.0.2');
    kernel.routeTable.set('10.244.9.0/24', { cidr: '10.244.9.0/24', via: '10.0.0.9' });
    const proxy = await started(world);
    expect([...kernel.routeTable.values()]).toEqual([{ cidr: '10.244.1.0/24', via: '10.0.0.2' }]);
    kernel.refuse = (what) => what === 'route 10.244.3.0/24';
    await world.addNode('n3', '10.244.3.0/24', '172.16.0.3');
    await world.addNode('n4', '10.244.4.0/24', '10.0.0.4');
    await time.advance(2000);
    expect([...kernel.routeTable.keys()]).toEqual(['10.244.1.0/24', '10.244.4.0/24']);
    kernel.refuse = undefined;
    await world.api.resource(nodes).delete({ name: 'n2' });
    kernel.routeTable.delete('10.244.4.0/24');
    await time.advance(60_000);
    expect([...kernel.routeTable.keys()].sort()).toEqual(['10.244.3.0/24', '10.244.4.0/24']);
    await proxy.stop();
  });

  it('makes a table and routes for each IP family of the cluster', async () => {
    const world = createWorld();
    const { kernel } = world;
    const [n1, n2] = ['10.244.0.0/24,fd00:244::/64', '10.244.1.0/24,fd00:244:0:1::/64'];
    await world.addNode('n1', n1, '10.0.0.1,fd00::1');
    await world.addNode('n2', n2, '10.0.0.2,fd00::2');
    await world.addService('web', { clusterIPs: ['10.96.0.20', 'fd00:96::20'] });
    const proxy = await started(world, {
      nodeName: 'n1',
      nodeAddresses: ['10.0.0.1', 'fd00::1'],
      clusterCidr: '10.244.0.0/16,fd00:244::/56',
      serviceCidr: '10.96.0.0/16,fd00:96::/112',
      egress: 'off',
    });
    const [ip, ip6] = kernel.scripts;
    expect([ip, ip6].map((script) => script?.split('\n')[0])).toEqual(['table ip trireme', 'table ip6 trireme']);
    expect(ip).toContain('10.96.0.20 . tcp . 80');
    expect(ip).not.toContain('fd00');
    expect(ip6).toContain('fd00:96::20 . tcp . 80');
    expect(ip6).toMatch(/saddr fd00:244::\/64 .*daddr != { fd00::1, fd00::2 } goto reject-chain/);
    expect([...kernel.routeTable.values()]).toEqual([
      { cidr: '10.244.1.0/24', via: '10.0.0.2' },
      { cidr: 'fd00:244:0:1::/64', via: 'fd00::2' },
    ]);
    await proxy.stop();
  });

  it("serves a load balancer on the node's own address if it has the node's external one", async () => {
    const world = createWorld();
    const [node, service] = [
      await world.addNode('n1', '10.244.0.0/24', '10.0.0.1'),
      await world.addService('web', { type: 'LoadBalancer' }),
    ];
    const loadBalancer = { ingress: [{ ip: '192.0.2.1' }] };
    await world.api.resource(services).update({ ...service, status: { loadBalancer } }, { subresource: 'status' });
    const proxy = await started(world);
    expect(world.kernel.scripts.join()).not.toContain('10.0.0.1 . tcp . 80');
    const addresses = [{ type: 'ExternalIP', address: '192.0.2.1' }];
    await world.api.resource(nodes).update({ ...node, status: { addresses } }, { subresource: 'status' });
    await world.time.advance(1000);
    expect(world.kernel.scripts.join()).toContain('10.0.0.1 . tcp . 80');
    await proxy.stop();
  });

  it('reads its pod range from its Node if no range was given', async () => {
    const world = createWorld();
    const proxy = createProxyHost(world, { ...proxyOptions, podCidr: undefined });
    const start = proxy.start();
    await world.time.advance(100);
    await start;
    expect(world.kernel.scripts.at(-1)).not.toContain('saddr 10.244.7.0/24');
    await world.addNode('n1', '10.244.7.0/24', '10.0.0.1');
    await world.time.advance(100);
    expect(world.kernel.scripts.at(-1)).toContain('ip saddr 10.244.7.0/24 ip daddr != 10.244.0.0/16');
    await proxy.stop();
  });
});
