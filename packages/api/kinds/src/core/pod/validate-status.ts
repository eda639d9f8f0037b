import {
  dnsSubdomainErrors,
  type FieldPath,
  fieldErrors,
  fieldPath,
  qualifiedNameErrors,
  validateImmutable,
} from '@trireme/api-machinery';
import { ipFamilyOf } from '@trireme/base';
import { containersOf, mayRestartAll, ruleAction } from '@trireme/rules/pods';
import type { ContainerStatus, Pod, PodIP, PodStatus } from '@trireme/schema/types/core/v1';
import { type Findings, mustBeBetween, mustBeId, mustFit, mustFitIfSet } from '../../field-rules.ts';
import { strictIpErrors } from '../../ip-rules.ts';
import { validatePodAnnotations } from '../../pod-template/validate-pod-annotations.ts';
import { validateDeviceStatus } from './validate-device-status.ts';
import { validateAnnotationsKept } from './validate-update.ts';

type Statuses = readonly ContainerStatus[] | undefined;

/** A terminated container cannot leave this state unless its restart policy allows it. */
function* validateTransitions(
  statuses: Statuses,
  old: Statuses,
  mayRestart: (status: ContainerStatus, exitCode: number) => boolean,
  path: FieldPath,
): Findings {
  for (const [i, before] of (old ?? []).entries()) {
    const terminated = before.state?.terminated;
    if (!terminated || mayRestart(before, terminated.exitCode)) continue;
    const after = statuses?.find(({ name }) => name === before.name);
    if (after && !after.state?.terminated) {
      yield fieldErrors.forbidden(path.index(i).child('state'), 'may not be transitioned to non-terminated state');
    }
  }
}

function* validateAllTransitions(pod: Pod, old: Pod, path: FieldPath): Findings {
  const { status = {} } = pod;
  const { spec, status: before = {} } = old;
  const byName = new Map(containersOf(spec).map((container) => [container.name, container]));
  // The policy of the pod counts beside that of the container, because the kubelet runs all containers again in a new sandbox.
  const mayRestart = ({ name }: ContainerStatus, exitCode: number): boolean => {
    const container = byName.get(name);
    if (mayRestartAll(spec) || (container && ruleAction(container, exitCode))) return true;
    return [spec, container].some(
      (owner) => owner?.restartPolicy === 'Always' || (owner?.restartPolicy === 'OnFailure' && exitCode !== 0),
    );
  };
  for (const name of ['containerStatuses', 'initContainerStatuses'] as const) {
    yield* validateTransitions(status[name], before[name], mayRestart, path.child(name));
  }
  const field = 'ephemeralContainerStatuses';
  yield* validateTransitions(status[field], before[field], () => false, path.child(field));
}

export function* validatePodStatusUpdate(pod: Pod, old: Pod): Findings {
  const path = fieldPath('status');
  const status = pod.status ?? {};
  const before = old.status ?? {};
  yield* validateAnnotationsKept(pod, old);
  yield* validatePodAnnotations(pod.metadata.annotations, pod.spec, fieldPath('metadata', 'annotations'));
  yield* validateConditions(status, path);
  if ((pod.spec.nodeName ?? '') !== (old.spec.nodeName ?? '')) {
    yield fieldErrors.forbidden(path.child('nodeName'), 'may not be changed directly');
  }
  if (status.nominatedNodeName !== before.nominatedNodeName) {
    yield* mustFitIfSet(dnsSubdomainErrors, path.child('nominatedNodeName'), status.nominatedNodeName);
    if (status.nominatedNodeName && old.spec.nodeName)
      yield fieldErrors.forbidden(
        path.child('nominatedNodeName'),
        'may not be set on pods that are already bound to a node',
      );
  }
  yield* validateImmutable(status.qosClass ?? '', before.qosClass ?? '', path.child('qosClass'));
  yield* validateAllTransitions(pod, old, path);
  yield* validateIps(status.podIPs, before.podIPs, path.child('podIPs'));
  const [first] = status.hostIPs ?? [];
  if (first && status.hostIP !== first.ip) {
    yield fieldErrors.invalid(path.child('hostIPs').index(0).child('ip'), first.ip, 'must be equal to `hostIP`');
  }
  yield* validateIps(status.hostIPs, before.hostIPs, path.child('hostIPs'));
  yield* validateUsers(pod, path);
  yield* validateDeviceStatus(pod, path);
}

function* validateConditions({ conditions = [], observedGeneration = 0 }: PodStatus, path: FieldPath): Findings {
  const message = 'must be a non-negative integer';
  for (const [i, { type, observedGeneration: generation = 0 }] of conditions.entries()) {
    const item = path.child('conditions').index(i);
    if (generation < 0) yield fieldErrors.invalid(item.child('observedGeneration'), generation, message);
    // As upstream, with a capital letter.
    yield* mustFit(qualifiedNameErrors, item.child('Type'), type);
  }
  if (observedGeneration < 0) yield fieldErrors.invalid(path.child('observedGeneration'), observedGeneration, message);
}

/** Checks the users that the containers run as. */
function* validateUsers({ spec, status = {} }: Pod, path: FieldPath): Findings {
  for (const list of ['containerStatuses', 'initContainerStatuses', 'ephemeralContainerStatuses'] as const) {
    for (const [i, { user }] of (status[list] ?? []).entries()) {
      if (!user?.linux) continue;
      const field = path.child(list).index(i).child('user', 'linux');
      if (spec.os?.name === 'windows') yield fieldErrors.forbidden(field, 'cannot be set for a windows pod');
      yield* mustBeBetween(field.child('uid'), user.linux.uid, 0, 2 ** 32 - 1);
      yield* mustBeId(field.child('gid'), user.linux.gid);
      for (const [j, group] of (user.linux.supplementalGroups ?? []).entries())
        yield* mustBeId(field.child('supplementalGroups').index(j), group);
    }
  }
}

/** Addresses that the status has already may stay. */
function* validateIps(ips: readonly PodIP[] = [], before: readonly PodIP[] = [], path: FieldPath): Findings {
  const known = new Set(before.map(({ ip }) => ip));
  for (const [i, { ip }] of ips.entries()) {
    if (!known.has(ip)) yield* mustFit(strictIpErrors, path.index(i), ip);
  }
  if (ips.length > new Set(ips.map(({ ip }) => ipFamilyOf(ip))).size) {
    yield fieldErrors.invalid(path, ips, 'may specify no more than one IP for each IP family');
  }
}
