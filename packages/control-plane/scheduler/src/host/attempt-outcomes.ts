import { getCondition, objectKey, timeText } from '@trireme/api-machinery';
import { messageOf } from '@trireme/base';
import type { ApiClient, EventRecorder } from '@trireme/client';
import { type Action, after, eventAction, inOrder, markDisrupted, targetOf } from '@trireme/controllers';
import { createPlanExecutor, type InformerView, type OwnWrite, type PlanExecutor } from '@trireme/controllers/host';
import type { Logger, Time } from '@trireme/ports';
import { pods } from '@trireme/schema/resources';
import type { Pod, PodCondition } from '@trireme/schema/types/core/v1';
import type { ExtenderConfiguration } from '../config/configuration.ts';
import { refusalMessage } from '../framework/explain.ts';
import { bindingCall, type ExtenderAnswer, type ExtenderCall, errorOf, isInterested } from '../framework/extenders.ts';
import { podKey } from '../framework/pod-index.ts';
import { type Profile, profileOf } from '../framework/profile.ts';
import type { Placed, Unschedulable } from '../framework/schedule.ts';
import { findNode } from '../framework/snapshot.ts';
import { preemptionReason } from '../plugins/default-preemption/plugin.ts';
import type { SchedulingQueue, TakenPod } from '../scheduling-queue.ts';
import type { AttemptLoop } from './attempt-loop.ts';
import { type BindingProgress, bindPod } from './bind-pod.ts';
import type { ClusterState } from './cluster-state.ts';
import type { AttemptResult, SchedulerMetrics } from './scheduler-metrics.ts';

interface Unscheduled {
  readonly message: string;
  /** The node on which room is being made for the pod; '' if no longer. */
  readonly nominatedNode?: string | undefined;
  /** Default: 'Unschedulable'. */
  readonly reason?: 'Unschedulable' | 'SchedulerError' | undefined;
}

interface Preemption {
  readonly victims: readonly Pod[];
  /** The victims that must be evicted. The others have returned to the queue. */
  readonly bound: readonly Pod[];
  readonly nodeName: string | undefined;
}

/**
 * Evicts the bound victims with their own grace period, and records an event that names the preemptor for every victim.
 */
function evictionsFor(preemptor: Pod, { victims, bound, nodeName }: Preemption, nowMs: number): readonly Action[] {
  const scheduler = preemptor.spec.schedulerName || 'default-scheduler';
  const message = `${scheduler}: preempting to accommodate a higher priority pod`;
  const marks = bound.map((victim) => markDisrupted(victim, preemptionReason, message, nowMs));
  const deletions = bound.map((victim): Action => ({ type: 'delete', ref: pods, target: targetOf(victim) }));
  const text = `Preempted by pod ${preemptor.metadata.uid} on node ${nodeName}`;
  const events = victims.map((victim) => eventAction(victim, 'Normal', 'Preempted', text));
  // A part of the victims would make no room.
  return [...marks, ...after(marks, [...deletions, ...events])];
}

/** Acts on the result of an attempt to place a pod. Each method calls `end` once. */
export interface AttemptOutcomes {
  bind(taken: TakenPod, decision: Pick<Placed, 'node' | 'reserved'>, end: End): Promise<void>;
  /** Reports that no node fits, and evicts the victims of a preemption. */
  refuse(pod: Pod, decision: Refused, end: End): void;
  fail(pod: Pod, message: string, end: End): void;
}

export interface AttemptOutcomesDeps {
  readonly client: ApiClient;
  readonly events: EventRecorder;
  readonly time: Time;
  readonly logger: Logger;
  readonly metrics: SchedulerMetrics;
  readonly view: InformerView;
  readonly state: ClusterState;
  readonly queue: SchedulingQueue;
  readonly loop: Pick<AttemptLoop, 'wake' | 'track'>;
  readonly ask: (call: ExtenderCall) => Promise<ExtenderAnswer>;
}

/** Records the result of an attempt in the metrics. */
export type End = (result: AttemptResult) => void;
type Refused = Pick<Unschedulable, 'message'> & Partial<Unschedulable>;

export function createAttemptOutcomes(
  deps: AttemptOutcomesDeps,
  profiles: readonly Profile[],
  extenders: readonly ExtenderConfiguration[],
): AttemptOutcomes {
  const { client, events, time, logger, metrics, state, queue, loop, ask } = deps;
  const bindings = new Map<string, BindingProgress>();
  const { perform } = createPlanExecutor({ client, recorder: events, logger, fieldManager: 'kube-scheduler' });
  const executor: PlanExecutor = { perform: (plan) => loop.track(perform(plan)) };

  const refuse = (pod: Pod, decision: Refused, end: End): void => {
    const { refusals = [], actions = [], victims = [], nominatedNode } = decision;
    const plugins = refusals.map(({ plugin }) => plugin);
    end('unschedulable');
    if (nominatedNode !== undefined) state.nominate(pod, nominatedNode);
    recordUnschedulable(deps, pod, decision);
    const bound = victims.filter((victim) => !displace(victim));
    const evictions = evictionsFor(pod, { victims, bound, nodeName: nominatedNode }, time.now());
    const makeRoom = [...evictions, ...inOrder(after(evictions, actions))];
    if (makeRoom.length === 0) queue.refused(pod, plugins, time.monotonic());
    else void makeRoomFor(pod, plugins, makeRoom);
  };
  /** Takes a pod that is not bound yet from its node. It returns to the queue. */
  const displace = (pod: Pod): boolean => {
    const progress = bindings.get(podKey(pod));
    if (progress?.state !== 'preparing') return false;
    progress.state = 'displaced';
    free(deps, pod);
    return true;
  };
  /** Keeps the pod out of the queue while room is made for it, so that it does not ask for more. */
  const makeRoomFor = async (pod: Pod, plugins: readonly string[], makeRoom: readonly Action[]): Promise<void> => {
    const { conflict, failures } = await executor.perform({ actions: makeRoom });
    if (conflict || failures.length > 0) queue.failed(pod, time.monotonic());
    else queue.refused(pod, plugins, time.monotonic());
    loop.wake();
  };
  const fail = (pod: Pod, message: string, end: End): void => {
    end('error');
    logger.log('warn', 'scheduling a pod failed and will be retried', { pod: objectKey(pod), error: message });
    recordUnschedulable(deps, pod, { message }, 'SchedulerError');
    queue.failed(pod, time.monotonic());
    loop.wake();
  };

  const whenShown = (writes: readonly OwnWrite[]) => whenInView(deps.view, writes);
  const bind = async (
    { pod, attempts }: TakenPod,
    decision: Pick<Placed, 'node' | 'reserved'>,
    end: End,
  ): Promise<void> => {
    const { node, reserved } = decision;
    const placed: Pod = { ...pod, spec: { ...pod.spec, nodeName: node } };
    const progress: BindingProgress = { state: 'preparing' };
    bindings.set(podKey(pod), progress);
    state.setPod(placed, reserved);
    const binder = extenders.find((extender) => extender.bindVerb && isInterested(extender, pod));
    const bindOutside = binder && (async () => errorOf(await ask(bindingCall(pod, binder, node))));
    const binding = { state, executor, plugins: profileOf(pod, profiles)?.plugins ?? [], time, whenShown, bindOutside };
    const result = await bindPod(binding, pod, decision, progress);
    bindings.delete(podKey(pod));
    if (result.type === 'bound') {
      end('scheduled');
      metrics.triesOfBoundPod.observe(attempts);
      events.event(pod, 'Normal', 'Scheduled', `Successfully assigned ${objectKey(pod)} to ${node}`);
      return;
    }
    if (state.snapshot.pods.get(podKey(pod)) === placed) free(deps, pod);
    if (result.type !== 'gone') state.nominate(pod, pod.status?.nominatedNodeName);
    if (result.type === 'refused') {
      const refusals = [{ node, plugin: result.plugin, reasons: result.reasons, unresolvable: false }];
      refuse(pod, { message: refusalMessage(1, refusals), refusals }, end);
    } else if (result.type === 'displaced') {
      end('unschedulable');
      recordUnschedulable(deps, pod, { message: '0/1 nodes are available: 1 preempted.' });
      // It may fit on another node already.
      queue.failed(pod, time.monotonic());
    } else if (result.type === 'failed') fail(pod, result.message, end);
    loop.wake();
  };

  return { bind, refuse, fail };
}

function recordUnschedulable(deps: AttemptOutcomesDeps, pod: Pod, decision: Refused, reason?: 'SchedulerError'): void {
  const { client, events, time, logger, loop } = deps;
  events.event(pod, 'Warning', 'FailedScheduling', decision.message);
  loop.track(reportUnschedulable(client, pod, { ...decision, reason }, time.now())).catch((error: unknown) => {
    logger.log('debug', 'the status of a waiting pod was not written', { error: messageOf(error) });
  });
}

function free({ state, queue, time }: AttemptOutcomesDeps, pod: Pod): void {
  const placed = state.snapshot.pods.get(podKey(pod));
  if (!placed) return;
  state.removePod(pod);
  const node = findNode(state.snapshot, placed.spec.nodeName ?? '');
  queue.changed({ type: 'pod-gone', pod: placed, node }, time.monotonic());
}

async function whenInView(view: InformerView, writes: readonly OwnWrite[]): Promise<void> {
  await Promise.all(
    writes.map((write) => write.type === 'version' && view.informerOf(write.ref)?.whenAt(write.resourceVersion)),
  );
}

/** Writes into the pod's status why it waits, unless the status says so already. Throws the errors of the client. */
async function reportUnschedulable(
  client: ApiClient,
  { metadata, status }: Pod,
  { message, nominatedNode, reason = 'Unschedulable' }: Unscheduled,
  nowMs: number,
): Promise<void> {
  const known = getCondition<PodCondition>(status?.conditions, 'PodScheduled');
  const isNominated = nominatedNode === undefined || (status?.nominatedNodeName ?? '') === nominatedNode;
  const isSaid = known?.status === 'False' && known.message === message && known.reason === reason;
  if (isSaid && isNominated && known.observedGeneration === metadata.generation) return;
  const condition = {
    type: 'PodScheduled',
    status: 'False',
    reason,
    message,
    observedGeneration: metadata.generation ?? null,
    lastProbeTime: null,
    lastTransitionTime: known?.status === 'False' ? (known.lastTransitionTime ?? null) : timeText(nowMs),
  };
  const { name, namespace, uid } = metadata;
  const nominated = nominatedNode === undefined ? {} : { nominatedNodeName: nominatedNode || null };
  const body = { metadata: { uid: uid ?? null }, status: { conditions: [condition], ...nominated } };
  await client.resource(pods).patch({ name, namespace }, { type: 'strategic', body }, { subresource: 'status' });
}
