import { type FieldPath, fieldErrors } from '@trireme/api-machinery';
import { mirrorPodAnnotation } from '@trireme/rules/pods';
import type { PodSpec } from '@trireme/schema/types/core/v1';
import type { Findings } from '../field-rules.ts';
import { decodeAs, validateJsonAnnotation } from '../json-annotation.ts';
import { validateProfileAnnotations } from './profile-annotations.ts';
import { validateTolerations } from './validate-scheduling.ts';

type Annotations = Readonly<Record<string, string>> | undefined;

const tolerationsAnnotation = 'scheduler.alpha.kubernetes.io/tolerations';
const deletionCostAnnotation = 'controller.kubernetes.io/pod-deletion-cost';

/** True for an int32. As upstream, without a plus sign or leading zeros. */
function isDeletionCost(text: string): boolean {
  return /^(0|-\d+|[1-9]\d*)$/.test(text) && (Number(text) | 0) === Number(text);
}

/** Checks the annotations that Kubernetes interprets. */
export function* validatePodAnnotations(annotations: Annotations, spec: PodSpec, path: FieldPath): Findings {
  if (!annotations) return;
  const mirror = annotations[mirrorPodAnnotation];
  if (mirror !== undefined && !spec.nodeName) {
    const message = 'must set spec.nodeName if mirror pod annotation is set';
    yield fieldErrors.invalid(path.key(mirrorPodAnnotation), mirror, message);
  }
  yield* validateJsonAnnotation(
    annotations[tolerationsAnnotation],
    (tolerations) => decodeAs<PodSpec>('api.core.v1.PodSpec', { tolerations }),
    (reason) => fieldErrors.invalid(path, tolerationsAnnotation, reason),
    ({ tolerations = [] }) => validateTolerations(tolerations, path.child(tolerationsAnnotation)),
  );
  const cost = annotations[deletionCostAnnotation];
  if (cost !== undefined && !isDeletionCost(cost)) {
    yield fieldErrors.invalid(path.key(deletionCostAnnotation), cost, 'must be a 32bit integer');
  }
  yield* validateProfileAnnotations(annotations, spec, path);
}
