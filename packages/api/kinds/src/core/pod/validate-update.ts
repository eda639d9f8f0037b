import { equalAsType, type FieldPath, fieldErrors, fieldPath, semanticEqual } from '@trireme/api-machinery';
import { mirrorPodAnnotation } from '@trireme/rules/pods';
import { builtinTypes } from '@trireme/schema';
import type { Container, Pod, PodSpec, Toleration } from '@trireme/schema/types/core/v1';
import { type Findings, maxInt32, mustBeSet, rangeMessage } from '../../field-rules.ts';
import { validatePodAnnotations } from '../../pod-template/validate-pod-annotations.ts';
import { changedFields } from './changed-fields.ts';

const changeable = [
  '`spec.containers[*].image`',
  '`spec.initContainers[*].image`',
  '`spec.activeDeadlineSeconds`',
  '`spec.tolerations` (only additions to existing tolerations)',
  '`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)',
].join(',');

/** Returns true if the lists differ in length. Then the other rules cannot be checked. */
function* validateSameContainers(
  containers: readonly Container[],
  old: readonly Container[],
  path: FieldPath,
): Generator<ReturnType<typeof fieldErrors.forbidden>, boolean> {
  if (containers.length !== old.length) {
    yield fieldErrors.forbidden(path, 'pod updates may not add or remove containers');
    return true;
  }
  for (const [i, container] of containers.entries()) yield* mustBeSet(path.index(i).child('image'), container.image);
  return false;
}

/** activeDeadlineSeconds can be set or decreased. */
function deadlineFinding(seconds: number | undefined, old: number | undefined, path: FieldPath) {
  if (seconds === undefined) {
    if (old === undefined) return undefined;
    return fieldErrors.invalid(path, null, 'must not update from a positive integer to nil value');
  }
  if (seconds < 0 || seconds > maxInt32) return fieldErrors.invalid(path, seconds, rangeMessage(0, maxInt32));
  if (old === undefined || seconds <= old) return undefined;
  return fieldErrors.invalid(path, seconds, 'must be less than or equal to previous value');
}

function sameToleration(a: Toleration, b: Toleration): boolean {
  return semanticEqual({ ...a, tolerationSeconds: undefined }, { ...b, tolerationSeconds: undefined });
}

function* validateTolerationsKept(spec: PodSpec, old: PodSpec, path: FieldPath): Findings {
  const now = spec.tolerations ?? [];
  for (const toleration of old.tolerations ?? []) {
    if (now.some((kept) => sameToleration(kept, toleration))) continue;
    const message = 'existing toleration can not be modified except its tolerationSeconds';
    yield fieldErrors.forbidden(path, message);
    return;
  }
}

function* validateGatesOnlyRemoved(spec: PodSpec, old: PodSpec, path: FieldPath): Findings {
  const known = new Set((old.schedulingGates ?? []).map((gate) => gate.name));
  for (const [i, { name }] of (spec.schedulingGates ?? []).entries()) {
    if (known.has(name)) continue;
    const message = `only deletion is allowed, but found new scheduling gate '${name}'`;
    yield fieldErrors.forbidden(path.index(i), message);
  }
}

function withImagesOf(containers: readonly Container[] | undefined, old: readonly Container[] | undefined) {
  return containers?.map((container, i) => ({ ...container, image: old?.[i]?.image }));
}

function isGated(spec: PodSpec): boolean {
  return (spec.schedulingGates?.length ?? 0) > 0;
}

/** The node selector of a gated pod can get more labels, because the pod is not scheduled yet. */
function* validateNodesNarrowed(spec: PodSpec, old: PodSpec, path: FieldPath): Findings {
  if (!isGated(old)) return;
  if (Object.entries(old.nodeSelector ?? {}).every(([key, value]) => spec.nodeSelector?.[key] === value)) return;
  const message = 'only additions to spec.nodeSelector are allowed (no mutations or deletions)';
  yield fieldErrors.invalid(path, spec.nodeSelector ?? null, message);
}

/** The new spec with the old values of all fields that may change. Remaining differences are errors. */
function withChangeableOf(spec: PodSpec, old: PodSpec): PodSpec {
  const graceFixed = (old.terminationGracePeriodSeconds ?? 0) < 0 && spec.terminationGracePeriodSeconds === 1;
  return {
    ...spec,
    containers: withImagesOf(spec.containers, old.containers) ?? [],
    initContainers: withImagesOf(spec.initContainers, old.initContainers),
    activeDeadlineSeconds: old.activeDeadlineSeconds,
    tolerations: old.tolerations,
    schedulingGates: old.schedulingGates,
    ...(graceFixed && { terminationGracePeriodSeconds: old.terminationGracePeriodSeconds }),
    ...(isGated(old) && { nodeSelector: old.nodeSelector }),
  };
}

/** The annotation of a mirror pod cannot be added, changed or removed. */
function* validateAnnotations({ metadata, spec }: Pod, old: Pod): Findings {
  const path = fieldPath('metadata', 'annotations');
  const [now, before] = [metadata.annotations, old.metadata.annotations];
  if (now?.[mirrorPodAnnotation] !== before?.[mirrorPodAnnotation]) {
    const change = before?.[mirrorPodAnnotation] === undefined ? 'add' : 'remove or update';
    yield fieldErrors.forbidden(path.key(mirrorPodAnnotation), `may not ${change} mirror pod annotation`);
  }
  yield* validatePodAnnotations(now, spec, path, before);
}

/** Checks an update of a pod. Only a few fields of its spec can change. */
export function* validatePodUpdate(pod: Pod, oldPod: Pod): Findings {
  yield* validateAnnotations(pod, oldPod);
  const path = fieldPath('spec');
  const { spec } = pod;
  const old = oldPod.spec;
  if (spec === old) return;
  if (yield* validateSameContainers(spec.containers, old.containers, path.child('containers'))) return;
  const [init, oldInit] = [spec.initContainers ?? [], old.initContainers ?? []];
  if (yield* validateSameContainers(init, oldInit, path.child('initContainers'))) return;
  const deadline = deadlineFinding(
    spec.activeDeadlineSeconds,
    old.activeDeadlineSeconds,
    path.child('activeDeadlineSeconds'),
  );
  if (deadline) {
    yield deadline;
    return;
  }
  yield* validateTolerationsKept(spec, old, path.child('tolerations'));
  yield* validateGatesOnlyRemoved(spec, old, path.child('schedulingGates'));
  yield* validateNodesNarrowed(spec, old, path.child('nodeSelector'));
  const rest = withChangeableOf(spec, old);
  if (equalAsType(builtinTypes, 'api.core.v1.PodSpec', rest, old)) return;
  const message = `pod updates may not change fields other than ${changeable}\n${changedFields(rest, old)}`;
  yield fieldErrors.forbidden(path, message);
}
