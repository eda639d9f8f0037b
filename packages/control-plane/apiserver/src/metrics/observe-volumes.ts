import type { Metrics, Reading } from '@trireme/base/metrics';
import { claimOfVolume, replicaHealth } from '@trireme/rules/volumes';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { nodes, persistentvolumes } from '@trireme/schema/resources';
import { resourcePrefix } from '../store/keys.ts';
import type { ObjectFeed } from '../store/object-feed.ts';

/** Registers the metrics of replicated volumes that have data. Members serve them, because a dead node reports nothing. */
export function observeVolumes(reading: Metrics['reading'], feed: ObjectFeed): void {
  const list = <T extends ApiObject>(ref: ResourceRef<T>): readonly T[] =>
    feed
      .cache(ref)
      .list(resourcePrefix(ref))
      .map(({ object }) => object as T);
  const judged = () => {
    const allNodes = list(nodes);
    return list(persistentvolumes).flatMap((volume) => {
      const health = replicaHealth(volume, allNodes);
      if (!health || health.state === 'creating' || health.state === 'deleting') return [];
      return {
        ...health,
        labels: { claim: volume.spec.claimRef ? claimOfVolume(volume) : '', volume: volume.metadata.name },
      };
    });
  };
  reading(
    'trireme_replicated_good_copies',
    'Copies of a replicated volume that are known to have every write.',
    'gauge',
    () => judged().map(({ goodCopies, labels }) => [goodCopies, labels]),
  );
  reading('trireme_replicated_copy_info', 'Always 1. The labels have the node and the state of a copy.', 'gauge', () =>
    judged().flatMap(({ copies, labels }) => copies.map(({ node, state }): Reading => [1, { ...labels, node, state }])),
  );
}
