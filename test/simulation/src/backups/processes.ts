import { sleep } from '@trireme/ports';
import type { Role } from '@trireme/upgrade-api';
import { startAgent } from './agent.ts';
import type { Cluster } from './cluster.ts';
import type { Machine, Process } from './machine.ts';
import { startServer } from './server.ts';

/** The newest process of each server, also while it starts. */
const serverProcesses = new WeakMap<Machine, Process>();

export function stopServer(machine: Machine): void {
  serverProcesses.get(machine)?.end();
}

/** Starts the server, unless it runs or the machine has no member. */
export async function runServer(cluster: Cluster, machine: Machine): Promise<void> {
  if (!machine.isOn || serverProcesses.get(machine)?.isAlive()) return;
  const process = machine.start('server');
  serverProcesses.set(machine, process);
  process.onEnd(() => cluster.servers.delete(machine));
  const server = await process
    .serve(() => startServer(cluster.world, process))
    .catch((error: unknown) => (process.isAlive() ? Promise.reject(error) : undefined));
  if (!server || !process.isAlive()) return process.end();
  cluster.servers.set(machine, server);
  cluster.changes += 1;
  runAgent(cluster, machine);
}

/** `setup` gives a machine its agent together with its server. */
function runAgent(cluster: Cluster, machine: Machine): void {
  if (cluster.agents.has(machine)) return;
  const agent = startAgent(cluster, machine.start('agent'));
  cluster.agents.set(machine, agent);
  agent.process.onEnd(() => cluster.agents.delete(machine));
}

export function powerOn(cluster: Cluster, machine: Machine): void {
  machine.isOn = true;
  void runServer(cluster, machine);
}

/** Pods keep running. */
export async function restart(cluster: Cluster, machine: Machine, role: Role, by: Process): Promise<void> {
  if (role === 'member') stopServer(machine);
  else cluster.agents.get(machine)?.process.end();
  await sleep(by.time, 5000);
  if (role === 'member') await runServer(cluster, machine);
  else runAgent(cluster, machine);
}
