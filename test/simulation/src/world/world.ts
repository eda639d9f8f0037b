import { silentLogger } from '@trireme/ports';
import type { Member, MemberStatus } from '@trireme/store';
import {
  createDigest,
  createEventLoop,
  createPeerNetwork,
  createSeededRandom,
  createTraceLogger,
  type Digest,
  type EventLoop,
  type PeerNetwork,
  type SeededRandom,
} from '@trireme/testkit';
import { choosePlan, type PlanOptions } from './choose-plan.ts';
import { createHarms, type Harms } from './harms.ts';
import { createMachine, type Machine } from './machine.ts';
import type { NetworkPlan, Plan } from './plan.ts';

export interface Violation {
  readonly checker: string;
  readonly what: string;
  readonly atMs: number;
}

export type RoleListener = (machine: Machine, role: MemberStatus['role']) => void;

/** The whole simulation of a seed: machines, a network and time. */
export interface World {
  readonly seed: number;
  readonly plan: Plan;
  readonly loop: EventLoop;
  readonly random: SeededRandom;
  readonly digest: Digest;
  readonly network: PeerNetwork;
  /** The present quality of the network. */
  weather: NetworkPlan;
  readonly machines: readonly Machine[];
  /** The machines with a running member. */
  readonly up: readonly Machine[];
  /** Faults and clients must end. */
  over: boolean;
  /** The highest revision up to which a compaction was requested. */
  compactAsked: number;
  /** The harm to the members' databases. */
  readonly harms: Harms;
  /** Members whose removal was requested. */
  readonly removalsAsked: Set<bigint>;
  /** Called when a member has become leader. */
  elected: (leader: Machine) => void;
  /** Called when a member's role changes. */
  readonly roleListeners: Set<RoleListener>;
  readonly violation: Violation | undefined;
  readonly counts: Map<string, number>;
  count(what: string): void;
  /** The clock of histories. Each reading is unique and larger than the last. */
  reading(): number;
  trace(text: string): void;
  /** Records a violation. Only the first one counts, since others may follow from it. */
  fail(checker: string, what: string): void;
  leader(): Machine | undefined;
  addMachine(join: boolean): Machine;
}

/** Observes all machines. */
export interface Observer {
  started(machine: Machine, member: Member): void;
  ended(machine: Machine): void;
  failed(machine: Machine, error: unknown): void;
  /** An event on this machine has ended, with all its microtasks. */
  settled(machine: Machine): void;
}

export interface WorldOptions extends PlanOptions {
  readonly trace?: ((line: string) => void) | undefined;
  readonly observer: (world: World) => Observer;
}

/** Ten times the rate of the busiest seeds. */
const mostPerSecond = 20_000;

export function createWorld(seed: number, options: WorldOptions): World {
  const random = createSeededRandom(seed);
  const plan = choosePlan(random.fork(), options);
  const digest = createDigest();
  let current: Machine | undefined;
  let violation: Violation | undefined;
  let readings = 0;
  let second = { endMs: 0, events: 0 };
  const loop = createEventLoop({
    event(nowMs) {
      digest.mix(Math.round(nowMs * 1000));
      if (nowMs >= second.endMs) second = { endMs: nowMs + 1_000, events: 0 };
      second.events += 1;
      if (second.events > mostPerSecond)
        world.fail('storm', `${mostPerSecond} events in a second: members answer each other endlessly`);
    },
    settled() {
      if (!current) return;
      const machine = current;
      current = undefined;
      observer.settled(machine);
    },
  });
  const networkRandom = random.fork();
  const network = createPeerNetwork(
    { time: loop, random: networkRandom },
    {
      delayMs() {
        const { delayMs, slowShare, slowMs } = world.weather;
        if (slowShare > 0 && networkRandom.chance(slowShare)) return networkRandom.below(slowMs);
        return delayMs[0] + networkRandom.float() * (delayMs[1] - delayMs[0]);
      },
      lossProbability: () => world.weather.loss,
      duplicateProbability: () => world.weather.duplication,
      onDelivery(from, to, message) {
        digest.mix(Number(from) * 64 + Number(to));
        digest.mix(message.length);
      },
    },
  );
  const machines: Machine[] = [];
  const harms = createHarms(() => loop.monotonic());
  const counts = new Map<string, number>();
  const first = Array.from({ length: plan.members }, (_, at) => peerOf(BigInt(at + 1)));
  const world: World = {
    seed,
    plan,
    loop,
    random,
    digest,
    network,
    weather: plan.network,
    machines,
    get up() {
      return machines.filter(({ state }) => state === 'up');
    },
    over: false,
    compactAsked: 0,
    harms,
    removalsAsked: new Set(),
    elected: () => undefined,
    roleListeners: new Set(),
    get violation() {
      return violation;
    },
    counts,
    reading: () => ++readings,
    count: (what) => void counts.set(what, (counts.get(what) ?? 0) + 1),
    trace: (text) => options.trace?.(`${(loop.monotonic() / 1000).toFixed(3).padStart(9)}  ${text}`),
    fail(checker, what) {
      if (violation) return;
      violation = { checker, what, atMs: loop.monotonic() };
      world.trace(`VIOLATION of ${checker}: ${what}`);
    },
    leader: () => world.up.find(({ member }) => member?.isLeader()),
    addMachine(join) {
      const at = machines.length;
      const [usual, slow, slowShare] = plan.syncMs;
      const diskRandom = random.fork();
      const machine = createMachine(
        {
          loop,
          network,
          random,
          logger,
          events: {
            started(started, member) {
              world.trace(`member ${started.id} is up, at revision ${member.status().revision}`);
              observer.started(started, member);
            },
            ended: (ended) => observer.ended(ended),
            failed: (failed, error) => observer.failed(failed, error),
            ran(ran) {
              current = ran;
            },
            trace: (text) => world.trace(text),
          },
        },
        {
          id: BigInt(at + 1),
          peers: join ? [...first, peerOf(BigInt(at + 1))] : first,
          clockRate: plan.clockRates[at % plan.clockRates.length] ?? 1,
          member: { ...plan.member, join },
          isTrusted: () => harms.isTrusted(BigInt(at + 1)),
          slowness: () => (diskRandom.chance(slowShare) ? diskRandom.below(slow) : diskRandom.below(usual + 1)),
        },
      );
      machines.push(machine);
      return machine;
    },
  };
  const logger = options.trace ? createTraceLogger(world.trace) : silentLogger;
  const observer = options.observer(world);
  for (let at = 0; at < plan.members; at++) world.addMachine(false);
  return world;
}

export function peerOf(id: bigint): { readonly id: bigint; readonly url: string } {
  return { id, url: `https://member-${id}:2380` };
}
