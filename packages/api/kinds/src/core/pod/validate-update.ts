import type { FieldError } from '@trireme/api-machinery';
import { equalAsType, type FieldPath, fieldErrors, fieldPath, semanticEqual } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { mirrorPodAnnotation } from '@trireme/rules/pods';
import { builtinTypes } from '@trireme/schema';
import type { Container, NodeSelectorTerm, Pod, PodSpec, Toleration } from '@trireme/schema/types/core/v1';
import { type Findings, maxInt32, mustBeSet, rangeMessage } from '../../field-rules.ts';
import { appArmorPrefix } from '../../pod-template/profile-annotations.ts';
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

function tolerationKey({ key = '', operator, value = '', effect }: Toleration): string {
  return JSON.stringify([key, operator ?? '', value, effect ?? '']);
}

function* validateTolerationsKept(spec: PodSpec, old: PodSpec, path: FieldPath): Findings {
  const kept = new Set(spec.tolerations?.map(tolerationKey));
  if (old.tolerations?.some((toleration) => !kept.has(tolerationKey(toleration))))
    yield fieldErrors.forbidden(path, 'existing toleration can not be modified except its tolerationSeconds');
}

function* validateGatesOnlyRemoved(spec: PodSpec, old: PodSpec, path: FieldPath): Findings {
  const known = new Set((old.schedulingGates ?? []).map((gate) => gate.name));
  for (const [i, { name }] of (spec.schedulingGates ?? []).entries()) {
    if (known.has(name)) continue;
    const message = `only deletion is allowed, but found new scheduling gate '${name}'`;
    yield fieldErrors.forbidden(path.index(i).child('name'), message);
  }
}

function withImagesOf(containers: readonly Container[] | undefined, old: readonly Container[] | undefined) {
  return containers?.map((container, i) => ({ ...container, image: old?.[i]?.image }));
}

function isGated(spec: PodSpec): boolean {
  return (spec.schedulingGates?.length ?? 0) > 0;
}

/** A gated pod is not scheduled yet, so the choice of its nodes can become narrower. */
function* validateNodesNarrowed(spec: PodSpec, old: PodSpec, path: FieldPath): Findings {
  if (Object.entries(old.nodeSelector ?? {}).some(([key, value]) => getOwn(spec.nodeSelector, key) !== value)) {
    const message = 'only additions to spec.nodeSelector are allowed (no mutations or deletions)';
    yield fieldErrors.invalid(path.child('nodeSelector'), spec.nodeSelector ?? null, message);
  }
  const required = 'requiredDuringSchedulingIgnoredDuringExecution';
  const [terms, before = []] = [spec, old].map(({ affinity }) => affinity?.nodeAffinity?.[required]?.nodeSelectorTerms);
  const field = path.child('affinity', 'nodeAffinity', required, 'nodeSelectorTerms');
  if (before.length > 0 && before.length !== terms?.length) {
    yield fieldErrors.invalid(
      field,
      terms ?? null,
      'no additions/deletions to non-empty NodeSelectorTerms list are allowed',
    );
    return;
  }
  for (const [i, term] of before.entries()) {
    if (isNarrowed(terms?.[i] ?? {}, term)) continue;
    yield fieldErrors.invalid(field.index(i), terms?.[i], 'only additions are allowed (no mutations or deletions)');
  }
}

/** True if the term begins with the old requirements. An empty term matches no node, so it must stay empty. */
function isNarrowed(term: NodeSelectorTerm, old: NodeSelectorTerm): boolean {
  const lists = ['matchExpressions', 'matchFields'] as const;
  if (lists.every((list) => !old[list]?.length)) return lists.every((list) => !term[list]?.length);
  return lists.every((list) => semanticEqual(term[list]?.slice(0, old[list]?.length ?? 0) ?? [], old[list] ?? []));
}

function withNodeAffinityOf({ affinity }: PodSpec, { affinity: old }: PodSpec): PodSpec['affinity'] {
  const isEmpty = !old && !affinity?.podAffinity && !affinity?.podAntiAffinity;
  return isEmpty || (!affinity && !old?.nodeAffinity) ? undefined : { ...affinity, nodeAffinity: old?.nodeAffinity };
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
    ...(isGated(old) && { nodeSelector: old.nodeSelector, affinity: withNodeAffinityOf(spec, old) }),
  };
}

/** The annotations that mark a mirror pod or name an AppArmor profile cannot be added, changed or removed. */
export function* validateAnnotationsKept(
  { metadata: { annotations: now } }: Pod,
  { metadata: { annotations: before } }: Pod,
): Findings {
  if (now === before) return;
  for (const key of Object.keys({ ...before, ...now })) {
    const subject =
      key === mirrorPodAnnotation ? 'mirror pod annotation' : key.startsWith(appArmorPrefix) && 'AppArmor annotations';
    if (!subject || now?.[key] === before?.[key]) continue;
    const change = before?.[key] === undefined ? 'add' : 'remove or update';
    yield fieldErrors.forbidden(fieldPath('metadata', 'annotations').key(key), `may not ${change} ${subject}`);
  }
}

/** The error is about the whole pod, whose path upstream prints as '[]'. */
export function notForStaticPods(predicate: string): FieldError {
  return fieldErrors.forbidden('[]', `static pods ${predicate}`);
}

/** Checks an update of a pod. Only a few fields of its spec can change. */
export function* validatePodUpdate(pod: Pod, oldPod: Pod): Findings {
  yield* validateAnnotationsKept(pod, oldPod);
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
  if (deadline) yield deadline;
  if (deadline && spec.activeDeadlineSeconds !== undefined) return;
  yield* validateTolerationsKept(spec, old, path.child('tolerations'));
  yield* validateGatesOnlyRemoved(spec, old, path.child('schedulingGates'));
  if (isGated(old)) yield* validateNodesNarrowed(spec, old, path);
  const rest = withChangeableOf(spec, old);
  if (equalAsType(builtinTypes, 'api.core.v1.PodSpec', rest, old)) return;
  const message = `pod updates may not change fields other than ${changeable}\n${changedFields(rest, old)}`;
  yield fieldErrors.forbidden(path, message);
}
