import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createCluster, exitAfter, type ServedCluster } from '@trireme/cluster/node';
import { deployments, pods } from '@trireme/cluster/resources';
import { run } from '@trireme/programs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Clients, installClients } from './install-clients.ts';

let clients: Clients;
let cluster: ServedCluster;
const directory = mkdtempSync(join(tmpdir(), 'helm-'));

beforeAll(async () => {
  clients = await installClients();
  cluster = await createCluster({ https: true, images: { prepare: { program: exitAfter(10, 0) } } });
  writeFileSync(join(directory, 'kubeconfig'), cluster.kubeconfig, { mode: 0o600 });
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

async function helm(...args: readonly string[]): Promise<string> {
  const env = { HOME: directory, KUBECONFIG: join(directory, 'kubeconfig') };
  const { code, stdout, stderr } = await run(clients.helm, args, { env });
  if (code !== 0) throw new Error(`helm ${args.join(' ')} ended with ${code}: ${stderr}`);
  return stdout;
}

const replicas = async (): Promise<number | undefined> =>
  (await cluster.client.resource(deployments).get({ namespace: 'default', name: 'shop' })).spec?.replicas;

it('helm 4 installs, upgrades, rolls back and removes a chart with a custom resource and hooks', async () => {
  const chart = join(import.meta.dirname, '../testdata/shop');
  expect(await helm('install', 'shop', chart, '--wait')).toContain('STATUS: deployed');
  expect(await replicas()).toBe(1);
  expect(await helm('upgrade', 'shop', chart, '--wait', '--set', 'replicas=3')).toContain('REVISION: 2');
  expect(await replicas()).toBe(3);
  const { items } = await cluster.client.resource(pods).list({ namespace: 'default' });
  const prepared = items.filter(({ status }) => status?.phase === 'Succeeded').map(({ metadata }) => metadata.name);
  expect(prepared.sort()).toEqual(['shop-prepare-1', 'shop-prepare-2']);
  await helm('rollback', 'shop', '1', '--wait');
  expect(await replicas()).toBe(1);
  expect(await helm('history', 'shop')).toMatch(/^3\b.*deployed.*Rollback to 1/m);
  expect(await helm('uninstall', 'shop', '--wait')).toContain('release "shop" uninstalled');
  await expect(replicas()).rejects.toThrow(/not found/);
});
