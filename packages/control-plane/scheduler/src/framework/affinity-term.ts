import { everything, type LabelSelector, nothing, selectorOf } from '@trireme/api-machinery';
import { getOwn, remember } from '@trireme/base';
import type { Pod, PodAffinityTerm } from '@trireme/schema/types/core/v1';

/** A term of a pod's affinity or anti-affinity to other pods, with compiled selectors. */
export interface AffinityTerm {
  /** Terms with the same key are equal. */
  readonly key: string;
  readonly type: 'affinity' | 'anti-affinity';
  /** 1 to 100; undefined if the term is required. */
  readonly weight: number | undefined;
  readonly topologyKey: string;
  readonly selector: LabelSelector;
  /** Namespaces of the pods that the term is about. */
  readonly namespaces: readonly string[];
  /** Selects further namespaces by their labels. */
  readonly namespaceSelector: LabelSelector;
}

export type NamespaceLabels = Readonly<Record<string, string>> | undefined;

const noTerms: readonly AffinityTerm[] = [];

const compileOnce = remember(compileTerms);

/** Compiled once for each pod object. */
export function affinityTermsOf(pod: Pod): readonly AffinityTerm[] {
  return pod.spec.affinity ? compileOnce(pod) : noTerms;
}

function compileTerms(pod: Pod): readonly AffinityTerm[] {
  const { podAffinity, podAntiAffinity } = pod.spec.affinity ?? {};
  if (!podAffinity && !podAntiAffinity) return noTerms;
  return [
    { type: 'affinity' as const, source: podAffinity },
    { type: 'anti-affinity' as const, source: podAntiAffinity },
  ].flatMap(({ type, source }) => [
    ...(source?.requiredDuringSchedulingIgnoredDuringExecution ?? []).map((term) => compile(pod, type, term)),
    ...(source?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(({ weight, podAffinityTerm }) =>
      compile(pod, type, podAffinityTerm, weight),
    ),
  ]);
}

function compile(pod: Pod, type: AffinityTerm['type'], term: PodAffinityTerm, weight?: number): AffinityTerm {
  const { namespaces = [], namespaceSelector, topologyKey } = term;
  const namesNone = namespaces.length === 0 && !namespaceSelector;
  const names = namesNone ? [pod.metadata.namespace ?? ''] : namespaces;
  const selector = selectorWithKeys(pod, term);
  return {
    key: JSON.stringify([type, weight, topologyKey, selectorKey(selector), names, namespaceSelector]),
    type,
    weight,
    topologyKey,
    selector,
    namespaces: names,
    namespaceSelector: selectorOf(namespaceSelector),
  };
}

/** The selector of the term, with the pod's own values of `matchLabelKeys` and `mismatchLabelKeys`. */
function selectorWithKeys({ metadata }: Pod, term: PodAffinityTerm): LabelSelector {
  if (!term.labelSelector) return nothing;
  const expressions = (keys: readonly string[] | undefined, operator: 'In' | 'NotIn') =>
    (keys ?? []).flatMap((key) => {
      const value = getOwn(metadata.labels, key);
      return value === undefined ? [] : [{ key, operator, values: [value] }];
    });
  const added = [...expressions(term.matchLabelKeys, 'In'), ...expressions(term.mismatchLabelKeys, 'NotIn')];
  const { matchLabels, matchExpressions = [] } = term.labelSelector;
  return selectorOf({ matchLabels, matchExpressions: [...matchExpressions, ...added] });
}

/** True if the term is about the pod. `labels` are those of the pod's namespace. */
export function isAbout(term: AffinityTerm, { metadata }: Pod, labels: NamespaceLabels): boolean {
  return term.selector.matches(metadata.labels) && coversNamespace(term, metadata.namespace ?? '', labels);
}

export function coversNamespace(term: AffinityTerm, namespace: string, labels: NamespaceLabels): boolean {
  if (term.namespaces.includes(namespace)) return true;
  // An unknown namespace has no labels, but everything includes it.
  return term.namespaceSelector === everything || term.namespaceSelector.matches(labels);
}

/** Differs for different selectors. The text alone does not tell `nothing` from `everything`. */
export function selectorKey(selector: LabelSelector): string | null {
  return selector === nothing ? null : String(selector);
}
