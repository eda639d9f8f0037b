/** When the faults strike. */
import { type FaultName, faultNames, inflict } from './faults.ts';
import type { World } from './world.ts';

/**
 * After a change with this text, or about so many seconds: one of these faults, on the first node of the pod or on that of the
 * other copy, for about so many seconds.
 */
type Blow = readonly [after: string | number, faults: readonly FaultName[], on: 'pod' | 'other', seconds: number];

const paired = 'connected UpToDate/UpToDate';

/** Orders of faults that chance would seldom find. */
const chains: Readonly<Record<string, readonly Blow[]>> = {
  'restart in a takeover': [
    [0, ['cut-from-servers'], 'pod', 120],
    ['UpToDate/Outdated', ['agent-crash', 'power-cut', 'failed-disk', 'restore'], 'other', 3],
  ],
  'return after the vote': [
    [0, ['cut-from-servers'], 'pod', 50],
    [25, ['cut-link'], 'pod', 60],
  ],
  'short meeting': [
    [0, ['cut-from-servers'], 'pod', 150],
    [0, ['power-cut', 'shutdown'], 'other', 4],
    [paired, ['cut-link', 'power-cut', 'failed-disk'], 'pod', 150],
  ],
  'unrecorded disk failure': [
    [0, ['agent-crash', 'cut-from-servers'], 'pod', 20],
    [0, ['cut-from-servers'], 'other', 10],
    [0, ['failed-disk'], 'other', 5],
    [3, ['power-cut'], 'other', 10],
    [3, ['power-cut', 'failed-disk'], 'pod', 120],
  ],
  'disk failure without a peer': [
    [0, ['cut-link'], 'pod', 40],
    [3, ['failed-disk'], 'pod', 40],
  ],
  'late news of a pair': [
    [0, ['cut-link'], 'pod', 15],
    ['Paired outdated', ['stuck-report'], 'pod', 25],
    [0, ['cut-link'], 'pod', 120],
    [0, ['cut-from-servers'], 'other', 45],
    ['step resume', ['isolation'], 'pod', 120],
  ],
  'restore without the newest copy': [
    [0, ['isolation'], 'other', 30],
    [20, ['isolation', 'power-cut', 'wiped-disk'], 'pod', 120],
    [0, ['restore'], 'pod', 0],
  ],
  'restore after a move': [
    [0, ['move'], 'other', 0],
    [30, ['move'], 'pod', 0],
    [0, ['deleted-pod'], 'pod', 0],
    [30, ['restore'], 'pod', 0],
  ],
  'failure in a move': [
    [0, ['move'], 'other', 0],
    [0, ['cut-from-servers'], 'other', 25],
    ['outdated leave', ['failing-steps'], 'pod', 10],
    ['outdated create', ['failed-disk'], 'pod', 10],
    [0, ['cut-from-servers'], 'pod', 10],
  ],
  'loss of the only good copy': [
    [0, ['cut-link'], 'other', 25],
    [15, ['wiped-disk', 'failed-disk'], 'pod', 5],
  ],
  'failing promotion': [
    [0, ['deleted-pod'], 'pod', 0],
    [0, ['failing-steps'], 'pod', 20],
    [0, ['failing-steps'], 'other', 20],
  ],
};

const inCreation: readonly Blow[] = [['step format', ['wiped-disk', 'power-cut', 'isolation'], 'other', 30]];
const common: readonly FaultName[] = [
  'cut-link',
  'isolation',
  'cut-from-servers',
  'power-cut',
  'failed-disk',
  'restore',
];

/** Resolves when all faults have ended. */
export async function inflictFaults(world: World): Promise<void> {
  const { random } = world;
  if (random.chance(0.4)) return strikeAtRandom(world, 3 + random.below(8));
  await Promise.all([followChain(world), strikeAtRandom(world, random.pick([0, 0, 2]))]);
}

/** Each seed uses a few kinds of faults, so that they meet in all orders. */
async function strikeAtRandom(world: World, count: number): Promise<void> {
  const { random, machines } = world;
  const kinds = [common, common, faultNames, faultNames, faultNames].map((names) => random.pick(names));
  const lasting: Promise<void>[] = [];
  for (let left = count; left > 0; left--) {
    const text = random.pick(['', '', 'record', 'step', 'step promote', 'frozen', paired]);
    await ambush(world, text, world.between(0, random.pick([3000, 20_000, 70_000])));
    await world.pause(0, random.pick([0, 1500, 10_000]));
    const holders = machines.filter(({ disk }) => disk);
    const machine = random.pick(holders.length > 0 && random.chance(0.9) ? holders : machines);
    const end = world.pause(1000, random.pick([8000, 60_000, 150_000]));
    lasting.push(inflict(world, random.pick(kinds), machine, end));
  }
  await Promise.all(lasting);
}

async function followChain(world: World): Promise<void> {
  const { copies, phase } = world.store.record;
  const pod = world.pod.machine;
  const other = world.machines.find((machine) => machine !== pod && copies.some(({ node }) => node === machine.name));
  if (!pod || !other) return;
  const about = (seconds: number): Promise<void> => world.pause(seconds * 700, seconds * 1300);
  const lasting: Promise<void>[] = [];
  for (const [after, faults, on, seconds] of phase === 'blank'
    ? inCreation
    : world.random.pick(Object.values(chains))) {
    await (typeof after === 'string' ? ambush(world, after, 120_000) : about(after));
    lasting.push(inflict(world, world.random.pick(faults), on === 'pod' ? pod : other, about(seconds)));
  }
  await Promise.all(lasting);
}

/** Resolves just after the next change with this text, or at the limit. */
async function ambush(world: World, text: string, limitMs: number): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const listener = (what: string) => what.includes(text) && resolve();
  world.listeners.add(listener);
  world.loop.after(limitMs, resolve);
  await promise;
  world.listeners.delete(listener);
  await world.pause(0, 30);
}
