import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { type ClusterSpec, portsOf } from '../cluster-spec.ts';
import { homeOf } from '../home.ts';
import { runDown } from './run-down.ts';

// Everything exists, and every change fails, as in a container that has lost its privileges.
const powerlessIp = `#!/bin/sh
case "$*" in
  *show*) echo "it is there" ;;
  *) echo "Operation not permitted" >&2; exit 2 ;;
esac
`;

const spec: ClusterSpec = {
  formatVersion: 1,
  name: 'down-test',
  runtime: 'containerd',
  port: 22900,
  controlPlaneHost: '10.43.0.1',
  members: portsOf(22900, 1),
  nodes: [{ name: 'n1', address: '10.43.0.2', namespace: 'trireme-down-test-n1', kubeletPort: 0 }],
  podCidr: '10.244.0.0/16',
  serviceCidr: '10.96.0.0/16',
  nodeCidr: '10.43.0.0/24',
  dnsAddress: '10.96.0.10',
  clusterDomain: 'cluster.local',
};

it.each([
  [true, 'the data of down-test is removed, but these steps failed:'],
  [false, 'stop the nodes of down-test: these steps failed:'],
])('continues if the network cannot be removed, and names the failed steps (purge: %s)', async (purge, begin) => {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-down-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  writeFileSync(join(directory, 'ip'), powerlessIp, { mode: 0o755 });
  vi.stubEnv('PATH', `${directory}${delimiter}${process.env.PATH}`);
  vi.stubEnv('TRIREME_HOME', join(directory, 'home'));
  onTestFinished(() => void vi.unstubAllEnvs());
  const home = homeOf(spec.name);
  mkdirSync(home.directory, { recursive: true });
  writeFileSync(home.specFile, JSON.stringify(spec));
  const failure = await runDown({ name: spec.name, purge }).catch((error: Error) => error.message);
  expect(failure).toContain(`${begin}\n  run 'ip netns delete trireme-down-test-n1': Operation not permitted\n`);
  expect(failure).toContain('unreachable 10.43.0.0/24');
  expect(existsSync(home.directory)).toBe(!purge);
});
