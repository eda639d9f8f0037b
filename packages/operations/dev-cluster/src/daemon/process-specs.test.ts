import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clearNextStart, writeNextStart } from '@trireme/membership/node';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { ClusterSpec } from '../cluster-spec.ts';
import { homeOf } from '../home.ts';
import { processSpecs } from './process-specs.ts';

const network = {
  podCidr: '10.244.0.0/16',
  serviceCidr: '10.96.0.0/16',
  clusterDomain: 'cluster.local',
  dnsAddress: '10.96.0.10',
};
const member = (ordinal: number) => ({ ordinal, name: `m${ordinal}`, apiPort: 0, peerPort: 0 });
const spec: ClusterSpec = {
  ...network,
  formatVersion: 1,
  name: 'specs-test',
  runtime: 'simulated',
  port: 6443,
  controlPlaneHost: '127.0.0.1',
  members: [member(1), member(2), member(3)],
  nodes: [],
};

it('servers get the young generation that the launcher gives a server', () => {
  const self = { node: 'node', args: ['--max-semi-space-size=4', '--max-old-space-size=2000', 'trireme.mjs'] };
  const credentials = { tokenFiles: { server: '', agent: '' }, pullProxyPassword: '' };
  const [server] = processSpecs(self, homeOf(spec.name), spec, credentials);
  expect(server?.args.slice(0, 4)).toEqual([
    ...['--max-semi-space-size=64', '--max-old-space-size=2000', 'trireme.mjs', 'server'],
  ]);
});

it('only the first member of a new cluster creates it, and only once', () => {
  const root = mkdtempSync(join(tmpdir(), 'trireme-specs-'));
  vi.stubEnv('TRIREME_HOME', root);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true, force: true });
  });
  const home = homeOf(spec.name);
  const creators = () =>
    processSpecs({ node: 'node', args: [] }, home, spec, {
      tokenFiles: { server: 'server-token', agent: 'agent-token' },
      pullProxyPassword: '',
    })
      .filter(({ args }) => !args.includes('--join'))
      .map(({ name }) => name);
  writeNextStart(home.memberDirectory(1), { type: 'found' });
  expect(creators()).toEqual(['server-1']);
  // All directories are empty now, as after the loss of their disk.
  clearNextStart(home.memberDirectory(1));
  expect(creators()).toEqual([]);
});
