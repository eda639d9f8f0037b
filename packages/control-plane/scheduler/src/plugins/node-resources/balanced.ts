import { integer, listOf, record, text } from '@trireme/schema/terms';
import { definePlugin } from '../../framework/plugin.ts';
import { definePluginFactory } from '../../framework/plugin-factory.ts';
import { type Amounts, amountsKey, requestsOfPod } from '../../framework/resources.ts';
import { maxScore } from '../../framework/scores.ts';
import { cpuAndMemory, usedShare, type WeightedResource } from './scoring-strategy.ts';

/** Prefers nodes where CPU and memory are used to a similar degree, so that neither is left over alone. */
export const nodeResourcesBalanced = definePluginFactory<{ readonly resources?: readonly WeightedResource[] }>({
  name: 'NodeResourcesBalancedAllocation',
  argsSchema: record({ resources: listOf(record({ name: text, weight: integer(0, 1) }, ['name'])) }),
  create: ({ resources = cpuAndMemory }) =>
    definePlugin<Amounts>({
      name: 'NodeResourcesBalancedAllocation',
      weight: 1,
      preFilter: (pod) => ({ state: requestsOfPod(pod) }),
      scoreKey: (_, requests) => amountsKey(requests),
      score: (_, node, requests) => {
        const used = resources.flatMap(({ name }) => {
          const share = usedShare(name, requests, node);
          return share === undefined ? [] : [Math.min(1, share)];
        });
        if (used.length === 0) return maxScore;
        const mean = used.reduce((sum, share) => sum + share, 0) / used.length;
        const deviation = Math.sqrt(used.reduce((sum, share) => sum + (share - mean) ** 2, 0) / used.length);
        return Math.floor((1 - deviation) * maxScore);
      },
    }),
});
