import { type FieldPath, fieldErrors } from '@trireme/api-machinery';
import type { Pod, PodAffinity, PodAffinityTerm, PodSpec } from '@trireme/schema/types/core/v1';
import type { LabelSelector, LabelSelectorRequirement } from '@trireme/schema/types/meta/v1';
import type { Findings } from '../../field-rules.ts';
import { chain, each, over } from '../../fill.ts';

/** What a term of pod affinity and a topology spread constraint have in common. */
interface Keyed {
  readonly labelSelector?: LabelSelector | undefined;
  readonly matchLabelKeys?: readonly string[] | undefined;
  readonly mismatchLabelKeys?: readonly string[] | undefined;
}

const required = 'requiredDuringSchedulingIgnoredDuringExecution';
const preferred = 'preferredDuringSchedulingIgnoredDuringExecution';

/**
 * Adds the pod's own values of `matchLabelKeys` and `mismatchLabelKeys` to the label selectors beside them. So later changes of
 * the pod's labels have no effect on them.
 */
export function mergeLabelKeys(pod: Pod): Pod {
  const { labels = {} } = pod.metadata;
  const expressions = (keys: readonly string[] = [], operator: 'In' | 'NotIn'): readonly LabelSelectorRequirement[] =>
    keys.flatMap((key) => (Object.hasOwn(labels, key) ? [{ key, operator, values: [labels[key] ?? ''] }] : []));
  const merge = <T extends Keyed>(term: T): T => {
    const added = [...expressions(term.matchLabelKeys, 'In'), ...expressions(term.mismatchLabelKeys, 'NotIn')];
    if (!term.labelSelector || added.length === 0) return term;
    const matchExpressions = [...(term.labelSelector.matchExpressions ?? []), ...added];
    return { ...term, labelSelector: { ...term.labelSelector, matchExpressions } };
  };
  const mergeTerms = chain<PodAffinity>(
    (affinity) => over(affinity, required, each(merge<PodAffinityTerm>)),
    (affinity) =>
      over(
        affinity,
        preferred,
        each((wish) => over(wish, 'podAffinityTerm', merge<PodAffinityTerm>)),
      ),
  );
  const mergeSpec = chain<PodSpec>(
    (spec) => over(spec, 'topologySpreadConstraints', each(merge)),
    (spec) =>
      over(
        spec,
        'affinity',
        chain(
          (affinity) => over(affinity, 'podAffinity', mergeTerms),
          (affinity) => over(affinity, 'podAntiAffinity', mergeTerms),
        ),
      ),
  );
  return over(pod, 'spec', mergeSpec);
}

/** Refuses selectors that have a key of `matchLabelKeys` themselves. Call it after `mergeLabelKeys`. */
export function* validateMergedKeys(
  { affinity = {}, topologySpreadConstraints = [] }: PodSpec,
  path: FieldPath,
): Findings {
  for (const name of ['podAffinity', 'podAntiAffinity'] as const) {
    const place = path.child('affinity').child(name);
    for (const [i, term] of (affinity[name]?.[required] ?? []).entries()) {
      yield* validateTerm(term, place.child(required).index(i));
    }
    for (const [i, { podAffinityTerm }] of (affinity[name]?.[preferred] ?? []).entries()) {
      yield* validateTerm(podAffinityTerm, place.child(preferred).index(i).child('podAffinityTerm'));
    }
  }
  for (const [i, constraint] of topologySpreadConstraints.entries()) {
    yield* validateTerm(constraint, path.child('topologySpreadConstraints').index(i));
  }
}

function* validateTerm({ labelSelector = {}, matchLabelKeys = [] }: Keyed, path: FieldPath): Findings {
  const seen = new Set(Object.keys(labelSelector.matchLabels ?? {}));
  for (const { key } of labelSelector.matchExpressions ?? []) {
    const index = matchLabelKeys.lastIndexOf(key);
    // Upstream names the term's index and then that of the key.
    if (index >= 0 && seen.has(key)) {
      yield fieldErrors.invalid(path.index(index), key, 'exists in both matchLabelKeys and labelSelector');
    }
    seen.add(key);
  }
}
