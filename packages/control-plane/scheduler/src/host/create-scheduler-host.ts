import { isStatus } from '@trireme/api-machinery';
import { messageOf } from '@trireme/base';
import type { ApiClient, ClientDeps, EventRecorder, InformerFactory } from '@trireme/client';
import { createInformerView } from '@trireme/controllers/host';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { nodes, pods, resourceclaims } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { ExtenderConfiguration } from '../config/configuration.ts';
import type { SchedulerSetup } from '../config/create-setup.ts';
import { decideGang, gangOf } from '../framework/decide-gang.ts';
import type { ExtenderAnswer, ExtenderCall } from '../framework/extenders.ts';
import { type Profile, profileOf } from '../framework/profile.ts';
import { type Decision, decide, type Rules } from '../framework/schedule.ts';
import { defaultProfile } from '../plugins/registry.ts';
import { createSchedulingQueue, type TakenPod } from '../scheduling-queue.ts';
import { answerAll, askExtender, type CallExtender } from './ask-extender.ts';
import { createAttemptLoop } from './attempt-loop.ts';
import { createAttemptOutcomes, type End } from './attempt-outcomes.ts';
import { createClusterState } from './cluster-state.ts';
import { followCluster } from './follow-cluster.ts';
import { createSchedulerMetrics, type SchedulerMetrics } from './scheduler-metrics.ts';

/** Places the pods of a cluster: chooses a node for one pod or gang at a time, and binds several at once. */
export interface SchedulerHost {
  /** Resolves once the nodes, the pods and the objects that plugins read are known. */
  start(): Promise<void>;
  /** Starts no further attempt. Bindings in progress end by themselves. */
  stop(): void;
}

export interface SchedulerHostDeps extends ClientDeps {
  readonly informers: InformerFactory;
  readonly events: EventRecorder;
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

export function createSchedulerHost(deps: SchedulerHostDeps, options: SchedulerHostOptions = {}): SchedulerHost {
  const { client, informers, events, time, random, logger, metrics = createSchedulerMetrics() } = deps;
  const { profiles = [defaultProfile], extenders = [], backoff } = options;
  const reads = [...new Set(profiles.flatMap(({ plugins }) => plugins.flatMap((plugin) => plugin.reads ?? [])))];
  // A server can be configured without the API of devices. Pods without claims must still get their nodes.
  const optional = reads.filter(({ group }) => group === resourceclaims.group);
  const view = createInformerView(informers, [nodes, pods, ...reads], 'scheduler', optional);
  const state = createClusterState(view, time);
  const queue = createSchedulingQueue(profiles, { snapshot: () => state.snapshot, ...(backoff && { backoff }) });
  const ask = (call: ExtenderCall): Promise<ExtenderAnswer> => askExtender(deps.callExtender, call);
  const loop = createAttemptLoop(queue, time, logger, attempt);
  const { bind, refuse, fail } = createAttemptOutcomes(
    { client, events, time, logger, metrics, view, state, queue, loop, ask },
    profiles,
    extenders,
  );
  let isStopped = false;
  let unfollow = (): void => undefined;

  const rulesOf = (pod: Pod): Rules => ({ ...(profileOf(pod, profiles) ?? defaultProfile), extenders });
  const endOf = (pod: Pod, startedMs: number): End => {
    const { schedulerName } = profileOf(pod, profiles) ?? defaultProfile;
    return (result) => {
      metrics.attempts(result, schedulerName).add(1);
      metrics.attemptSeconds(result, schedulerName).observe((time.monotonic() - startedMs) / 1000);
    };
  };

  /** Resolves once a node is chosen or refused, for the pod and its gang. Undefined if no extender had to be asked. */
  function attempt(first: TakenPod): Promise<void> | undefined {
    const startedMs = time.monotonic();
    let members: readonly TakenPod[] = [first];
    function* decideAll(): Generator<ExtenderCall, Decisions, ExtenderAnswer> {
      const { snapshot } = state;
      const gang = gangOf(first.pod, snapshot, profileOf(first.pod, profiles)?.plugins ?? []);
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
        else if (decision.type === 'placed')
          void bind(taken, { node: decision.node, reserved: decision.reserved }, endOf(taken.pod, startedMs));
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
  }

  return {
    async start() {
      const absent = await unservedOf(client, optional);
      if (isStopped) return;
      for (const ref of optional) if (!absent.includes(ref)) view.include(ref);
      await view.whenSynced();
      metrics.pending = queue.pending;
      const now = (): number => time.monotonic();
      unfollow = followCluster(
        { informers, profiles, state, queue, now, onQueue: loop.wake },
        reads.filter((ref) => !absent.includes(ref)),
      );
      loop.wake();
    },
    stop() {
      isStopped = true;
      loop.stop();
      metrics.pending = undefined;
      unfollow();
    },
  };
}

type Decisions = readonly (Decision | undefined)[];

async function unservedOf(client: ApiClient, refs: readonly ResourceRef<ApiObject>[]) {
  const answers = await Promise.allSettled(refs.map((ref) => client.resource(ref).list({ limit: 1 })));
  const isAbsent = answers.map((answer) => answer.status === 'rejected' && isStatus(answer.reason, 'NotFound'));
  return refs.filter((_, i) => isAbsent[i]);
}
