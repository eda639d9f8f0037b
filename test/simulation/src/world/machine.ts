import { hasCode, messageOf } from '@trireme/base';
import type { Kv, Logger, PeerTransport } from '@trireme/ports';
import { createMember, type Member, type MemberOptions, type MemberPeer } from '@trireme/store';
import type { EventLoop, PeerNetwork, SeededRandom } from '@trireme/testkit';
import { createHardware, type Hardware } from './hardware.ts';
import { createMachineClock, type MachineClock } from './machine-clock.ts';
import { createMachineCalls } from './machine-kv.ts';

export type MachineState = 'down' | 'starting' | 'up' | 'stopping';

/** Events of the processes on a machine. */
export interface MachineEvents {
  started(machine: Machine, member: Member): void;
  /** The process has ended, for any reason. */
  ended(machine: Machine): void;
  /** The member could not start, or stopped because of an error. */
  failed(machine: Machine, error: unknown): void;
  /** An event on the machine is about to run. */
  ran(machine: Machine): void;
  trace(text: string): void;
}

/** A machine with the state that survives crashes, and its present process. */
export interface Machine {
  readonly id: bigint;
  readonly clock: MachineClock;
  readonly hardware: Hardware;
  readonly state: MachineState;
  /** Grows with every end of a process. */
  readonly life: number;
  readonly member: Member | undefined;
  /** The store as clients reach it here. A call fails with `unavailable` if the process ends before it answers. */
  readonly kv: Kv;
  /** The same for calls to the member itself. */
  call<T>(action: (member: Member) => Promise<T>): Promise<T>;
  /** Removed from the cluster for good, and not started again. */
  retired: boolean;
  start(): void;
  /** Ends the process at once. With `power` the machine also loses unsynced writes. */
  kill(power: boolean): void;
  /** Stops the member. */
  stop(): void;
}

export interface MachineDeps {
  readonly loop: EventLoop;
  readonly network: PeerNetwork;
  readonly random: SeededRandom;
  readonly logger: Logger;
  readonly events: MachineEvents;
}

export interface MachineOptions {
  readonly id: bigint;
  readonly peers: readonly MemberPeer[];
  readonly clockRate: number;
  readonly member: Partial<MemberOptions>;
  readonly slowness: () => number;
  /** While this is false, answers of this machine do not reach clients. */
  readonly isTrusted: () => boolean;
}

export function createMachine(deps: MachineDeps, options: MachineOptions): Machine {
  const { loop, network, events } = deps;
  const random = deps.random.fork();
  const startMs = random.below(1_000_000);
  const clock = createMachineClock(loop, { rate: options.clockRate, startMs, ran: () => events.ran(machine) });
  const hardware = createHardware({ clock, random: random.fork(), died: (power) => machine.kill(power) }, options);
  const endings = new Set<() => void>();
  let state: MachineState = 'down';
  let life = 0;
  let member: Member | undefined;

  const connect = (isAlive: () => boolean): PeerTransport => {
    const transport = network.connect(options.id);
    return {
      send(to, message) {
        if (isAlive()) transport.send(to, message);
      },
      onMessage(handler) {
        transport.onMessage((from, message) =>
          clock.run(() => {
            if (isAlive()) handler(from, message);
          }),
        );
      },
      onDisconnect(handler) {
        transport.onDisconnect?.((from) =>
          clock.run(() => {
            if (isAlive()) handler(from);
          }),
        );
      },
      setPeers: () => undefined,
      close: () => transport.close(),
    };
  };
  const end = (): void => {
    life += 1;
    member = undefined;
    state = 'down';
    for (const ending of [...endings]) ending();
    endings.clear();
    events.ended(machine);
  };
  const create = (isAlive: () => boolean): Promise<Member> => {
    const processRandom = random.fork();
    return createMember({
      id: options.id,
      peers: options.peers,
      disk: hardware.disk.attach(),
      level: () => hardware.openLevel(isAlive),
      transport: connect(isAlive),
      time: clock.timeOf(isAlive),
      random: processRandom,
      logger: deps.logger,
      options: options.member,
    });
  };

  const calls = createMachineCalls({
    clock,
    life: () => life,
    member: () => (state === 'up' ? member : undefined),
    isTrusted: options.isTrusted,
    onEnd(ending) {
      endings.add(ending);
      return () => void endings.delete(ending);
    },
  });
  const machine: Machine = {
    id: options.id,
    clock,
    hardware,
    retired: false,
    get state() {
      return state;
    },
    get life() {
      return life;
    },
    get member() {
      return member;
    },
    kv: calls.kv,
    call: calls.call,
    start() {
      if (state !== 'down' || machine.retired) return;
      const own = life;
      state = 'starting';
      clock.run(() => {
        if (life !== own) return;
        create(() => life === own).then(
          (created) => {
            if (life !== own) return;
            member = created;
            state = 'up';
            created.onFailure((error) => {
              if (life !== own) return;
              end();
              events.failed(machine, error);
            });
            events.started(machine, created);
          },
          (error: unknown) => {
            if (life !== own) return;
            end();
            hardware.detach();
            events.failed(machine, error);
          },
        );
      });
    },
    kill(power) {
      if (power) hardware.losePower();
      else {
        hardware.detach();
        // The machine runs on and closes the connections of its process.
        network.hangUp(options.id);
      }
      if (state !== 'down') end();
    },
    stop() {
      const stopping = member;
      if (state !== 'up' || !stopping) return;
      const own = life;
      state = 'stopping';
      clock.run(() => {
        if (life !== own) return;
        stopping.stop().then(
          () => {
            if (life !== own) return;
            end();
            hardware.detach();
          },
          (error: unknown) => {
            if (life !== own) return;
            events.trace(`member ${options.id} could not stop: ${messageOf(error)}`);
            machine.kill(false);
            if (!hasCode(error, 'io')) events.failed(machine, error);
          },
        );
      });
    },
  };
  return machine;
}
