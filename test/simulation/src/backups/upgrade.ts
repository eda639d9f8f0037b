import { minuteMs } from '@trireme/base';
import { sleep } from '@trireme/ports';
import { type DriverPorts, driveUpgrade, type Part, restartWithChecks } from '@trireme/upgrade/host';
import type { Change, Job, Order, Role } from '@trireme/upgrade-api';
import { type Cluster, serverFor } from './cluster.ts';
import { type Disk, type Machine, unreachable } from './machine.ts';
import { restart } from './processes.ts';
import { slowed } from './world.ts';

const nextVersion = '0.5.0+b';
const pollMs = 20_000;

/** The record of one member or node. */
interface UpgradeFile {
  job?: Job;
  changes: readonly Change[];
}

const files = new WeakMap<Disk, Record<Role, UpgradeFile>>();

function fileOf({ disk }: Machine, role: Role): UpgradeFile {
  const both = files.get(disk) ?? { member: { changes: [] }, node: { changes: [] } };
  files.set(disk, both);
  return both[role];
}

/** Runs the product's driver. Both versions are the present code, so this tests the restarts and no formats. */
export async function upgrade(cluster: Cluster): Promise<void> {
  const { world, servers } = cluster;
  const machineOf = ({ name }: Part) => world.machines.find((machine) => machine.name === name) as Machine;
  const serverOf = (machine?: Machine) => {
    const server = machine ? servers.get(machine) : serverFor(cluster, world.laptop.machine);
    if (server) return server;
    throw unreachable('the server');
  };
  const ports: DriverPorts = {
    time: slowed(world.loop, pollMs),
    observe: async () => ({
      parts: world.machines.flatMap((machine) => [
        partOf(cluster, machine, 'member'),
        partOf(cluster, machine, 'node'),
      ]),
      isFinalized: true,
    }),
    holdLock: async () => serverFor(cluster, world.laptop.machine)?.store.isLeader() ?? false,
    backUp: async () => void (await serverOf().process.serve(serverOf().backUp)),
    async handOver(part) {
      const { process, store } = serverOf(machineOf(part));
      await process.serve(() => store.transferLeadership());
    },
    give: async (part, order) => give(cluster, machineOf(part), part.role, order),
    say: (text) => world.logger.log('info', text),
  };
  const goal = { id: `run-${world.loop.now()}`, version: nextVersion, timeoutMs: 15 * minuteMs };
  const { isSuccess, text } = await driveUpgrade(ports, { ...goal, allowsDowntime: true, allowsNoRollback: false });
  world.note(isSuccess ? 'upgrades that end' : 'upgrades that stop', text);
}

function problemOf({ servers, agents }: Cluster, machine: Machine, role: Role): string | undefined {
  if (machine.isCutOff || !(role === 'member' ? servers : agents).has(machine)) return 'does not answer';
  return role === 'member' && !servers.get(machine)?.store.standing().leaderId ? 'has no leader' : undefined;
}

function partOf(cluster: Cluster, machine: Machine, role: Role): Part {
  const { name, isOn, isCutOff, disk } = machine;
  const isReached = isOn && !isCutOff;
  const isMember = role === 'member';
  return {
    ...{ id: `${role}/${name}`, role, name, address: name, isLocal: false, isVoter: isMember },
    isLeader: isMember && isReached && cluster.servers.get(machine)?.store.isLeader() === true,
    problem: problemOf(cluster, machine, role),
    version: isReached ? disk.versions[role] : undefined,
    state: isReached ? { ...fileOf(machine, role), installed: [] } : undefined,
  };
}

function give(cluster: Cluster, machine: Machine, role: Role, order: Order): void {
  const file = fileOf(machine, role);
  if (!machine.isOn || machine.isCutOff || file.job?.state === 'running') throw unreachable(machine.name);
  const worker = machine.start('upgrade');
  const { versions } = machine.disk;
  const candidate = (version = versions[role]) => ({
    version,
    async start() {
      versions[role] = version;
      await restart(cluster, machine, role, worker);
    },
  });
  const work = async (): Promise<Pick<Job, 'state' | 'problem'>> => {
    await sleep(worker.time, pollMs);
    if (order.type === 'prepare') {
      file.changes = [{ from: versions[role], to: order.version, atMs: worker.time.now(), hasWayBack: true }];
      return { state: 'done' };
    }
    const [forth, back] = [candidate(order.version), candidate(file.changes[0]?.from)];
    const check = async () => problemOf(cluster, machine, role);
    const ports = { time: slowed(worker.time, pollMs), check, crashes: () => 0, lastLogLine: () => '' };
    const [wanted, fallback] = order.type === 'switch' ? [forth, back] : [back, forth];
    return restartWithChecks(ports, wanted, fallback, order.timeoutMs);
  };
  file.job = { ...order, state: 'running' };
  void worker
    .serve(work)
    .catch(() => ({ state: 'stuck', problem: 'its worker died' }) as const)
    .then((result) => {
      file.job = { ...order, ...result };
      worker.end();
    });
}
