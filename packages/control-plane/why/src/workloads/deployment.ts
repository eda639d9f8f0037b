import { getCondition, isControlledBy } from '@trireme/api-machinery';
import { counted } from '@trireme/base';
import { isPodTerminal } from '@trireme/rules/pods';
import { replicasets } from '@trireme/schema/resources';
import type { Deployment, ReplicaSet } from '@trireme/schema/types/apps/v1';
import { isUnexplained, templateChanges } from '../evidence/changes.ts';
import { type Finding, failing, firstCauses, waiting, withDetails } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { tryNodes } from '../pod/try-nodes.ts';
import { collect, type Reading } from '../reads.ts';
import { kubectlOn } from '../wording.ts';
import { ownedBy, selectedPods, unobserved } from './owned.ts';
import { refusedCreation } from './refused-creation.ts';
import { availability } from './replicas.ts';

export function* explainDeployment(deployment: Deployment, inquiry: Inquiry): Reading<Finding> {
  const { replicas: wanted = 1, paused, selector } = deployment.spec;
  const {
    replicas = 0,
    updatedReplicas = 0,
    availableReplicas = 0,
    observedGeneration,
    conditions,
  } = deployment.status ?? {};
  const progress = getCondition(conditions, 'Progressing');
  if (progress?.reason === 'ReplicaSetCreateError')
    return yield* refusedCreation(deployment, progress.message ?? '', inquiry);
  const stale = unobserved(deployment, observedGeneration);
  if (stale) return stale;
  const updated = `${updatedReplicas} of ${counted(wanted, 'pod')} updated, ${availableReplicas} available`;
  if (paused && updatedReplicas < wanted) {
    return waiting(deployment, 'Paused', `is paused with ${updated}`, {
      next: 'Resume the rollout.',
      command: kubectlOn(deployment, 'rollout resume'),
    });
  }
  const sets = (yield* ownedBy(deployment, replicasets, selector)).toSorted((a, b) => revisionOf(b) - revisionOf(a));
  // Earlier revisions are on their way out, so they matter only if the latest one has no problem.
  const latest = (yield* collect(sets.slice(0, 1), inquiry.follow)).map((finding) =>
    withDetails(finding, isUnexplained(finding) ? templateChanges(sets, inquiry) : []),
  );
  const causes = latest.length > 0 ? latest : yield* collect(sets.slice(1), inquiry.follow);
  if (replicas <= updatedReplicas) return availability(deployment, wanted, availableReplicas, causes);
  const deadlock = yield* blockedByOldPods(deployment, sets, latest, inquiry);
  if (deadlock) return deadlock;
  return progress?.reason === 'ProgressDeadlineExceeded'
    ? failing(deployment, progress.reason, `has missed the deadline of its rollout with ${updated}`, { causes })
    : waiting(deployment, 'RollingOut', `is in a rollout with ${updated}`, { causes });
}

/** A finding if a new pod needs the place of an old pod, whatever the scheduler's reason: anti-affinity, a port, a claim or resources. */
function* blockedByOldPods(
  deployment: Deployment,
  [newest, ...earlier]: readonly ReplicaSet[],
  causes: readonly Finding[],
  inquiry: Inquiry,
): Reading<Finding | undefined> {
  const refused = causes.flatMap(firstCauses).find(({ reason }) => reason === 'Unschedulable');
  if (!refused || !newest) return undefined;
  const all = (yield* selectedPods(deployment)).filter((each) => !isPodTerminal(each));
  const pod = all.find(({ metadata }) => metadata.name === refused.object.name);
  const old = all.filter((each) => earlier.some(({ metadata }) => isControlledBy(each, metadata.uid)));
  // An old pod that is stopping frees its place soon.
  if (!pod || old.some(({ metadata }) => metadata.deletionTimestamp)) return undefined;
  const onePerNode = [...new Map(old.map((each) => [each.spec.nodeName, each])).values()];
  if (!(yield* tryNodes(pod, inquiry, onePerNode))?.some((verdict) => 'total' in verdict)) return undefined;
  return failing(
    deployment,
    'RolloutBlocked',
    'is stuck in its rollout: a new pod fits only in the place of an old pod, which stays until a new pod is ready',
    {
      nodes: refused.nodes,
      next: 'Raise spec.strategy.rollingUpdate.maxUnavailable, so that an old pod stops first, or make room for one more pod.',
    },
  );
}

function revisionOf({ metadata }: ReplicaSet): number {
  return Number(metadata.annotations?.['deployment.kubernetes.io/revision'] ?? 0);
}
