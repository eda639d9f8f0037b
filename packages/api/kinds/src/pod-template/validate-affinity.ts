import {
  dnsLabelErrors,
  dnsSubdomainErrors,
  type FieldPath,
  fieldErrors,
  labelValueErrors,
  qualifiedNameErrors,
  validateLabelSelector,
  validateOperands,
} from '@trireme/api-machinery';
import type {
  Affinity,
  NodeAffinity,
  NodeSelector,
  NodeSelectorRequirement,
  NodeSelectorTerm,
  PodAffinity,
  PodAffinityTerm,
} from '@trireme/schema/types/core/v1';
import type { LabelSelector } from '@trireme/schema/types/meta/v1';
import { type Findings, mustFit } from '../field-rules.ts';

const required = 'requiredDuringSchedulingIgnoredDuringExecution';
const preferred = 'preferredDuringSchedulingIgnoredDuringExecution';

function* validateWeight(weight: number | undefined, path: FieldPath): Findings {
  if (weight === undefined || weight < 1 || weight > 100) {
    yield fieldErrors.invalid(path, weight ?? 0, 'must be in the range 1-100');
  }
}

function* validateValues({ operator, values = [] }: NodeSelectorRequirement, path: FieldPath): Findings {
  switch (operator) {
    case 'In':
    case 'NotIn':
    case 'Exists':
    case 'DoesNotExist':
      yield* validateOperands(operator, values, path);
      return;
    case 'Gt':
    case 'Lt':
      if (values.length !== 1) {
        const message = "must be specified single value when `operator` is 'Lt' or 'Gt'";
        yield fieldErrors.required(path.child('values'), message);
      }
      return;
    default:
      yield fieldErrors.invalid(path.child('operator'), operator ?? '', 'not a valid selector operator');
  }
}

function* validateField({ key, operator, values = [] }: NodeSelectorRequirement, path: FieldPath): Findings {
  if (operator !== 'In' && operator !== 'NotIn') {
    yield fieldErrors.invalid(path.child('operator'), operator ?? '', 'not a valid selector operator');
  } else if (values.length !== 1) {
    const message = "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
    yield fieldErrors.required(path.child('values'), message);
  }
  if (key !== 'metadata.name') {
    yield fieldErrors.invalid(path.child('key'), key, 'not a valid field selector key');
    return;
  }
  for (const [i, value] of values.entries()) {
    yield* mustFit(dnsSubdomainErrors, path.child('values').index(i), value);
  }
}

/** `isWish` is true for preferred terms, whose values need not be valid label values. */
function* validateNodeTerm(term: NodeSelectorTerm, path: FieldPath, isWish = false): Findings {
  for (const [i, requirement] of (term.matchExpressions ?? []).entries()) {
    const item = path.child('matchExpressions').index(i);
    yield* validateValues(requirement, item);
    yield* mustFit(qualifiedNameErrors, item.child('key'), requirement.key);
    for (const [j, value] of (isWish ? [] : (requirement.values ?? [])).entries()) {
      yield* mustFit(labelValueErrors, item.child('values').index(j), value);
    }
  }
  for (const [i, requirement] of (term.matchFields ?? []).entries()) {
    yield* validateField(requirement, path.child('matchFields').index(i));
  }
}

/** Checks a node selector, which must have at least one term. */
export function* validateNodeSelector(selector: NodeSelector, path: FieldPath): Findings {
  const terms = selector.nodeSelectorTerms ?? [];
  if (terms.length === 0) {
    yield fieldErrors.required(path.child('nodeSelectorTerms'), 'must have at least one node selector term');
  }
  for (const [i, term] of terms.entries()) yield* validateNodeTerm(term, path.child('nodeSelectorTerms').index(i));
}

function* validateNodeAffinity(affinity: NodeAffinity, path: FieldPath): Findings {
  const selector = affinity[required];
  if (selector) yield* validateNodeSelector(selector, path.child(required));
  for (const [i, { weight, preference }] of (affinity[preferred] ?? []).entries()) {
    const item = path.child(preferred).index(i);
    yield* validateWeight(weight, item.child('weight'));
    yield* validateNodeTerm(preference ?? {}, item.child('preference'), true);
  }
}

/** What a term of pod affinity and a topology spread constraint have in common. */
export interface Keyed {
  readonly labelSelector?: LabelSelector | undefined;
  readonly matchLabelKeys?: readonly string[] | undefined;
  readonly mismatchLabelKeys?: readonly string[] | undefined;
}

/** Checks the keys of the labels that a new pod adds to the selector. So the selector of a pod has each of them once. */
export function* validateLabelKeys(term: Keyed, path: FieldPath): Findings {
  const { labelSelector, matchLabelKeys = [], mismatchLabelKeys = [] } = term;
  for (const [name, keys] of Object.entries({ matchLabelKeys, mismatchLabelKeys })) {
    if (labelSelector)
      for (const [i, key] of keys.entries()) yield* mustFit(qualifiedNameErrors, path.child(name).index(i), key);
    else if (keys.length > 0)
      yield fieldErrors.forbidden(path.child(name), 'must not be specified when labelSelector is not set');
  }
  const seen = new Set(Object.keys(labelSelector?.matchLabels ?? {}));
  for (const { key } of labelSelector?.matchExpressions ?? []) {
    const index = matchLabelKeys.lastIndexOf(key);
    // Upstream names the term's index and then that of the key.
    if (index >= 0 && seen.has(key))
      yield fieldErrors.invalid(path.index(index), key, 'exists in both matchLabelKeys and labelSelector');
    seen.add(key);
  }
  for (const [i, key] of matchLabelKeys.entries()) {
    if (!mismatchLabelKeys.includes(key)) continue;
    const message = 'exists in both matchLabelKeys and mismatchLabelKeys';
    yield fieldErrors.invalid(path.child('matchLabelKeys').index(i), key, message);
  }
}

function* validatePodTerm(term: PodAffinityTerm, path: FieldPath): Findings {
  yield* validateLabelSelector(term.labelSelector, path.child('labelSelector'));
  yield* validateLabelSelector(term.namespaceSelector, path.child('namespaceSelector'));
  for (const namespace of term.namespaces ?? []) yield* mustFit(dnsLabelErrors, path.child('namespace'), namespace);
  yield* validateLabelKeys(term, path);
  if (!term.topologyKey) yield fieldErrors.required(path.child('topologyKey'), 'can not be empty');
  yield* mustFit(qualifiedNameErrors, path.child('topologyKey'), term.topologyKey ?? '');
}

function* validatePodAffinity(affinity: PodAffinity, path: FieldPath): Findings {
  for (const [i, term] of (affinity[required] ?? []).entries()) {
    yield* validatePodTerm(term, path.child(required).index(i));
  }
  for (const [i, { weight, podAffinityTerm }] of (affinity[preferred] ?? []).entries()) {
    const item = path.child(preferred).index(i);
    yield* validateWeight(weight, item.child('weight'));
    yield* validatePodTerm(podAffinityTerm, item.child('podAffinityTerm'));
  }
}

export function* validateAffinity(affinity: Affinity, path: FieldPath): Findings {
  if (affinity.nodeAffinity) yield* validateNodeAffinity(affinity.nodeAffinity, path.child('nodeAffinity'));
  if (affinity.podAffinity) yield* validatePodAffinity(affinity.podAffinity, path.child('podAffinity'));
  if (affinity.podAntiAffinity) yield* validatePodAffinity(affinity.podAntiAffinity, path.child('podAntiAffinity'));
}
