import { isPodTerminal } from '@trireme/pod';
import { persistentvolumeclaims, pods } from '@trireme/schema/resources';
import type { ControllerRevision } from '@trireme/schema/types/apps/v1';
import type { PersistentVolumeClaim, Pod, PodTemplateSpec } from '@trireme/schema/types/core/v1';
import { createAction, targetOf } from '../actions.ts';
import type { Action } from '../controller.ts';
import { endingClaim, missingClaims, retainClaims } from './claims.ts';
import { claimEvent, deleteStatefulPod, podEvent } from './events.ts';
import { identityLabels, statefulPod } from './identity.ts';
import { rollingUpdate } from './rolling-update.ts';
import { type ExistingReplica, isAvailable, type Replica, type SetFacts } from './set-facts.ts';

/** Limits the pods that one plan of a parallel set creates or deletes. */
const maxPodChanges = 500;

interface Step {
  readonly actions: readonly Action[];
  /** If true, an ordered set leaves later pods alone until this pod has changed. */
  readonly isWaiting: boolean;
}

/**
 * Creates missing pods in ascending order, then deletes surplus ones in descending order, then replaces pods of older
 * templates. An ordered set changes one pod at a time, and only while all pods before it are available.
 */
export function managePods(facts: SetFacts): readonly Action[] {
  const isOrdered = facts.set.spec.podManagementPolicy !== 'Parallel';
  const steps = [
    ...facts.replicas.map((replica) => () => keepReplica(replica, facts)),
    ...facts.surplus.map((replica) => () => ({ actions: retainClaims(replica, facts), isWaiting: false })),
    ...facts.surplus.map((replica) => () => removeSurplus(replica, facts)),
  ];
  const actions: Action[] = [];
  for (const step of steps) {
    const result = step();
    actions.push(...result.actions);
    if (isOrdered ? result.isWaiting : actions.length >= maxPodChanges) return actions;
  }
  return [...actions, ...rollingUpdate(facts)];
}

function keepReplica(replica: Replica, facts: SetFacts): Step {
  const { set, view } = facts;
  const { pod, ordinal } = replica;
  if (!pod) return { actions: createReplica(ordinal, facts), isWaiting: true };
  if (isPodTerminal(pod)) {
    // A new pod follows once this one is gone: the name of a pod guarantees that its ordinal runs only once.
    return { actions: pod.metadata.deletionTimestamp ? [] : [deleteStatefulPod(set, pod)], isWaiting: true };
  }
  const lost = pod.status?.phase === 'Pending' ? missingClaims(set, ordinal, view) : [];
  const claims = lost.map((claim) => createClaim(claim, pod.metadata.name, facts));
  if (!isAvailable(replica, facts)) return { actions: claims, isWaiting: true };
  const owners = retainClaims({ ordinal, pod }, facts);
  return { actions: [...claims, ...correctIdentity({ ordinal, pod }, facts), ...owners], isWaiting: false };
}

/** The pod is created after its last claim. Neighbouring creates would be sent at the same time. */
function createReplica(ordinal: number, facts: SetFacts): readonly Action[] {
  const { set, view, current, updated } = facts;
  const { ordinals, updateStrategy } = set.spec;
  const firstUpdated = (ordinals?.start ?? 0) + (updateStrategy?.rollingUpdate?.partition ?? 0);
  const revision = ordinal < firstUpdated ? current : updated;
  const pod = statefulPod(set, templateOf(revision), revision.metadata.name, ordinal);
  const { name } = pod.metadata;
  const ending = endingClaim(set, name, ordinal, view);
  if (ending) return [podEvent(set, 'create', name, `pvc ${ending.metadata.name} is being deleted`)];
  const create = createAction(pods, pod, { onDone: () => [podEvent(set, 'create', name)] });
  return [
    missingClaims(set, ordinal, view).reduceRight<Action>(
      (next, claim) => createClaim(claim, name, facts, next),
      create,
    ),
  ];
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

/** An adopted pod can lack the labels by which services select a single pod. */
function correctIdentity({ ordinal, pod }: { ordinal: number; pod: Pod }, { set }: SetFacts): readonly Action[] {
  const labels = identityLabels(set, ordinal);
  if (Object.entries(labels).every(([key, value]) => pod.metadata.labels?.[key] === value)) return [];
  return [
    { type: 'patch', ref: pods, target: targetOf(pod), patch: { metadata: { labels } } },
    podEvent(set, 'update', pod.metadata.name),
  ];
}

function removeSurplus(replica: ExistingReplica, facts: SetFacts): Step {
  if (replica.pod.metadata.deletionTimestamp) return { actions: [], isWaiting: true };
  const isOrdered = facts.set.spec.podManagementPolicy !== 'Parallel';
  // An ordered set repairs or removes the lowest broken pod first.
  const lowestBroken = facts.surplus.findLast((each) => !isAvailable(each, facts));
  if (isOrdered && !isAvailable(replica, facts) && replica !== lowestBroken) return { actions: [], isWaiting: true };
  return { actions: [deleteStatefulPod(facts.set, replica.pod)], isWaiting: true };
}
