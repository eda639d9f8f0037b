import { boundedSeconds, controllerOf, parseTime, tolerates } from '@trireme/api-machinery';
import { containersOf, isPodTerminal } from '@trireme/rules/pods';
import { daemonsets, deployments, events, nodes, pods, statefulsets } from '@trireme/schema/resources';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { indexCluster } from './difference/cluster-index.ts';
import { podStateOf } from './pod-state.ts';
import { type ClusterSnapshot, objectsOf } from './snapshot.ts';

/** Longer than the retries of the scheduler and of kubelets. */
const retrySeconds = 15;

/** A group of pods that returns to one size more often than this is in a loop. */
const mostReturns = 2;
/** A workload is restless after it has got new pods this often without any progress. */
const leastReplacements = 2;

/**
 * Decides when a cluster is at rest. Pods that crash or that are replaced for ever keep changing, but they repeat their states. So
 * only a new state counts as progress, and the cluster is at rest when no running delay can bring further progress.
 */
export interface RestDetector {
  /** Starts a new wait. States from before it count as new again. */
  restart(snapshot: ClusterSnapshot, nowMs: number): void;
  isAtRest(snapshot: ClusterSnapshot, nowMs: number): boolean;
  /** The workloads whose pods keep being replaced without progress: 'shop/deployment/web'. */
  restless(snapshot: ClusterSnapshot): readonly string[];
}

export function createRestDetector(): RestDetector {
  let groups: ReadonlyMap<string, readonly Pod[]> = new Map();
  let uids: ReadonlySet<string | undefined> = new Set();
  let progressMs = 0;
  /** How often each group has reached each size. */
  const returns = new Map<string, number>();
  /** By the uid of the controller. */
  const replacements = new Map<string | undefined, { readonly count: number; readonly pod: Pod }>();
  const isNew = (key: string, size: number): boolean => {
    const count = (returns.get(`${key} ${size}`) ?? 0) + 1;
    returns.set(`${key} ${size}`, count);
    return count <= mostReturns;
  };
  const uidsOf = (all: readonly Pod[]) => new Set(all.map(({ metadata }) => metadata.uid));
  return {
    restart(snapshot, nowMs) {
      [groups, uids, progressMs] = [groupsOf(snapshot), uidsOf(objectsOf(snapshot, pods)), nowMs];
      returns.clear();
    },
    isAtRest(snapshot, nowMs) {
      const [next, all] = [groupsOf(snapshot), objectsOf(snapshot, pods)];
      const fresh = new Map(all.filter(({ metadata }) => !uids.has(metadata.uid)).map((pod) => [ownerOf(pod), pod]));
      for (const [owner, pod] of fresh)
        replacements.set(owner, { count: (replacements.get(owner)?.count ?? 0) + 1, pod });
      for (const [key, [pod]] of new Map([...groups, ...next])) {
        const size = next.get(key)?.length ?? 0;
        if (!pod || size === (groups.get(key)?.length ?? 0) || !isNew(key, size)) continue;
        progressMs = nowMs;
        replacements.delete(ownerOf(pod));
      }
      [groups, uids] = [next, uidsOf(all)];
      return nowMs - progressMs >= retrySeconds * 1000 && nowMs - progressMs >= quietMsOf(snapshot);
    },
    restless(snapshot) {
      const { workloadOf } = indexCluster(snapshot);
      return [...replacements.values()].flatMap(({ count, pod }) =>
        count >= leastReplacements ? workloadOf(pod) : [],
      );
    },
  };
}

const ownerOf = (pod: Pod): string | undefined => controllerOf(pod)?.uid ?? pod.metadata.uid;

/** The pods that have not ended, each with its node. */
function activePods(snapshot: ClusterSnapshot): readonly (readonly [Pod, Node | undefined])[] {
  const byName = new Map(objectsOf(snapshot, nodes).map((node) => [node.metadata.name, node]));
  return objectsOf(snapshot, pods)
    .filter((pod) => !isPodTerminal(pod))
    .map((pod) => [pod, byName.get(pod.spec.nodeName ?? '')]);
}

/** Groups the pods by controller, template, node and state. */
function groupsOf(snapshot: ClusterSnapshot): ReadonlyMap<string, readonly Pod[]> {
  const groups = new Map<string, Pod[]>();
  for (const [pod, node] of activePods(snapshot)) {
    const { labels, deletionTimestamp } = pod.metadata;
    const state = podStateOf(pod, node);
    const key = [
      ownerOf(pod),
      labels?.['controller-revision-hash'],
      pod.spec.nodeName,
      state,
      !deletionTimestamp,
    ].join();
    const group = groups.get(key);
    if (!group) groups.set(key, [pod]);
    // Deleted pods pile up on a dead node if a template names that node. Their growing number is no progress.
    else if (state !== 'lost' || !deletionTimestamp) group.push(pod);
  }
  return groups;
}

/** The longest delay that may be running: a toleration, a probe, a grace period, minReadySeconds. */
function quietMsOf(snapshot: ClusterSnapshot): number {
  const workloads = [
    ...objectsOf(snapshot, deployments),
    ...objectsOf(snapshot, statefulsets),
    ...objectsOf(snapshot, daemonsets),
  ];
  const delays = [
    ...activePods(snapshot).flatMap(([pod, node]) => delaysOf(pod, node)),
    ...workloads.map(({ spec }) => spec.minReadySeconds ?? 0),
  ];
  return (retrySeconds + delays.reduce((a, b) => Math.max(a, b), 0)) * 1000;
}

/** The longest time until controllers try again to create pods that were refused. Their delays double, so it is the time since the first try. */
export function creationRetryMs(snapshot: ClusterSnapshot): number {
  const { takenAtMs } = snapshot;
  return objectsOf(snapshot, events)
    .filter(({ reason }) => reason === 'FailedCreate')
    .reduce((most, { firstTimestamp }) => Math.max(most, takenAtMs - (parseTime(firstTimestamp) ?? takenAtMs)), 0);
}

/** In seconds. */
function delaysOf(pod: Pod, node: Node | undefined): readonly number[] {
  const state = podStateOf(pod, node);
  if (pod.metadata.deletionTimestamp)
    return state === 'lost' ? [] : [boundedSeconds(pod.metadata.deletionGracePeriodSeconds ?? 0)];
  const taints = node?.spec?.taints?.filter(({ effect }) => effect === 'NoExecute') ?? [];
  const tolerations = pod.spec.tolerations?.filter((each) => taints.some((taint) => tolerates(each, taint))) ?? [];
  const probes =
    state === 'unready'
      ? containersOf(pod.spec).flatMap((each) => [each.startupProbe ?? [], each.readinessProbe ?? []].flat())
      : [];
  return [
    ...tolerations.map(({ tolerationSeconds = 0 }) => boundedSeconds(tolerationSeconds)),
    probes.reduce(
      (sum, { initialDelaySeconds = 0, periodSeconds = 10, successThreshold = 1 }) =>
        sum + initialDelaySeconds + periodSeconds * successThreshold,
      0,
    ),
  ];
}
