import { isStatus, StatusError } from '@trireme/api-machinery';
import { messageOf } from '@trireme/base';
import type { JsonRequest } from '@trireme/client';
import { sleep } from '@trireme/ports';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { PowerGoal, PowerOrder } from '@trireme/upgrade-api';
import type { ClusterView, Part } from '../cluster-view.ts';
import { decideReboot, firstRebootRun, type RebootRun } from '../power/decide-reboot.ts';
import { firstShutdownRun, type ShutdownRun, stopNodes, stopServers } from '../power/decide-shutdown.ts';
import { cordonAnnotation, cordonManager, namespacesOf, podLabel } from '../power/drain.ts';
import type { PowerStep } from '../power/power-view.ts';
import { drive, type Outcome, type RunPorts } from './drive.ts';

/** Asks the API as an administrator, with a time limit. */
export type Ask = <Answer>(request: JsonRequest) => Promise<Answer>;

/** The cluster, as the driver of a reboot or shutdown uses it. */
export interface PowerPorts extends RunPorts {
  /** Never rejects: a part that does not answer has a problem. */
  observe(): Promise<ClusterView>;
  readonly ask: Ask;
  handOver(): Promise<void>;
  /** `run` comes with a reboot. If the part is on the driver's machine, the next boot must call `drivePower` with it. */
  give(part: Pick<Part, 'id' | 'name'>, order: PowerOrder, run?: RebootRun): Promise<void>;
  release(outcome: Outcome): Promise<void>;
}

const pollMs = 1000;
const longestRestMs = 15_000;

export function drivePower(ports: PowerPorts, goal: PowerGoal, resumed = firstRebootRun): Promise<Outcome> {
  const { time } = ports;
  const common = { name: goal.type, timeoutMs: goal.timeoutMs, pollMs };
  // These plans repeat a step until they see its effect.
  const paced = (step: PowerStep, run?: RebootRun) => perform(ports, step, run).finally(() => sleep(time, pollMs));
  if (goal.type === 'shutdown') {
    const next = async (run: ShutdownRun) =>
      run.stage === 'nodes' ? stopNodes(goal, run, await ports.observe(), time.monotonic()) : stopServers(goal, run);
    // A shutdown that has begun ends also without a majority.
    const needsLock = (_: PowerStep, run: ShutdownRun) => run === firstShutdownRun;
    return drive<ShutdownRun, PowerStep>(
      ports,
      { ...common, next, needsLock, perform: (step) => paced(step) },
      firstShutdownRun,
    );
  }
  let restMs = 0;
  const next = async (run: RebootRun) => {
    if (restMs > 0) await sleep(time, restMs);
    const view = await ports.observe();
    const machine = run.stage === 'order' || run.stage === 'boot' ? undefined : goal.machines[run.at];
    const pods = machine && (await podsAround(ports.ask, machine.name, run.namespaces).catch(() => undefined));
    // Each view asks every part, so a large cluster is looked at less often.
    restMs = Math.min(longestRestMs, 10 * view.parts.length + (pods?.length ?? 0)) - pollMs;
    return decideReboot(goal, run, { ...view, pods }, time.monotonic());
  };
  return drive<RebootRun, PowerStep>(ports, { ...common, next, needsLock: () => true, perform: paced }, resumed);
}

async function perform(ports: PowerPorts, step: PowerStep, run: RebootRun | undefined): Promise<unknown> {
  switch (step.type) {
    case 'hand-over':
      return ports.handOver();
    case 'release':
      return ports.release(step.outcome);
    case 'order':
      return settleAll(step.orders.map(({ part, order }) => ports.give(part, order, run)));
    case 'evict':
      await tryEvictions(ports.ask, step.asked);
      return settleAll(step.pods.map((pod) => evict(ports.ask, pod)));
    default: {
      const { name, resourceVersion } = step.node.metadata;
      const unschedulable = step.type === 'cordon' || null;
      return ports.ask({
        method: 'PATCH',
        path: `/api/v1/nodes/${name}?fieldManager=${cordonManager}`,
        headers: { 'content-type': 'application/merge-patch+json' },
        body: {
          metadata: { resourceVersion, annotations: { [cordonAnnotation]: unschedulable && 'true' } },
          spec: { unschedulable },
        },
      });
    }
  }
}

/** Rejects only after all have ended. */
async function settleAll(work: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(work);
  await Promise.all(work);
}

export async function listPods(ask: Ask, path = 'pods'): Promise<readonly Pod[]> {
  return (await ask<{ readonly items: readonly Pod[] }>({ path: `/api/v1/${path}` })).items;
}

/** The pods of the namespaces that the node has pods of, and of the `earlier` namespaces. */
async function podsAround(ask: Ask, node: string, earlier: readonly string[] = []): Promise<readonly Pod[]> {
  const own = await listPods(ask, `pods?fieldSelector=${encodeURIComponent(`spec.nodeName=${node}`)}`);
  const namespaces = [...new Set([...earlier, ...namespacesOf(own)])];
  return (await Promise.all(namespaces.map((each) => listPods(ask, `namespaces/${each}/pods`)))).flat();
}

/** Changes nothing. Rejects with the first refusal. */
export async function tryEvictions(ask: Ask, pods: readonly Pod[]): Promise<void> {
  for (const pod of pods) await evict(ask, pod, '?dryRun=All');
}

async function evict(ask: Ask, pod: Pod, query = ''): Promise<void> {
  const { name, namespace, uid } = pod.metadata;
  const body = {
    apiVersion: 'policy/v1',
    kind: 'Eviction',
    metadata: { name, namespace },
    deleteOptions: { preconditions: { uid } },
  };
  await ask({ method: 'POST', path: `/api/v1/namespaces/${namespace}/pods/${name}/eviction${query}`, body }).catch(
    (error) => {
      if (isStatus(error, 'NotFound')) return;
      const cause = error instanceof StatusError ? error.status.details?.causes?.[0]?.message : undefined;
      throw new Error(`${podLabel(pod)} may not stop (${cause ?? messageOf(error)})`);
    },
  );
}
