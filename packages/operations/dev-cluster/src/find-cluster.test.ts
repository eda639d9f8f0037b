import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { findCluster, findClusterToChange } from './find-cluster.ts';

const name = 'trireme';
let directory = '';
const path = (file: string): string => join(directory, file);

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'find-cluster-'));
  writeFileSync(path('first'), JSON.stringify({ 'current-context': 'shop', contexts: [{ name: 'lab' }] }));
  writeFileSync(path('second'), JSON.stringify({ 'current-context': 'lab', contexts: [{ name: 'shop' }] }));
  vi.stubEnv('TRIREME_HOME', path('home'));
  vi.stubEnv('KUBECONFIG', `${path('missing')}:${path('first')}:${path('second')}`);
});
afterEach(() => rmSync(directory, { recursive: true }));

function createCluster(clusterName: string): void {
  mkdirSync(path(`home/${clusterName}`), { recursive: true });
  writeFileSync(path(`home/${clusterName}/cluster.json`), '{}');
}

it('takes the current context on a machine without a cluster', () => {
  expect(findCluster({ name })).toEqual({ by: 'kubeconfig', clusterName: 'shop', kubeconfig: path('second') });
});

it('prefers the cluster of this machine, unless a flag names another', () => {
  createCluster(name);
  expect(findCluster({ name }).by).toBe('up');
  expect(findCluster({ name, context: 'lab' })).toMatchObject({ clusterName: 'lab', kubeconfig: path('first') });
});

it('does not leave the machine for a cluster that is named or probably meant', () => {
  expect(() => findCluster({ name, isNamed: true })).toThrow('no cluster "trireme"');
  expect(() => findCluster({ name: 'other' })).toThrow('no cluster "other"');
  createCluster('other');
  expect(() => findCluster({ name })).toThrow('Choose one with --name');
});

it('changes a cluster of a kubeconfig only if a flag names it', () => {
  expect(() => findClusterToChange({ name })).toThrow('add: --context shop');
  expect(findClusterToChange({ name, context: 'shop' }).by).toBe('kubeconfig');
});

it('names what is wrong with the flags', () => {
  expect(() => findCluster({ name, kubeconfig: path('missing') })).toThrow('the file does not exist');
  expect(() => findCluster({ name, context: 'typo' })).toThrow('its context "typo" does not exist');
  expect(() => findCluster({ name: 'other', context: 'lab' })).toThrow('Give one');
});
