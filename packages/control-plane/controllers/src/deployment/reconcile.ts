import { controllerOf, objectKey, selectorOf, splitObjectKey } from '@trireme/api-machinery';
import { deployments, pods, replicasets } from '@trireme/schema/resources';
import type { Deployment, ReplicaSet } from '@trireme/schema/types/apps/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import { deleteAction, eventAction, updateStatusAction } from '../actions.ts';
import type { Action } from '../controller.ts';
import { type Controller, nothing, type Plan, type View, watchOf, watchSelf } from '../controller.ts';
import { claim, claimFirst } from '../workload/claim.ts';
import type { OwnerKind } from '../workload/owner-kind.ts';
import { watchOwned } from '../workload/watch-owned.ts';
import { newSetConditions, pausedConditions } from './progress-conditions.ts';
import { recreateStep } from './recreate.ts';
import { byRevision } from './revision.ts';
import { rollingUpdateStep } from './rolling-update.ts';
import { addNewSet, createRollout, newSetName, type Rollout, replicasOf } from './rollout.ts';
import { planOf } from './rollout-plan.ts';
import { isScalingEvent, scaleRollout } from './scaling.ts';
import { deploymentStatus, isComplete, rolloutStatus } from './status.ts';
import { isNewSetOf } from './template.ts';

const noHistoryLimit = 2 ** 31 - 1;

/** Deletes the oldest sets without pods beyond `revisionHistoryLimit`. */
function expiredSets({ deployment, oldSets }: Rollout): readonly Action[] {
  const limit = deployment.spec.revisionHistoryLimit ?? noHistoryLimit;
  if (limit === noHistoryLimit) return [];
  const alive = oldSets.filter((set) => !set.metadata.deletionTimestamp);
  const surplus = alive.toSorted(byRevision).slice(0, Math.max(0, alive.length - limit));
  return surplus
    .filter(
      (set) =>
        (set.status?.replicas ?? 0) === 0 &&
        replicasOf(set) === 0 &&
        (set.metadata.generation ?? 0) <= (set.status?.observedGeneration ?? 0),
    )
    .map((set) => deleteAction(replicasets, set));
}

const deploymentKind: OwnerKind<Deployment> = {
  ref: deployments,
  selectorOf: ({ spec }) => selectorOf(spec.selector),
};

/** Rolls out each Deployment with one ReplicaSet for each version of its template. */
export function createDeploymentController(): Controller {
  return {
    name: 'deployment',
    reads: [deployments, replicasets, pods],
    watches: [watchSelf(deployments), watchOwned(deploymentKind, replicasets), watchOf(pods, waitingKeys)],
    reconcile: reconcileDeployment,
  };
}

/** A recreation waits for the last old pod to end. Changes of replica sets do not report that. */
function waitingKeys(pod: Pod, view: View): readonly string[] {
  const set = controllerOf(pod);
  if (set?.kind !== 'ReplicaSet') return [];
  const namespace = pod.metadata.namespace;
  const owner = view.get(replicasets, set.name, namespace);
  const deployment = owner && controllerOf(owner);
  if (deployment?.kind !== 'Deployment') return [];
  const waiting = view.get(deployments, deployment.name, namespace);
  return waiting?.spec.strategy?.type === 'Recreate' ? [objectKey(waiting)] : [];
}

export function reconcileDeployment(key: string, view: View, nowMs: number): Plan {
  const { name, namespace } = splitObjectKey(key);
  const deployment = view.get(deployments, name, namespace);
  if (!deployment) return nothing;
  if (selectorOf(deployment.spec.selector).empty) return refuseSelectingAll(deployment);
  const { owned, actions } = claim(deploymentKind, deployment, replicasets, view);
  return claimFirst(actions, planRollout(deployment, owned, view, nowMs));
}

function planRollout(deployment: Deployment, sets: readonly ReplicaSet[], view: View, nowMs: number): Plan {
  const rollout = createRollout(deployment, sets);
  const before = pausedConditions(deployment, nowMs);
  if (deployment.metadata.deletionTimestamp) {
    const untouched: Rollout = {
      ...rollout,
      newSet: sets.find((set) => set.metadata.uid === rollout.newSet?.metadata.uid),
    };
    return planOf(untouched, sets, deploymentStatus(untouched, before, nowMs), [], nowMs);
  }
  if (deployment.spec.paused || isScalingEvent(deployment, sets)) {
    scaleRollout(rollout);
    const deletions = deployment.spec.paused ? expiredSets(rollout) : [];
    return planOf(rollout, sets, deploymentStatus(rollout, before, nowMs), deletions, nowMs);
  }
  const collision = collisionPlan(rollout, view);
  if (collision) return collision;
  if ((deployment.spec.strategy?.type ?? 'RollingUpdate') === 'Recreate') recreateStep(rollout, view);
  else {
    if (!rollout.newSet) addNewSet(rollout);
    rollingUpdateStep(rollout);
  }
  const status = rolloutStatus(rollout, newSetConditions(rollout, before, nowMs), nowMs);
  const done = isComplete(deployment, deployment.status ?? {});
  return planOf(rollout, sets, status, done ? expiredSets(rollout) : [], nowMs);
}

/** If another object has the name of the new set, raises the collision count, which changes the hash and so the name. */
function collisionPlan(rollout: Rollout, view: View): Plan | undefined {
  const { deployment } = rollout;
  if (rollout.newSet) return undefined;
  const taken = view.get(replicasets, newSetName(deployment), deployment.metadata.namespace);
  if (!taken || isNewSetOf(taken, deployment)) return undefined;
  const collisionCount = (deployment.status?.collisionCount ?? 0) + 1;
  const status = { ...deployment.status, collisionCount };
  return { actions: [updateStatusAction(deployments, { ...deployment, status })] };
}

function refuseSelectingAll(deployment: Deployment): Plan {
  const text = 'This deployment is selecting all pods. A non-empty selector is required.';
  const generation = deployment.metadata.generation ?? 0;
  const warning = eventAction(deployment, 'Warning', 'SelectingAll', text);
  if ((deployment.status?.observedGeneration ?? 0) >= generation) return { actions: [warning] };
  const status = { ...deployment.status, observedGeneration: generation };
  return { actions: [warning, updateStatusAction(deployments, { ...deployment, status })] };
}
