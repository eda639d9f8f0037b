import { sleep } from '@trireme/ports';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import type { Change, Goal, Job, NodeJs, Order, Role } from '@trireme/upgrade-api';
import { describe, expect, it } from 'vitest';
import type { Part } from '../cluster-view.ts';
import type { Outcome } from './drive.ts';
import { type DriverPorts, driveUpgrade } from './drive-upgrade.ts';
import { restartWithChecks } from './restart-with-checks.ts';

const [old, next] = ['0.3.0+old', '0.4.0+new'];
const goal: Goal = { id: 'run', version: next, timeoutMs: 60_000, allowsDowntime: false, allowsNoRollback: false };

const oldNodeJs: NodeJs = { version: '20.1.0', platform: 'linux-x64' };
const nodeJs: NodeJs = { ...oldNodeJs, version: '26.2.0' };

interface Machine {
  readonly name: string;
  readonly role: Role;
  version: string | undefined;
  isUp: boolean;
  nodeJs: NodeJs;
  job?: Job;
  changes: Change[];
}

type Fault =
  | 'prepare'
  | 'crash'
  | 'check'
  | 'backup'
  | 'hand-over'
  | 'lost-order'
  | 'lost-answer'
  | 'lock'
  | 'driver'
  | 'node.js'
  | 'worker';

/** Members and nodes with the real driver and the real worker. `isFaulty` is asked wherever something can fail. */
function createCluster(
  isFaulty: (fault: Fault, name?: string) => boolean,
  { members = 3, from = old as string | null } = {},
) {
  const time = createVirtualTime();
  const create = (role: Role, count: number) =>
    Array.from(
      { length: count },
      (_, at): Machine => ({
        name: `${role[0]}${at + 1}`,
        role,
        version: from ?? undefined,
        isUp: true,
        nodeJs: oldNodeJs,
        changes: [],
      }),
    );
  const machines = [...create('member', members), ...create('node', 2)];
  const world = {
    leader: 'm1',
    local: ['m1', 'n1'],
    format: undefined as string | undefined,
    mostDown: 0,
    events: [] as string[],
  };
  const work = async (
    machine: Machine,
    { type, version, timeoutMs, nodeJs: brought }: Order,
  ): Promise<Pick<Job, 'state' | 'problem'>> => {
    await sleep(time, 700);
    if (type === 'prepare') {
      if (isFaulty('prepare', machine.name)) return { state: 'failed', problem: 'the disk is full' };
      if (machine.version !== version)
        machine.changes = [{ from: machine.version, to: version, atMs: time.now(), hasWayBack: true }];
      return { state: 'done' };
    }
    let fault: Fault | undefined;
    const candidate = (wanted: string | undefined) => ({
      version: wanted,
      async start() {
        world.events.push(`${machine.name} ${wanted}`);
        machine.isUp = false;
        world.mostDown = Math.max(
          world.mostDown,
          machines.filter(({ role, isUp }) => role === 'member' && !isUp).length,
        );
        await sleep(time, 3000);
        fault =
          wanted === next ? (['crash', 'check'] as const).find((each) => isFaulty(each, machine.name)) : undefined;
        Object.assign(machine, { version: wanted, isUp: fault !== 'crash' });
      },
    });
    const [forth, back] = [candidate(version), candidate(machine.changes[0]?.from)];
    if (type === 'switch' && isFaulty('worker')) return { state: 'stuck', problem: 'its worker died' };
    const ports = { time, check: async () => fault, crashes: () => (fault === 'crash' ? 3 : 0), lastLogLine: () => '' };
    if (brought) {
      if (isFaulty('node.js', machine.name)) return { state: 'failed', problem: 'it ended 3 times' };
      machine.nodeJs = { ...machine.nodeJs, version: brought };
    }
    return type === 'switch'
      ? restartWithChecks(ports, forth, back, timeoutMs)
      : restartWithChecks(ports, back, forth, timeoutMs);
  };
  const partOf = ({ name, role, version, isUp, job, changes, nodeJs }: Machine): Part => ({
    ...{ id: name, name, role, address: name, isLocal: world.local.includes(name) },
    ...{
      isLeader: isUp && world.leader === name,
      isVoter: role === 'member',
      problem: isUp ? undefined : 'does not answer',
    },
    version: isUp ? version : undefined,
    state:
      world.local.includes(name) || (isUp && version)
        ? { job, changes, installed: [], nodeJs: world.local.includes(name) || version !== old ? nodeJs : undefined }
        : undefined,
  });
  const ports: DriverPorts = {
    time,
    async observe() {
      if (isFaulty('driver')) throw new Error('killed');
      return { parts: machines.map(partOf), format: world.format, isFinalized: world.format !== undefined };
    },
    holdLock: async () => !isFaulty('lock'),
    lockProblem: () => 'the policy needs-team denies it',
    async backUp() {
      if (isFaulty('backup')) throw new Error('the backup failed');
      world.events.push('backup');
    },
    async handOver({ name }) {
      if (isFaulty('hand-over')) throw new Error('no successor');
      world.events.push(`${name} hands over`);
      world.leader = name === 'm2' ? 'm3' : 'm2';
    },
    async give({ name }, order) {
      const machine = machines.find((each) => each.name === name) ?? expect.fail();
      if (isFaulty('lost-order') || machine.job?.state === 'running') throw new Error('no connection');
      machine.job = { ...order, state: 'running' };
      void work(machine, order).then((result) => Object.assign(machine, { job: { ...order, ...result } }));
      if (isFaulty('lost-answer')) throw new Error('no answer');
    },
    say: () => undefined,
  };
  let runs = 0;
  /** Undefined if the driver was killed. */
  const run = async (change: Partial<Goal> = {}): Promise<Outcome | undefined> => {
    let ended: { readonly outcome: Outcome | undefined } | undefined;
    void driveUpgrade(ports, { ...goal, id: `run${runs++}`, ...change })
      .catch((error: Error) => (error.message === 'killed' ? undefined : Promise.reject(error)))
      .then((outcome) => {
        ended = { outcome };
      });
    for (let seconds = 0; !ended && seconds < 3600; seconds++) await time.advance(1000);
    return (ended ?? expect.fail('the run does not end')).outcome;
  };
  return { run, world, machines, versions: () => [...new Set(machines.map(({ version }) => version))] };
}

const never = (): boolean => false;

describe('an upgrade', () => {
  it('saves a backup, and takes followers, the leader and nodes', async () => {
    const { run, world } = createCluster(never);
    expect(await run()).toMatchObject({ isSuccess: true });
    expect(world.events).toEqual([
      'backup',
      `m2 ${next}`,
      `m3 ${next}`,
      'm1 hands over',
      `m1 ${next}`,
      `n1 ${next}`,
      `n2 ${next}`,
    ]);
  });

  const names = ['m1', 'm2', 'm3', 'n1', 'n2'];
  it.each((['prepare', 'crash', 'check'] as const).flatMap((fault) => names.map((name) => [fault, name] as const)))(
    'ends with the old version everywhere after the fault %s at %s',
    async (wanted, at) => {
      const { run, world, versions } = createCluster((fault, name) => fault === wanted && name === at);
      expect(await run()).toMatchObject({ isSuccess: false });
      expect(versions()).toEqual([old]);
      expect(world.mostDown).toBe(wanted === 'prepare' ? 0 : 1);
    },
  );

  it.each([
    ['a member is down', 'member m3 does not answer', {}],
    ['a node is down', 'node n2 does not answer', {}],
    ['the backup fails', 'the backup failed', {}],
    ['two members would lose their majority', '--allow-downtime', { members: 2 }],
    ['the data is newer than the program', 'cannot read', {}],
  ])('restarts nothing if %s', async (_, text, options) => {
    const { run, world, machines } = createCluster((fault) => fault === 'backup' && text.includes('backup'), options);
    for (const machine of machines) machine.isUp = !text.includes(` ${machine.name} `);
    if (text === 'cannot read') world.format = '0.5.0';
    expect(await run()).toEqual({ isSuccess: false, text: expect.stringContaining(text) });
    expect(world.events).toEqual([]);
  });

  it('names the refusal of its lock', async () => {
    expect((await createCluster((fault) => fault === 'lock').run())?.text).toContain('needs-team');
  });

  it('leaves out a dead node, and takes it when it is back', async () => {
    const { run, machines, versions } = createCluster(never);
    const dead = Object.assign(machines[4] ?? expect.fail(), { isUp: false });
    expect((await run())?.text).toMatch(/node n2 does not answer.*--skip-node n2/);
    expect(await run({ without: ['n2'] })).toEqual({ isSuccess: true, text: expect.stringContaining('Left out: n2') });
    expect(versions()).toEqual([next, old]);
    dead.isUp = true;
    expect(await run()).toMatchObject({ isSuccess: true });
    expect(versions()).toEqual([next]);
  });

  it('keeps a finalized cluster when a node that was left out fails', async () => {
    const { run, world, versions } = createCluster((fault, name) => fault === 'crash' && name === 'n2');
    await run({ without: ['n2'] });
    world.format = '0.4.0';
    expect((await run())?.text).toMatch(/^The upgrade failed: node n2.*The others keep/);
    expect(versions()).toEqual([next, old]);
  });

  it('brings Node.js with the program, and to other machines of 0.3 in a second step', async () => {
    const { run, world, machines } = createCluster(never);
    Object.assign(machines[4] ?? {}, { nodeJs: { ...oldNodeJs, platform: 'linux-arm64' } });
    expect((await run({ nodeJs }))?.text).toMatch(/keep an older Node.js.*node n2.*linux-arm64$/);
    expect(machines.map((each) => each.nodeJs.version)).toEqual([...Array(4).fill('26.2.0'), '20.1.0']);
    const restarts = world.events.filter((event) => event.endsWith(next)).map((event) => event.slice(0, 2));
    expect(restarts).toEqual(['m2', 'm3', 'm1', 'n1', 'n2', 'm3', 'm2']);
    expect(world.mostDown).toBe(1);
  });

  it('keeps the new version if only Node.js fails, and never brings an older one', async () => {
    const { run, world, versions } = createCluster((fault, name) => fault === 'node.js' && name === 'm3');
    expect(await run({ nodeJs })).toEqual({ isSuccess: false, text: expect.stringMatching(/m3.*--keep-nodejs/) });
    expect(versions()).toEqual([next]);
    world.events.length = 0;
    expect(await run({ nodeJs: { ...nodeJs, version: '18.0.0' } })).toMatchObject({ isSuccess: true });
    expect(world.events).toEqual([]);
  });

  it('sends the operator to the nodes of 0.3 for a pre-release, which their workers cannot check', async () => {
    const { run, world, versions } = createCluster(never);
    const version = '0.4.0-rc.1+new';
    expect((await run({ version }))?.text).toMatch(/on the machine of node n2/);
    world.local = ['n2'];
    await run({ version });
    expect(versions()).toEqual([version]);
  });

  it('restarts no other member while one is down', async () => {
    const cluster = createCluster((fault, name) => {
      if (fault === 'check' && name === 'm3') Object.assign(cluster.machines[1] ?? {}, { isUp: false });
      return false;
    });
    expect((await cluster.run())?.text).toContain('stopped halfway: member m2 does not answer');
    expect(cluster.world.events).toEqual(['backup', `m2 ${next}`, `m3 ${next}`]);
  });

  it('takes machines of old releases one by one, and back until it is finalized', async () => {
    const { run, world, versions } = createCluster(never, { from: null });
    const on = async (...local: string[]) => {
      world.local = local;
      return (await run())?.text;
    };
    expect(await on('m1', 'n1')).toMatch(/^Nothing was restarted.*member m2/);
    expect(await on('n2')).toMatch(/^Nothing was restarted.*member m2/);
    expect(await on('m2')).toMatch(/^This machine runs.*member m3/);
    expect(await on('m3')).toMatch(/member m1/);
    expect(await on('m1', 'n1')).toMatch(/node n2/);
    expect(await on('n2')).toMatch(/--finalize/);
    world.format = '0.4.0';
    expect((await run({ version: undefined }))?.text).toContain('the upgrade is finalized');
    world.format = undefined;
    expect(await run({ version: undefined })).toMatchObject({ isSuccess: true });
    expect(versions()).toEqual([undefined]);
    expect(world.mostDown).toBe(1);
  });

  it('never has two members down and ends all new or all old, under seeded faults', async () => {
    const rates = {
      prepare: 0.02,
      crash: 0.04,
      check: 0.04,
      backup: 0.05,
      'hand-over': 0.3,
      'lost-order': 0.1,
      'lost-answer': 0.2,
      lock: 0.2,
      driver: 0.01,
      'node.js': 0,
      worker: 0.03,
    };
    const ends = new Set<string | undefined>();
    for (let seed = 1; seed <= Number(process.env.TRIREME_SEEDS ?? 200); seed++) {
      const random = createSeededRandom(seed);
      const { run, world, machines, versions } = createCluster((fault) => random.float() < rates[fault], {
        members: seed % 2 ? 3 : 5,
      });
      let outcome: Outcome | undefined;
      while (!outcome) outcome = await run();
      // A run that refuses to begin leaves what a killed run had done. The operator takes that back.
      let isRefused = outcome.text.startsWith('Nothing was restarted') && versions().includes(next);
      while (isRefused) isRefused = (await run({ version: undefined })) === undefined;
      expect(versions(), `seed ${seed}: ${outcome.text}`).toEqual([outcome.isSuccess ? next : old]);
      expect(
        machines.every(({ isUp }) => isUp),
        `seed ${seed}`,
      ).toBe(true);
      expect(world.mostDown, `seed ${seed}`).toBeLessThan(2);
      ends.add(versions()[0]);
    }
    expect(ends).toEqual(new Set([old, next]));
  });
});
