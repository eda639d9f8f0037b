import { ruleAction } from '@trireme/rules/pods';

import type { Container, Pod } from '@trireme/schema/types/core/v1';
import type { ContainerKind } from '../identity.ts';
import type { ObservedContainer } from './observed.ts';

export type RestartPolicy = 'Always' | 'OnFailure' | 'Never';

/** The container's policy overrides the pod's. For an init container, Always means OnFailure. */
function restartPolicyOf(pod: Pod, container: Container, kind: ContainerKind): RestartPolicy {
  if (kind === 'sidecar') return 'Always';
  if (kind === 'ephemeral') return 'Never';
  const policy = (container.restartPolicy as RestartPolicy | undefined) ?? pod.spec.restartPolicy ?? 'Always';
  return kind === 'init' && policy === 'Always' ? 'OnFailure' : policy;
}

/** Whether a container runs again after it has exited with this code. */
export function restartsAfter(pod: Pod, container: Container, kind: ContainerKind, exitCode: number): boolean {
  if (ruleAction(container, exitCode) !== undefined) return true;
  const policy = restartPolicyOf(pod, container, kind);
  return policy === 'Always' || (policy === 'OnFailure' && exitCode !== 0);
}

/** Whether a container must be started: it never ran, or its restart policy asks for another run. */
export function wantsStart(
  pod: Pod,
  container: Container,
  kind: ContainerKind,
  latest: ObservedContainer | undefined,
): boolean {
  if (!latest || latest.state === 'unknown' || latest.state === 'created') return true;
  if (latest.state === 'running') return false;
  if (latest.interrupted && kind !== 'ephemeral') return true;
  return restartsAfter(pod, container, kind, latest.exitCode);
}
