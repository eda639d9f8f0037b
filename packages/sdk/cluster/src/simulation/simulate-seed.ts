import { messageOf } from '@trireme/base';
import { createApiClient } from '@trireme/client';
import { createDigest, createEventLoop } from '@trireme/testkit';
import { applyManifest } from '../apply-manifest.ts';
import { type CreateClusterOptions, type SimulatedCluster, startCluster } from '../node/create-cluster.ts';
import { seededFor } from '../node/worlds.ts';
import { type ApiLinks, createApiLinks } from './api-links.ts';
import { checkHotLoops } from './checks/hot-loops.ts';
import { findLeftover, findOrphan, findStuckDeletion } from './checks/owners.ts';
import { type Result, resultOf } from './checks/results.ts';
import type { ClusterState } from './cluster-state.ts';
import { describeChange, describeObject } from './describe-change.ts';
import { type FaultName, faultNames, inflictFaults } from './faults/inflict-faults.ts';
import { createFaultyWorld, type FaultyWorld } from './faulty-world.ts';
import { createJournal, type Journal, type Violation } from './journal.ts';
import { createObserver, type Observer } from './observer.ts';
import { createOperatorProcess } from './operator-process.ts';
import { createPatientTransport } from './patient-transport.ts';
import { cleanupOf, performStep } from './program/scenario.ts';
import { createRequestLog, type RequestLog } from './request-log.ts';
import type { Operator, Simulation } from './simulation.ts';

export interface SeedOptions {
  /** Runs before the operator and the faults start, for example to apply CustomResourceDefinitions. */
  readonly setup?: ((simulation: Simulation) => unknown) | undefined;
  /** Runs while faults happen: what the users do, and what must hold. */
  readonly scenario?: ((simulation: Simulation) => unknown) | undefined;
  /** The faults that may happen. Default: all. */
  readonly faults?: readonly FaultName[] | undefined;
  /** The positions of the seed's faults that happen, as a failure names them. Default: all. */
  readonly onlyFaults?: readonly number[] | undefined;
  /** 'shop/operator': the operator has the permissions of this account. Default: those of an administrator. */
  readonly serviceAccount?: string | undefined;
  /** Faults begin within this time from the start of the scenario. Default 10 000. */
  readonly faultsMs?: number | undefined;
  /** The cluster is at rest when no object has changed for this time. Default 3000. */
  readonly quietMs?: number | undefined;
  /** After the last fault, the scenario must end and the cluster must come to rest within this time. Default 600 000. */
  readonly settleMs?: number | undefined;
  /** As for `createCluster`. Default: two nodes; three members in a quarter of the seeds, otherwise one. */
  readonly cluster?: Pick<CreateClusterOptions, ClusterOptionName> | undefined;
  /** Gets a line for each fault, change, request of the operator and log message. */
  readonly trace?: ((line: string) => void) | undefined;
}

export type ClusterOptionName = 'members' | 'nodes' | 'images' | 'delays' | 'capacity' | 'gatewayApi' | 'store';

export interface SeedReport {
  readonly seed: number;
  /** A hash of the times of all events and of all stored objects. Equal for equal runs. */
  readonly digest: string;
  readonly events: number;
  readonly virtualMs: number;
  /** Between the store's members. */
  readonly messages: number;
  /** The number of faults by name, and of requests, changes and container starts. */
  readonly counts: Readonly<Record<string, number>>;
  /** The first violation. */
  readonly violation: Violation | undefined;
}

/** A seed with all that it has recorded. */
export interface SeedRun {
  readonly report: SeedReport;
  readonly state: ClusterState;
  /** Empty without an operator. */
  readonly log: RequestLog;
  /** The positions of the faults that have begun. */
  readonly faults: readonly number[];
  /** Undefined without an operator, and if a violation has ended the scenario. */
  readonly result: Result | undefined;
}

interface RunVariant {
  /** For the random numbers of the cluster and the operator. Default: the seed. */
  readonly worldSeed?: number;
  /** Deletes the scenario's objects at the end, and checks what is left. */
  readonly cleansUp?: boolean;
}

interface Run extends RunVariant {
  readonly seed: number;
  readonly cluster: SimulatedCluster;
  readonly world: FaultyWorld;
  readonly links: ApiLinks;
  readonly observer: Observer;
  readonly journal: Journal;
  readonly log: RequestLog;
  readonly faults: number[];
  onResult(): void;
}

/** Heartbeats of the store would otherwise be most of the events. */
const calmStore = { heartbeatMs: 400, electionTimeoutMs: 2000 };
const pollMs = 500;
const defaults = { faultsMs: 10_000, quietMs: 3000, settleMs: 600_000 };

/** Runs one seed to its end, or to the first violation, which it reports and does not throw. */
export async function simulateSeed(seed: number, options: SeedOptions, operator?: Operator): Promise<SeedReport> {
  return (await runSeed(seed, options, operator)).report;
}

export async function runSeed(
  seed: number,
  options: SeedOptions,
  operator: Operator | undefined,
  variant: RunVariant = {},
): Promise<SeedRun> {
  let result: Result | undefined;
  let cluster: SimulatedCluster | undefined;
  let isOver = false;
  const digest = createDigest();
  const loop = createEventLoop({ event: digest.mix, settled: () => observer.followMembers() });
  const journal = createJournal(loop, options.trace);
  const log = createRequestLog(loop);
  const onChange = operator && log.onChange;
  const observer = createObserver({ clock: loop, journal, digest, cluster: () => cluster, onChange });
  const { state } = observer.checks;
  const faults: number[] = [];
  const onResult = (): void => {
    result = operator && resultOf(state, log);
  };
  const links = createApiLinks({ time: loop, random: seededFor(seed, 'links'), onAnswer: observer.onAnswer });
  const { images = {}, delays, store } = options.cluster ?? {};
  const world = createFaultyWorld(
    { time: loop, linkToApi: links.link, onContainerStart: observer.onContainerStart },
    { seed: variant.worldSeed ?? seed, logger: journal.logger, images, delays },
  );
  const live = async (): Promise<void> => {
    const size = { members: seed % 4 === 0 ? 3 : 1, nodes: 2 };
    cluster = await startCluster(world, {
      ...size,
      ...options.cluster,
      time: 'virtual',
      store: { ...calmStore, ...store },
    });
    await play(
      { ...variant, seed, cluster, world, links, observer, journal, log, faults, onResult },
      options,
      operator,
    );
    isOver = true;
  };
  process.on('unhandledRejection', journal.crash);
  live().catch(journal.crash);
  // The cluster has no resource outside of this loop, so it ends with the loop.
  await loop.run(() => isOver || journal.violation !== undefined, Number.POSITIVE_INFINITY).catch(journal.crash);
  process.off('unhandledRejection', journal.crash);
  const { counts, violation } = journal;
  const messages = world.network.delivered;
  const report = {
    seed,
    digest: digest.value,
    events: loop.events,
    virtualMs: loop.monotonic(),
    messages,
    counts,
    violation,
  };
  return { report, state, log, faults, result };
}

async function play(run: Run, options: SeedOptions, start: Operator | undefined): Promise<void> {
  const { seed, cluster, world, links, journal, log } = run;
  const { serviceAccount, onlyFaults: only, faults = faultNames } = options;
  const { faultsMs = defaults.faultsMs, settleMs = defaults.settleMs, quietMs = defaults.quietMs } = options;
  const simulation = simulationOf(run, start !== undefined);
  const perform = async (step: 'setup' | 'scenario', calm: Promise<void>): Promise<void> => {
    const late = calm
      .then(() => cluster.sleep(settleMs))
      .then(() => {
        throw new Error(`it has not ended after ${settleMs / 1000} s without faults`);
      });
    try {
      await Promise.race([options[step]?.(simulation), late]);
    } catch (error) {
      journal.fail(step, messageOf(error));
    }
    await calm;
  };
  checkHotLoops(simulation);
  await perform('setup', Promise.resolve());
  // Lets all members serve the definitions of the setup.
  await cluster.sleep(pollMs);
  journal.trace('test', () => 'the scenario begins');
  const startMs = cluster.time.monotonic();
  const operator = start && createOperatorProcess({ cluster, link: links.link, journal, log, serviceAccount }, start);
  operator?.restart();
  const targets = { cluster, operator, disks: world.disks, interferences: links.interferences };
  const random = seededFor(seed, 'faults');
  const onFault = (position: number): void => void run.faults.push(position);
  await perform('scenario', inflictFaults({ targets, random, journal, only, onFault }, faults, faultsMs));
  journal.trace('test', () => 'the scenario and all faults have ended');
  const { state } = simulation;
  // The test's own checks come first, because they say more about a failure.
  const unmet = () => run.observer.unmet() ?? findOrphan(state) ?? findStuckDeletion(state);
  const found = await comeToRest(run, unmet, quietMs, settleMs);
  run.onResult();
  const violation = found ?? (run.cleansUp ? await cleanUp(run, simulation, startMs, quietMs, settleMs) : undefined);
  if (violation) journal.fail(violation.checker, violation.what, violation);
}

/** Deletes the objects that the scenario has created. Returns a violation if objects that the operator has made for them stay. */
async function cleanUp(run: Run, simulation: Simulation, startMs: number, quietMs: number, settleMs: number) {
  const { log, observer, journal } = run;
  const { state } = simulation;
  const created = log.changes.filter(
    (change) => change.type === 'created' && change.atMs >= startMs && change.request()?.author === 'scenario',
  );
  observer.endChecks();
  journal.trace('test', () => "the scenario's objects are deleted");
  await performStep(
    simulation,
    cleanupOf([{ action: 'apply', name: '', objects: created.map(({ object }) => object) }]),
  );
  // Objects that the operator has created before the scenario's first one are its own.
  const sinceMs = created[0]?.atMs ?? Number.POSITIVE_INFINITY;
  return await comeToRest(run, () => findStuckDeletion(state) ?? findLeftover(state, log, sinceMs), quietMs, settleMs);
}

function simulationOf({ seed, cluster, observer, log }: Run, isRecorded: boolean): Simulation {
  const { time, serve } = cluster;
  const patient = createPatientTransport(cluster);
  const client = createApiClient(isRecorded ? log.recording('scenario', patient) : patient, { time, maxRetries: 0 });
  const apply: Simulation['apply'] = (manifest) => applyManifest(client, manifest, cluster.sleep);
  const random = seededFor(seed, 'scenario');
  return { ...observer.checks, seed, random, time, serve, client, apply, sleep: cluster.sleep };
}

/** Waits until the control plane works, nothing is `unmet`, and no object changes any more. */
async function comeToRest(
  { cluster, observer }: Run,
  unmet: () => Violation | undefined,
  quietMs: number,
  settleMs: number,
): Promise<Violation | undefined> {
  const { time, members } = cluster;
  const startMs = time.monotonic();
  let workingSinceMs = startMs;
  const obstacle = (): Violation | undefined => {
    const isLed = members.some(({ leads }) => leads.controllers) && members.some(({ leads }) => leads.scheduler);
    if (!isLed || !members.every(({ ready }) => ready)) workingSinceMs = time.monotonic();
    if (time.monotonic() - workingSinceMs <= quietMs)
      return { checker: 'recovery', what: 'a member is not ready, or the controllers or the scheduler have no leader' };
    const last = observer.lastChange();
    if (!last || time.monotonic() - last.atMs >= quietMs) return unmet();
    return {
      checker: 'no-hot-loop',
      what: `objects still change: ${describeChange(last.change)}`,
      object: describeObject(last.change.object),
    };
  };
  for (let found = obstacle(); found; found = obstacle()) {
    if (time.monotonic() - startMs > settleMs + quietMs)
      return { ...found, what: `${settleMs / 1000} s after the last fault: ${found.what}` };
    await cluster.sleep(pollMs);
  }
  return undefined;
}
