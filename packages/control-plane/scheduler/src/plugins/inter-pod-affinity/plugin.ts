import { nothing, semanticEqual } from '@trireme/api-machinery';
import { namespaces } from '@trireme/schema/resources';
import { flag, integer, record } from '@trireme/schema/terms';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type AffinityTerm, affinityTermsOf } from '../../framework/affinity-term.ts';
import { hasOtherLabels, objectHint, type RetryHints } from '../../framework/cluster-change.ts';
import { definePlugin } from '../../framework/plugin.ts';
import { definePluginFactory } from '../../framework/plugin-factory.ts';
import { maxScore } from '../../framework/scores.ts';
import type { Snapshot } from '../../framework/snapshot.ts';
import type { DomainCounts } from './domain-counts.ts';
import { countAround, domainOf } from './domain-counts.ts';
import { placedTermsAbout } from './placed-terms.ts';
import { podsOfTerms } from './pods-of-term.ts';
import { countRequirements, type Requirements, withPodChange } from './requirements.ts';

/**
 * Retries a pod when a pod that it wants appears, when a pod that it avoids leaves, or when labels of nodes or
 * namespaces change.
 */
const retryOn: RetryHints = {
  node: (_, { node, old }) => !old || !semanticEqual(node.metadata.labels, old.metadata.labels),
  pod: (pod, { pod: other, old }) => isWanted(pod, other) || (old !== undefined && isAvoided(pod, old)),
  'pod-gone': (pod, { pod: gone }) => isAvoided(pod, gone),
  object: objectHint(
    namespaces,
    (_, { metadata }, old) => old !== undefined && !semanticEqual(metadata.labels, old.metadata.labels),
  ),
  itself: hasOtherLabels,
};

/** Each of the pods adds this weight to the score of its domain. The weight is negative for anti-affinity. */
interface Preference {
  readonly weight: number;
  readonly pods: DomainCounts;
}

interface PreferenceOptions {
  /** The weight of a placed pod's required affinity to the new pod. Default 1. */
  readonly hardPodAffinityWeight?: number;
  /** True: preferred terms of placed pods count only for pods with own affinity or anti-affinity to pods. */
  readonly ignorePreferredTermsOfExistingPods?: boolean;
}

type State = Requirements & { readonly preferences?: readonly Preference[] };

/**
 * Places pods beside pods that they need or like, and apart from pods that they must or want to avoid. The terms of placed
 * pods count too: their required anti-affinity refuses nodes, and their other terms score.
 */
export const interPodAffinity = definePluginFactory<PreferenceOptions>({
  name: 'InterPodAffinity',
  argsSchema: record({ hardPodAffinityWeight: integer(0, 100), ignorePreferredTermsOfExistingPods: flag }),
  create: (args) =>
    definePlugin<State>({
      name: 'InterPodAffinity',
      weight: 2,
      reads: [namespaces],
      retryOn,
      preFilter: (pod, snapshot) => ({ state: countRequirements(pod, snapshot) }),
      updateState: withPodChange,
      filterKey: (_, { affinity, antiAffinity, repelled }) =>
        affinity.length + antiAffinity.length + repelled.length === 0 ? '' : undefined,
      filter: (_, node, { affinity, antiAffinity, repelled, suitsItself }) => {
        if (affinity.some(({ pods }) => countAround(pods, node) === 0)) {
          // The first pod of a group that wants to be together may go anywhere.
          const isFirst = suitsItself && affinity.every(({ pods }) => pods.total === 0);
          if (!isFirst || affinity.some(({ term }) => domainOf(node, term.topologyKey) === undefined)) {
            return { reasons: ["node(s) didn't match pod affinity rules"], unresolvable: true };
          }
        }
        if (antiAffinity.some(({ pods }) => countAround(pods, node) > 0)) {
          return { reasons: ["node(s) didn't match pod anti-affinity rules"], unresolvable: false };
        }
        if (repelled.reduce((sum, pods) => sum + countAround(pods, node), 0) > 0) {
          return { reasons: ["node(s) didn't satisfy existing pods anti-affinity rules"], unresolvable: false };
        }
        return undefined;
      },
      preScore: (pod, _, snapshot, state) => ({ ...state, preferences: countPreferences(pod, snapshot, args) }),
      scoreKey: (_, { preferences = [] }) => (preferences.length === 0 ? '' : undefined),
      score: (_, node, { preferences = [] }) =>
        preferences.reduce((sum, { weight, pods }) => sum + weight * countAround(pods, node), 0),
      normalizeScore: (scores) => {
        const least = Math.min(...scores);
        const range = Math.max(...scores) - least;
        return scores.map((score) => (range === 0 ? 0 : Math.floor((maxScore * (score - least)) / range)));
      },
    }),
});

function countPreferences(
  pod: Pod,
  snapshot: Snapshot,
  { hardPodAffinityWeight = 1, ignorePreferredTermsOfExistingPods = false }: PreferenceOptions,
): readonly Preference[] {
  const own = affinityTermsOf(pod)
    .filter(({ weight }) => weight !== undefined)
    .map((term) => ({ weight: signedWeight(term), pods: podsOfTerms([term], term.topologyKey, snapshot) }));
  const ignoresPreferred = ignorePreferredTermsOfExistingPods && affinityTermsOf(pod).length === 0;
  const weightOf = (term: AffinityTerm): number => {
    if (term.weight === undefined) return term.type === 'affinity' ? hardPodAffinityWeight : 0;
    return ignoresPreferred ? 0 : signedWeight(term);
  };
  const placed = placedTermsAbout(pod, snapshot).map(({ term, pods }) => ({ weight: weightOf(term), pods }));
  return [...own, ...placed].filter(({ weight, pods }) => weight !== 0 && pods.total > 0);
}

function signedWeight({ type, weight = 0 }: AffinityTerm): number {
  return type === 'affinity' ? weight : -weight;
}

function isWanted(pod: Pod, other: Pod): boolean {
  return requiredTerms(pod, 'affinity').some((term) => mayBeAbout(term, other));
}

/** One of the pods requires a distance from the other. */
function isAvoided(pod: Pod, other: Pod): boolean {
  return (
    requiredTerms(pod, 'anti-affinity').some((term) => mayBeAbout(term, other)) ||
    requiredTerms(other, 'anti-affinity').some((term) => mayBeAbout(term, pod))
  );
}

function requiredTerms(pod: Pod, type: AffinityTerm['type']): readonly AffinityTerm[] {
  return affinityTermsOf(pod).filter((term) => term.type === type && term.weight === undefined);
}

/** Without the labels of namespaces: a term that selects them may cover any. */
function mayBeAbout({ selector, namespaces: names, namespaceSelector }: AffinityTerm, { metadata }: Pod): boolean {
  const isCovered = names.includes(metadata.namespace ?? '') || namespaceSelector !== nothing;
  return isCovered && selector.matches(metadata.labels);
}
