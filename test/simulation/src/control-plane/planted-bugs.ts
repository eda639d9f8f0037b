import type { Edit, PlantedBug } from '../planted/plant.ts';
import type { Aim } from './simulate.ts';

export interface ControlPlaneBug extends Pick<PlantedBug, 'name' | 'breaks'> {
  /** The checker that must find it. */
  readonly checker: string;
  /** Replaces a whole expression in a file. The path is relative to the workspace. */
  readonly edit: Edit;
  /** Finds it within few seeds. Absent: it needs too many for the tests. */
  readonly aim?: Aim;
}

export const controlPlaneBugs: readonly ControlPlaneBug[] = [
  {
    name: 'binding-overwrites',
    breaks: 'the API server binds a pod that has a node',
    checker: 'bound-once',
    edit: {
      file: 'packages/control-plane/apiserver/src/handlers/subresources/pod-binding.ts',
      find: '(pod.spec.nodeName)',
      replace: 'false',
    },
    aim: { workload: 'bindings', faults: [] },
  },
  {
    name: 'eviction-by-force',
    breaks: 'pods of an unreachable node are deleted without waiting for its kubelet',
    checker: 'one-per-ordinal',
    edit: {
      file: 'packages/control-plane/controllers/src/taint-eviction/reconcile.ts',
      find: "{ type: 'delete', ref: pods, target: targetOf(pod) }",
      replace: "{ type: 'delete', ref: pods, target: targetOf(pod), gracePeriodSeconds: 0 }",
    },
  },
  {
    name: 'failover-too-early',
    breaks: 'a pod fails over when the lease of its node expires, before the watchdog has killed it',
    checker: 'one-per-ordinal',
    edit: {
      file: 'packages/control-plane/controllers/src/failover/reconcile.ts',
      find: 'silenceMs(key, lease, monotonicMs)',
      replace: 'silenceMs(key, lease, monotonicMs) + 15_000',
    },
    aim: { workload: 'failover', faults: ['kubelet-crash'] },
  },
  {
    name: 'revocation-ignored',
    breaks: 'a node that returns starts a pod again that has failed over',
    checker: 'one-per-ordinal',
    edit: {
      file: 'packages/node/kubelet/src/node/fence.ts',
      find: 'stored.revoked.map(({ uid }) => uid)',
      replace: '[]',
    },
  },
  {
    name: 'surge-without-new-set',
    breaks: 'a rollout does not count the pods of its new ReplicaSet',
    checker: 'within-surge',
    edit: {
      file: 'packages/control-plane/controllers/src/deployment/rollout.ts',
      find: 'totalReplicas([...oldSets, newSet])',
      replace: 'totalReplicas(oldSets)',
    },
    aim: { workload: 'rollout', faults: [] },
  },
  {
    name: 'own-writes-forgotten',
    breaks: 'controllers decide again before their caches show their last writes',
    checker: 'within-surge',
    edit: {
      file: 'packages/control-plane/controllers/src/host/controller-runner.ts',
      find: 'ownWrites.whenShown(key)',
      replace: 'undefined',
    },
  },
  {
    name: 'broken-daemons-not-counted',
    breaks: 'the update of a DaemonSet does not count old pods that are unavailable',
    checker: 'stays-available',
    edit: {
      file: 'packages/control-plane/controllers/src/daemonset/rolling-update.ts',
      find: 'facts.maxUnavailable - unavailable',
      replace: 'facts.maxUnavailable - unavailable + broken.length',
    },
    aim: { workload: 'broken', faults: [] },
  },
  {
    name: 'unready-replaced-at-once',
    breaks: 'a parallel StatefulSet replaces all its unready pods at once',
    checker: 'stays-available',
    edit: {
      file: 'packages/control-plane/controllers/src/statefulset/rolling-update.ts',
      find: 'next && isOutdated(next, facts) ? [next] : []',
      replace: 'candidates.filter((each) => isOutdated(each, facts) && (each === next || !isAvailable(each, facts)))',
    },
  },
  {
    name: 'blocked-below-partition',
    breaks: 'an unready pod below the partition stops the update of a parallel StatefulSet',
    checker: 'converges',
    edit: {
      file: 'packages/control-plane/controllers/src/statefulset/rolling-update.ts',
      find: "scaledValue(limit, replicas.length, 'down')",
      replace: '1',
    },
  },
  {
    name: 'retention-needs-ready-pod',
    breaks: 'the claims of unready or missing pods do not follow the retention policy',
    checker: 'claims-kept',
    edit: {
      file: 'packages/control-plane/controllers/src/statefulset/retention.ts',
      find: 'belongsToSet(subject, facts)',
      replace: "subject.pod?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True')",
    },
    aim: { workload: 'retention', faults: [] },
  },
  {
    name: 'refusal-ends-plan',
    breaks: 'one refused action drops the rest of its plan',
    checker: 'converges',
    edit: {
      file: 'packages/control-plane/controllers/src/host/plan-executor.ts',
      find: 'run.unanswered >= maxUnanswered',
      replace: 'run.failures.length > 0',
    },
  },
  {
    name: 'no-status-after-refusal',
    breaks: 'a Job writes no status, and so has no start time, while one of its pods is refused',
    checker: 'deadline-kept',
    edit: {
      file: 'packages/control-plane/controllers/src/job/reconcile.ts',
      find: 'report(unchanged(facts))',
      replace: '[]',
    },
    aim: { workload: 'deadline', faults: [] },
  },
  {
    name: 'success-listed-again',
    breaks: 'a Job lists a finished pod again after a failed write',
    checker: 'counted-once',
    edit: {
      file: 'packages/control-plane/controllers/src/job/job-status.ts',
      find: 'new Set([...succeeded, ...counted.filter(isSucceeded).map(uidOf)])',
      replace: '[...succeeded, ...counted.filter(isSucceeded).map(uidOf)]',
    },
    aim: { workload: 'job', faults: ['conflicts', 'lost-answers'] },
  },
  {
    name: 'disruption-not-spent',
    breaks: 'an eviction leaves the count of its budget to the controller',
    checker: 'budgets-kept',
    edit: {
      file: 'packages/control-plane/apiserver/src/handlers/subresources/disruption-budgets.ts',
      find: 'disruptionsAllowed - 1',
      replace: 'disruptionsAllowed',
    },
    aim: { workload: 'evictions', faults: [] },
  },
  {
    name: 'dependents-not-queued',
    breaks: 'the garbage collector overlooks the dependents of a deleted owner',
    checker: 'gone-with-owner',
    edit: {
      file: 'packages/control-plane/controllers/src/garbage-collector/reconcile.ts',
      find: 'gone || special',
      replace: 'special',
    },
    aim: { workload: 'deletion', faults: [] },
  },
  {
    name: 'wrong-finalizer-removed',
    breaks: 'an owner that was deleted in the foreground keeps its finalizer',
    checker: 'deletions-end',
    edit: {
      file: 'packages/control-plane/controllers/src/garbage-collector/reconcile.ts',
      find: 'withoutFinalizer(object, finalizer)',
      replace: "withoutFinalizer(object, 'orphan')",
    },
    aim: { workload: 'deletion', faults: [] },
  },
  {
    name: 'orphans-not-released',
    breaks: 'the policy Orphan lets the owner go at once',
    checker: 'orphans-kept',
    edit: {
      file: 'packages/control-plane/controllers/src/garbage-collector/reconcile.ts',
      find: 'orphanDependents(graph, node, view)',
      replace: "[dropFinalizer(node.ref, node.object, 'orphan')]",
    },
    aim: { workload: 'deletion', faults: [] },
  },
  {
    name: 'retry-without-backoff',
    breaks: 'controllers repeat a failed plan at once',
    checker: 'no-hot-loop',
    edit: {
      file: 'packages/control-plane/controllers/src/host/controller-runner.ts',
      find: 'queue.addRateLimited(key, nowMs)',
      replace: 'queue.add(key)',
    },
  },
  {
    name: 'lease-always-news',
    breaks: 'a kubelet compares two lists by identity, and so renews its lease without pause',
    checker: 'no-hot-loop',
    edit: {
      file: 'packages/node/kubelet/src/host/node/pod-fencing.ts',
      find: '!equalJson(wanted, written?.pods)',
      replace: 'wanted !== written?.pods',
    },
    aim: { workload: 'failover', faults: [] },
  },
  {
    name: 'failure-not-retried',
    breaks: 'controllers do not repeat a plan whose request was lost',
    checker: 'converges',
    edit: {
      file: 'packages/control-plane/controllers/src/host/controller-runner.ts',
      find: 'conflict || failures.length > 0',
      replace: 'conflict',
    },
    aim: { workload: 'rollout', faults: ['lost-requests'] },
  },
  {
    name: 'lease-never-expires',
    breaks: 'no process takes over the lease of a dead leader',
    checker: 'recovery',
    edit: {
      file: 'packages/api/client/src/leader-election.ts',
      find: 'this.#deps.time.monotonic() - this.#observedAtMs < durationMs',
      replace: 'true',
    },
    aim: { workload: 'bindings', faults: ['member-crash'] },
  },
];
