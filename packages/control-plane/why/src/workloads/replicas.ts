import { getCondition, selectorOfLabels } from '@trireme/api-machinery';
import { counted, getOwn } from '@trireme/base';
import { isPodTerminal } from '@trireme/rules/pods';
import type { ApiObject } from '@trireme/schema';
import { events, pods, services } from '@trireme/schema/resources';
import type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from '@trireme/schema/types/apps/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type Finding, failing, ok, waiting, withDetails } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { missingObject } from '../missing.ts';
import { endedLately, exceededOwnLimit, followPods } from '../pod/pod-status.ts';
import { collect, get, list, type Reading } from '../reads.ts';
import { kubectlOn, labelsText, present } from '../wording.ts';
import { ownedBy, unobserved } from './owned.ts';
import { lastRefusal, refusedCreation } from './refused-creation.ts';

export function* explainReplicaSet(set: ReplicaSet, inquiry: Inquiry): Reading<Finding> {
  const { replicas: existing = 0, availableReplicas: available = 0, conditions } = set.status ?? {};
  // The condition outlives the events.
  const failure = getCondition(conditions, 'ReplicaFailure');
  if (failure?.reason === 'FailedCreate') return yield* refusedCreation(set, failure.message ?? '', inquiry);
  return yield* explainReplicas(set, { wanted: set.spec.replicas ?? 1, existing, available }, inquiry);
}

export function* explainStatefulSet(set: StatefulSet, inquiry: Inquiry): Reading<Finding> {
  const { replicas: wanted = 1, updateStrategy, podManagementPolicy } = set.spec;
  const { replicas: existing = 0, availableReplicas: available = 0, updatedReplicas = 0 } = set.status ?? {};
  const finding = yield* explainReplicas(set, { wanted, existing, available }, inquiry);
  if (finding.state === 'ok') {
    const causes = wanted > 0 ? yield* unnamedPods(set) : [];
    if (causes.length > 0)
      return failing(set, 'NoPodNames', `${finding.message}, but they have no DNS names`, { causes });
    return outdatedPods(set, wanted - updatedReplicas, updateStrategy?.rollingUpdate?.partition) ?? finding;
  }
  if (finding.reason !== 'PodsUnavailable' || podManagementPolicy === 'Parallel') return finding;
  const details = present(
    existing < wanted && 'it creates each pod only when the ones before are ready',
    existing > 0 &&
      updatedReplicas === 0 &&
      'it does not update pods that are not ready: delete them if the new template repairs them',
  );
  return { ...finding, details };
}

/** The pods get their DNS names from the headless Service of `serviceName`. */
function* unnamedPods({ metadata: { namespace }, spec }: StatefulSet): Reading<readonly Finding[]> {
  const { serviceName: name, template } = spec;
  const service = name ? yield* get(services, name, namespace) : undefined;
  if (!name || !service) return [];
  if (service === 'absent') {
    const next = `Create a Service "${name}" with clusterIP: None that selects the pods.`;
    return [yield* missingObject(services, name, namespace, { namedIn: 'spec.serviceName', next })];
  }
  const { selector, clusterIP } = service.spec ?? {};
  if (selector && !selectorOfLabels(selector).matches(template.metadata?.labels)) {
    const details = [`it selects ${labelsText(selector)}, and the pods have ${labelsText(template.metadata?.labels)}`];
    return [
      failing(service, 'SelectorMatchesNothing', 'does not select the pods', {
        details,
        next: 'Correct its spec.selector.',
      }),
    ];
  }
  return clusterIP === 'None'
    ? []
    : [failing(service, 'NotHeadless', 'is not headless', { next: 'Create the Service again with clusterIP: None.' })];
}

/** For a workload that another object needs. */
export function scaledToZero(workload: ApiObject): Finding {
  const advice = { next: `Scale the ${workload.kind} up.`, command: kubectlOn(workload, 'scale', '--replicas=1') };
  return waiting(workload, 'ScaledToZero', 'is scaled to 0 pods', advice);
}

type PodSet = ReplicaSet | StatefulSet | DaemonSet;

interface Counts {
  readonly wanted: number;
  readonly existing: number;
  readonly available: number;
}

export function* explainReplicas(
  set: PodSet,
  { wanted, existing, available }: Counts,
  inquiry: Inquiry,
): Reading<Finding> {
  const stale = unobserved(set, set.status?.observedGeneration);
  const early = (stale || existing < wanted ? yield* lastRefusal(set, inquiry) : undefined) ?? stale;
  if (early) return early;
  const owned = yield* ownedBy(set, pods, set.spec.selector);
  // Pods that were evicted and replaced stay for a long time. After a pod's own limit, its successor will be evicted too.
  const counts = (pod: Pod): boolean =>
    !isPodTerminal(pod) || (exceededOwnLimit(pod) && endedLately(pod, inquiry.nowMs));
  const found = yield* followPods(available < wanted ? owned : owned.filter(counts), inquiry);
  const causes = yield* collect(found, function* (cause) {
    return [cause.reason === 'Unschedulable' ? withDetails(cause, yield* schedulingNotes(set, cause)) : cause];
  });
  return availability(set, wanted, available, causes);
}

export function availability(
  workload: PodSet | Deployment,
  wanted: number,
  available: number,
  causes: readonly Finding[],
): Finding {
  const message = `has ${available} of ${counted(wanted, 'pod')} available`;
  if (available < wanted) return waiting(workload, 'PodsUnavailable', message, { causes });
  if (causes.length > 0)
    return waiting(workload, 'PodsUnsettled', `${message}, but not all of its pods are stable`, { causes });
  return wanted === 0 ? ok(workload, 'ScaledToZero', 'is scaled to 0 pods') : ok(workload, 'Available', message);
}

/** A finding if `count` pods still have an earlier template. */
export function outdatedPods(set: StatefulSet | DaemonSet, count: number, partition = 0): Finding | undefined {
  if (count <= 0) return undefined;
  const message = `has ${counted(count, 'pod')} with an earlier template`;
  if (set.spec.updateStrategy?.type === 'OnDelete') {
    return waiting(set, 'UpdateHeld', `${message}, since its strategy is OnDelete`, {
      next: 'Delete the pods to update them.',
    });
  }
  if (count > partition) return waiting(set, 'RollingOut', message);
  return waiting(set, 'UpdateHeld', `${message}, since its partition is ${partition}`, {
    next: 'Lower spec.updateStrategy.rollingUpdate.partition.',
  });
}

/** Facts that a pod without a node does not show: where its requests come from, and why it was created. */
function* schedulingNotes({ metadata, spec }: PodSet, { nodes = [] }: Finding): Reading<readonly string[]> {
  const lacking = ['cpu', 'memory'].filter((name) =>
    nodes.some((node) => 'message' in node && node.message.includes(`Insufficient ${name}`)),
  );
  if (lacking.length === 0) return [];
  const preempted = (yield* list(events, {
    namespace: metadata.namespace,
    fieldSelector: 'reason=Preempted',
  }))?.findLast(({ involvedObject }) => involvedObject.name?.replace(/-[^-]*$/, '') === metadata.name);
  return present(
    ...lacking.map(
      (name) =>
        spec.template?.spec?.containers.some(
          ({ resources }) => getOwn(resources?.limits, name) && !getOwn(resources?.requests, name),
        ) && `the template has a limit of ${name} and no request, so the pod requests its limit`,
    ),
    preempted && `the pod before it gave way to a higher priority: ${preempted.message}`,
  );
}
