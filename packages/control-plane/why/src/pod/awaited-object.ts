import { isPending, recordSelector, releasesOf } from '@trireme/helm-releases';
import { secrets } from '@trireme/schema/resources';
import { asGuess, type Finding } from '../finding.ts';
import { missingObject } from '../missing.ts';
import { get, hintedNames, type Reading, servedResources } from '../reads.ts';
import type { PodContainer } from './pod-container.ts';
/** A finding if the line has the API's answer that an object is missing, and the pod's namespace still lacks it. */
export function* awaitedObject({ pod }: PodContainer, line: string): Reading<Finding | undefined> {
  const [, resource, group = '', name] =
    /\b([a-z]{1,40}s)(?:\.([a-z\d.-]{1,80}))? \\?"([a-z\d][a-z\d.-]{0,252})\\?" not found/.exec(line) ?? [];
  if (!name) return undefined;
  const ref = (yield* servedResources()).find((each) => each.resource === resource && each.group === group);
  const { namespace } = pod.metadata;
  if (!ref?.namespaced || (yield* get(ref, name, namespace)) !== 'absent') return undefined;
  // The line does not name the namespace.
  const missing = asGuess(yield* missingObject(ref, name, namespace));
  const records = ref.kind === 'Job' ? yield* hintedNames(secrets, { namespace, labelSelector: recordSelector() }) : [];
  const release = releasesOf(records).find(({ latest }) => isPending(latest) || latest.status === 'failed');
  if (!release) return missing;
  return {
    ...missing,
    message: `does not exist, and may be a hook that Helm has not run for release/${release.name}`,
    next: 'With --wait, a post-install or post-upgrade hook runs only after all pods are ready. Make the Job a plain object of the chart.',
    command: `trireme why releases -n ${namespace}`,
  };
}
