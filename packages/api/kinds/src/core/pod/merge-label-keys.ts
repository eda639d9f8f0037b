import type { Pod, PodAffinity, PodAffinityTerm, PodSpec } from '@trireme/schema/types/core/v1';
import type { LabelSelectorRequirement } from '@trireme/schema/types/meta/v1';
import { chain, each, over } from '../../fill.ts';
import type { Keyed } from '../../pod-template/validate-affinity.ts';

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
