import { execFile } from 'node:child_process';
import { copyFileSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { keepersOf, readProcessTable, signal } from '@trireme/adapter-supervisor';
import { homeOf } from '@trireme/dev-cluster';
import { bundledProgram, freePorts } from '@trireme/programs';
import { childrenCpuUs, cpuUs, memoryMb, preciseCpuUs } from '../load/process-sample.ts';
import { openWorkshop, type Workshop } from '../run/processes.ts';

const clusterName = 'bench-rest';
const launcher = join(import.meta.dirname, '../../../../tools/launch.sh');

export interface RestOptions {
  /** The time between the start and the measurement. CPU is then measured for half of this time. */
  readonly seconds: number;
  readonly directory: string;
}

interface Measured {
  readonly name: string;
  readonly pssMb: number;
  readonly anonymousMb: number;
  readonly cpuPercent: number;
}

/** Measures memory and CPU of each process of one member and one real node without pods, and the start of a member. */
export async function benchRest(
  { seconds, directory }: RestOptions,
  say: (line: string) => void,
): Promise<readonly string[]> {
  const workshop = await openWorkshop(directory);
  try {
    // PSS divides the pages of a program among all its processes, so no other process may run this file.
    const node = join(workshop.directory, 'node');
    copyFileSync(process.execPath, node);
    process.env.TRIREME_HOME = join(workshop.directory, 'home');
    const root = dirname(dirname(process.env.TRIREME_PROGRAM ?? bundledProgram()));
    const env = { TRIREME_EGRESS: 'off', TRIREME_DRIVER: 'direct', TRIREME_ROOT: root, NODE_EXTRA_CA_CERTS: '' };
    const command = [launcher, node, join(root, 'dist/trireme.mjs')];
    const trireme = (...args: string[]) =>
      promisify(execFile)('sh', [...command, ...args, '--name', clusterName], { env: { ...process.env, ...env } });
    say('starting a member');
    const starts = [await measureStart(workshop, command, env), await measureStart(workshop, command, env)];
    // The controllers outlive a server that ends so early.
    for (const { pid } of processesOf(node).filter(({ name }) => name === 'controllers')) signal(pid, 'SIGKILL');
    say('raising a cluster');
    try {
      const [port] = await freePorts(1);
      await trireme('up', '--members', '1', '--nodes', '1', '--runtime', 'containerd', '--port', String(port));
      endKeeper();
      say(`resting for ${seconds} s`);
      await delay(seconds * 1000);
      const processes = await measureProcesses(node, seconds / 2);
      return [
        ...table(processes),
        '',
        `A new member is ready ${starts[0]}.`,
        `A member with data is ready ${starts[1]}.`,
      ];
    } finally {
      await trireme('down', '--purge', '--grace-period=0');
    }
  } finally {
    await workshop.close();
  }
}

async function measureStart(workshop: Workshop, command: readonly string[], env: Record<string, string>) {
  const [api, peer] = await memberPorts;
  const log = join(workshop.directory, `server-${performance.now()}.log`);
  const flags = ['--no-config', '--data-dir', join(workshop.directory, 'member')];
  const args = [...command, 'server', ...flags, '--listen', `127.0.0.1:${api}`, '--peer-listen', `127.0.0.1:${peer}`];
  const startedMs = performance.now();
  const server = workshop.run({ program: 'sh', args, env }, log);
  while (!/\bready\b/.test(readFileSync(log, 'utf8'))) {
    if (server.ended ?? performance.now() - startedMs > 60_000)
      throw new Error(`the member is not ready: ${readFileSync(log, 'utf8')}`);
    await delay(10);
  }
  const [cpuMs, ms] = [cpuUs(server.pid) / 1000, Math.round(performance.now() - startedMs)];
  await server.stop();
  return `after ${ms} ms, and ${cpuMs} ms of CPU`;
}

const memberPorts = freePorts(2);

/** On a machine of `setup`, systemd does the keeper's work. Each of the two replaces the other, so both stop first. */
function endKeeper(): void {
  const keepers = keepersOf(readProcessTable(homeOf(clusterName).daemonTable));
  for (const name of ['SIGSTOP', 'SIGKILL'] as const) for (const { pid } of keepers) if (pid) signal(pid, name);
}

async function measureProcesses(node: string, seconds: number): Promise<readonly Measured[]> {
  const usedUs = (pid: number) => ({ precise: preciseCpuUs(pid), coarse: cpuUs(pid), children: childrenCpuUs(pid) });
  const before = processesOf(node).map((each) => ({ ...each, ...memoryMb(each.pid), start: usedUs(each.pid) }));
  await delay(seconds * 1000);
  return before.map(({ start, ...each }) => {
    const end = usedUs(each.pid);
    // The precise time drops when a thread ends.
    const ownUs = Math.max(end.precise - start.precise, end.coarse - start.coarse);
    return { ...each, cpuPercent: (ownUs + end.children - start.children) / seconds / 10_000 };
  });
}

/** The processes that run this copy of Node.js, and the node's containerd. */
function processesOf(node: string): readonly { readonly pid: number; readonly name: string }[] {
  return readdirSync('/proc').flatMap((entry) => {
    try {
      const [pid, program] = [Number(entry), readlinkSync(`/proc/${entry}/exe`)];
      const line = readFileSync(`/proc/${entry}/cmdline`, 'utf8').replaceAll('\0', ' ');
      if (program.endsWith('/containerd') && line.includes(clusterName)) return [{ pid, name: 'containerd' }];
      return pid > 0 && program === node ? [{ pid, name: /trireme\.mjs (\S+)/.exec(line)?.[1] ?? line }] : [];
    } catch {
      return [];
    }
  });
}

function table(processes: readonly Measured[]): readonly string[] {
  const ours = processes.filter(({ name }) => name !== 'containerd');
  const sum = (key: Exclude<keyof Measured, 'name'>): number => ours.reduce((total, each) => total + each[key], 0);
  const total = {
    name: 'all ours',
    pssMb: sum('pssMb'),
    anonymousMb: sum('anonymousMb'),
    cpuPercent: sum('cpuPercent'),
  };
  const rows = [...ours, total, ...processes.filter((each) => !ours.includes(each))];
  return [
    '| process | PSS, MB | of that not from files | CPU, % of a core |',
    '|---|---|---|---|',
    ...rows.map(
      ({ name, pssMb, anonymousMb, cpuPercent }) =>
        `| ${name} | ${pssMb.toFixed(0)} | ${anonymousMb.toFixed(0)} | ${cpuPercent.toFixed(2)} |`,
    ),
  ];
}
