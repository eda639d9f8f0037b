import { systemCiphers } from '@trireme/adapter-system';
import { fromUtf8, toBase64, utf8 } from '@trireme/base';
import type { KeyService, Kv } from '@trireme/ports';
import { createMemoryKv, createVirtualTime } from '@trireme/testkit';
import { describe, expect, it } from 'vitest';
import { configMap, startTestServer, type TestServer } from '../testing/harness.ts';
import { type ClusterKeyRing, clusterKeyName } from './cluster-keys.ts';
import type { EncryptionOptions } from './encrypt-store.ts';
import { readEncryptionConfiguration } from './read-encryption-configuration.ts';
import { writeKeyRecord } from './store-encryption.ts';

const keyOf = (fill: number): string => toBase64(new Uint8Array(32).fill(fill));
const secret = (name: string, value = 'marker'): object => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name },
  stringData: { token: value },
});
const secretsPath = '/api/v1/namespaces/default/secrets';
const markerText = toBase64(utf8('marker'));

interface Store {
  readonly time: ReturnType<typeof createVirtualTime>;
  readonly kv: Kv;
}

function createStore(): Store {
  const time = createVirtualTime();
  return { time, kv: createMemoryKv({ time }) };
}

function start(store: Store, encryption?: Partial<EncryptionOptions>): Promise<TestServer> {
  const options: EncryptionOptions = { ciphers: systemCiphers, ring: () => ({ current: keyOf(1) }), ...encryption };
  return startTestServer({ ...store, options: encryption && { encryption: options } });
}

/** The text of a value as it stands in the store. */
async function stored({ kv }: Store, name: string, resource = 'core/secrets'): Promise<string> {
  const { kvs } = await kv.range({ key: utf8(`/registry/${resource}/default/${name}`) });
  return fromUtf8(kvs[0]?.value ?? new Uint8Array(0));
}

async function tokenOf(server: TestServer, name: string): Promise<unknown> {
  const { json } = await server.ask('GET', `${secretsPath}/${name}`);
  return json.data?.token ?? json.message;
}

describe('Secrets', () => {
  it('are encrypted from the first one on, and other kinds are not', async () => {
    const store = createStore();
    const server = await start(store, {});
    const watch = await server.watch(`${secretsPath}?watch=true`);
    await server.ask('POST', secretsPath, secret('a'));
    await server.ask('POST', '/api/v1/namespaces/default/configmaps', configMap('plain', { a: 'b' }));
    expect(await stored(store, 'a')).toMatch(/^k8s:enc:kms:v2:trireme:/);
    expect(await stored(store, 'a')).not.toContain(markerText);
    expect(await stored(store, 'plain', 'core/configmaps')).toMatch(/^\{"kind":"ConfigMap"/);
    expect(await tokenOf(server, 'a')).toBe(markerText);
    const { json, text } = await server.ask('GET', secretsPath);
    expect(text).toContain(markerText);
    const [event] = await watch.take();
    expect(event).toMatchObject({ type: 'ADDED', object: { data: { token: markerText } } });
    const at = `resourceVersion=${json.metadata?.resourceVersion}&resourceVersionMatch=Exact`;
    await server.ask('PUT', `${secretsPath}/a`, secret('a', 'later'));
    expect((await server.ask('GET', `${secretsPath}?${at}`)).text).toContain(markerText);
    const metrics = await server.ask('GET', '/metrics');
    expect(metrics.text).toContain(
      'apiserver_storage_transformation_operations_total{resource="secrets",transformation_type="to_storage",transformer_prefix="k8s:enc:kms:v2:trireme:",status="OK"} 2',
    );
  });

  it('are decrypted for a watch that resumes after a restart', async () => {
    const store = createStore();
    const before = await start(store, {});
    const { json } = await before.ask('POST', secretsPath, secret('a', 'first'));
    await before.ask('PUT', `${secretsPath}/a`, secret('a'));
    await before.ask('DELETE', `${secretsPath}/a`);
    await before.server.stop();
    const server = await start(store, {});
    const watch = await server.watch(
      `${secretsPath}?watch=true&labelSelector=!a&resourceVersion=${json.metadata?.resourceVersion}`,
    );
    const object = { data: { token: markerText } };
    expect(await watch.take()).toMatchObject([
      { type: 'MODIFIED', object },
      { type: 'DELETED', object },
    ]);
  });

  it('from before the encryption are readable, and encrypted without a command', async () => {
    const store = createStore();
    const before = await start(store);
    await before.ask('POST', secretsPath, secret('old'));
    await before.server.stop();
    expect(await stored(store, 'old')).toContain(markerText);
    const server = await start(store, {});
    expect(await tokenOf(server, 'old')).toBe(markerText);
    await store.time.advance(10_000);
    expect(await stored(store, 'old')).toMatch(/^k8s:enc:kms:v2:trireme:/);
    expect(await tokenOf(server, 'old')).toBe(markerText);
  });

  it('stay plain until the upgrade is finalized', async () => {
    const store = createStore();
    let isFinalized = false;
    const encryption = { ciphers: systemCiphers, ring: () => ({ current: keyOf(1) }) };
    const server = await startTestServer({ ...store, options: { encryption, isFinalized: async () => isFinalized } });
    await server.ask('POST', secretsPath, secret('a'));
    await store.time.advance(20_000);
    expect(await stored(store, 'a')).toContain(markerText);
    isFinalized = true;
    await store.time.advance(20_000);
    expect(await stored(store, 'a')).toMatch(/^k8s:enc:/);
  });

  it('stay plain until every member of the store can decrypt them', async () => {
    const store = createStore();
    let members = ['1', '2'];
    const server = await start(store, { memberIds: async () => members });
    await server.ask('POST', secretsPath, secret('a'));
    await store.time.advance(20_000);
    expect(await stored(store, 'a')).toContain(markerText);
    members = ['1'];
    await store.time.advance(20_000);
    expect(await stored(store, 'a')).toMatch(/^k8s:enc:/);
  });
});

describe('a rotation of the key', () => {
  it('rewrites all Secrets, and drops the old key when no history needs it', async () => {
    const store = createStore();
    let ring: ClusterKeyRing = { current: keyOf(1) };
    const dropOldKey = async (): Promise<void> => {
      ring = { current: ring.current };
    };
    const server = await start(store, { ring: () => ring, dropOldKey });
    await server.ask('POST', secretsPath, secret('a'));
    const before = await stored(store, 'a');
    ring = { current: keyOf(2), old: keyOf(1) };
    await store.time.advance(20_000);
    expect(await stored(store, 'a')).not.toBe(before);
    expect(ring.old).toBeDefined();
    await store.time.advance(660_000);
    expect(ring.old).toBeUndefined();
    expect(await tokenOf(server, 'a')).toBe(markerText);
    const restarted = await start(store, { ring: () => ring });
    expect(await tokenOf(restarted, 'a')).toBe(markerText);
  });

  it('counts for the next write of a member that has not heard of it', async () => {
    const store = createStore();
    const server = await start(store, { ring: () => ({ current: keyOf(1), next: keyOf(2) }) });
    await server.ask('POST', secretsPath, secret('first'));
    const next = clusterKeyName(systemCiphers, new Uint8Array(32).fill(2));
    await store.kv.txn({ success: [{ type: 'put', request: { key: writeKeyRecord, value: utf8(next) } }] });
    await server.ask('POST', secretsPath, secret('second'));
    expect(await stored(store, 'first')).not.toContain(next);
    expect(await stored(store, 'second')).toContain(next);
    expect(await tokenOf(server, 'second')).toBe(markerText);
  });
});

describe('a value that cannot be decrypted', () => {
  it('fails the requests for its resource, and no others, until the key is there', async () => {
    const store = createStore();
    const before = await start(store, {});
    await before.ask('POST', secretsPath, secret('a'));
    await before.server.stop();
    let ring: ClusterKeyRing = { current: keyOf(2) };
    const server = await start(store, { ring: () => ring });
    const problem =
      /^Internal error occurred: unable to transform key ".*\/secrets\/default\/a": this member does not have/;
    expect(await tokenOf(server, 'a')).toMatch(problem);
    expect((await server.ask('GET', secretsPath)).json.message).toMatch(problem);
    expect((await server.ask('GET', '/api/v1/namespaces/default/configmaps')).status).toBe(200);
    ring = { current: keyOf(2), old: keyOf(1) };
    await store.time.advance(30_000);
    expect(await tokenOf(server, 'a')).toBe(markerText);
  });
});

describe('an EncryptionConfiguration', () => {
  const configuration = (resources: readonly string[], ...providers: readonly object[]) =>
    readEncryptionConfiguration(
      {
        apiVersion: 'apiserver.config.k8s.io/v1',
        kind: 'EncryptionConfiguration',
        resources: [{ resources, providers }],
      },
      'enc.yaml',
    );
  const aescbc = { aescbc: { keys: [{ name: 'key1', secret: keyOf(3) }] } };

  it('chooses resources and providers, and values from before it stay readable', async () => {
    const store = createStore();
    const before = await start(store, {});
    await before.ask('POST', secretsPath, secret('old'));
    await before.server.stop();
    const server = await start(store, { configuration: configuration(['*.*'], aescbc, { identity: {} }) });
    await server.ask('POST', '/api/v1/namespaces/default/configmaps', configMap('c', { a: 'b' }));
    expect(await stored(store, 'c', 'core/configmaps')).toMatch(/^k8s:enc:aescbc:v1:key1:/);
    expect(await tokenOf(server, 'old')).toBe(markerText);
    // A replacement without a change stores the object again, with the first provider.
    const { json } = await server.ask('GET', `${secretsPath}/old`);
    await server.ask('PUT', `${secretsPath}/old`, json);
    expect(await stored(store, 'old')).toMatch(/^k8s:enc:aescbc:v1:key1:/);
  });

  it('without identity refuses plain values', async () => {
    const store = createStore();
    const before = await start(store);
    await before.ask('POST', secretsPath, secret('plain'));
    await before.server.stop();
    const server = await start(store, { configuration: configuration(['secrets'], aescbc) });
    expect(await tokenOf(server, 'plain')).toMatch(/no matching prefix found$/);
  });

  describe('with a KMS plugin', () => {
    function createPlugin() {
      const plugin = { keyId: 'key-one', isDown: false };
      const answer = <Value>(value: Value): Promise<Value> =>
        plugin.isDown ? Promise.reject(new Error('connection refused')) : Promise.resolve(value);
      const service: KeyService = {
        status: () => answer({ version: 'v2', healthz: 'ok', keyId: plugin.keyId }),
        encrypt: (plain) => answer({ ciphertext: plain.toReversed(), keyId: plugin.keyId, annotations: {} }),
        decrypt: ({ ciphertext }) => answer(ciphertext.toReversed()),
        close: () => undefined,
      };
      const kms = { apiVersion: 'v2', name: 'vault', endpoint: 'unix:///run/vault.sock' };
      return {
        plugin,
        options: { configuration: configuration(['secrets'], { kms }), connectKeyService: () => service },
      };
    }

    it('follows its key, and reads the values of former keys after a restart', async () => {
      const store = createStore();
      const { plugin, options } = createPlugin();
      const before = await start(store, options);
      await before.ask('POST', secretsPath, secret('a'));
      plugin.keyId = 'key-two';
      await store.time.advance(61_000);
      await before.ask('POST', secretsPath, secret('b'));
      await before.server.stop();
      expect(await stored(store, 'a')).toMatch(/^k8s:enc:kms:v2:vault:.*key-one/s);
      expect(await stored(store, 'b')).toMatch(/^k8s:enc:kms:v2:vault:.*key-two/s);
      const server = await start(store, options);
      expect([await tokenOf(server, 'a'), await tokenOf(server, 'b')]).toEqual([markerText, markerText]);
    });

    it('is alive but not ready while the plugin is down, and refuses writes after three minutes', async () => {
      const store = createStore();
      const { plugin, options } = createPlugin();
      const server = await start(store, options);
      plugin.isDown = true;
      await store.time.advance(61_000);
      expect((await server.ask('GET', '/readyz')).text).toContain('[-]kms-providers failed');
      expect((await server.ask('GET', '/readyz/kms-providers')).text).toContain('KMS plugin vault: connection refused');
      expect((await server.ask('GET', '/livez')).status).toBe(200);
      expect((await server.ask('POST', secretsPath, secret('a'))).status).toBe(201);
      await store.time.advance(120_000);
      expect((await server.ask('POST', secretsPath, secret('b'))).status).toBe(500);
      expect(await tokenOf(server, 'a')).toBe(markerText);
      plugin.isDown = false;
      await store.time.advance(11_000);
      expect((await server.ask('GET', '/readyz')).status).toBe(200);
      expect((await server.ask('POST', secretsPath, secret('b'))).status).toBe(201);
    });

    it('reads and lists the Secrets when the plugin starts later than the server', async () => {
      const store = createStore();
      const { plugin, options } = createPlugin();
      const before = await start(store, options);
      await before.ask('POST', secretsPath, secret('a'));
      await before.server.stop();
      plugin.isDown = true;
      const server = await start(store, options);
      expect(await tokenOf(server, 'a')).toMatch(/failed to decrypt DEK, error: connection refused$/);
      plugin.isDown = false;
      await store.time.advance(30_000);
      expect((await server.ask('GET', secretsPath)).text).toContain(markerText);
    });
  });
});
