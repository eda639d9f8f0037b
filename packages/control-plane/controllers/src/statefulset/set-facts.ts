import { isPodAvailable } from '@trireme/rules/pods';
import type { ControllerRevision, StatefulSet } from '@trireme/schema/types/apps/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { View } from '../controller.ts';
import { ordinalOf } from './identity.ts';

/** The state that all decisions about a set's pods read. */
export interface SetFacts {
  readonly set: StatefulSet;
  /** Shows the claims of the pods. */
  readonly view: View;
  /** The revision that pods had before the present update; without an update, equal to `updated`. */
  readonly current: ControllerRevision;
  /** Holds the set's present template. */
  readonly updated: ControllerRevision;
  /** One for each ordinal that the set wants, in ascending order. */
  readonly replicas: readonly Replica[];
  /** Pods beyond the wanted ordinals, the highest first. */
  readonly surplus: readonly ExistingReplica[];
  readonly nowMs: number;
}

export interface Replica {
  readonly ordinal: number;
  readonly pod?: Pod | undefined;
}

export interface ExistingReplica extends Replica {
  readonly pod: Pod;
}

export function partitionPods(set: StatefulSet, pods: readonly Pod[]): Pick<SetFacts, 'replicas' | 'surplus'> {
  const { replicas: count = 1, ordinals } = set.spec;
  const start = ordinals?.start ?? 0;
  const existing = pods.flatMap((pod) => {
    const ordinal = ordinalOf(set, pod.metadata.name);
    return ordinal === undefined ? [] : [{ ordinal, pod }];
  });
  const byOrdinal = new Map(existing.map((replica) => [replica.ordinal, replica]));
  const replicas = Array.from({ length: count }, (_, at) => byOrdinal.get(start + at) ?? { ordinal: start + at });
  const surplus = existing.filter(({ ordinal }) => ordinal < start || ordinal >= start + count);
  return { replicas, surplus: surplus.toSorted((a, b) => b.ordinal - a.ordinal) };
}

/** True for a running pod that has been ready for minReadySeconds and is not being deleted. */
export function isAvailable({ pod }: Replica, { set, nowMs }: SetFacts): boolean {
  if (!pod || pod.metadata.deletionTimestamp || pod.status?.phase !== 'Running') return false;
  return isPodAvailable(pod, set.spec.minReadySeconds ?? 0, nowMs);
}
