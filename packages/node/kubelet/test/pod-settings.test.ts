import { utf8 } from '@trireme/base';
import type { ContainerConfig } from '@trireme/ports';
import type { Container, PodSpec } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { hostsFile, podDns, sandboxHostname } from '../src/sandbox/pod-network-files.ts';
import { makeContainer, makePod } from '../src/testing/pod-fixture.ts';
import { volumeContent } from '../src/volumes/volume-content.ts';
import { container, createTestNode } from './test-node.ts';

it('uses hostnameOverride in place of hostname and subdomain', () => {
  const pod = makePod({ hostnameOverride: 'db.example.com', hostname: 'other', subdomain: 'headless' });
  expect(sandboxHostname(pod, 'cluster.local')).toBe('db.example.com');
  expect(hostsFile(pod, ['10.0.0.1'], 'cluster.local', '')).toMatch(/\n10\.0\.0\.1\tdb\.example\.com\n$/);
});

it('refuses a full name that the kernel cannot hold', () => {
  const pod = makePod({ hostname: 'a'.repeat(40), subdomain: 'headless', setHostnameAsFQDN: true });
  expect(() => sandboxHostname(pod, 'cluster.local')).toThrow('(64 characters is the max, 75 characters requested)');
});

const domains = (count: number, length: number): readonly string[] =>
  Array.from({ length: count }, (_, i) => `${i}`.padEnd(length, 'x'));

it.each([
  ['32 domains', domains(40, 5), 32],
  ['2048 characters', domains(12, 200), 10],
  ['domains of 253 characters', [...domains(1, 254), ...domains(2, 5)], 2],
])('limits the search path to %s', (_, searches, count) => {
  const cluster = { servers: [], domain: 'cluster.local', node: { servers: [], searches, options: [] } };
  expect(podDns(makePod(), cluster).searches).toHaveLength(count);
});

it('warns of name servers and search domains that it leaves out', async () => {
  const node = await createTestNode();
  const dnsConfig = { nameservers: ['192.0.2.1', '192.0.2.2', '192.0.2.3'], searches: domains(30, 5) };
  await node.run('web', { dnsConfig });
  await node.time.advance(3000);
  expect(node.events().filter((event) => event.startsWith('DNSConfigForming'))).toEqual([
    'DNSConfigForming: Nameserver limits were exceeded, some nameservers have been omitted, the applied nameserver line is: 10.96.0.10 192.0.2.1 192.0.2.2',
    expect.stringMatching(/: Search Line limits were exceeded, .* 28xxx$/),
  ]);
});

it.each([
  ['windows', ['Failed', 'PodOSNotSupported']],
  ['linux', ['Running', undefined]],
] as const)('admits only pods of its operating system: %s', async (name, expected) => {
  const node = await createTestNode();
  await node.run('web', { os: { name } });
  await node.time.advance(3000);
  expect([node.pod('web')?.status?.phase, node.pod('web')?.status?.reason]).toEqual(expected);
});

const asUser = (name: string, runAsUser?: number) => makeContainer(name, { securityContext: { runAsUser } });

it.each<[string, Partial<PodSpec>, number, number | undefined]>([
  ['no user', {}, 0o444, undefined],
  ['the user of the pod', { securityContext: { runAsUser: 1000 } }, 0o600, 1000],
  ['an fsGroup', { securityContext: { fsGroup: 2000 } }, 0o640, undefined],
  ['a user and an fsGroup', { securityContext: { runAsUser: 1000, fsGroup: 2000 } }, 0o640, 1000],
  ['one user of all containers', { containers: [asUser('a', 7), asUser('b', 7)] }, 0o600, 7],
  ['two users', { securityContext: { runAsUser: 8 }, initContainers: [asUser('a', 7)] }, 0o444, undefined],
  ['a container without a user', { containers: [asUser('a', 7), asUser('b')] }, 0o444, undefined],
])('gives a token its mode and owner: %s', (_, spec, mode, uid) => {
  const volume = {
    name: 'v',
    projected: { defaultMode: 0o444, sources: [{ serviceAccountToken: { path: 'token' } }] },
  };
  const facts = { podIps: [], hostIps: [], allocatable: {} };
  const sources = { configMaps: new Map(), secrets: new Map(), tokens: new Map([['token', 'jwt']]), facts };
  const content = volumeContent(makePod(spec), volume, sources);
  expect(content.problem ?? content.files.get('token')).toMatchObject({ mode, uid });
});

it.each([
  ['Memory', 123, 0o3777],
  ['Memory', undefined, 0o1777],
  ['', 123, 0o2777],
])('gives a new subPath the mode of its emptyDir (medium "%s", fsGroup %s)', async (medium, fsGroup, mode) => {
  const node = await createTestNode();
  const { metadata } = await node.run('web', {
    securityContext: { fsGroup },
    volumes: [{ name: 'v', emptyDir: { medium } }],
    containers: [container('app', { volumeMounts: [{ name: 'v', mountPath: '/v', subPath: 'new' }] })],
  });
  await node.time.advance(3000);
  const path = `/var/lib/kubelet/pods/${metadata.uid}/volumes/kubernetes.io~empty-dir/v/new`;
  expect((await node.files.stat(path))?.mode).toBe(mode);
});

/** Runs a container with the emptyDir `v`, which gets its file `env` during the pull. Returns its configuration, or why it waits. */
async function configOf(more: Partial<Container>, { file = '', link = '', recursive = true } = {}) {
  const handlers = [{ name: '', userNamespaces: false, recursiveReadOnlyMounts: recursive }];
  const features = async () => ({ handlers, supplementalGroupsPolicy: false, imageVolumes: false });
  let config: ContainerConfig | undefined;
  const node = await createTestNode(features, {}, (runtime) => {
    const { createContainer } = runtime;
    runtime.createContainer = (id, own, sandbox) => {
      config = own;
      return createContainer(id, own, sandbox);
    };
  });
  node.runtime.registerImage('example/app:1', { pullDelayMs: 2000 });
  const { metadata } = await node.run('web', {
    volumes: [{ name: 'v', emptyDir: {} }],
    containers: [container('app', more)],
  });
  await node.time.advance(1000);
  const path = `/var/lib/kubelet/pods/${metadata.uid}/volumes/kubernetes.io~empty-dir/v/env`;
  if (file) await node.files.writeFile(link || path, utf8(file));
  if (link) await node.files.symlink(link, path);
  await node.time.advance(3000);
  return config ?? node.pod('web')?.status?.containerStatuses?.[0]?.state?.waiting?.message ?? '';
}

const unreadable = "couldn't parse env file";

it.each([
  [{ file: "# note\n\n B='x'\nA='$B 1' # note\nA='2'" }, false, '$B 1'],
  [{ file: "B='one\r\nA=two'\r\nA='a\r\nb'\r\n" }, false, 'a\nb'],
  [{ file: "B='x'" }, false, 'environment variable key "A" not found in file "env"'],
  [{ file: "B='x'" }, true, undefined],
  [{ file: 'A=1' }, true, unreadable],
  [{ file: "A ='1'" }, false, unreadable],
  [{ file: "A='1" }, false, unreadable],
  [{ file: "A='1'", link: '/etc/node-secret' }, false, unreadable],
  [{}, false, unreadable],
  [{}, true, undefined],
])('reads a variable from a file: %j, optional: %s', async (files, optional, expected) => {
  const env = [{ name: 'V', valueFrom: { fileKeyRef: { volumeName: 'v', path: 'env', key: 'A', optional } } }];
  const config = await configOf({ env }, files);
  expect(typeof config === 'string' ? config : config.envs.find(({ key }) => key === 'V')?.value).toBe(expected);
});

it.each([
  ['Enabled', true, true],
  ['IfPossible', true, true],
  ['Disabled', true, undefined],
  ['IfPossible', false, undefined],
  ['Enabled', false, 'volume "v" requested recursive read-only mode, but it is not supported by the runtime'],
] as const)('recursiveReadOnly: %s, supported: %s', async (recursiveReadOnly, recursive, expected) => {
  const volumeMounts = [{ name: 'v', mountPath: '/v', readOnly: true, recursiveReadOnly }];
  const config = await configOf({ volumeMounts }, { recursive });
  expect(typeof config === 'string' ? config : config.mounts[0]?.recursiveReadOnly).toBe(expected);
});

it('does not put an emptyDir of huge pages on the disk', async () => {
  const node = await createTestNode();
  await node.run('web', { volumes: [{ name: 'v', emptyDir: { medium: 'HugePages-2Mi' } }] });
  await node.time.advance(2000);
  expect(node.events()).toContainEqual(expect.stringMatching(/^FailedMount: .*does not mount huge pages$/));
});

it.each([
  ['10.0.0.0/8', false, 0],
  ['192.0.2.0/24', false, 1],
  ['192.0.2.0/24', true, 0],
])("warns of a plugin's address outside %s, with hostNetwork %s", async (range, hostNetwork, count) => {
  const node = await createTestNode(undefined, { pluginRanges: () => [range] });
  await node.run('web', { hostNetwork });
  await node.time.advance(3000);
  expect(node.events().filter((event) => event.startsWith('PodIPOutOfRange'))).toHaveLength(count);
});
