import { messageOf } from '@trireme/base';
import type { ApiClient, EventRecorder, InformerFactory } from '@trireme/client';
import type { Action } from '@trireme/controllers';
import type { Logger, Random, Time, Timer } from '@trireme/ports';
import {
  bindingCall,
  createSchedulingQueue,
  type Decision,
  decide,
  decideGang,
  defaultProfile,
  type ExtenderAnswer,
  type ExtenderCall,
  type ExtenderConfiguration,
  errorOf,
  findNode,
  gangOf,
  isInterested,
  type Placed,
  type Plugin,
  type Profile,
  podKey,
  profileOf,
  type Rules,
  refusalMessage,
  type SchedulerSetup,
  type TakenPod,
  type Unschedulable,
} from '@trireme/scheduler';
import { nodes, pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { createInformerView } from '../informer-view.ts';
import type { OwnWrite } from '../own-writes.ts';
import { createPlanExecutor, type PlanExecutor } from '../plan-executor.ts';
import { answerAll, askExtender, type CallExtender } from './ask-extender.ts';
import { type BindingProgress, bindPod } from './bind-pod.ts';
import { createClusterState } from './cluster-state.ts';
import { evictionsFor } from './evictions-for.ts';
import { followCluster } from './follow-cluster.ts';
import { reportUnschedulable } from './report-unschedulable.ts';
import { type AttemptResult, createSchedulerMetrics, type SchedulerMetrics } from './scheduler-metrics.ts';

/** Places the pods of a cluster: chooses a node for one pod or gang at a time, and binds several at once. */
export interface SchedulerHost {
  /** Resolves once the nodes, the pods and the objects that plugins read are known. */
  start(): Promise<void>;
  /** Starts no further attempt. Bindings in progress end by themselves. */
  stop(): void;
}

export interface SchedulerHostDeps {
  readonly client: ApiClient;
  readonly informers: InformerFactory;
  readonly events: EventRecorder;
  readonly time: Time;
  readonly random: Random;
  readonly logger: Logger;
  /** Shared by all hosts of a process. By default, metrics are not shown. */
  readonly metrics?: SchedulerMetrics | undefined;
  /** Needed with extenders. */
  readonly callExtender?: CallExtender | undefined;
}

export interface SchedulerHostOptions {
  /** Pods that name another scheduler are left alone. */
  readonly profiles?: readonly Profile[];
  readonly extenders?: readonly ExtenderConfiguration[];
  readonly backoff?: SchedulerSetup['backoff'];
}

/** Limits the attempts in one turn of the event loop, so that many pods do not block it. */
const attemptsPerTurn = 20;
/** Decisions are faster than writes. Further pods stay in the queue, where a more important one can still overtake them. */
const maxOpenWrites = 100;

export function createSchedulerHost(deps: SchedulerHostDeps, options: SchedulerHostOptions = {}): SchedulerHost {
  const { client, informers, time, random, logger, events, metrics = createSchedulerMetrics() } = deps;
  const { profiles = [defaultProfile], extenders = [], backoff } = options;
  const reads = [...new Set(profiles.flatMap(({ plugins }) => plugins.flatMap((plugin) => plugin.reads ?? [])))];
  const view = createInformerView(informers, [nodes, pods, ...reads], 'scheduler');
  const state = createClusterState(view, time);
  const queue = createSchedulingQueue(profiles, { snapshot: () => state.snapshot, ...(backoff && { backoff }) });
  const bindings = new Map<string, BindingProgress>();
  const { perform } = createPlanExecutor({ client, recorder: events, logger, fieldManager: 'kube-scheduler' });
  const executor: PlanExecutor = { perform: (plan) => counted(perform(plan)) };
  let openWrites = 0;
  let unfollow = (): void => undefined;
  let running = false;
  let isAsking = false;
  let timer: { readonly atMs: number; readonly handle: Timer } | undefined;

  const arm = (): void => {
    const atMs = running && !isAsking && openWrites < maxOpenWrites ? queue.nextAtMs() : undefined;
    if (atMs === timer?.atMs) return;
    timer?.handle.cancel();
    timer = atMs === undefined ? undefined : { atMs, handle: time.after(Math.max(0, atMs - time.monotonic()), turn) };
  };
  const counted = async <T>(write: Promise<T>): Promise<T> => {
    openWrites++;
    try {
      return await write;
    } finally {
      if (openWrites-- === maxOpenWrites) arm();
    }
  };
  const turn = (): void => {
    timer = undefined;
    for (let i = 0; i < attemptsPerTurn && running && openWrites < maxOpenWrites; i++) {
      const taken = queue.pop(time.monotonic());
      if (!taken) break;
      const asking = attempt(taken);
      if (!asking) continue;
      // An extender sees one pod at a time, with the pods before it in place.
      isAsking = true;
      void asking.finally(() => {
        isAsking = false;
        arm();
      });
      return;
    }
    arm();
  };
  const pluginsOf = (pod: Pod): readonly Plugin[] => profileOf(pod, profiles)?.plugins ?? [];
  const ask = (call: ExtenderCall): Promise<ExtenderAnswer> => askExtender(deps.callExtender, call);

  const rulesOf = (pod: Pod): Rules => ({ ...(profileOf(pod, profiles) ?? defaultProfile), extenders });
  const endOf = (pod: Pod, startedMs: number): End => {
    const { schedulerName } = profileOf(pod, profiles) ?? defaultProfile;
    return (result) => {
      metrics.attempts(result, schedulerName).add(1);
      metrics.attemptSeconds(result, schedulerName).observe((time.monotonic() - startedMs) / 1000);
    };
  };

  /** Resolves once a node is chosen or refused, for the pod and its gang. Undefined if no extender had to be asked. */
  const attempt = (first: TakenPod): Promise<void> | undefined => {
    const startedMs = time.monotonic();
    let members: readonly TakenPod[] = [first];
    function* decideAll(): Generator<ExtenderCall, Decisions, ExtenderAnswer> {
      const { snapshot } = state;
      const gang = gangOf(first.pod, snapshot, pluginsOf(first.pod));
      if (!gang) return [yield* decide(first.pod, snapshot, rulesOf(first.pod), random.float())];
      members = queue.takeGang(first.pod, gang.includes);
      const waiting = members.map(({ pod }) => pod);
      return yield* decideGang(gang, waiting, snapshot, rulesOf, random.float());
    }
    const conclude = (decisions: Decisions): void => {
      metrics.algorithmSeconds.observe((time.monotonic() - startedMs) / 1000);
      for (const [at, taken] of members.entries()) {
        const decision = decisions[at];
        if (!decision) queue.failed(taken.pod, time.monotonic());
        else if (decision.type === 'placed') void bind(taken, decision, endOf(taken.pod, startedMs));
        else refuse(taken.pod, decision, endOf(taken.pod, startedMs));
      }
    };
    const failAll = (error: unknown): void => {
      for (const { pod } of members) fail(pod, messageOf(error), endOf(pod, startedMs));
    };
    try {
      const steps = decideAll();
      const step = steps.next();
      if (!step.done) return answerAll(steps, step.value, ask).then(conclude, failAll);
      conclude(step.value);
    } catch (error) {
      failAll(error);
    }
    return undefined;
  };

  const tellUnschedulable = (pod: Pod, decision: Refused, reason?: 'SchedulerError'): void => {
    events.event(pod, 'Warning', 'FailedScheduling', decision.message);
    counted(reportUnschedulable(client, pod, { ...decision, reason }, time.now())).catch((error: unknown) => {
      logger.log('debug', 'the status of a waiting pod was not written', { error: messageOf(error) });
    });
  };
  const refuse = (pod: Pod, decision: Refused, end: End): void => {
    const { refusals = [], actions = [], victims = [], nominatedNode } = decision;
    const plugins = refusals.map(({ plugin }) => plugin);
    end('unschedulable');
    if (nominatedNode !== undefined) state.nominate(pod, nominatedNode);
    tellUnschedulable(pod, decision);
    const bound = victims.filter((victim) => !displace(victim));
    const makeRoom = [...evictionsFor(pod, { victims, bound, nodeName: nominatedNode }, time.now()), ...actions];
    if (makeRoom.length === 0) queue.refused(pod, plugins, time.monotonic());
    else void rest(pod, plugins, makeRoom);
  };
  /** Takes a pod that is not bound yet from its node. It returns to the queue. */
  const displace = (pod: Pod): boolean => {
    const progress = bindings.get(podKey(pod));
    if (progress?.state !== 'preparing') return false;
    progress.state = 'displaced';
    free(pod);
    return true;
  };
  const free = (pod: Pod): void => {
    const placed = state.snapshot.pods.get(podKey(pod));
    if (!placed) return;
    state.removePod(pod);
    const node = findNode(state.snapshot, placed.spec.nodeName ?? '');
    queue.changed({ type: 'pod-gone', pod: placed, node }, time.monotonic());
  };
  /** Keeps the pod out of the queue while room is made for it, so that it does not ask for more. */
  const rest = async (pod: Pod, plugins: readonly string[], makeRoom: readonly Action[]): Promise<void> => {
    const { conflict, failures } = await executor.perform({ actions: makeRoom });
    if (conflict || failures.length > 0) queue.failed(pod, time.monotonic());
    else queue.refused(pod, plugins, time.monotonic());
    arm();
  };
  const fail = (pod: Pod, message: string, end: End): void => {
    const { name, namespace } = pod.metadata;
    end('error');
    logger.log('warn', 'scheduling a pod failed and will be retried', { pod: `${namespace}/${name}`, error: message });
    tellUnschedulable(pod, { message }, 'SchedulerError');
    queue.failed(pod, time.monotonic());
    arm();
  };

  const whenShown = async (writes: readonly OwnWrite[]): Promise<void> => {
    await Promise.all(
      writes.map((write) => write.type === 'version' && view.informerOf(write.ref)?.whenAt(write.resourceVersion)),
    );
  };
  const bind = async ({ pod, attempts }: TakenPod, decision: Placed, end: End): Promise<void> => {
    const { node, reserved } = decision;
    const { name, namespace } = pod.metadata;
    const placed: Pod = { ...pod, spec: { ...pod.spec, nodeName: node } };
    const progress: BindingProgress = { state: 'preparing' };
    bindings.set(podKey(pod), progress);
    state.setPod(placed, reserved);
    const binder = extenders.find((extender) => extender.bindVerb && isInterested(extender, pod));
    const bindOutside = binder && (async () => errorOf(await ask(bindingCall(pod, binder, node))));
    const binding = { state, executor, plugins: pluginsOf(pod), time, whenShown, bindOutside };
    const result = await bindPod(binding, pod, decision, progress);
    bindings.delete(podKey(pod));
    if (result.type === 'bound') {
      end('scheduled');
      metrics.triesOfBoundPod.observe(attempts);
      events.event(pod, 'Normal', 'Scheduled', `Successfully assigned ${namespace}/${name} to ${node}`);
      return;
    }
    if (state.snapshot.pods.get(podKey(pod)) === placed) free(pod);
    if (result.type !== 'gone') state.nominate(pod, pod.status?.nominatedNodeName);
    if (result.type === 'refused') {
      const refusals = [{ node, plugin: result.plugin, reasons: result.reasons, unresolvable: false }];
      refuse(pod, { message: refusalMessage(1, refusals), refusals }, end);
    } else if (result.type === 'displaced') {
      end('unschedulable');
      tellUnschedulable(pod, { message: '0/1 nodes are available: 1 preempted.' });
      // It may fit on another node already.
      queue.failed(pod, time.monotonic());
    } else if (result.type === 'failed') fail(pod, result.message, end);
    arm();
  };

  return {
    async start() {
      await view.whenSynced();
      running = true;
      metrics.pending = queue.pending;
      const now = (): number => time.monotonic();
      unfollow = followCluster({ informers, profiles, state, queue, now, onQueue: arm }, reads);
      arm();
    },
    stop() {
      running = false;
      metrics.pending = undefined;
      arm();
      unfollow();
    },
  };
}

type Decisions = readonly (Decision | undefined)[];
type End = (result: AttemptResult) => void;
type Refused = Pick<Unschedulable, 'message'> & Partial<Unschedulable>;
