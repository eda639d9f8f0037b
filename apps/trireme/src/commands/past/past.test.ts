import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createCluster, type ServedCluster } from '@trireme/cluster/node';
import { recordOf } from '@trireme/helm-releases/test-records';
import { readHistoryStatus } from '@trireme/history-client/host';
import { configmaps, secrets } from '@trireme/schema/resources';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { createProgram } from '../../program.ts';

const directory = mkdtempSync(join(tmpdir(), 'past-'));
const target = { namespace: 'kube-public', name: 'c' };
let cluster: ServedCluster;
let before: string;

/** Returns a moment after all changes so far. */
async function now(): Promise<string> {
  const [{ newest }, nowMs] = [await readHistoryStatus(cluster.transport), Date.now()];
  await cluster.waitFor('a later moment', () => Date.now() > nowMs + 1);
  return newest;
}

beforeAll(async () => {
  cluster = await createCluster({ https: true, nodes: 0 });
  const config = JSON.parse(cluster.kubeconfig);
  config.contexts[0].context.namespace = target.namespace;
  writeFileSync(join(directory, 'config'), JSON.stringify(config));
  const client = cluster.client.resource(configmaps);
  await client.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: target, data: { color: 'red' } });
  before = await now();
  const body = { data: { color: 'blue\x1b[2J\x9b\u202e' } };
  await client.patch(target, { type: 'merge', body }, { fieldManager: 'editor' });
});
afterAll(async () => {
  await cluster.stop();
  rmSync(directory, { recursive: true });
});

async function trireme(line: string): Promise<string> {
  vi.stubEnv('KUBECONFIG', join(directory, 'config'));
  const pieces: string[] = [];
  vi.spyOn(console, 'log').mockImplementation((text) => pieces.push(`${text}\n`));
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => pieces.push(String(text)) > 0);
  await createProgram()
    .parseAsync(line.split(' '), { from: 'user' })
    .finally(() => vi.restoreAllMocks());
  const printed = pieces.join('');
  expect(printed.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\u202e]/u);
  return printed;
}

it('shows who changed what', async () => {
  expect(await trireme('history cm/c')).toMatch(
    /configmap\/c created by .*\n\n.* updated by \S+ \(editor\)\n@@ data\n[\s\S]*- {3}color: red\n\+ {3}color: "blue/,
  );
  expect(await trireme('history --limit 1')).toMatch(
    /^TIME .*\n.* configmap\/c .* data\.color: red → blue\\u001b.*\n$/,
  );
  expect(JSON.parse(await trireme('history cm c -o json')).items).toMatchObject([
    { type: 'created' },
    { type: 'updated' },
  ]);
  expect(await trireme(`diff cm --since ${before}`)).toMatch(/^configmap\/c updated by \S+ \(editor\)\n@@ data\n/m);
  expect(JSON.parse(await trireme('diff cm/c --since 1h -o json')).items).toMatchObject([{ type: 'created' }]);
});

it('reads and explains a past moment', async () => {
  expect(await trireme(`get cm/c --at ${before} -o yaml`)).toContain('color: red\n');
  expect(await trireme('get cm/c -o yaml')).toContain('color: "blue');
  expect(await trireme(`get cm,ns -A --at ${before}`)).toMatch(
    /^NAMESPACE +NAME +DATA +AGE\n[\s\S]*kube-public +configmap\/c +1 /,
  );
  expect(await trireme(`why cm/c --at ${before} -o json --kubeconfig ${directory}/config`)).toContain('"Explanation"');
  await expect(trireme('get cm --at 2d')).rejects.toThrow(/^get cm at \d+-.*history/);
});

it('brings a Secret back only with consent, never prints its values, and forgets it', async () => {
  const client = cluster.client.resource(secrets);
  await client.create({ apiVersion: 'v1', kind: 'Secret', metadata: target, data: { key: 'c2VjcmV0' } });
  await expect(trireme('undelete secret/c')).rejects.toThrow('the history has no finished deletion');
  await client.delete(target);
  expect(await trireme('undelete secret/c --dry-run')).toContain('Will be created:\n  kube-public/secret/c\n');
  await expect(trireme('undelete secret/c')).rejects.toThrow('add --yes');
  await expect(client.get(target)).rejects.toThrow('not found');
  expect(await trireme('undelete secret/c --yes -o json')).not.toContain('c2VjcmV0');
  expect((await client.get(target)).data).toEqual({ key: 'c2VjcmV0' });
  expect(await trireme('undelete secret/c')).toContain('There is nothing to create');

  const existed = await now();
  await client.delete(target);
  await expect(trireme('history forget cm/c --yes')).rejects.toThrow('Write: secret/NAME');
  await expect(trireme('history forget secret/c')).rejects.toThrow('add --yes');
  expect(await trireme('history -n default forget secret/c --yes')).toContain('in namespace default');
  expect(await trireme(`get secret/c --at ${existed} -o json`)).toContain('c2VjcmV0');
  await trireme('history forget secret/c --yes');
  await expect(trireme(`get secret/c --at ${existed} -o json`)).rejects.toThrow('not found');
});

const mapIn = (namespace: string, name: string) =>
  ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace, name } }) as const;

it('explains a Helm release, hides its values, and brings it back as it was before its uninstall', async () => {
  const [maps, records] = [cluster.client.resource(configmaps), cluster.client.resource(secrets)];
  const [shop, web] = [{ namespace: 'default', name: 'shop' }, mapIn('default', 'web')];
  const record = (number: number, status: string) =>
    recordOf(shop, number, status, {
      values: { password: `hunter${number}`, users: [{ name: `hunter${number}` }] },
      objects: [web],
    });
  await records.create(record(1, 'deployed'));
  expect(await trireme('why releases -A')).toContain('configmap/web in default does not exist');
  await maps.create(web);
  const { metadata } = await records.create(record(2, 'pending-upgrade'));
  expect(await trireme('why -n default')).toMatch(/Waiting.*release\/shop is pending-upgrade/s);
  await records.patch(metadata, { type: 'merge', body: { metadata: { labels: { modifiedAt: '1' } } } });
  expect(await trireme('why -n default')).toMatch(/refuses all upgrades.*helm rollback shop 1 -n default/s);

  for (const status of ['deployed', 'uninstalling']) await records.update(record(2, status));
  await maps.delete(web.metadata);
  await records.deleteCollection({ namespace: 'default', labelSelector: 'owner=helm' });
  await now();
  const masked = await trireme('history release/shop -n default -o json');
  expect(JSON.parse(masked).items).toMatchObject([
    {},
    { values: ['password changed', 'users changed'] },
    { type: 'uninstall' },
  ]);
  expect(masked).not.toContain('hunter');
  expect(await trireme('history release/shop -n default --values')).toContain('+   password: hunter2');
  expect(await trireme('undelete --since 1h -n default --dry-run')).toContain(metadata.name);
  expect(await trireme(`undelete secret/${metadata.name} -n default --yes`)).toContain('Created 3 objects');
  expect(await trireme('why release/shop -n default')).toMatch(/^release\/shop is deployed in revision 2\n/);
  expect(await trireme('undelete release/shop -n default --yes')).toContain('nothing to create');
});

it('brings back what was deleted in a period, each in its last version', async () => {
  const maps = cluster.client.resource(configmaps);
  const prune = async (name: string, value: string) =>
    maps.delete((await maps.create({ ...mapIn('kube-system', name), data: { value } })).metadata);
  await prune('earlier', '1');
  const since = await now();
  await prune('a', '1');
  await prune('a', '2');
  await prune('b', '1');
  await now();
  await expect(trireme(`undelete secrets -A --since ${since}`)).rejects.toThrow('no finished deletion');
  await expect(trireme('undelete')).rejects.toThrow('or give --since');
  expect(await trireme(`undelete -A --since ${since} --yes`)).toContain('Created 2 objects');
  expect((await maps.get({ namespace: 'kube-system', name: 'a' })).data).toEqual({ value: '2' });
});
