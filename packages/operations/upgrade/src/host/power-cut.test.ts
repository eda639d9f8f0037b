import { sleep } from '@trireme/ports';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import type { Change, Goal, Job, Order, Role } from '@trireme/upgrade-api';
import { expect, it } from 'vitest';
import type { Part } from '../cluster-view.ts';
import { followsLink, planLinks, type UnitStart } from '../plan-links.ts';
import { carryOut, type JobResult } from './carry-out.ts';
import type { Outcome } from './drive.ts';
import { driveUpgrade } from './drive-upgrade.ts';
import { restartWithChecks } from './restart-with-checks.ts';

const [old, next] = ['0.4.0+old', '0.4.1+new'];
const goal: Goal = { id: '', version: next, timeoutMs: 30_000, allowsDowntime: false, allowsNoRollback: false };
const units = { member: 'server', node: 'agent' } as const;

interface Service {
  readonly role: Role;
  /** On the disk. */
  start: UnitStart;
  changes: Change[];
  job?: Order;
  result?: JobResult & { readonly id: string };
  resume?: Order | undefined;
  /** In memory. `cancelled` was removed from the disk without a sync. */
  cancelled?: Order | undefined;
  running: string | undefined;
  workers: number;
}

interface Machine {
  readonly name: string;
  link: string;
  isOn: boolean;
  boots: number;
  readonly member: Service;
  readonly node: Service;
}

interface Accident {
  /** The part in which the new program ends at once. */
  readonly broken: Role | undefined;
  /** The power fails before the step with this number. */
  readonly step: number;
  readonly victims: 'the machine of the step' | 'the driver' | 'all';
}

/** Three machines with a server and an agent each, and the real driver, worker and order of links. The first one drives. */
function createCluster({ broken, step: cutAt, victims }: Accident) {
  const time = createVirtualTime();
  const random = createSeededRandom(Number(process.env.TRIREME_TEST_SEED ?? 1) * 1000 + cutAt);
  const create = (role: Role): Service => ({ role, start: followsLink, changes: [], running: old, workers: 0 });
  const machines = ['m1', 'm2', 'm3'].map(
    (name): Machine => ({ name, link: old, isOn: true, boots: 0, member: create('member'), node: create('node') }),
  );
  const [driver] = machines as [Machine];
  const parts = machines.flatMap((machine) => [machine.member, machine.node].map((service) => ({ machine, service })));
  const world = { steps: 0, leader: 'm1', runs: 0 };
  const launch = (machine: Machine, service: Service): void => {
    const release = service.start === followsLink ? machine.link : service.start;
    service.running = release === next && broken === service.role ? undefined : release;
  };
  const hasMajority = (): boolean => machines.filter(({ member }) => member.running).length >= 2;
  const cut = async (machine: Machine): Promise<void> => {
    Object.assign(machine, { isOn: false, boots: machine.boots + 1 });
    for (const service of [machine.member, machine.node]) {
      const resume = service.resume ?? (random.float() < 0.5 ? service.cancelled : undefined);
      Object.assign(service, { running: undefined, workers: 0, resume });
    }
    await sleep(time, random.float() * 50_000);
    machine.isOn = true;
    for (const service of [machine.member, machine.node]) {
      launch(machine, service);
      if (service.resume) startWorker(machine, service, service.resume, true);
    }
  };
  /** The steps of one process. They throw once its machine has lost power. */
  const processOn = (machine: Machine) => {
    const { boots } = machine;
    const alive = (): void => {
      if (machine.boots !== boots) throw new Error('no power');
    };
    const step = (change: object = {}, target: object = {}): void => {
      alive();
      const hit = victims === 'all' ? machines : [victims === 'the driver' ? driver : machine];
      if (++world.steps === cutAt) for (const each of hit) void cut(each);
      alive();
      Object.assign(target, change);
    };
    return { alive, step };
  };
  function startWorker(machine: Machine, service: Service, order: Order, isAfterBoot = false): void {
    const { alive, step } = processOn(machine);
    const candidate = (version: string, isForward: boolean) => ({
      version,
      async start() {
        step({ running: undefined }, service);
        await sleep(time, 500);
        const links = { current: machine.link, server: machine.member.start, agent: machine.node.start };
        for (const each of planLinks(links, units[service.role], version, isForward))
          if (each.type === 'link') step({ link: each.release }, machine);
          else step({ start: each.start }, each.part === 'server' ? machine.member : machine.node);
        step();
        launch(machine, service);
      },
    });
    const check = async (version: string | undefined) => {
      alive();
      return service.running === version && hasMajority() ? undefined : 'is not ready';
    };
    const work = async (): Promise<JobResult> => {
      if (order.type === 'prepare') {
        step({ changes: [{ from: order.running, to: next, atMs: time.now(), hasWayBack: true }] }, service);
        return { state: 'done' };
      }
      const [forth, back] = [candidate(next, true), candidate(old, false)];
      const ports = { time, check, crashes: () => (service.running ? 0 : 3), lastLogLine: () => '' };
      return order.type === 'switch'
        ? restartWithChecks(ports, forth, back, order.timeoutMs)
        : restartWithChecks(ports, back, forth, order.timeoutMs);
    };
    const ports = {
      work,
      unfinished: () => (service.result?.id === service.job?.id ? undefined : service.job?.id),
      begin: () => step({ job: order }, service),
      resumeAtBoot: () => step({ resume: order }, service),
      cancelResume: () => step({ resume: undefined, cancelled: service.resume }, service),
      report: (result: JobResult) => step({ result: { ...result, id: order.id } }, service),
    };
    service.workers++;
    void carryOut(ports, order, isAfterBoot).then(
      () => service.workers--,
      () => undefined,
    );
  }
  const jobOf = ({ job, result, workers }: Service): Job | undefined => {
    const died = job?.type === 'prepare' ? 'failed' : 'stuck';
    return job && { ...job, ...(result?.id === job.id ? result : { state: workers > 0 ? 'running' : died }) };
  };
  const partOf = ({ machine, service }: (typeof parts)[number]): Part => {
    const { role, running, changes } = service;
    const isLocal = machine === driver;
    return {
      ...{ id: `${role} ${machine.name}`, role, name: machine.name, address: '', isLocal, version: running },
      ...{ isVoter: role === 'member', isLeader: role === 'member' && world.leader === machine.name },
      problem: running && hasMajority() ? undefined : 'does not answer',
      state: running || isLocal ? { job: jobOf(service), changes, installed: [] } : undefined,
    };
  };
  /** Undefined if the driver has lost power. */
  const run = async (): Promise<Outcome | undefined> => {
    const { alive, step } = processOn(driver);
    const ports = {
      time,
      observe: async () => alive() ?? { parts: parts.map(partOf), isFinalized: false },
      holdLock: async () => step() ?? hasMajority(),
      backUp: async () => step(),
      handOver: async () => step({ leader: world.leader === 'm2' ? 'm3' : 'm2' }, world),
      async give({ id }: Part, order: Order) {
        const { machine, service } = parts.find((part) => partOf(part).id === id) ?? expect.fail();
        step();
        if (!machine.isOn || service.workers > 0) throw new Error('no answer');
        service.job = order;
        startWorker(machine, service, order);
      },
      say: () => undefined,
    };
    const ended: (Outcome | undefined)[] = [];
    void driveUpgrade(ports, { ...goal, id: `run${world.runs++}` }).then(
      (outcome) => ended.push(outcome),
      () => ended.push(undefined),
    );
    for (let rounds = 0; ended.length === 0 && rounds < 100; rounds++) await time.advance(20_000);
    expect(ended).toHaveLength(1);
    return ended[0];
  };
  return { time, world, machines, services: parts.map(({ service }) => service), run };
}

it.each(
  ([undefined, 'member', 'node'] as const).flatMap((broken) =>
    (['the machine of the step', 'the driver', 'all'] as const).map((victims) => ({ broken, victims })),
  ),
)('survives a power cut of $victims at every step, with a broken $broken', async (accident) => {
  for (let step = 1; ; step++) {
    const { time, world, machines, services, run } = createCluster({ ...accident, step });
    await run();
    if (world.steps < step) return void expect(step).toBeGreaterThan(30);
    await time.advance(200_000);
    const state = (): string => `step ${step}: ${JSON.stringify(machines)}`;
    // Without any command, each part runs a program that works.
    if (!services.every(({ running, resume }) => running && !resume)) expect.fail(state());
    const outcome = await run();
    const version = accident.broken ? old : next;
    const isWhole =
      outcome?.isSuccess === !accident.broken &&
      machines.every(({ link }) => link === version) &&
      services.every(({ running, start }) => running === version && start === followsLink);
    if (!isWhole) expect.fail(`${outcome?.text}; ${state()}`);
  }
});

it('leaves the server on its release when the agent beside it goes back', () => {
  expect(planLinks({ current: next, server: followsLink, agent: followsLink }, 'agent', old, false)).toEqual([
    { type: 'unit', part: 'agent', start: old },
  ]);
});
