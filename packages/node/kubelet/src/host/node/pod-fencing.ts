import { equalJson, messageOf } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import type { Logger, PodWatchdog, Time, Timer } from '@trireme/ports';
import { type Fencing, fencingTimes } from '@trireme/rules/nodes';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { podUid } from '../../identity.ts';
import {
  exclusiveTimes,
  type Fence,
  fenceOf,
  initialFenceState,
  nextFencing,
  wantedUids,
  withRevocations,
} from '../../node/fence.ts';
import { callApi } from '../call-api.ts';

/** Ties pods with failover to the Lease of the node. */
export interface PodFencing {
  /** Valid after the first renewal, which tells the pods that were revoked while no kubelet ran. */
  fenceOf(pod: Pod): Fence | undefined;
  /** The record for a renewal that replaces `stored`. */
  beforeRenewal(stored: Fencing | undefined): Promise<Fencing | undefined>;
  /**
   * `sentAtMs`: the monotonic time before the request. Resolves to true if the record has changed and needs another
   * renewal.
   */
  afterRenewal(written: Fencing | undefined, sentAtMs: number): Promise<boolean>;
  stop(): void;
}

export interface PodFencingDeps {
  readonly client: ApiClient;
  readonly time: Time;
  readonly logger: Logger;
  readonly watchdog: PodWatchdog;
  readonly nodeName: string;
  /** The pods of the node; undefined until they are listed. */
  readonly boundPods: () => readonly Pod[] | undefined;
  /** See `BuiltInStorage`. The pods with these mounts outlast the Lease. */
  readonly exclusiveMounts?: (() => readonly string[]) | undefined;
  /** Called when `fenceOf` may have new answers. */
  readonly onChange: () => void;
}

const extensionMs = 3000;

export function createPodFencing(deps: PodFencingDeps): PodFencing {
  const { time, logger, watchdog, boundPods, onChange } = deps;
  let state = initialFenceState;
  let expiry: Timer | undefined;
  let extension: Timer | undefined;

  /** Runs again and again from shortly before the expiry until the next renewal. */
  const extendByVolumes = (armed: readonly string[], killAtMs: number): void => {
    extension = time.after(extensionMs, () => extendByVolumes(armed, killAtMs));
    // The time is read first, so that a pause shortens the extension.
    const nowMs = time.monotonic();
    const exclusiveAtMs = exclusiveTimes(state, boundPods() ?? [], deps.exclusiveMounts?.() ?? [], nowMs);
    if (exclusiveAtMs.size + state.exclusiveAtMs.size === 0) return;
    state = { ...state, exclusiveAtMs };
    const deadlines = new Map([...exclusiveAtMs].map(([uid, atMs]) => [uid, atMs + fencingTimes.extendedKillMs]));
    watchdog.arm(armed, killAtMs, deadlines).catch((error: unknown) => {
      logger.log('error', 'extending the deadline of the watchdog failed', { error: messageOf(error) });
    });
    onChange();
  };

  const expire = (): void => {
    const leftMs = state.expiresAtMs - time.monotonic();
    // A timer can fire a little early.
    if (leftMs > 0) expiry = time.after(Math.ceil(leftMs), expire);
    else {
      logger.log('warn', 'the lease of the node has expired; stopping the pods with failover');
      onChange();
    }
  };

  const extend = async (written: Fencing | undefined, sentAtMs: number): Promise<boolean> => {
    const bound = boundPods();
    const wanted = wantedUids(bound ?? [], state);
    const armed = [...new Set([...state.listed, ...wanted])];
    extension?.cancel();
    await watchdog.arm(armed, sentAtMs + fencingTimes.killMs);
    state = { ...state, armed: bound && armed, expiresAtMs: sentAtMs + fencingTimes.stopMs };
    expiry?.cancel();
    if (armed.length > 0) expire();
    if (armed.length > 0 && deps.exclusiveMounts) {
      const delayMs = Math.max(0, state.expiresAtMs - fencingTimes.extendedStopMs - time.monotonic());
      extension = time.after(delayMs, () => extendByVolumes(armed, sentAtMs + fencingTimes.killMs));
    }
    return bound !== undefined && !equalJson(wanted, written?.pods);
  };

  return {
    fenceOf: (pod) => fenceOf(pod, state, time.monotonic()),
    async beforeRenewal(stored) {
      state = withRevocations(state, stored, time.monotonic());
      const kept = stored?.revoked.length ? await withoutGonePods(deps, stored) : stored;
      return nextFencing(state, kept, boundPods() ?? []);
    },
    async afterRenewal(written, sentAtMs) {
      state = { ...state, listed: written?.pods ?? [] };
      const hasNews = await extend(written, sentAtMs).catch((error: unknown) => {
        logger.log('error', 'arming the watchdog failed; pods with failover cannot run', { error: messageOf(error) });
        return false;
      });
      onChange();
      return hasNews;
    },
    stop() {
      expiry?.cancel();
      extension?.cancel();
    },
  };
}

/** Asks the API, because the watch may not have shown a revoked pod yet. */
async function withoutGonePods({ client, time, nodeName }: PodFencingDeps, fencing: Fencing): Promise<Fencing> {
  const { items } = await callApi(time, 'list the pods of the node', (signal) =>
    client.resource(pods).list({ fieldSelector: `spec.nodeName=${nodeName}`, signal }),
  );
  return { ...fencing, revoked: fencing.revoked.filter(({ uid }) => items.some((pod) => podUid(pod) === uid)) };
}
