import { claimNamesOf } from '@trireme/rules/pods';
import { isReplicated } from '@trireme/rules/volumes';
import { persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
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
  /** The nodes on which pods use one of the pod's replicated volumes. */
  readonly holders: readonly string[];
}

/**
 * Keeps a pod waiting while another pod, on any node, uses its claim with the access mode ReadWriteOncePod. Keeps the pods of a
 * replicated volume on one node, since a rollout would otherwise wait for ever on the node of the other copy.
 */
export const volumeRestrictions = definePlugin<State>({
  name: 'VolumeRestrictions',
  reads: [persistentvolumeclaims, persistentvolumes],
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
    const replicated = new Set(
      claimNamesOf(pod).filter((name) => {
        const volume = objects.get(
          persistentvolumes,
          objects.get(persistentvolumeclaims, name, namespace)?.spec.volumeName ?? '',
        );
        return volume !== undefined && isReplicated(volume);
      }),
    );
    const holds = (other: Pod): boolean => other.metadata.namespace === namespace && usesOneOf(other, replicated);
    const holders =
      replicated.size > 0 ? snapshot.nodes.filter(({ pods }) => pods.some(holds)).map(({ name }) => name) : [];
    return { state: { holders, exclusive, users: others.filter((other) => usesOneOf(other, exclusive)).length } };
  },
  updateState: (pod, state, other, _, change) =>
    other.metadata.namespace === pod.metadata.namespace && usesOneOf(other, state.exclusive)
      ? { ...state, users: state.users + change }
      : state,
  filterKey: (_, { exclusive, holders }) => (exclusive.size + holders.length === 0 ? '' : undefined),
  filter(_, { name }, { users, holders }) {
    if (users > 0) {
      const reason = 'node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode';
      return { reasons: [reason], unresolvable: false };
    }
    if (holders.every((holder) => holder === name)) return undefined;
    return {
      reasons: ['node(s) cannot mount a replicated volume that a pod uses on another node'],
      unresolvable: true,
    };
  },
});

function usesOneOf(pod: Pod, claims: ReadonlySet<string>): boolean {
  return claims.size > 0 && claimNamesOf(pod).some((name) => claims.has(name));
}
