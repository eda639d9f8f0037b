import { claimNamesOf } from '@trireme/rules/pods';
import { persistentvolumeclaims } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { objectHint } from '../../framework/cluster-change.ts';
import { definePlugin } from '../../framework/plugin.ts';
import { matchingPods } from '../../framework/snapshot.ts';
import { usesClaim } from '../../framework/uses-claim.ts';

interface State {
  /** The pod's claims that a single pod may use. */
  readonly exclusive: ReadonlySet<string>;
  /** Placed pods that use one of them. */
  readonly users: number;
}

/** Keeps a pod waiting while another pod, on any node, uses its claim with the access mode ReadWriteOncePod. */
export const volumeRestrictions = definePlugin<State>({
  name: 'VolumeRestrictions',
  reads: [persistentvolumeclaims],
  retryOn: {
    'pod-gone': (pod, { pod: gone }) =>
      gone.metadata.namespace === pod.metadata.namespace && usesOneOf(gone, new Set(claimNamesOf(pod))),
    object: objectHint(persistentvolumeclaims, usesClaim),
  },
  preFilter(pod, snapshot) {
    const { namespace } = pod.metadata;
    const { objects } = snapshot;
    const isExclusive = (name: string): boolean =>
      objects.get(persistentvolumeclaims, name, namespace)?.spec.accessModes?.includes('ReadWriteOncePod') ?? false;
    const exclusive = new Set(claimNamesOf(pod).filter(isExclusive));
    // Few pods have such claims, so the search through all pods is rare.
    const others = exclusive.size > 0 ? matchingPods(snapshot, namespace) : [];
    return { state: { exclusive, users: others.filter((other) => usesOneOf(other, exclusive)).length } };
  },
  updateState: (pod, state, other, _, change) =>
    other.metadata.namespace === pod.metadata.namespace && usesOneOf(other, state.exclusive)
      ? { ...state, users: state.users + change }
      : state,
  filterKey: (_, { exclusive }) => (exclusive.size === 0 ? '' : undefined),
  filter: (_, __, { users }) =>
    users === 0
      ? undefined
      : {
          reasons: ['node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode'],
          unresolvable: false,
        },
});

function usesOneOf(pod: Pod, claims: ReadonlySet<string>): boolean {
  return claims.size > 0 && claimNamesOf(pod).some((name) => claims.has(name));
}
