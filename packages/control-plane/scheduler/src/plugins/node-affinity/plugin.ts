import { matchesNodeSelector, matchesTerm, nodeMatchesPod } from '@trireme/api-machinery';
import { anything, record } from '@trireme/schema/terms';
import type { NodeAffinity } from '@trireme/schema/types/core/v1';
import { nodeHint } from '../../framework/cluster-change.ts';
import { definePlugin } from '../../framework/plugin.ts';
import { definePluginFactory } from '../../framework/plugin-factory.ts';
import { normalizeByMax } from '../../framework/scores.ts';

/** Filters by nodeSelector and required node affinity, and scores by preferred node affinity. */
export const nodeAffinity = definePluginFactory<{ readonly addedAffinity?: NodeAffinity }>({
  name: 'NodeAffinity',
  argsSchema: record({ addedAffinity: anything }),
  create: ({ addedAffinity = {} }) =>
    definePlugin({
      name: 'NodeAffinity',
      weight: 2,
      retryOn: { node: nodeHint(nodeMatchesPod) },
      filterKey: ({ spec }) => JSON.stringify([spec.nodeSelector, spec.affinity?.nodeAffinity]),
      filter: (pod, { node }) => {
        const { requiredDuringSchedulingIgnoredDuringExecution: added } = addedAffinity;
        if (added && !matchesNodeSelector(added, node)) {
          return { reasons: ["node(s) didn't match scheduler-enforced node affinity"], unresolvable: true };
        }
        if (nodeMatchesPod(pod, node)) return undefined;
        return { reasons: ["node(s) didn't match Pod's node affinity/selector"], unresolvable: true };
      },
      scoreKey: ({ spec }) =>
        JSON.stringify(spec.affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []),
      score: (pod, { node }) => {
        const own = pod.spec.affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
        const preferred = [...own, ...(addedAffinity.preferredDuringSchedulingIgnoredDuringExecution ?? [])];
        let score = 0;
        for (const { weight, preference } of preferred) if (matchesTerm(preference, node)) score += weight;
        return score;
      },
      normalizeScore: (scores) => normalizeByMax(scores, false),
    }),
});
