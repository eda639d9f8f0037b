import { execFile, spawnSync } from 'node:child_process';
import { Resolver } from 'node:dns/promises';
import { promisify } from 'node:util';
import { createDnsForwarder, createDnsServer } from '@trireme/adapter-dns';
import { createInformerFactory } from '@trireme/client';
import { createCluster } from '@trireme/cluster/node';
import { type DnsAnswer, type DnsForwarder, silentLogger as logger } from '@trireme/ports';
import { configmaps, events, services, subjectaccessreviews } from '@trireme/schema/resources';
import { createSeededRandom } from '@trireme/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { createDnsHost } from '../src/host/index.ts';
import { answer, createDnsIndex, parseCustomDns } from '../src/index.ts';

const namespace = 'kube-system';
const hasDig = spawnSync('dig', ['-v']).status === 0;

async function serve(answer: DnsAnswer) {
  const server = createDnsServer({ answer, listen: [{ host: '127.0.0.1', port: 0 }], logger });
  await server.start();
  onTestFinished(() => server.stop());
  return { host: '127.0.0.1', port: server.addresses[0]?.port ?? 0 };
}

/** A server that knows only these hosts. */
const serveHosts = (hosts: string) =>
  serve(async (message, transport) => {
    const reaction = answer(message, transport, createDnsIndex().view, parseCustomDns({ hosts }));
    return reaction.do === 'reply' ? reaction.message : new Uint8Array();
  });

it('serves the hosts, zones and rewrites of the ConfigMap, and keeps the last good ones', async () => {
  await using cluster = await createCluster({ members: 1, nodes: 0 });
  const startNode = async (forwarder?: DnsForwarder) => {
    const informers = createInformerFactory({ ...cluster, logger, random: createSeededRandom(1) });
    onTestFinished(() => informers.stop());
    const dns = createDnsHost({ informers, time: cluster.time, logger, forwarder });
    await dns.start();
    const { host, port } = await serve(dns.answer);
    const resolver = new Resolver({ timeout: 30_000, tries: 1 });
    resolver.setServers([`${host}:${port}`]);
    const lookUp = (name: string) => resolver.resolve4(name).then(String, ({ code }: { code: string }) => code);
    return { port, resolver, lookUp };
  };
  const configure = (data: object, name = 'trireme-dns') =>
    cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace }, data }));
  const eventOf = (reason: string) =>
    cluster.waitFor(reason, async () => {
      const { items } = await cluster.client.resource(events).list({ namespace });
      return items.find((each) => each.reason === reason)?.message;
    });
  const usual = await serveHosts('192.0.2.1 www.example.com db.corp.test');
  const corp = await serveHosts('192.0.2.2 db.corp.test mail.corp.test');
  const dead = await serve(async () => new Uint8Array());
  const node = await startNode(createDnsForwarder({ upstreams: [usual], logger }));
  expect(await node.lookUp('db.corp.test')).toBe('192.0.2.1');

  await configure({
    hosts: '# the office\n192.0.2.9 NAS.lan nas\nfd00::9 nas.lan\n',
    zones: `corp.test. 127.0.0.1:${dead.port} 127.0.0.1:${corp.port}`,
    rewrites: '*.apps.test kubernetes.default.svc.cluster.local\n*.old.test *.corp.test\nfiles.test nas.lan',
  });
  await cluster.waitFor('the host', async () => (await node.lookUp('nas.lan')) === '192.0.2.9');
  const api = await cluster.client.resource(services).get({ namespace: 'default', name: 'kubernetes' });
  const names = ['db.corp.test', 'www.example.com', 'a.b.apps.test', 'mail.old.test', 'files.test'];
  expect(await Promise.all(names.map(node.lookUp))).toEqual([
    '192.0.2.2',
    '192.0.2.1',
    api.spec?.clusterIP,
    '192.0.2.2',
    '192.0.2.9',
  ]);
  expect(await node.resolver.resolve6('nas.lan')).toEqual(['fd00::9']);
  expect(await node.resolver.resolvePtr('9.2.0.192.in-addr.arpa')).toEqual(['nas.lan']);
  await expect(node.resolver.resolve6('nas')).rejects.toMatchObject({ code: 'ENODATA' });
  for (const transport of hasDig ? ['+notcp', '+tcp'] : []) {
    const args = ['-r', '@127.0.0.1', '-p', `${node.port}`, '+short', '+time=30', transport, 'db.old.test'];
    expect((await promisify(execFile)('dig', args)).stdout).toBe('db.corp.test.\n192.0.2.2\n');
  }

  await configure({ hosts: '192.0.2.10 nas.lan\nprinter.lan 192.0.2.11' });
  expect(await eventOf('InvalidConfiguration')).toContain('hosts, line 2: write an IP address and then its names');
  const withoutEgress = await startNode();
  await cluster.waitFor('the last good host', async () => (await withoutEgress.lookUp('nas.lan')) === '192.0.2.9');
  expect(await withoutEgress.lookUp('db.corp.test')).toBe('EREFUSED');

  await configure({ hosts: '192.0.2.10 nas.lan' });
  await cluster.waitFor('the new host', async () => (await node.lookUp('nas.lan')) === '192.0.2.10');
  await cluster.client.resource(configmaps).delete({ namespace, name: 'trireme-dns' });
  await cluster.waitFor('the removal', async () => (await node.lookUp('nas.lan')) === 'EREFUSED');
  await configure({ 'a.server': 'corp.test:53 {}' }, 'coredns-custom');
  expect(await eventOf('Ignored')).toContain('kube-system/trireme-dns');

  const resourceAttributes = { namespace, resource: 'configmaps', name: 'trireme-dns-applied', verb: 'watch' };
  const review = await cluster.client.resource(subjectaccessreviews).create({
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SubjectAccessReview',
    metadata: { name: '' },
    spec: { user: 'system:kube-proxy', resourceAttributes },
  });
  expect(review.status?.allowed).toBe(true);
});
