/**
 * The agreement between a kubelet and the failover controller. The Lease of the node is its only record, and both sides write it
 * with a guard on its version: either the kubelet renews it, or the controller revokes a pod. See docs/guides/failover.md.
 */
import { withAnnotations } from '@trireme/api-machinery';
import { isJsonObject } from '@trireme/base';
import type { Lease } from '@trireme/schema/types/coordination/v1';
import type { Pod } from '@trireme/schema/types/core/v1';

export const nodeLeaseNamespace = 'kube-node-lease';

/** On a pod: its `FencingMark`. On the Lease of a node: its `Fencing`. */
export const fencingAnnotation = 'trireme.dev/fencing';

/**
 * Times after the last renewal of the Lease, on monotonic clocks. The node counts from before it sent the renewal, and the
 * controller from after it saw it. Kubelets and controllers of different releases rely on these values.
 */
export const fencingTimes = {
  stopMs: 40_000,
  killMs: 50_000,
  revokeMs: 55_000,
  // A pod may also run for these times after its replicated volume has last accepted writes: no replacement can mount that sooner.
  extendedStopMs: 15_000,
  extendedKillMs: 25_000,
} as const;

/** 'always': since the creation of the pod, so it has never run without fencing. */
export type FencingMark = 'always' | 'added';

export function fencingMarkOf({ metadata }: Pod): FencingMark | undefined {
  const mark = metadata.annotations?.[fencingAnnotation];
  return mark === 'always' || mark === 'added' ? mark : undefined;
}

export interface Fencing {
  /** Uids of the pods that the node kills in time. It starts no marked pod before that pod is listed here. */
  readonly pods: readonly string[];
  /** Pods that the node must never start again. The controller adds them, and the kubelet removes them once they are gone. */
  readonly revoked: readonly RevokedPod[];
}

export interface RevokedPod {
  readonly uid: string;
  /** Names of its persistent volumes, which may be detached from the node. */
  readonly volumes: readonly string[];
}

/** Undefined if the last renewal came from a kubelet that does not fence. Such a kubelet leaves an outdated record in place. */
export function fencingOf(lease: Lease | undefined): Fencing | undefined {
  const text = lease?.metadata.annotations?.[fencingAnnotation];
  if (text === undefined) return undefined;
  try {
    const { renewTime, pods, revoked }: Record<string, unknown> = JSON.parse(text);
    const isValid = isTexts(pods) && Array.isArray(revoked) && revoked.every(isRevokedPod);
    return isValid && renewTime === lease?.spec.renewTime ? { pods, revoked } : undefined;
  } catch {
    return undefined;
  }
}

export function withFencing(lease: Lease, fencing: Fencing | undefined): Lease {
  const text = fencing && JSON.stringify({ renewTime: lease.spec.renewTime, ...fencing });
  return withAnnotations(lease, { [fencingAnnotation]: text });
}

function isRevokedPod(value: unknown): value is RevokedPod {
  return isJsonObject(value) && typeof value.uid === 'string' && isTexts(value.volumes);
}

function isTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((each) => typeof each === 'string');
}
