import { TaskGroup } from '@trireme/async';
import { fromUtf8, toBase64, utf8 } from '@trireme/base';
import { createFakeApi } from '@trireme/client/testing';
import { createMemoryNodeFiles } from '@trireme/kubelet/testing';
import { type ContainerRuntime, type ImageAuth, silentLogger } from '@trireme/ports';
import { registriesReportOf } from '@trireme/registries';
import { registriesSecret } from '@trireme/rules/nodes';
import { events, nodes, secrets } from '@trireme/schema/resources';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { keepRegistries } from './keep-registries.ts';
import { withRegistryLogins } from './with-cluster-registries.ts';

async function startNode(directory: string | undefined) {
  const [time, random, files] = [createVirtualTime(), createSeededRandom(1), createMemoryNodeFiles()];
  const client = createFakeApi({ time, random });
  await client.resource(nodes).create({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'n1' } });
  const tasks = new TaskGroup((_, error) => expect.unreachable(String(error)));
  onTestFinished(() => tasks.stop());
  const deps = { client, files, time, random, logger: silentLogger, tasks };
  const registries = keepRegistries(deps, { nodeName: 'n1', directory, loopbackProxy: undefined });
  return {
    ...deps,
    registries,
    read: async (path: string) => fromUtf8((await files.readFile(`/r/${path}`, 4096)) ?? utf8('')),
    /** Returns the problems that the node reports. */
    async set(text: string | undefined, more: Readonly<Record<string, string>> = {}) {
      await client
        .resource(secrets)
        .delete(registriesSecret)
        .catch(() => undefined);
      const data = { 'registries.yaml': toBase64(utf8(text ?? '')), ...more };
      if (text)
        await client.resource(secrets).create({ apiVersion: 'v1', kind: 'Secret', metadata: registriesSecret, data });
      await time.advance(2000);
      return registriesReportOf(await client.resource(nodes).get({ name: 'n1' }))?.problems;
    },
  };
}

it("writes and removes its own files, and leaves the administrator's", async () => {
  const node = await startNode('/r');
  for (const path of ['own.test/hosts.toml', 'ca.test_443_/ca.crt'])
    await node.files.appendFile(`/r/${path}`, utf8('mine'));
  const text =
    'configs: {own.test: , "ca.test:443": , a.test: {tls: {ca_file: certs/ca.crt}}, b.test: {tls: {ca_file: lost}}}';
  expect(await node.set(text, { 'certs_ca.crt': toBase64(utf8('PEM')) })).toEqual([
    'lost is neither in the Secret nor on the node',
    'the files in /r/own.test take precedence over the mirrors and certificates for own.test',
    'the files in /r/ca.test_443_ take precedence over the mirrors and certificates for ca.test:443',
  ]);
  expect(await node.read('a.test/hosts.toml')).toContain('ca = "/r/_certificates/certs_ca.crt"');
  expect(await node.read('_certificates/certs_ca.crt')).toBe('PEM');
  expect(await node.set(undefined)).toBeUndefined();
  expect(await node.files.list('/r')).toEqual(['_certificates', 'ca.test_443_', 'own.test']);
  expect([await node.files.list('/r/_certificates'), await node.read('own.test/hosts.toml')]).toEqual([[], 'mine']);
});

it('keeps its settings when the new ones are not valid, and quotes nothing of them', async () => {
  const node = await startNode('/r');
  await node.set('mirrors: {a.test: {endpoint: [b.test]}}');
  const data = { 'registries.yaml': toBase64(utf8('configs: {"me:hunter2": }')) };
  await node.client.resource(secrets).patch(registriesSecret, { type: 'merge', body: { data } });
  await node.time.advance(2000);
  expect(await node.read('a.test/hosts.toml')).toContain('b.test');
  const published = JSON.stringify([node.client.store.list(nodes), node.client.store.list(events)]);
  expect(published).toMatch(/not valid.*RegistriesNotApplied/);
  expect(published).not.toContain('hunter2');
});

it("tries the cluster's password after the pod's, also with a runtime that it does not configure", async () => {
  const node = await startNode(undefined);
  const login = 'configs: {a.test: {auth: {username: cluster, password: p}}}';
  expect(await node.set(`${login}\nmirrors: {b.test: }`)).toEqual([
    expect.stringContaining('only passwords are applied'),
  ]);
  expect(await node.set(login)).toEqual([]);
  const tried: (string | undefined)[] = [];
  const pullImage = async (_image: string, auth?: ImageAuth): Promise<string> => {
    tried.push(auth?.username);
    throw new Error(`denied for ${auth?.username}`);
  };
  const runtime = withRegistryLogins({ pullImage } as ContainerRuntime, node.registries);
  await expect(runtime.pullImage('a.test/x', { username: 'pod', password: 'p' })).rejects.toThrow('denied for pod');
  await expect(runtime.pullImage('b.test/x')).rejects.toThrow('denied');
  expect(tried).toEqual(['pod', 'cluster', undefined]);
});

it("hides the passwords and tokens that a registry's answer quotes", async () => {
  const node = await startNode(undefined);
  await node.set(
    'configs: {a.test: {auth: {username: cluster, password: hunter22}}, b.test: {auth: {token: hunter33}}}',
  );
  const pullImage = async (_image: string): Promise<string> => {
    throw new Error(`denied: Basic ${btoa('cluster:hunter22')}, Bearer hunter33, hunter44`);
  };
  const runtime = withRegistryLogins({ pullImage } as ContainerRuntime, node.registries);
  await expect(runtime.pullImage('a.test/x', { username: 'pod', password: 'hunter44' })).rejects.toThrow(
    'denied: Basic ***, Bearer ***, ***',
  );
});
