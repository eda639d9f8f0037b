import { type ClientDeps, createInformerFactory } from '@trireme/client';
import { sleep } from '@trireme/ports';
import { persistentvolumeclaims } from '@trireme/schema/resources';
import { comparedResources } from '../difference/difference.ts';
import { createRestDetector } from '../rest.ts';
import type { ClusterSnapshot } from '../snapshot.ts';
import { isGatewayRoute } from '../traffic/route-changes.ts';

export interface CopyObserver {
  /** The objects that an outcome is made of, as they are now. */
  snapshot(): ClusterSnapshot;
  /**
   * Waits until the cluster is at rest, and calls `push` every few seconds meanwhile. Resolves to false after an hour
   * without rest.
   */
  untilRest(push?: () => Promise<void>): Promise<boolean>;
  /** The workloads whose pods keep being replaced. `untilRest` does not wait for them. */
  restless(): readonly string[];
  stop(): void;
}

const stepMs = 2500;
const limitMs = 3_600_000;

/** `real`: the snapshot that the copy was made from. It tells which kinds of routes exist. */
export async function observeCopy(deps: ClientDeps, real?: ClusterSnapshot): Promise<CopyObserver> {
  const { time } = deps;
  const informers = createInformerFactory(deps);
  const routes = real?.resources.map(({ ref }) => ref).filter(isGatewayRoute) ?? [];
  const followed = [...comparedResources, ...routes, persistentvolumeclaims].map((ref) => ({
    ref,
    informer: informers.informer(ref),
  }));
  await Promise.all(followed.map(({ informer }) => informer.whenSynced()));
  const snapshot = (): ClusterSnapshot => ({
    takenAtMs: time.now(),
    resources: followed.map(({ ref, informer }) => ({ ref, objects: [...informer.lister.list()] })),
    unread: [],
  });
  const detector = createRestDetector();
  return {
    snapshot,
    async untilRest(push) {
      const startMs = time.monotonic();
      detector.restart(snapshot(), startMs);
      while (time.monotonic() - startMs < limitMs) {
        await push?.();
        await sleep(time, stepMs);
        if (detector.isAtRest(snapshot(), time.monotonic())) return true;
      }
      return false;
    },
    restless: () => detector.restless(snapshot()),
    stop: () => informers.stop(),
  };
}
