import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createSecrets, writeNextStart, writeSecrets } from '@trireme/membership/node';
import { bundledProgram } from '@trireme/programs';
import { createSeededRandom } from '@trireme/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { ClusterSpec } from '../cluster-spec.ts';
import { runDown } from '../down/run-down.ts';
import { homeOf } from '../home.ts';
import { processStatuses } from '../process-statuses.ts';

// Port 0 lets the system choose the ports. The test does not connect to the cluster.
const spec: ClusterSpec = {
  formatVersion: 1,
  name: 'keeper-test',
  runtime: 'simulated',
  port: 0,
  controlPlaneHost: '127.0.0.1',
  members: [{ ordinal: 1, name: 'm1', apiPort: 0, peerPort: 0 }],
  nodes: [],
  podCidr: '10.244.0.0/16',
  serviceCidr: '10.96.0.0/16',
  dnsAddress: '10.96.0.10',
  clusterDomain: 'cluster.local',
};

it('the standby of a killed keeper takes over and adopts its processes, and `down` ends all of them', async () => {
  const root = mkdtempSync(join(tmpdir(), 'trireme-daemon-'));
  vi.stubEnv('TRIREME_HOME', root);
  const home = homeOf(spec.name);
  onTestFinished(async () => {
    await runDown({ name: spec.name, purge: true }).catch(() => undefined);
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true, force: true });
  });
  mkdirSync(home.logs, { recursive: true });
  writeFileSync(home.specFile, JSON.stringify(spec));
  writeNextStart(home.memberDirectory(1), { type: 'found' });
  writeSecrets(join(home.memberDirectory(1), 'pki'), await createSecrets(spec.name, createSeededRandom(1), Date.now()));
  spawn(process.execPath, [bundledProgram(), 'daemon', '--name', spec.name], {
    detached: true,
    stdio: 'ignore',
  }).unref();
  const find = (name: string) => processStatuses(home).find((each) => each.name === name);

  await expect.poll(() => find('standby')?.state).toBe('running');
  const [first, second, server] = ['up', 'standby', 'server-1'].map((name) => find(name)?.pid ?? 0);
  process.kill(first ?? 0, 'SIGKILL');
  const taken = { state: 'running', pid: second, restarts: 1, lastEnd: 'gone' };
  await expect.poll(() => [find('up'), find('server-1')]).toMatchObject([taken, { pid: server }]);

  await runDown({ name: spec.name, purge: false });
  expect(processStatuses(home).filter(({ state }) => state !== 'stopped')).toEqual([]);
});
