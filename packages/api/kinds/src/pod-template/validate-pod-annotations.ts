import { type FieldPath, fieldErrors } from '@trireme/api-machinery';
import { mirrorPodAnnotation } from '@trireme/rules/pods';
import type { PodSpec } from '@trireme/schema/types/core/v1';
import type { Findings } from '../field-rules.ts';

type Annotations = Readonly<Record<string, string>> | undefined;

const deletionCostAnnotation = 'controller.kubernetes.io/pod-deletion-cost';

/** True for an int32. As upstream, without a plus sign or leading zeros. */
function isDeletionCost(text: string): boolean {
  return /^(0|-\d+|[1-9]\d*)$/.test(text) && (Number(text) | 0) === Number(text);
}

/**
 * Checks the annotations that Kubernetes interprets. An invalid value that the stored object already has is accepted,
 * so that its other fields can change.
 */
export function* validatePodAnnotations(
  annotations: Annotations,
  spec: PodSpec | undefined,
  path: FieldPath,
  old?: Annotations,
): Findings {
  const mirror = annotations?.[mirrorPodAnnotation];
  if (mirror !== undefined && mirror !== old?.[mirrorPodAnnotation] && !spec?.nodeName) {
    const message = 'must set spec.nodeName if mirror pod annotation is set';
    yield fieldErrors.invalid(path.key(mirrorPodAnnotation), mirror, message);
  }
  const cost = annotations?.[deletionCostAnnotation];
  if (cost !== undefined && cost !== old?.[deletionCostAnnotation] && !isDeletionCost(cost)) {
    yield fieldErrors.invalid(path.key(deletionCostAnnotation), cost, 'must be a 32bit integer');
  }
}
