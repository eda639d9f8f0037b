import { controllerOf, getCondition, objectKey, splitObjectKey, withAnnotations } from '@trireme/api-machinery';
import type { JsonObject } from '@trireme/base';
import { deployments, replicasets } from '@trireme/schema/resources';
import type { Deployment, ReplicaSet } from '@trireme/schema/types/apps/v1';
import { eventAction, inOrder, targetOf, updateAction } from '../actions.ts';
import { type Action, type Controller, nothing, type Plan, type View, watchOf } from '../controller.ts';
import { desiredReplicas } from '../deployment/fencepost.ts';
import { findNewSet, revisionOf } from '../deployment/revision.ts';
import { activeSets, replicasOf } from '../deployment/rollout.ts';
import { isComplete } from '../deployment/status.ts';
import { podTemplateHashLabel } from '../deployment/template.ts';
import { invalidOptInEvents, optsIn } from '../workload/opt-in.ts';

const annotation = 'trireme.dev/rollback-on-failure';
// The state is in labels of ReplicaSets, because `kubectl rollout undo` spreads the annotations of a set to later sets.
/** The revision that the set had when it was last complete. */
const completeLabel = 'trireme.dev/complete-revision';
/** The set was rolled back, and has not been complete since. */
const rolledBackLabel = 'trireme.dev/rolled-back';
const changeCause = 'kubernetes.io/change-cause';

/** Returns a Deployment that exceeds its progress deadline to its last complete revision, once for each template. */
export function createRollbackController(): Controller {
  return {
    name: 'rollback',
    reads: [deployments, replicasets],
    watches: [
      watchOf(deployments, (deployment, _, old) => {
        const isNewValue = deployment.metadata.annotations?.[annotation] !== old?.metadata.annotations?.[annotation];
        return isNewValue || optsIn(deployment, annotation) ? [objectKey(deployment)] : [];
      }),
      watchOf(replicasets, (set, view) => {
        const owner = controllerOf(set);
        const deployment = owner && view.get(deployments, owner.name, set.metadata.namespace);
        return deployment && optsIn(deployment, annotation) ? [objectKey(deployment)] : [];
      }),
    ],
    reconcile: reconcileRollback,
  };
}

function reconcileRollback(key: string, view: View): Plan {
  const { name, namespace } = splitObjectKey(key);
  const deployment = view.get(deployments, name, namespace);
  if (!deployment || deployment.metadata.deletionTimestamp) return nothing;
  if (!optsIn(deployment, annotation)) return { actions: invalidOptInEvents(deployment, annotation) };
  const sets = view.controlledBy(replicasets, deployment.metadata.uid ?? '');
  const current = findNewSet(deployment, sets);
  if (!current) return nothing;
  // A rollout without pods proves nothing about its template.
  if (desiredReplicas(deployment) > 0 && isComplete(deployment, deployment.status ?? {})) {
    const revision = String(revisionOf(current));
    if (current.metadata.labels?.[completeLabel] === revision) return nothing;
    return { actions: [label(current, { [completeLabel]: revision, [rolledBackLabel]: null })] };
  }
  return !deployment.spec.paused && hasFailed(deployment, current) ? rollBack(deployment, current, sets) : nothing;
}

function hasFailed({ metadata, status }: Deployment, current: ReplicaSet): boolean {
  const progress = getCondition(status?.conditions, 'Progressing');
  if (progress?.reason !== 'ProgressDeadlineExceeded' || status?.observedGeneration !== metadata.generation)
    return false;
  // The condition of an earlier rollout stays until the next rollout makes progress.
  return progress.message?.includes(`"${current.metadata.name}"`) ?? false;
}

function rollBack(deployment: Deployment, failed: ReplicaSet, sets: readonly ReplicaSet[]): Plan {
  const failure = `Revision ${revisionOf(failed)} exceeded its progress deadline`;
  const warn = (reason: string, text: string): Action =>
    eventAction(deployment, 'Warning', reason, `${failure}. ${text}`);
  const stay = (why: string): Plan => ({ actions: [warn('NoRollback', `It stays, because ${why}`)] });
  const good = lastComplete(sets) ?? servingFromBefore(sets.filter((set) => set !== failed));
  if (!good) return stay('no earlier revision is known to have been complete');
  if (good === failed) return stay('its template is the last that was complete');
  if (failed.metadata.labels?.[rolledBackLabel]) return stay('its template was rolled back before and applied again');
  return {
    actions: inOrder([
      updateAction(deployments, withTemplateOf(good, deployment)),
      warn('RolledBack', `Rolled back to revision ${revisionOf(good)}`),
      label(failed, { [rolledBackLabel]: 'true' }),
    ]),
    onFailure: (failures) =>
      failures
        .filter(({ reason }) => reason !== 'Conflict')
        .map(({ message }) => warn('FailedRollback', `Cannot roll back: ${message}`)),
  };
}

function lastComplete(sets: readonly ReplicaSet[]): ReplicaSet | undefined {
  const completeAt = ({ metadata }: ReplicaSet): number => Number(metadata.labels?.[completeLabel]);
  return sets
    .filter((set) => completeAt(set) > 0)
    .toSorted((a, b) => completeAt(a) - completeAt(b))
    .at(-1);
}

/**
 * The annotation may arrive together with the failing template, so that no set was seen complete. Then a set from before the
 * annotation counts, if no other old set has pods and all of its own are available.
 */
function servingFromBefore(oldSets: readonly ReplicaSet[]): ReplicaSet | undefined {
  const [set, ...others] = activeSets(oldSets);
  if (!set || others.length > 0 || optsIn(set, annotation)) return undefined;
  return set.status?.availableReplicas === replicasOf(set) ? set : undefined;
}

function withTemplateOf({ metadata, spec }: ReplicaSet, deployment: Deployment): Deployment {
  const { [podTemplateHashLabel]: _, ...labels } = spec.template?.metadata?.labels ?? {};
  const template = { ...spec.template, metadata: { name: '', ...spec.template?.metadata, labels } };
  const restored = { ...deployment, spec: { ...deployment.spec, template } };
  return withAnnotations(restored, { [changeCause]: metadata.annotations?.[changeCause] });
}

function label(set: ReplicaSet, labels: JsonObject): Action {
  return { type: 'patch', ref: replicasets, target: targetOf(set), patch: { metadata: { labels } } };
}
