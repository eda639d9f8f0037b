import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { devClusters, homeOf, portsOf } from '@trireme/dev-cluster';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { printLogs } from './print-logs.ts';

const root = mkdtempSync(`${tmpdir()}/trireme-logs-`);

beforeAll(() => {
  vi.stubEnv('TRIREME_HOME', root);
  const { directory, specFile } = homeOf('test');
  mkdirSync(directory);
  writeFileSync(specFile, JSON.stringify({ name: 'test', members: portsOf(6443, 3), nodes: [{ name: 'node-1' }] }));
});
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

it.each([
  ['apiserver', 'there is no member 9, the cluster has 3 members'],
  ['controllers', 'there is no member 9, the cluster has 3 members'],
  ['containerd', 'there is no node 9, the cluster has 1 node'],
  ['kitchen', 'there is no part "kitchen"'],
])('an error tells why there is no log of %s 9', async (part, why) => {
  const options = { target: () => devClusters.read('test'), member: 9, node: 9, follow: false, tail: 1 };
  await expect(printLogs(part, options)).rejects.toThrow(why);
});

it.each(['containerd', 'proxy'])('says that simulated nodes have no %s', async (part) => {
  const { specFile } = homeOf('test');
  writeFileSync(specFile, JSON.stringify({ name: 'test', runtime: 'simulated', members: [], nodes: [{ name: 'n' }] }));
  const options = { target: () => devClusters.read('test'), member: 1, node: 1, follow: false, tail: 1 };
  await expect(printLogs(part, options)).rejects.toThrow('the nodes of test are simulated and have no such process');
});
