import type { Labels } from '@trireme/api-machinery';
import { isPodTerminal } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import { hintedNames, list, type Reading } from './reads.ts';
import { labelsText, listed, present } from './wording.ts';

/** For a selector that matches no pod: the labels of pods that share keys or values with it, and other namespaces that have a match. */
export function* nearLabels(selector: Labels, namespace: string | undefined): Reading<readonly string[]> {
  const values = new Set(Object.values(selector));
  const near = ((yield* list(pods, { namespace })) ?? [])
    .filter((pod) => !isPodTerminal(pod))
    .flatMap(({ metadata }) => {
      const related = Object.entries(metadata.labels ?? {}).filter(
        ([key, value]) => Object.hasOwn(selector, key) || values.has(value),
      );
      const equal = related.filter(([, value]) => values.has(value)).length;
      return related.length > 0
        ? [{ name: metadata.name, labels: labelsText(Object.fromEntries(related)), equal }]
        : [];
    });
  const groups = Map.groupBy(
    near.sort((a, b) => b.equal - a.equal),
    ({ labels }) => labels,
  );
  const matches = values.size > 0 ? yield* hintedNames(pods, { labelSelector: labelsText(selector) }) : [];
  const elsewhere = new Set(
    matches.flatMap(({ metadata }) => (metadata.namespace === namespace ? [] : (metadata.namespace ?? []))),
  );
  return [
    ...[...groups].slice(0, 3).map(([labels, [first]]) => `pod/${first?.name} has ${labels}`),
    ...present(elsewhere.size > 0 && `other namespaces have such pods: ${listed([...elsewhere])}`),
  ];
}
