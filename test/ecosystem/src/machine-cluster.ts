import { createNetwork, type Machine } from '@trireme/machines';
import { bundledProgram, eventually } from '@trireme/programs';
import { type Cluster, type Command, connect, name, needRealNodes, type Runner, saveState, words } from './cluster.ts';
import type { Trial } from './trial.ts';

export interface MachineCluster {
  /** The first has the server. */
  readonly machines: readonly Machine[];
  /** Starts `trireme agent` with these flags on each machine, and waits until the nodes exist. */
  startAgents(...flags: readonly string[]): Promise<Cluster>;
}

interface MachineOptions {
  /** Runs before the server starts, and returns its further flags. */
  readonly prepare?: (first: Machine) => Promise<readonly string[]>;
  /** Only this many machines get an agent. Default: all. */
  readonly agents?: number;
}

/** As with `up`: the disk is that of the real machine. */
export const ignoreDisk = ['--eviction-hard=memory.available<100Mi', '--image-gc-high-threshold=100'];

/** A server on the first of some simulated machines, for programs that change a whole machine. They end with the trial. */
export async function startMachines(
  trial: Trial,
  count: number,
  options: MachineOptions = {},
): Promise<MachineCluster> {
  const machines = await bootMachines(trial, count);
  const [first] = machines as [Machine];
  const program = [process.execPath, bundledProgram()];
  first.start([...program, 'server', '--cluster-name', name, ...((await options.prepare?.(first)) ?? [])]);
  const token = await eventually(
    'the server runs',
    async () => /trireme\.agent\.\S+/.exec(await first.type([...program, 'token']))?.[0],
  );
  return {
    machines,
    async startAgents(...flags) {
      const agents = machines.slice(0, options.agents);
      for (const machine of agents)
        machine.start([...program, 'agent', '--join', first.address, '--token', token, ...ignoreDisk, ...flags]);
      const cluster = await connectOn(trial, first);
      for (const machine of agents) await cluster.until('jsonpath={.status.nodeInfo.osImage}', `node/${machine.name}`);
      return cluster;
    },
  };
}

/** The machines node-1, node-2 and so on. They end with the trial. */
export async function bootMachines(trial: Trial, count: number, systemd = false): Promise<readonly Machine[]> {
  needRealNodes();
  const network = await createNetwork(name);
  trial.defer((failed) => {
    if (failed) for (const machine of network.machines) trial.log(`${machine.name}:\n${machine.log().slice(-3000)}`);
    return network.close();
  });
  for (let ordinal = 1; ordinal <= count; ordinal++) await network.add(`node-${ordinal}`, { systemd });
  return network.machines;
}

/** The cluster of the server on this machine. */
export async function connectOn(trial: Trial, machine: Machine): Promise<Cluster> {
  const run: Runner = async (command, args, options) => {
    const { code, stdout, stderr } = await machine.run([command, ...args], { timeoutMs: 900_000, ...options });
    if (code !== 0) throw new Error(`${command} ${args.join(' ')} ended with ${code}:\n${stderr.slice(-4000)}`);
    return stdout;
  };
  const trireme: Command = (args, options) => run(process.execPath, [bundledProgram(), ...words(args)], options);
  const cluster = await connect(trial, trireme, run);
  trial.defer((failed) => failed && saveState(trial, cluster));
  return cluster;
}

/** Makes a machine fit for a network plugin. */
export async function prepareForPlugin(machine: Machine): Promise<void> {
  // Plugins take the link of the default route.
  await machine.type('ip route add default dev eth0');
  // The simulated machine starts with a copy of this one's files, which may include Podman's network.
  await machine.type('rm -rf /etc/cni/net.d');
}
