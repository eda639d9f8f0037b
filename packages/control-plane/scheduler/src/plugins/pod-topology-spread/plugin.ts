import { fieldErrors, semanticEqual } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { choice, integer, listOf, record, text } from '@trireme/schema/terms';
import type { Node, Pod, TopologySpreadConstraint } from '@trireme/schema/types/core/v1';
import { hasOtherLabels } from '../../framework/cluster-change.ts';
import { definePlugin } from '../../framework/plugin.ts';
import { definePluginFactory } from '../../framework/plugin-factory.ts';
import { maxScore } from '../../framework/scores.ts';
import { constraintsOf } from './constraints.ts';
import { selectorSources } from './default-selector.ts';
import { type HardSpread, hardSpreadsOf, withPodChange } from './hard-spreads.ts';
import { crowdingKey, crowdingOf, type SoftSpreads, softSpreadsOf } from './soft-spreads.ts';

interface SpreadArgs {
  readonly defaultingType?: 'System' | 'List';
  /** For pods without own constraints, with the selector of their Services and controllers. */
  readonly defaultConstraints?: readonly TopologySpreadConstraint[];
}

interface State {
  readonly hard: readonly HardSpread[];
  readonly soft?: SoftSpreads;
}

const factsOf = ({ metadata, spec }: Node) => [metadata.labels, spec?.taints];

/** True if a hard constraint of the pod counts the other pod. */
function spreadsWith(pod: Pod, { metadata }: Pod): boolean {
  return (
    metadata.namespace === pod.metadata.namespace &&
    constraintsOf(pod, 'DoNotSchedule').some(({ selector }) => selector.matches(metadata.labels))
  );
}

const mismatch = "node(s) didn't match pod topology spread constraints";
/** The raw score of a node that lacks a label. */
const missingLabel = -1;

/** Spreads pods over the values of a node label: hard constraints filter, soft ones score. */
export const podTopologySpread = definePluginFactory<SpreadArgs>({
  name: 'PodTopologySpread',
  argsSchema: record({
    defaultingType: choice('System', 'List'),
    defaultConstraints: listOf(
      record(
        {
          maxSkew: integer(1),
          topologyKey: { ...text, minLength: 1 },
          whenUnsatisfiable: choice('DoNotSchedule', 'ScheduleAnyway'),
          minDomains: integer(1),
          nodeAffinityPolicy: choice('Honor', 'Ignore'),
          nodeTaintsPolicy: choice('Honor', 'Ignore'),
        },
        ['maxSkew', 'topologyKey', 'whenUnsatisfiable'],
      ),
    ),
  }),
  checkArgs: ({ defaultingType = 'System', defaultConstraints = [] }, path) =>
    defaultingType === 'System' && defaultConstraints.length > 0
      ? [fieldErrors.invalid(path.child('defaultingType'), defaultingType, 'when .defaultConstraints are not empty')]
      : [],
  create: ({ defaultConstraints }) =>
    definePlugin<State>({
      name: 'PodTopologySpread',
      weight: 2,
      reads: selectorSources,
      retryOn: {
        node: (_, { node, old }) => !old || !semanticEqual(factsOf(node), factsOf(old)),
        'node-gone': () => true,
        pod: (pod, { pod: other, old }) => spreadsWith(pod, other) || (old !== undefined && spreadsWith(pod, old)),
        'pod-gone': (pod, { pod: gone }) => spreadsWith(pod, gone),
        itself: hasOtherLabels,
      },
      preFilter: (pod, snapshot) => ({ state: { hard: hardSpreadsOf(pod, snapshot, defaultConstraints) } }),
      updateState: (pod, state, other, node, change) => ({
        ...state,
        hard: withPodChange(pod, state.hard, other, node, change),
      }),
      filterKey: (_, { hard }) => (hard.length === 0 ? '' : undefined),
      filter: (_, { node }, { hard }) => {
        for (const { constraint, podsIn, least, self } of hard) {
          const domain = getOwn(node.metadata.labels, constraint.topologyKey);
          if (domain === undefined) {
            return { reasons: [`${mismatch} (missing required label)`], unresolvable: true };
          }
          if (podsIn(domain) + self - least > constraint.maxSkew) {
            return { reasons: [mismatch], unresolvable: false };
          }
        }
        return undefined;
      },
      preScore: (pod, nodes, snapshot, state) => ({
        ...state,
        soft: softSpreadsOf(pod, nodes, snapshot, defaultConstraints),
      }),
      scoreKey: (pod, { soft }) => soft && crowdingKey(pod, soft),
      score: (_, node, { soft }) => (soft && crowdingOf(node, soft)) ?? missingLabel,
      normalizeScore: (scores, { soft }) => {
        if (!soft || soft.spreads.length === 0) return scores.map(() => 0);
        const known = scores.filter((score) => score !== missingLabel);
        const most = Math.max(0, ...known);
        const least = Math.min(...known);
        return scores.map((score) => {
          if (score === missingLabel) return 0;
          return most === 0 ? maxScore : Math.floor((maxScore * (most + least - score)) / most);
        });
      },
    }),
});
