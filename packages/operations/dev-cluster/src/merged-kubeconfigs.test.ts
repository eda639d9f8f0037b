import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { changeKubeconfig, loadKubeconfig } from '@trireme/adapter-credentials';
import { expect, it, onTestFinished, vi } from 'vitest';
import { homeOf } from './home.ts';
import {
  mergedNames,
  mergeKubeconfig,
  refreshMerged,
  rememberMerged,
  removeMerged,
  userKubeconfig,
} from './merged-kubeconfigs.ts';

const access = { server: 'https://127.0.0.1:1', ca: 'ca', cert: 'cert', key: 'key' };

async function merged(clusterName: string) {
  const root = mkdtempSync(join(tmpdir(), 'trireme-merge-'));
  vi.stubEnv('TRIREME_HOME', root);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true, force: true });
  });
  const home = homeOf(clusterName);
  mkdirSync(dirname(home.etcdClient.ca), { recursive: true });
  writeFileSync(home.etcdClient.ca, access.ca);
  const file = join(root, 'new', 'config');
  await changeKubeconfig(file, () => ({ 'current-context': 'kind-a', contexts: [{ name: 'kind-a' }] }));
  const before = await mergeKubeconfig(file, mergedNames(clusterName), access);
  rememberMerged(home, file);
  return { home, file, before, load: () => loadKubeconfig(file) };
}

it('adds a context, makes it current, updates and removes it', async () => {
  const { home, before, load } = await merged('shop');
  expect(before).toBe('kind-a');
  expect(load()).toMatchObject({ 'current-context': 'trireme-shop', contexts: [{ name: 'kind-a' }, {}] });
  await refreshMerged(home, 'shop', { ...access, server: 'https://127.0.0.1:2' });
  expect(load()?.clusters?.[0]?.cluster?.server).toBe('https://127.0.0.1:2');
  await removeMerged(home, 'shop');
  expect(load()).toMatchObject({ 'current-context': '', clusters: [], users: [], contexts: [{ name: 'kind-a' }] });
});

it('keeps an entry that now belongs to another cluster of the same name', async () => {
  const { home, file, load } = await merged('trireme');
  await mergeKubeconfig(file, mergedNames('trireme'), { ...access, ca: 'another' });
  await removeMerged(home, 'trireme');
  expect(load()?.clusters).toHaveLength(1);
  rmSync(file);
  await removeMerged(home, 'trireme');
  expect(load()).toBeUndefined();
});

it.each([
  ['/a:/b', '/a'],
  ['/own:/b', '/b'],
  ['/own', join(homedir(), '.kube/config')],
  ['', join(homedir(), '.kube/config')],
])('with KUBECONFIG=%s, kubeconfig --merge changes %s', (given, file) => {
  vi.stubEnv('KUBECONFIG', given);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(userKubeconfig('/own')).toBe(file);
});
