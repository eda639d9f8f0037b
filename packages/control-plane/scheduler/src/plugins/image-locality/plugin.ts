import { mebibyte } from '@trireme/base';
import { containersOf } from '@trireme/rules/pods';
import { normalizedImageName } from '../../framework/node-info.ts';
import { defineNodeSum } from '../../framework/node-sum.ts';
import { definePlugin } from '../../framework/plugin.ts';
import { maxScore } from '../../framework/scores.ts';

const smallestBytes = 23 * mebibyte;
const largestBytesPerContainer = 1000 * mebibyte;

/** An image of the pod, with the share of all nodes that have it. */
interface SpreadImage {
  readonly name: string;
  readonly share: number;
}

const sumHolders = defineNodeSum(() => ({ nodes: 0 }));

/**
 * Prefers nodes that have the pod's images already, the more so the larger they are. An image on few nodes counts less, so that
 * these nodes do not attract all pods.
 */
export const imageLocality = definePlugin<readonly SpreadImage[]>({
  name: 'ImageLocality',
  weight: 1,
  preFilter: () => ({ state: [] }),
  preScore: ({ spec }, _, snapshot) =>
    containersOf(spec).map(({ image = '' }) => {
      const name = normalizedImageName(image);
      const holders = sumHolders(snapshot, name, (sum, { imageBytes }, sign) => {
        if (imageBytes.has(name)) sum.nodes += sign;
      });
      return { name, share: holders().nodes / snapshot.nodes.length };
    }),
  scoreKey: (_, images) => JSON.stringify(images),
  score: (_, { imageBytes }, images) => {
    const present = images.reduce((sum, { name, share }) => sum + Math.floor((imageBytes.get(name) ?? 0) * share), 0);
    const largest = largestBytesPerContainer * images.length;
    const counted = Math.min(Math.max(present, smallestBytes), largest);
    return images.length === 0 ? 0 : Math.floor((maxScore * (counted - smallestBytes)) / (largest - smallestBytes));
  },
});
