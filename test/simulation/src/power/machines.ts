import { withTimeout } from '@trireme/async';
import { requestJson } from '@trireme/client';
import type { createCluster } from '@trireme/cluster/node';
import { sleep } from '@trireme/ports';
import { isNodeReady } from '@trireme/rules/nodes';
import type { Node } from '@trireme/schema/types/core/v1';
import { drivePower, type Part, type PowerPorts } from '@trireme/upgrade/host';
import { type PowerGoal, type PowerOrder, stoppedAnnotation } from '@trireme/upgrade-api';

export type Fault = 'lost request' | 'lost answer' | 'driver' | 'no return' | 'power cut';
type Cluster = Awaited<ReturnType<typeof createCluster>>;
type Machine = ReturnType<typeof machinesOf>[number];

function machinesOf({ nodes, members }: Cluster) {
  return nodes.map((node, at) => ({
    name: node.name,
    node,
    member: members[at],
    boots: 0,
    isOn: true,
    isStopping: false,
  }));
}

const bootOf = ({ name, boots }: Machine): string => `${name}/${boots}`;

/** The members and nodes of a cluster as machines, with the product's driver on the first. `isFaulty` is asked wherever something can fail. */
export class Machines {
  readonly all: readonly Machine[];
  /** The orders that had an effect, each with the machines that were off or stopping. */
  readonly obeyed: { readonly text: string; readonly down: readonly string[] }[] = [];
  isFaulty: (fault: Fault) => boolean = () => false;
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.all = machinesOf(cluster);
  }

  readonly ask: PowerPorts['ask'] = (request) =>
    withTimeout(this.#cluster.time, 5000, requestJson(this.#cluster.transport, request), () => {
      throw new Error('no answer');
    });

  async observe() {
    const listed = await this.ask<{ items: Node[] }>({ path: '/api/v1/nodes' }).catch(() => undefined);
    // Simulated kubelets have one boot id for ever.
    const nodes = listed?.items.map(
      (node, at) =>
        ({ ...node, status: { ...node.status, nodeInfo: { bootID: bootOf(this.all[at] as Machine) } } }) as Node,
    );
    const parts = this.all.flatMap((machine, at): Part[] => {
      const { name, isOn, isStopping, member } = machine;
      const state = isOn ? { changes: [], installed: [], machine: { bootId: bootOf(machine), isStopping } } : undefined;
      const both = { name, address: name, isLocal: at === 0, version: '0.4.0', state, stateProblem: 'no answer' };
      const problem = nodes?.[at] && isNodeReady(nodes[at]) ? undefined : 'is not Ready';
      const node = { ...both, id: `node ${name}`, role: 'node', problem } as const;
      const roles = { role: 'member', isVoter: true, isLeader: this.#cluster.leader() === member } as const;
      return member ? [{ ...both, ...roles, id: `member ${name}` }, node] : [node];
    });
    return { parts, nodes, isFinalized: true };
  }

  /** Undefined if the driver has died. */
  async drive(goal: PowerGoal, resumed?: Parameters<typeof drivePower>[2]): Promise<string | undefined> {
    const { time } = this.#cluster;
    const own = this.all[0] as Machine;
    const died = new Error('the driver has died');
    let saved: string | undefined;
    let released: string | undefined;
    const ports: PowerPorts = {
      time,
      observe: async () => {
        if (!own.isOn || this.isFaulty('driver')) throw died;
        if (this.isFaulty('power cut')) void this.#cycle(this.all[1] as Machine);
        return this.observe();
      },
      ask: (request) => this.#send(() => this.ask(request)),
      holdLock: async () => this.#cluster.leader() !== undefined,
      say: () => undefined,
      handOver: () => Promise.reject(new Error('no successor')),
      async release({ text }) {
        released = text;
      },
      give: (part, order, run) => {
        const machine = this.all.find(({ name }) => name === part.name) as Machine;
        if (machine === own) saved = JSON.stringify(run);
        return this.#send(() => this.#obey(machine, order));
      },
    };
    const outcome = await drivePower(ports, goal, resumed).catch((error) =>
      error === died ? undefined : Promise.reject(error),
    );
    if (outcome || !saved || own.isOn) return released ?? outcome?.text;
    await sleep(time, 90_000);
    return this.drive(goal, JSON.parse(saved));
  }

  async powerOn(machine: Machine): Promise<void> {
    await machine.member?.restart();
    await machine.node.start();
    Object.assign(machine, { boots: machine.boots + 1, isOn: true, isStopping: false });
  }

  async #send<T>(work: () => Promise<T>): Promise<T> {
    if (this.isFaulty('lost request')) throw new Error('no connection');
    const answer = await work();
    if (this.isFaulty('lost answer')) throw new Error('no answer');
    return answer;
  }

  async #obey(machine: Machine, order: PowerOrder): Promise<void> {
    const { time, random } = this.#cluster;
    const text = `${order.type} ${machine.name}`;
    if (!machine.isOn || order.bootId !== bootOf(machine)) throw new Error('refused');
    if (machine.isStopping && this.obeyed.some((each) => each.text === text)) return;
    this.obeyed.push({
      text,
      down: this.all.filter(({ isOn, isStopping }) => !isOn || isStopping).map(({ name }) => name),
    });
    machine.isStopping = true;
    time.after(5000 * random.float(), async () => {
      if (order.type === 'reboot') return this.#cycle(machine);
      machine.node.kill();
      const body = { metadata: { annotations: { [stoppedAnnotation]: order.id } } };
      const headers = { 'content-type': 'application/merge-patch+json' };
      await this.ask({ method: 'PATCH', path: `/api/v1/nodes/${machine.name}`, headers, body }).catch(() => undefined);
      if (order.type === 'poweroff') this.#powerOff(machine);
    });
  }

  #powerOff(machine: Machine): void {
    machine.isOn = false;
    machine.node.kill();
    machine.node.runtime.killAll();
    machine.member?.kill();
  }

  async #cycle(machine: Machine): Promise<void> {
    if (!machine.isOn) return;
    this.#powerOff(machine);
    await sleep(this.#cluster.time, 15_000 + 45_000 * this.#cluster.random.float());
    if (!this.isFaulty('no return')) await this.powerOn(machine);
  }
}
