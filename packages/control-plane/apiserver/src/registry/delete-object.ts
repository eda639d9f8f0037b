import { boundedSeconds, failedDeletePrecondition, isStatus, statusErrors, timeText } from '@trireme/api-machinery';
import type { JsonObject } from '@trireme/base';
import type { Kind } from '@trireme/kinds';
import type { ApiObject } from '@trireme/schema';
import { pods } from '@trireme/schema/resources';
import type { DeleteOptions, ObjectMeta } from '@trireme/schema/types/meta/v1';
import { createWriteSet } from '../store/guarded-writes.ts';
import type { Decision, Written } from '../store/object-store.ts';
import type { StoredObject } from '../store/stored-object.ts';
import { admissionRequest } from './admission-request.ts';
import { readForm, toStored, writeTarget } from './stored-form.ts';
import type { DeleteRequest, RegistryDeps } from './write-request.ts';

type Deleted = Written & { readonly gone: boolean };

const orphanFinalizer = 'orphan';
const foregroundFinalizer = 'foregroundDeletion';

/**
 * Removes an object, or marks it for deletion if its finalizers or, for a pod, its kubelet must act first.
 *
 * As upstream, a pod goes in two writes: watchers see it marked with a grace period of 0, and then removed. If the second write
 * fails, the next deletion or update of the pod removes it.
 */
export async function deleteObject(deps: RegistryDeps, request: DeleteRequest): Promise<Deleted> {
  const first = await deleteOnce(deps, request);
  if (first.gone || !first.after || !isPod(request.kind)) return first;
  const { metadata } = first.after.object;
  if (metadata.deletionGracePeriodSeconds !== 0 || metadata.finalizers?.length) return first;
  if (request.context.dryRun) return { ...first, gone: true };
  const options = { preconditions: { uid: metadata.uid ?? '' } };
  return await deleteOnce(deps, { ...request, options, skipsAdmission: true }, first.after).catch((error: unknown) => {
    // Another request has removed the marked pod, and a new one may have its name.
    if (isStatus(error, 'NotFound') || isStatus(error, 'Conflict')) return { ...first, gone: true };
    throw error;
  });
}

const isPod = ({ ref }: Kind): boolean => ref.group === pods.group && ref.resource === pods.resource;

async function deleteOnce(deps: RegistryDeps, request: DeleteRequest, known?: StoredObject): Promise<Deleted> {
  const { kind, namespace, name, options, context } = request;
  let gone = false;
  const target = { ...writeTarget(kind, namespace, name, context), known };
  const written = await deps.store.write(target, async (current) => {
    if (!current) throw statusErrors.notFound(kind.ref, name);
    const old = kind.defaults(await readForm(kind, current));
    const failed = failedDeletePrecondition(options.preconditions, old.metadata);
    if (failed) throw statusErrors.conflict(kind.ref, name, failed);
    const writes = createWriteSet();
    const deleteContext = { ...context, options: options as JsonObject };
    const admitted = { ...admissionRequest('DELETE', request, '', deleteContext), object: undefined, old };
    const decision = await decide(deps, kind, old, options);
    // As upstream, admission is not asked again during a grace period that the request leaves as it is.
    const isPending = decision.type === 'keep' && (old.metadata.deletionGracePeriodSeconds ?? 0) > 0;
    if (!request.skipsAdmission && !isPending) await deps.admission.validate(admitted, writes);
    gone = decision.type === 'remove';
    if (gone) deps.admission.release(admitted, writes);
    return { ...decision, writes };
  });
  return { ...written, gone };
}

async function decide(deps: RegistryDeps, kind: Kind, old: ApiObject, options: DeleteOptions): Promise<Decision> {
  const finalizers = finalizersAfter(kind, old, options);
  const graceful = kind.graceful?.(old, options) ?? { type: 'now' };
  const isDue = isPod(kind) ? hasNoGraceLeft(old.metadata) : graceful.type === 'now';
  if (isDue && finalizers.length === 0) return { type: 'remove' };
  const graceSeconds = graceful.type === 'mark' ? graceful.gracePeriodSeconds : 0;
  const metadata = mark(deps.time.now(), old.metadata, graceSeconds, finalizers);
  if (metadata === old.metadata) return { type: 'keep' };
  const marked = { ...old, metadata };
  return { type: 'put', object: await toStored(kind, kind.prepareForDelete?.(marked) ?? marked) };
}

function hasNoGraceLeft({ deletionTimestamp, deletionGracePeriodSeconds }: ObjectMeta): boolean {
  return deletionTimestamp !== undefined && !deletionGracePeriodSeconds;
}

/** Marks an object for deletion. A later deletion can shorten the grace period but not remove the mark. */
function mark(nowMs: number, old: ObjectMeta, graceSeconds: number, finalizers: readonly string[]): ObjectMeta {
  const already = old.deletionTimestamp !== undefined;
  const shorter = graceSeconds < (old.deletionGracePeriodSeconds ?? 0);
  const sameFinalizers = JSON.stringify(finalizers) === JSON.stringify(old.finalizers ?? []);
  if (already && !shorter && sameFinalizers) return old;
  const { finalizers: _old, ...rest } = old;
  const kept = { ...rest, ...(finalizers.length > 0 && { finalizers }) };
  if (already && !shorter) return kept;
  return {
    ...kept,
    deletionTimestamp: timeText(nowMs + boundedSeconds(graceSeconds) * 1000),
    deletionGracePeriodSeconds: graceSeconds,
    ...(!already && old.generation && { generation: old.generation + 1 }),
  };
}

/** The finalizers with those of the requested propagation policy in place of those of any other policy. */
function finalizersAfter(kind: Kind, old: ApiObject, options: DeleteOptions): readonly string[] {
  const present = old.metadata.finalizers ?? [];
  const others = present.filter((name) => name !== orphanFinalizer && name !== foregroundFinalizer);
  const policy = propagationOf(options);
  if (policy === 'Orphan') return [...others, orphanFinalizer];
  if (policy === 'Foreground') return [...others, foregroundFinalizer];
  if (policy === 'Background') return others;
  if (present.includes(orphanFinalizer)) return [...others, orphanFinalizer];
  if (present.includes(foregroundFinalizer)) return [...others, foregroundFinalizer];
  return kind.orphanByDefault ? [...others, orphanFinalizer] : others;
}

function propagationOf(options: DeleteOptions): string | undefined {
  if (options.propagationPolicy) return options.propagationPolicy;
  if (options.orphanDependents === undefined) return undefined;
  return options.orphanDependents ? 'Orphan' : 'Background';
}
