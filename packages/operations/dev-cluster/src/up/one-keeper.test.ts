import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { listProcesses } from '@trireme/adapter-node-os';
import { bundledProgram } from '@trireme/programs';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { ClusterSpec } from '../cluster-spec.ts';
import { homeOf } from '../home.ts';
import { prepareHome } from './prepare-home.ts';

// Port 0 lets the system choose the ports, so `up` cannot find the API and ends at its timeout.
const spec: ClusterSpec = {
  formatVersion: 1,
  name: 'one-keeper-test',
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
const program = bundledProgram();

/** Creates the directory of a cluster that an earlier `up` created. */
async function prepare() {
  const root = mkdtempSync(join(tmpdir(), 'trireme-one-keeper-'));
  vi.stubEnv('TRIREME_HOME', root);
  onTestFinished(async () => {
    for (const { pid } of (await processes(root)).own) process.kill(pid, 'SIGKILL');
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true, force: true });
  });
  const home = homeOf(spec.name);
  await prepareHome(spec);
  return { root, home };
}

async function run(command: string, ...flags: readonly string[]): Promise<string> {
  const { said, ended } = begin(command, ...flags);
  await ended;
  return said();
}

function begin(command: string, ...flags: readonly string[]) {
  const child = spawn(process.execPath, [program, command, '--name', spec.name, ...flags]);
  let said = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    said += text;
  });
  return { child, said: () => said, ended: once(child, 'close') };
}

/** All processes of this test's cluster: the keeper, its standby, and the processes that they keep running. */
async function processes(root: string) {
  const own = (await listProcesses()).filter(({ pid, argv }) => {
    const isKeeper = argv.includes('daemon') && argv.includes(spec.name);
    return argv.some((each) => each.startsWith(root)) || (isKeeper && isOf(pid, root));
  });
  const keepers = own.filter(({ argv }) => argv.includes('daemon') && argv[0] !== 'sh').map(({ pid }) => pid);
  return { own, keepers };
}

/** True if the keeper belongs to this test: its log lies in the cluster's directory. */
function isOf(pid: number, root: string): boolean {
  try {
    return readlinkSync(`/proc/${pid}/fd/1`).startsWith(root);
  } catch {
    return false;
  }
}

it.runIf(process.platform === 'linux')(
  'concurrent commands start one keeper, and `down` ends it',
  async () => {
    const { root, home } = await prepare();
    const ups = () => Promise.all([1, 2].map(() => run('up', '--timeout', '0')));

    const said = await ups();
    const { keepers } = await processes(root);
    expect(keepers).toHaveLength(1);
    expect(said.filter((text) => text.includes('they were running'))).toHaveLength(1);

    // The standby takes over while concurrent commands look for a keeper.
    process.kill(keepers[0] ?? 0, 'SIGKILL');
    await ups();
    const after = (await processes(root)).keepers;
    expect(after).toHaveLength(1);
    expect(after).not.toEqual(keepers);

    // Processes that the keeper started must not inherit its lock.
    const holders = (await processes(root)).own.filter(({ pid }) => holds(pid, home.keeperLock));
    expect(holders.every(({ argv }) => argv.includes('daemon'))).toBe(true);

    await Promise.all([run('down', '--purge'), run('down', '--purge')]);
    expect((await processes(root)).own).toEqual([]);
    expect(readdirSync(root)).toEqual([]);
  },
  300_000,
);

it.runIf(process.platform === 'linux')(
  'an interrupted `up` says that the cluster continues, and `down` says how to start it again',
  async () => {
    const { root } = await prepare();
    const up = begin('up', '--timeout', '24h');
    await expect.poll(up.said, { timeout: 240_000 }).toContain('✓ start processes');
    up.child.kill('SIGINT');
    expect(await up.ended).toEqual([130, null]);
    expect(up.said()).toContain(
      `Cluster ${spec.name} continues in the background. See ./trireme status --name ${spec.name}, stop it with ./trireme down --name ${spec.name}\n`,
    );
    expect((await processes(root)).keepers).toHaveLength(1);
    expect(await run('down')).toContain(`./trireme up --name ${spec.name} starts it again.`);
    expect((await processes(root)).own).toEqual([]);
  },
  300_000,
);

it.runIf(process.platform === 'linux')(
  'a cluster ends after its directory was removed by hand',
  async () => {
    const { root, home } = await prepare();
    await run('up', '--timeout', '0');
    expect((await processes(root)).keepers).toHaveLength(1);
    rmSync(home.directory, { recursive: true, force: true });
    await vi.waitFor(async () => expect((await processes(root)).own).toEqual([]), { timeout: 240_000, interval: 200 });
    expect(readdirSync(root)).toEqual([]);
  },
  300_000,
);

function holds(pid: number, file: string): boolean {
  const directory = `/proc/${pid}/fd`;
  if (!existsSync(directory)) return false;
  return readdirSync(directory).some((each) => {
    try {
      return readlinkSync(join(directory, each)) === file;
    } catch {
      return false;
    }
  });
}
