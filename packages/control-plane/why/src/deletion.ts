import { getCondition, hasFinalizer, isConditionTrue, parseTime, protectionFinalizer } from '@trireme/api-machinery';
import { isPodTerminal } from '@trireme/rules/pods';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { isKind } from '@trireme/schema';
import {
  apiservices,
  jobs,
  namespaces,
  persistentvolumeclaims,
  persistentvolumes,
  pods,
  replicasets,
} from '@trireme/schema/resources';
import type { Namespace, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import { lastWarning } from './events.ts';
import { type Finding, failing, waiting } from './finding.ts';
import { controllersOf, definitionOf } from './general/controller.ts';
import { followGroups, type Inquiry } from './inquiry.ts';
import { usersOf } from './kinds/claim.ts';
import { lostNodeOf } from './kinds/node.ts';
import { suspectsOf } from './pod/pod-container.ts';
import { collect, list, type Reading, servedResources } from './reads.ts';
import { kubectlOn, listed, listedNames, present } from './wording.ts';

/** Explains why a deleted object still exists. */
export function* explainDeletion(object: ApiObject, inquiry: Inquiry): Reading<Finding> {
  return (yield* knownObstacle(object, inquiry)) ?? (yield* heldByFinalizers(object, inquiry));
}

function* knownObstacle(object: ApiObject, inquiry: Inquiry): Reading<Finding | undefined> {
  const isProtected = (ref: ResourceRef): boolean => hasFinalizer(object, protectionFinalizer(ref) ?? '');
  if (isKind(object, namespaces)) return yield* remainingContent(object, inquiry);
  if (isKind(object, pods)) return yield* runningContainers(object, inquiry);
  if (isKind(object, persistentvolumeclaims) && isProtected(persistentvolumeclaims))
    return yield* claimInUse(object, inquiry);
  if (isKind(object, persistentvolumes) && isProtected(persistentvolumes) && object.status?.phase === 'Bound') {
    const { namespace, name } = object.spec.claimRef ?? {};
    return failing(object, 'InUse', `is deleted, but still bound to the claim ${namespace}/${name}`, {
      next: 'Delete the claim if its data is no longer needed.',
    });
  }
  return hasFinalizer(object, 'foregroundDeletion') ? yield* remainingDependents(object, inquiry) : undefined;
}

/** Finalizers and kubelets get this long after the time of deletion until the object counts as stuck. */
const patienceMs = 30_000;

function isOverdue({ metadata }: ApiObject, { nowMs }: Inquiry): boolean {
  return nowMs > (parseTime(metadata.deletionTimestamp) ?? 0) + patienceMs;
}

function* heldByFinalizers(object: ApiObject, inquiry: Inquiry): Reading<Finding> {
  const { finalizers = [], managedFields = [] } = object.metadata;
  const [first] = finalizers;
  if (first === undefined) return waiting(object, 'Terminating', 'is being deleted');
  const setter = managedFields.find(({ fieldsV1 = {} }) =>
    JSON.stringify(fieldsV1).includes(JSON.stringify(`v:"${first}"`)),
  );
  const definition = yield* definitionOf(object);
  const message = `is deleted, but held by the finalizer${finalizers.length > 1 ? 's' : ''} ${listed(finalizers)}`;
  return (isOverdue(object, inquiry) ? failing : waiting)(object, 'Finalizer', message, {
    details: present(setter && `${first} was set by "${setter.manager}"`, (yield* lastWarning(object))?.message),
    causes: definition ? (yield* controllersOf(definition, inquiry)).causes : [],
    next: `Check the controller that handles ${first}. If it is gone for good, remove the finalizer, which skips its cleanup.`,
    command: kubectlOn(object, 'edit'),
  });
}

function* runningContainers(pod: Pod, inquiry: Inquiry): Reading<Finding | undefined> {
  const { deletionGracePeriodSeconds, deletionTimestamp } = pod.metadata;
  // The kubelet sets the period to 0 when it is done with the pod.
  if (!deletionGracePeriodSeconds) return undefined;
  const causes = yield* lostNodeOf(pod);
  if (causes.length === 0 && !isOverdue(pod, inquiry)) {
    return waiting(pod, 'Terminating', `is deleted, and its containers have until ${deletionTimestamp} to stop`, {
      details: stopNotes(pod),
    });
  }
  return failing(pod, 'StopUnconfirmed', 'is deleted, but its node has not confirmed that it stopped', {
    causes,
    next: `Read the log of the kubelet on ${pod.spec.nodeName}.`,
  });
}

function* claimInUse(claim: PersistentVolumeClaim, inquiry: Inquiry): Reading<Finding> {
  const users = ((yield* usersOf(claim)) ?? []).filter(({ spec }) => spec.nodeName);
  const staying = users.filter(({ metadata }) => !metadata.deletionTimestamp);
  if (staying.length === 0) {
    return waiting(claim, 'InUse', 'is deleted, and stays until no pod uses it', {
      causes: yield* followDeleted(users, inquiry),
    });
  }
  return failing(claim, 'InUse', `is deleted, but pods still use it: ${listedNames(staying)}`, {
    next: staying.every(isPodTerminal)
      ? 'Delete these pods, which have ended.'
      : 'Delete these pods, or their workload.',
  });
}

function* remainingDependents(owner: ApiObject, inquiry: Inquiry): Reading<Finding> {
  const { namespace, uid } = owner.metadata;
  const dependents = (yield* objectsOf([replicasets, jobs, pods, persistentvolumeclaims], namespace)).filter(
    ({ metadata }) =>
      metadata.ownerReferences?.some((reference) => reference.uid === uid && reference.blockOwnerDeletion),
  );
  return waiting(owner, 'DependentsRemain', 'is deleted, and stays until the objects that it owns are gone', {
    causes: yield* followDeleted(dependents, inquiry),
  });
}

function* remainingContent(namespace: Namespace, inquiry: Inquiry): Reading<Finding | undefined> {
  if (!namespace.spec?.finalizers?.length) return undefined;
  const reported = (type: string): string | undefined => {
    const condition = getCondition(namespace.status?.conditions, `Namespace${type}`);
    return condition?.status === 'True' ? condition.message : undefined;
  };
  const [remaining = '', undiscovered, refused] = [
    'ContentRemaining',
    'DeletionDiscoveryFailure',
    'DeletionContentFailure',
  ].map(reported);
  const served = yield* servedResources();
  const refs = [...remaining.matchAll(/ (\S+) has \d+ resource/g)].flatMap(
    ([, name]) => served.find(({ resource, group }) => `${resource}.${group}` === name) ?? [],
  );
  const causes = [
    ...(undiscovered ? yield* unavailableApis() : []),
    ...(yield* followDeleted(yield* objectsOf(refs, namespace.metadata.name), inquiry)),
  ];
  return (undiscovered || refused ? failing : waiting)(
    namespace,
    'ContentRemains',
    'is deleted, and stays until it is known to be empty',
    {
      causes,
      details:
        causes.length > 0
          ? present(refused)
          : present(refused, undiscovered, remaining, reported('FinalizersRemaining')),
    },
  );
}

function* unavailableApis(): Reading<readonly Finding[]> {
  return ((yield* list(apiservices)) ?? [])
    .filter(({ status }) => !isConditionTrue(status?.conditions, 'Available'))
    .map((api) =>
      failing(api, 'ApiUnavailable', 'is not available, so its objects cannot be listed', {
        details: present(getCondition(api.status?.conditions, 'Available')?.message),
        next: 'Repair the server of this API. If it was uninstalled, delete the APIService.',
        command: kubectlOn(api, 'delete'),
      }),
    );
}

function objectsOf(
  refs: readonly ResourceRef<ApiObject>[],
  namespace: string | undefined,
): Reading<readonly ApiObject[]> {
  return collect(refs, function* (ref) {
    return (yield* list(ref, { namespace })) ?? [];
  });
}

/** The findings about those of the objects that are being deleted. */
export function followDeleted(objects: readonly ApiObject[], inquiry: Inquiry): Reading<readonly Finding[]> {
  const deleted = objects.filter(({ metadata }) => metadata.deletionTimestamp);
  return followGroups(inquiry, deleted, ({ kind, metadata }) => `${kind} ${metadata.finalizers}`);
}

function stopNotes(pod: Pod): readonly string[] {
  return suspectsOf(pod)
    .filter(({ status }) => status.state?.running)
    .map(({ spec, title }) => {
      const state = spec.lifecycle?.preStop ? 'runs its preStop hook first' : 'has not ended on its stop signal';
      const shell =
        /sh$/.test(spec.command?.[0] ?? '') && !/\b(exec|trap) /.test([spec.command, spec.args].join())
          ? ', and its first process is a shell, which passes no signal on'
          : '';
      return `its ${title} ${state}${shell}; the grace period is ${pod.metadata.deletionGracePeriodSeconds} s`;
    });
}
