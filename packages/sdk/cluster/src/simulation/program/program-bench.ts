import { createApiClient } from '@trireme/client';
import { type HttpHandler, silentLogger } from '@trireme/ports';
import { leases } from '@trireme/schema/resources';
import type { Cluster } from '../../compose-cluster.ts';
import { type ServedCluster, startCluster } from '../../node/create-cluster.ts';
import { serviceAccountKubeconfig } from '../../node/service-account-kubeconfig.ts';
import { createRealWorld } from '../../node/worlds.ts';
import { isWrite } from '../api-links.ts';
import { type ApiRequest, isRoutineRequest } from '../api-request.ts';
import { createStoredObjects, type StoredObjects } from '../cluster-state.ts';
import { createFaultyHandler } from '../faults/faulty-handler.ts';
import { countOccurrences, deliverVerb, type RequestFault } from '../faults/request-faults.ts';
import { createRequestLog, type RequestLog } from '../request-log.ts';
import type { ProgramSettings } from './program-options.ts';
import { createProgramProcess, type ProgramProcess } from './program-process.ts';
import { performStep, type ScenarioStep } from './scenario.ts';

/** A new cluster with an operator's program, and faults between the two. */
export interface Bench {
  readonly state: StoredObjects;
  readonly log: RequestLog;
  readonly activity: Readonly<Activity>;
  nowMs(): number;
  sleep(ms: number): Promise<void>;
  perform(step: ScenarioStep): Promise<void>;
  isComputing(): boolean;
  output(): readonly string[];
  close(): Promise<void>;
}

interface Activity {
  /** Since when the program starts. Undefined once the new process has sent a request. */
  startingSinceMs: number | undefined;
  /** The end of the last fault or start. */
  disturbedUntilMs: number;
  /** The last time that the program has sent a request for the first time. */
  newRequestMs: number;
  faults: number;
  /** How each process ended that was not killed. */
  readonly exits: string[];
  /** Why the program could not be started again. */
  error?: unknown;
}

export type PickFault = (request: ApiRequest, occurrence: number) => RequestFault | undefined;

/** Long enough for an operator to reconcile again meanwhile. */
const delayMs = 1500;

export async function openBench(options: ProgramSettings, pickFault: PickFault): Promise<Bench> {
  const real = createRealWorld({ seed: 1, logger: silentLogger, images: {}, delays: undefined });
  const { time } = real;
  const originMs = time.monotonic();
  const nowMs = (): number => time.monotonic() - originMs;
  const log = createRequestLog({ now: time.now, monotonic: nowMs });
  const state = createStoredObjects(log.onChange);
  const activity: Activity = { startingSinceMs: undefined, disturbedUntilMs: 0, newRequestMs: 0, faults: 0, exits: [] };
  let program: ProgramProcess | undefined;
  /** From the end of a process until the start of the next one. */
  let isDown = false;

  const restart = (): void => {
    activity.startingSinceMs = nowMs();
    const again = async (): Promise<void> => {
      await program?.kill();
      await expireLeases(cluster, log);
      isDown = false;
      await program?.start();
    };
    if (isDown) return;
    isDown = true;
    again().catch((error: unknown) => Object.assign(activity, { error }));
  };
  const pick = watchActivity({ activity, nowMs, pickFault, isDown: () => isDown });
  const front = ({ handler, transport }: Cluster): HttpHandler =>
    createFaultyHandler({
      handler: (request, peer) => log.recording('operator', { request: () => handler(request, peer) }).request(request),
      transport,
      time,
      pick,
      crash: restart,
      isOn: () => true,
      delayMs: () => delayMs,
    });
  // Checks read Secrets from the store.
  const world = { ...real, encryption: undefined, front };
  const cluster = (await startCluster(world, { https: true, nodes: options.nodes })) as ServedCluster;
  const close = async (): Promise<void> => {
    await program?.close();
    await cluster.stop();
  };
  try {
    // The watch ends with the cluster.
    for (const { store } of cluster.members) if (store) state.follow(store.kv).catch(() => undefined);
    await performStep(cluster, { action: 'apply', name: 'the setup', objects: options.setup });
    const { serviceAccount, command } = options;
    const kubeconfig = serviceAccount ? await serviceAccountKubeconfig(cluster, serviceAccount) : cluster.kubeconfig;
    program = createProgramProcess(command, kubeconfig, (how) => {
      activity.exits.push(how);
      restart();
    });
    activity.startingSinceMs = nowMs();
    await program.start();
  } catch (error) {
    await close();
    throw error;
  }
  const client = createApiClient(log.recording('scenario', cluster.transport), { time });
  const perform = (step: ScenarioStep): Promise<void> => performStep({ client, time }, step);
  const { isComputing, output } = program;
  return { state, log, activity, nowMs, sleep: cluster.sleep, perform, isComputing, output, close };
}

/** Notes that the program lives and works, and picks the fault of each request. */
function watchActivity(deps: {
  readonly activity: Activity;
  readonly nowMs: () => number;
  readonly pickFault: PickFault;
  readonly isDown: () => boolean;
}) {
  const { activity, nowMs, pickFault, isDown } = deps;
  const occurrenceOf = countOccurrences();
  const disturbFor = (ms: number): void => {
    activity.disturbedUntilMs = Math.max(activity.disturbedUntilMs, nowMs() + ms);
  };
  return (request: ApiRequest) => {
    if (isDown()) return undefined;
    if (activity.startingSinceMs !== undefined && request.verb !== deliverVerb) {
      activity.startingSinceMs = undefined;
      disturbFor(0);
    }
    // A lost lease only restarts the program, after a long wait.
    if (isRoutineRequest(request)) return undefined;
    const occurrence = occurrenceOf(request);
    const name = pickFault(request, occurrence)?.name;
    if (occurrence === 1) activity.newRequestMs = nowMs();
    if (!name) return undefined;
    activity.faults += 1;
    disturbFor(name === 'slow-requests' || name === 'stale-watches' ? delayMs : 0);
    return name;
  };
}

/** Deletes the leases of the dead process, so that the next one need not wait for them to expire. */
async function expireLeases({ client }: Cluster, { requests }: RequestLog): Promise<void> {
  const held = requests.filter((each) => each.author === 'operator' && each.resource === 'leases' && isWrite(each));
  for (const target of new Map(held.map((each) => [`${each.namespace}/${each.name}`, each])).values())
    await client
      .resource(leases)
      .delete(target)
      .catch(() => undefined);
}
