import { isPodTerminal } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type Finding, failing } from '../finding.ts';
import type { PodContainer } from '../pod/pod-container.ts';
import { list, podEvidence, type Reading } from '../reads.ts';
import { present, titleOf } from '../wording.ts';
import { workloadOf } from '../workloads/owned.ts';

export const isLockError = (line: string): boolean =>
  /(?<![bc])lock(ed|file|ing)?\b|another (\w+ )?(process|instance|server)|already running|resource (temporarily unavailable|busy)/i.test(
    line,
  );

/** The other pods that run with one of the pod's claims. */
export function* claimSharers(
  pod: Pod,
  volumeNames?: readonly string[],
): Reading<readonly { readonly other: Pod; readonly claim: string }[]> {
  const claimsOf = ({ spec }: Pod, names?: readonly string[]) =>
    (spec.volumes ?? [])
      .filter(({ name }) => names?.includes(name) ?? true)
      .flatMap((each) => each.persistentVolumeClaim?.claimName ?? []);
  const own = claimsOf(pod, volumeNames);
  const all = own.length > 0 ? ((yield* list(pods, { namespace: pod.metadata.namespace })) ?? []) : [];
  return all
    .filter(
      (other) =>
        other.metadata.name !== pod.metadata.name &&
        !isPodTerminal(other) &&
        other.status?.containerStatuses?.some(({ state }) => state?.running),
    )
    .flatMap((other) =>
      claimsOf(other)
        .filter((claim) => own.includes(claim))
        .map((claim) => ({ other, claim })),
    )
    .slice(0, 3);
}

/** A finding if another pod keeps the container from its claim. It is certain if the log and the node both tell of a lock. */
export function* heldVolume({ pod, spec }: PodContainer, isLogged: boolean): Reading<Finding | undefined> {
  const sharers = yield* claimSharers(
    pod,
    (spec.volumeMounts ?? []).map(({ name }) => name),
  );
  const held = ({ other, claim }: (typeof sharers)[number], path?: string): Finding =>
    failing(pod, 'VolumeLocked', `needs the claim ${claim} for itself, but ${titleOf(other)} holds it`, {
      isGuess: !(isLogged && path),
      details: present(path && `${titleOf(other)} has locked ${path}`),
      next: isRollout(pod, other)
        ? 'A rolling update keeps the old pod until the new pod is ready. Give the Deployment the strategy Recreate.'
        : 'Run one pod with this claim, or give each pod its own, as the volumeClaimTemplates of a StatefulSet do.',
    });
  for (const sharer of sharers) {
    const lock = (yield* podEvidence(sharer.other))?.locks.find(({ claim }) => claim === sharer.claim);
    if (lock) return held(sharer, lock.path);
  }
  return isLogged && sharers[0] ? held(sharers[0]) : undefined;
}

function isRollout(one: Pod, other: Pod): boolean {
  const hashOf = ({ metadata }: Pod) => metadata.labels?.['pod-template-hash'];
  return workloadOf(one) === workloadOf(other) && hashOf(one) !== hashOf(other);
}
