import { type Fencing, fencingMarkOf, fencingTimes } from '@trireme/rules/nodes';
import type { Pod } from '@trireme/schema/types/core/v1';
import { podUid } from '../identity.ts';

/**
 * Why a pod with failover may not start containers.
 * - 'unlisted': the Lease does not list it yet. Running containers go on.
 * - 'expired': the Lease was not renewed in time. Containers stop until it is.
 * - 'revoked': the pod may run on another node. It ends here for good.
 */
export type Fence = 'unlisted' | 'expired' | 'revoked';

/** The longest grace period of a fenced pod. */
export const fenceGraceSeconds = (fencingTimes.killMs - fencingTimes.stopMs) / 1000;

/** What a kubelet knows about its fenced pods, by their uids. */
export interface FenceState {
  /** In the Lease, as of the last confirmed renewal. */
  readonly listed: readonly string[];
  /** Given to the watchdog. Undefined until this kubelet has given it all marked pods once. */
  readonly armed: readonly string[] | undefined;
  /** Never shrinks, because a late watch can still show these pods. */
  readonly revoked: ReadonlySet<string>;
  /** On the monotonic clock. */
  readonly expiresAtMs: number;
  /** When a pod was last seen with a volume that its replacement needs, and that no other node could mount. */
  readonly exclusiveAtMs: ReadonlyMap<string, number>;
}

export const initialFenceState: FenceState = {
  listed: [],
  armed: undefined,
  revoked: new Set(),
  expiresAtMs: Number.NEGATIVE_INFINITY,
  exclusiveAtMs: new Map(),
};

export function fenceOf(pod: Pod, state: FenceState, monotonicMs: number): Fence | undefined {
  const uid = podUid(pod);
  if (state.revoked.has(uid)) return 'revoked';
  const isListed = state.listed.includes(uid);
  const extendedMs = (state.exclusiveAtMs.get(uid) ?? Number.NEGATIVE_INFINITY) + fencingTimes.extendedStopMs;
  // A renewal that got no answer may have listed an armed pod.
  if ((isListed || state.armed?.includes(uid)) && monotonicMs >= Math.max(state.expiresAtMs, extendedMs))
    return 'expired';
  return fencingMarkOf(pod) && !isListed ? 'unlisted' : undefined;
}

/** The next `exclusiveAtMs`. A replacement gets ephemeral volumes of its own, so those keep nothing from starting. */
export function exclusiveTimes(
  state: FenceState,
  pods: readonly Pod[],
  mounts: readonly string[],
  monotonicMs: number,
): ReadonlyMap<string, number> {
  const holders = pods
    .filter(({ spec }) => !spec.volumes?.some(({ ephemeral }) => ephemeral))
    .map(podUid)
    .filter((uid) => mounts.some((path) => path.includes(`/pods/${uid}/`)));
  const recent = [...state.exclusiveAtMs].filter(([, atMs]) => monotonicMs < atMs + fencingTimes.extendedKillMs);
  return new Map([...recent, ...holders.map((uid) => [uid, monotonicMs] as const)]);
}

/** The uids that the Lease should list. */
export function wantedUids(pods: readonly Pod[], { revoked }: FenceState): readonly string[] {
  return pods
    .filter((pod) => fencingMarkOf(pod) && !revoked.has(podUid(pod)))
    .map(podUid)
    .sort();
}

/** Learns from the stored record. If that was lost after the expiry, as with a deleted Node, any pod may have been revoked. */
export function withRevocations(state: FenceState, stored: Fencing | undefined, monotonicMs: number): FenceState {
  const unsure = monotonicMs >= state.expiresAtMs ? state.listed : [];
  const uids = stored ? stored.revoked.map(({ uid }) => uid) : unsure;
  return uids.length === 0 ? state : { ...state, revoked: new Set([...state.revoked, ...uids]) };
}

/** The record for the next renewal. It lists only pods that the watchdog has, so a new kubelet repeats the stored record at first. */
export function nextFencing(state: FenceState, stored: Fencing | undefined, pods: readonly Pod[]): Fencing | undefined {
  const { armed } = state;
  if (!armed) return stored;
  return { pods: wantedUids(pods, state).filter((uid) => armed.includes(uid)), revoked: stored?.revoked ?? [] };
}
