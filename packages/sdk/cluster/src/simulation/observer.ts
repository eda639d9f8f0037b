import type { Clock } from '@trireme/ports';
import type { Member } from '@trireme/store';
import type { Digest } from '@trireme/testkit';
import type { SimulatedCluster } from '../node/create-cluster.ts';
import { type ApiAnswer, isWrite } from './api-links.ts';
import { createCheckList } from './checks/check-list.ts';
import { type ClusterState, createStoredObjects, groupKindOf, type ObjectChange } from './cluster-state.ts';
import { describeChange, describeObject, isRoutine } from './describe-change.ts';
import type { Journal, Violation } from './journal.ts';
import { operatorName } from './operator-process.ts';
import type { Simulation } from './simulation.ts';

/** Sees everything that happens in a cluster, traces it, and runs the checks. */
export interface Observer {
  readonly checks: Pick<Simulation, 'state' | 'always' | 'eachChange' | 'eachRequest' | 'eventually'>;
  /** The last change that was not routine. */
  lastChange(): { readonly atMs: number; readonly change: ObjectChange } | undefined;
  /** The first check of `eventually` that does not hold now. */
  unmet(): Violation | undefined;
  /** Removes the checks of objects. */
  endChecks(): void;
  /** Must be called between events, to follow members that have started. */
  followMembers(): void;
  onAnswer(answer: ApiAnswer): void;
  onContainerStart(nodeName: string, containerId: string): void;
}

export interface ObserverDeps {
  readonly clock: Clock;
  readonly journal: Journal;
  readonly digest: Digest;
  readonly onChange: ((change: ObjectChange) => void) | undefined;
  /** Undefined while it starts. */
  readonly cluster: () => SimulatedCluster | undefined;
}

export function createObserver({ clock, journal, digest, cluster, onChange }: ObserverDeps): Observer {
  const always = createCheckList<ClusterState>();
  const eventually = createCheckList<ClusterState>();
  const changes = createCheckList<ObjectChange>();
  const requests = createCheckList<ApiAnswer>();
  const followed = new WeakSet<Member>();
  let lastChange: ReturnType<Observer['lastChange']>;
  const report = (found: Violation | undefined): void => found && journal.fail(found.checker, found.what);

  const { follow, ...objects } = createStoredObjects((change, json) => {
    digest.mixText(json);
    journal.count('changes');
    if (!isRoutine(change)) {
      lastChange = { atMs: clock.monotonic(), change };
      journal.trace('store', () => describeChange(change));
    }
    onChange?.(change);
    const found = changes.run(change) ?? always.run(state);
    if (found) journal.fail(found.checker, found.what, { object: describeObject(change.object) });
  });
  const state: ClusterState = { ...objects, containers: () => containersOf(cluster()) };
  const eachChange: Simulation['eachChange'] = (name, ref, check) => {
    const isOfResource = ({ object }: ObjectChange) =>
      object.kind === ref.kind && groupKindOf(object) === groupKindOf(ref);
    changes.add(name, (change) => !isOfResource(change) || check(change as Parameters<typeof check>[0]));
  };

  return {
    checks: { state, always: always.add, eachChange, eachRequest: requests.add, eventually: eventually.add },
    lastChange: () => lastChange,
    unmet: () => eventually.run(state),
    endChecks() {
      for (const list of [always, eventually, changes]) list.clear();
    },
    followMembers() {
      for (const { store } of cluster()?.members ?? []) {
        if (!store || followed.has(store)) continue;
        followed.add(store);
        store.onFailure(journal.crash);
        // A watch ends when its member loses the leader or stops.
        const again = (): void => void cluster()?.time.after(1, () => followed.delete(store));
        follow(store.kv).then(again, again);
      }
    },
    onAnswer(answer) {
      const { client, verb, path, status } = answer;
      journal.count('requests');
      if (isWorthTracing(answer))
        journal.trace('request', () => `${client}: ${verb} ${path}: ${status || 'no answer'}`);
      report(requests.run(answer));
    },
    onContainerStart(nodeName, containerId) {
      const podName = () => state.containers().find(({ id }) => id === containerId)?.podName;
      journal.count('container starts');
      journal.trace('node', () => `${nodeName} started a container of pod ${podName()}`);
      report(always.run(state));
    },
  };
}

function containersOf(cluster: SimulatedCluster | undefined): ReturnType<ClusterState['containers']> {
  return (cluster?.nodes ?? []).flatMap(({ name, runtime }) =>
    runtime.runningContainers().map((container) => ({ ...container, nodeName: name })),
  );
}

/** The successful writes of the cluster's own components show as changes. */
function isWorthTracing(answer: ApiAnswer): boolean {
  return answer.client === operatorName || (isWrite(answer) && (answer.status === 0 || answer.status >= 400));
}
