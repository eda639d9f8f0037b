import { isPodTerminal } from '@trireme/rules/pods';
import { persistentvolumeclaims, pods } from '@trireme/schema/resources';
import type { ControllerRevision } from '@trireme/schema/types/apps/v1';
import type { PersistentVolumeClaim, PodTemplateSpec } from '@trireme/schema/types/core/v1';
import { after, createAction, inOrder, targetOf } from '../actions.ts';
import type { Action } from '../controller.ts';
import { endingClaim, missingClaims } from './claims.ts';
import { claimEvent, deleteStatefulPod, podEvent } from './events.ts';
import { identityLabels, statefulPod } from './identity.ts';
import type { RetentionChange } from './retention.ts';
import { rollingUpdate } from './rolling-update.ts';
import { type ExistingReplica, isAvailable, type Replica, type SetFacts } from './set-facts.ts';

/** Limits the pods that one plan of a parallel set creates or deletes. */
const maxPodChanges = 500;

interface Step {
  readonly actions: readonly Action[];
  /** If true, an ordered set leaves later pods alone until this pod has changed. */
  readonly isWaiting: boolean;
}

/** The earlier actions of the plan that changes of pods need. */
export interface Prerequisites {
  /** Creates the revision of the present template. */
  readonly revision: readonly Action[];
  readonly retention: readonly RetentionChange[];
}

/**
 * Creates missing pods in ascending order, then deletes surplus ones in descending order, then replaces pods of older
 * templates. An ordered set changes one pod at a time, and only while all pods before it are available.
 */
export function managePods(facts: SetFacts, needs: Prerequisites): readonly Action[] {
  const isOrdered = facts.set.spec.podManagementPolicy !== 'Parallel';
  const steps = [
    ...facts.replicas.map((replica) => () => keepReplica(replica, facts, needs)),
    ...facts.surplus.map((replica) => () => removeSurplus(replica, facts, needs)),
  ];
  const actions: Action[] = [];
  for (const step of steps) {
    const result = step();
    actions.push(...result.actions);
    if (isOrdered ? result.isWaiting : actions.length >= maxPodChanges) return actions;
  }
  // `keepReplica` has deleted the pods that have ended.
  const outdated = rollingUpdate(facts).filter(({ pod }) => !isPodTerminal(pod));
  const replacements = outdated.flatMap((replica) => deleteReplica(replica, facts, needs));
  // While the server refuses new pods, no further old pod is given up.
  const creations = actions.filter(({ type }) => type === 'create');
  return [...actions, ...after([...needs.revision, ...creations], replacements)];
}

function keepReplica(replica: Replica, facts: SetFacts, needs: Prerequisites): Step {
  const { set, view } = facts;
  const { pod, ordinal } = replica;
  if (!pod) return { actions: createReplica(ordinal, facts, needs), isWaiting: true };
  // A new pod follows once this one is gone: the name of a pod guarantees that its ordinal runs only once.
  if (isPodTerminal(pod)) return { actions: deleteReplica({ ordinal, pod }, facts, needs), isWaiting: true };
  const lost = pod.status?.phase === 'Pending' ? missingClaims(set, ordinal, view) : [];
  const claims = lost.map((claim) => createClaim(claim, pod.metadata.name, facts));
  return { actions: claims, isWaiting: !isAvailable(replica, facts) };
}

function deleteReplica({ ordinal, pod }: ExistingReplica, { set }: SetFacts, needs: Prerequisites): readonly Action[] {
  if (pod.metadata.deletionTimestamp) return [];
  const owners = needs.retention.filter((change) => change.ordinal === ordinal && change.concernsPod);
  return after(
    owners.map(({ action }) => action),
    [deleteStatefulPod(set, pod)],
  );
}

/** The pod is created after its last claim. Neighbouring creates would be sent at the same time. */
function createReplica(ordinal: number, facts: SetFacts, needs: Prerequisites): readonly Action[] {
  const { set, view, current, updated } = facts;
  const { ordinals, updateStrategy } = set.spec;
  const firstUpdated = (ordinals?.start ?? 0) + (updateStrategy?.rollingUpdate?.partition ?? 0);
  const revision = ordinal < firstUpdated ? current : updated;
  const pod = statefulPod(set, templateOf(revision), revision.metadata.name, ordinal);
  const { name } = pod.metadata;
  const ending = endingClaim(set, name, ordinal, view);
  if (ending) return [podEvent(set, 'create', name, `pvc ${ending.metadata.name} is being deleted`)];
  const create = createAction(pods, pod, { onDone: () => [podEvent(set, 'create', name)] });
  return after(revision === updated ? needs.revision : [], [
    missingClaims(set, ordinal, view).reduceRight<Action>(
      (next, claim) => createClaim(claim, name, facts, next),
      create,
    ),
  ]);
}

function createClaim(claim: PersistentVolumeClaim, podName: string, { set }: SetFacts, next?: Action): Action {
  const onDone = () => [claimEvent(set, claim, podName), ...(next ? [next] : [])];
  return createAction(persistentvolumeclaims, claim, { onDone });
}

function templateOf({ data }: ControllerRevision): PodTemplateSpec {
  // The controller wrote the revision, as a patch that replaces the template.
  const { spec } = data as unknown as { readonly spec: { readonly template: PodTemplateSpec & { $patch?: string } } };
  const { $patch: _patch, ...template } = spec.template;
  return template;
}

/** An adopted pod can lack the labels by which services select a single pod. A pod may need them to become ready. */
export function correctIdentities({ set, replicas, surplus }: SetFacts): readonly Action[] {
  return [...replicas, ...surplus].flatMap(({ ordinal, pod }) => {
    const labels = identityLabels(set, ordinal);
    if (!pod || Object.entries(labels).every(([key, value]) => pod.metadata.labels?.[key] === value)) return [];
    return inOrder([
      { type: 'patch', ref: pods, target: targetOf(pod), patch: { metadata: { labels } } },
      podEvent(set, 'update', pod.metadata.name),
    ]);
  });
}

function removeSurplus(replica: ExistingReplica, facts: SetFacts, needs: Prerequisites): Step {
  const isOrdered = facts.set.spec.podManagementPolicy !== 'Parallel';
  // An ordered set repairs or removes the lowest broken pod first.
  const lowestBroken = facts.surplus.findLast((each) => !isAvailable(each, facts));
  if (isOrdered && !isAvailable(replica, facts) && replica !== lowestBroken) return { actions: [], isWaiting: true };
  return { actions: deleteReplica(replica, facts, needs), isWaiting: true };
}
