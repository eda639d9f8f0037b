import type { FieldError } from '@trireme/api-machinery';
import {
  fieldErrorMessage,
  fieldErrors,
  fieldPath,
  fillForUpdate,
  isStatus,
  semanticEqual,
  statusErrors,
  timeText,
  validateObjectMetaUpdate,
  withGeneration,
} from '@trireme/api-machinery';
import type { Kind } from '@trireme/kinds';
import type { ApiObject } from '@trireme/schema';
import { createWriteSet } from '../store/guarded-writes.ts';
import type { Decision, Written } from '../store/object-store.ts';
import type { StoredObject } from '../store/stored-object.ts';
import { admissionRequest } from './admission-request.ts';
import { createObject } from './create-object.ts';
import { withOldTimes, withOwners } from './field-tracker.ts';
import { limitItems } from './limit-items.ts';
import { readForm, toStored, writeTarget } from './stored-form.ts';
import type { RegistryDeps, UpdateRequest } from './write-request.ts';

type Updated = Written & { readonly created: boolean };

/** Limited, because a webhook can give each new object the name of another. */
const createAttempts = 5;

/** Changes an object with `change`. Starts again from the new state if the object has changed in the meantime. */
export async function updateObject(deps: RegistryDeps, request: UpdateRequest): Promise<Updated> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await updateOrCreate(deps, request);
    } catch (error) {
      // If another request created the object first, this one changes it.
      if (!request.createMissing || !isStatus(error, 'AlreadyExists') || attempt >= createAttempts) throw error;
    }
  }
}

async function updateOrCreate(deps: RegistryDeps, request: UpdateRequest): Promise<Updated> {
  const { kind, namespace, name, context } = request;
  let gone = false;
  try {
    const written = await deps.store.write(writeTarget(kind, namespace, name, context), async (current) => {
      if (!current) throw new MissingError();
      const decision = await decide(deps, request, current);
      gone = decision.type === 'remove';
      return decision;
    });
    return { ...written, after: gone ? (written.after ?? written.before) : written.after, created: false };
  } catch (error) {
    if (!(error instanceof MissingError)) throw error;
    if (!request.createMissing) throw statusErrors.notFound(kind.ref, name);
    checkUid(request);
    // A server-side apply has set the field managers of the object already.
    const creation = request.tracked ? { ...context, fieldManager: undefined } : context;
    const object = await request.createMissing();
    const after = await createObject(deps, { kind, namespace, object, context: creation, onlyIfMissing: true });
    return { before: undefined, after, created: true };
  }
}

class MissingError extends Error {}

async function decide(deps: RegistryDeps, request: UpdateRequest, stored: StoredObject): Promise<Decision> {
  const { kind, context, subresource } = request;
  const { admission } = deps;
  const { pause } = context;
  if (pause) await pause();
  const old = kind.defaults(await readForm(kind, stored));
  if (pause) await pause();
  checkUid(request, old.metadata.uid);
  const changed = await request.change(old);
  limitItems(kind, changed, old);
  const admitted = { ...admissionRequest('UPDATE', request, subresource, context), old };
  const outdated = versionError(request, changed, old);
  if (outdated) {
    // As upstream, mutating admission comes first, so its refusal is the answer.
    if (!request.skipsAdmission) await admission.mutate({ ...admitted, object: kind.defaults(changed) });
    throw outdated;
  }
  const defaulted = fillForUpdate(withResourceVersion(kind.defaults(changed), old), old);
  if (pause) await pause();
  // As at creation, the client manages only the fields that it sent itself.
  const withManagedFields = track(deps, request, kind.normalize?.(defaulted) ?? defaulted, old);
  if (pause) await pause();
  const admissionInput = withOwners(defaulted, withManagedFields);
  const mutated = request.skipsAdmission
    ? admissionInput
    : await admission.mutate({ ...admitted, object: admissionInput });
  const complete = mutated === admissionInput ? admissionInput : kind.defaults(mutated);
  const untimed = request.trusted ? complete : prepare(kind, complete, old, subresource);
  const prepared = kind.withTimes?.(untimed, old, timeText(deps.time.now())) ?? untimed;
  const writes = createWriteSet();
  const allocated = admission.allocate({ ...admitted, object: prepared }, writes);
  const object = withOldTimes(withOwners(countGeneration(request, allocated.object, old), withManagedFields), old);
  if (!request.trusted) {
    if (pause) await pause();
    const own = await deps.checkObject({ kind, object, old, subresource });
    context.warnings.push(...own.filter(({ isRatcheted }) => isRatcheted).map(fieldErrorMessage));
    refuseInvalid(kind, object, old, [...own.filter(({ isRatcheted }) => !isRatcheted), ...allocated.errors]);
    if (pause) await pause();
  }
  context.warnings.push(...(kind.warnings?.(object, old) ?? []));
  if (request.skipsAdmission !== 'all') await admission.validate({ ...admitted, object }, writes);
  if (!isFinished(kind, object)) return { type: 'put', object: await toStored(kind, object), writes };
  const releases = createWriteSet();
  admission.release({ ...admissionRequest('DELETE', request, '', context), object: undefined, old }, releases);
  return { type: 'remove', writes: releases };
}

/** The error for a change that was made from another version of the object. */
function versionError({ kind, name }: UpdateRequest, changed: ApiObject, old: ApiObject): Error | undefined {
  const { resourceVersion } = changed.metadata;
  const isNamed = !!resourceVersion && resourceVersion !== '0';
  if (isNamed && resourceVersion !== old.metadata.resourceVersion) return statusErrors.staleObject(kind.ref, name);
  if (isNamed || kind.unconditionalUpdate !== false) return undefined;
  const path = fieldPath('metadata').child('resourceVersion');
  const error = fieldErrors.invalid(path, 0, 'must be specified for an update');
  return statusErrors.invalid({ group: kind.ref.group, kind: kind.ref.resource }, name, [error]);
}

/** Refuses a change that was meant for another object of this name. */
export function checkUid({ kind, name, uid }: Pick<UpdateRequest, 'kind' | 'name' | 'uid'>, found = ''): void {
  if (!uid || uid === found) return;
  const message = `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${found}`;
  throw statusErrors.conflict(kind.ref, name, message);
}

function withResourceVersion(object: ApiObject, old: ApiObject): ApiObject {
  const { resourceVersion = '' } = old.metadata;
  return { ...object, metadata: { ...object.metadata, resourceVersion } };
}

type WithStatus = ApiObject & { readonly status?: unknown };

function prepare(kind: Kind, object: ApiObject, old: ApiObject, subresource: string): ApiObject {
  if (subresource === 'status') {
    const { ownerReferences: _own, ...metadata } = object.metadata;
    const { ownerReferences } = old.metadata;
    const status = (object as WithStatus).status;
    const { status: _old, ...rest } = old as WithStatus;
    const merged = {
      ...rest,
      metadata: { ...metadata, ...(ownerReferences && { ownerReferences }) },
      ...(status !== undefined && { status }),
    } as ApiObject;
    return kind.prepareForStatusUpdate?.(merged, old) ?? merged;
  }
  if (subresource !== '') return kind.subresources?.[subresource]?.prepare(object, old) ?? object;
  const kept = kind.hasStatus ? keepStatus(object, old) : object;
  const prepared = kind.prepareForUpdate?.(kept, old) ?? kept;
  return kind.normalize?.(prepared) ?? prepared;
}

function keepStatus(object: WithStatus, old: WithStatus): ApiObject {
  const { status: _status, ...rest } = object;
  return old.status === undefined ? rest : ({ ...rest, status: old.status } as ApiObject);
}

/** Subresources for the system's own reports. They leave the spec unchanged, so they do not count as a generation. */
const reports: ReadonlySet<string> = new Set(['status', 'binding']);

function countGeneration({ kind, subresource }: UpdateRequest, object: ApiObject, old: ApiObject): ApiObject {
  if (!kind.hasGeneration) return object;
  const before = old.metadata.generation ?? 0;
  if (reports.has(subresource)) return withGeneration(object, before);
  const changed = kind.changesGeneration?.(object, old) ?? !semanticEqual(desired(object), desired(old));
  return withGeneration(object, changed ? before + 1 : before);
}

/** The object without status and metadata. */
function desired(object: WithStatus): unknown {
  const { status: _status, metadata: _metadata, ...rest } = object;
  return rest;
}

function refuseInvalid(kind: Kind, object: ApiObject, old: ApiObject, ownErrors: readonly FieldError[]): void {
  const errors = [
    ...validateObjectMetaUpdate(object.metadata, old.metadata, fieldPath('metadata'), kind),
    ...ownErrors,
  ];
  if (errors.length > 0) throw statusErrors.invalid(kind.ref, object.metadata.name ?? '', errors);
}

function track(deps: RegistryDeps, request: UpdateRequest, object: ApiObject, old: ApiObject): ApiObject {
  const { fieldManager } = request.context;
  if (request.tracked || !fieldManager) return object;
  return deps.fields.track({
    kind: request.kind,
    object,
    old,
    manager: fieldManager,
    subresource: request.subresource,
    nowIso: timeText(deps.time.now()),
  });
}

/** True for an object that is marked for deletion and that nothing holds any more: no grace period, no finalizer. */
function isFinished(kind: Kind, object: ApiObject): boolean {
  const { deletionTimestamp, deletionGracePeriodSeconds = 0, finalizers = [] } = object.metadata;
  if (!deletionTimestamp || deletionGracePeriodSeconds > 0 || finalizers.length > 0) return false;
  // Some kinds are held by more than their metadata, as a Namespace is by the finalizers in its spec.
  return kind.graceful?.(object, { gracePeriodSeconds: 0 }).type !== 'mark';
}
