import { dnsSubdomainErrors, type FieldPath, fieldErrors, fieldPath, validateImmutable } from '@trireme/api-machinery';
import { ipFamilyOf } from '@trireme/base';
import { containersOf, mayRestartAll } from '@trireme/rules/pods';
import type { ContainerStatus, Pod, PodIP } from '@trireme/schema/types/core/v1';
import { type Findings, mustFit, mustFitIfSet } from '../../field-rules.ts';
import { strictIpErrors } from '../../ip-rules.ts';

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
  // The container's own restart policy or rules override those of the pod.
  const mayRestart = ({ name }: ContainerStatus, exitCode: number): boolean => {
    const container = byName.get(name);
    if (mayRestartAll(spec) || (container?.restartPolicy ?? container?.restartPolicyRules)) return true;
    return spec.restartPolicy === 'Always' || (spec.restartPolicy === 'OnFailure' && exitCode !== 0);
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
  if ((pod.spec.nodeName ?? '') !== (old.spec.nodeName ?? '')) {
    yield fieldErrors.forbidden(path.child('nodeName'), 'may not be changed directly');
  }
  if (status.nominatedNodeName !== before.nominatedNodeName) {
    yield* mustFitIfSet(dnsSubdomainErrors, path.child('nominatedNodeName'), status.nominatedNodeName);
  }
  yield* validateImmutable(status.qosClass ?? '', before.qosClass ?? '', path.child('qosClass'));
  yield* validateAllTransitions(pod, old, path);
  yield* validateIps(status.podIPs, before.podIPs, path.child('podIPs'));
  const [first] = status.hostIPs ?? [];
  if (first && status.hostIP !== first.ip) {
    yield fieldErrors.invalid(path.child('hostIPs').index(0).child('ip'), first.ip, 'must be equal to `hostIP`');
  }
  yield* validateIps(status.hostIPs, before.hostIPs, path.child('hostIPs'));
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
