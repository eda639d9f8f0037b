import { semanticEqual } from '@trireme/api-machinery';
import { claimNamesOf } from '@trireme/rules/pods';
import { persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { anyHint, objectHint } from '../../framework/cluster-change.ts';
import { definePlugin, type Refusal } from '../../framework/plugin.ts';
import { usesClaim } from '../../framework/uses-claim.ts';

const [zone, region] = ['topology.kubernetes.io/zone', 'topology.kubernetes.io/region'];

/** For each label of a volume, the labels of a node that it is compared with. The first that the node has counts. */
const nodeLabelsOf: ReadonlyMap<string, readonly string[]> = new Map([
  ['failure-domain.beta.kubernetes.io/zone', ['failure-domain.beta.kubernetes.io/zone', zone]],
  ['failure-domain.beta.kubernetes.io/region', ['failure-domain.beta.kubernetes.io/region', region]],
  [zone, [zone]],
  [region, [region]],
]);

interface Place {
  readonly nodeLabels: readonly string[];
  readonly values: readonly string[];
}

const conflict: Refusal = { reasons: ['node(s) had no available volume zone'], unresolvable: true };

/**
 * Keeps a pod in the zones and regions that the labels of its bound volumes name. A node without any such label suits every
 * volume, since clusters in one zone often have none. VolumeBinding reports claims and volumes that are missing.
 */
export const volumeZone = definePlugin<readonly Place[]>({
  name: 'VolumeZone',
  reads: [persistentvolumeclaims, persistentvolumes],
  retryOn: {
    node: (_, { node, old }) => !old || !semanticEqual(node.metadata.labels, old.metadata.labels),
    object: anyHint(
      objectHint(persistentvolumeclaims, usesClaim),
      objectHint(persistentvolumes, (_, volume, old) => !semanticEqual(placesOf(volume), placesOf(old))),
    ),
  },
  preFilter: (pod, { objects }) => ({
    state: claimNamesOf(pod).flatMap((name) => {
      const claim = objects.get(persistentvolumeclaims, name, pod.metadata.namespace);
      return placesOf(objects.get(persistentvolumes, claim?.spec.volumeName ?? ''));
    }),
  }),
  filterKey: (_, places) => (places.length === 0 ? '' : JSON.stringify(places)),
  filter(_, { node }, places) {
    const { labels = {} } = node.metadata;
    if (places.length === 0 || ![...nodeLabelsOf.keys()].some((key) => key in labels)) return undefined;
    const isInside = ({ nodeLabels, values }: Place): boolean =>
      values.includes(labels[nodeLabels.find((key) => key in labels) ?? ''] ?? '');
    return places.every(isInside) ? undefined : conflict;
  },
});

/** A volume in several zones names them as 'a__b'. A label with an empty name among them is ignored. */
function placesOf(volume: PersistentVolume | undefined): readonly Place[] {
  return [...nodeLabelsOf].flatMap(([key, nodeLabels]) => {
    const values = (volume?.metadata.labels?.[key] ?? '').split('__');
    return values.includes('') ? [] : [{ nodeLabels, values }];
  });
}
