import {
  type CreateFacts,
  type FieldError,
  fieldPath,
  fillForCreate,
  generateObjectName,
  StatusError,
  statusErrors,
  timeText,
  validateObjectMeta,
} from '@trireme/api-machinery';
import type { Kind } from '@trireme/kinds';
import { randomUuid } from '@trireme/ports';
import { type ApiObject, builtinTypes, unsetValue } from '@trireme/schema';
import type { ObjectMeta } from '@trireme/schema/types/meta/v1';
import { createWriteSet } from '../store/guarded-writes.ts';
import type { StoredObject } from '../store/stored-object.ts';
import { admissionRequest } from './admission-request.ts';
import { withOwners } from './field-tracker.ts';
import { limitItems } from './limit-items.ts';
import { toStored, writeTarget } from './stored-form.ts';
import type { CreateRequest, RegistryDeps } from './write-request.ts';

const generateAttempts = 8;

/** Creates an object. Generates its name if it has only `generateName`. */
export async function createObject(deps: RegistryDeps, request: CreateRequest): Promise<StoredObject> {
  const { kind, object } = request;
  limitItems(kind, object);
  const generates = !object.metadata.name && !!object.metadata.generateName;
  for (let attempt = 1; ; attempt++) {
    try {
      return await createOnce(deps, request);
    } catch (error) {
      if (!(error instanceof NameTakenError)) throw error;
      const { name = '', deletionTimestamp } = error.holder;
      if (!generates) {
        const { status } = statusErrors.alreadyExists(kind.ref, name);
        const message = `${deletionTimestamp ? 'object is being deleted: ' : ''}${status.message}`;
        throw new StatusError({ ...status, message });
      }
      if (attempt >= generateAttempts) throw statusErrors.generateNameConflict(kind.ref, name);
    }
  }
}

class NameTakenError extends Error {
  /** The metadata of the object that has the name. */
  readonly holder: ObjectMeta;
  constructor({ object }: StoredObject) {
    super(object.metadata.name);
    this.holder = object.metadata;
  }
}

async function createOnce(deps: RegistryDeps, request: CreateRequest): Promise<StoredObject> {
  const { kind, namespace, context } = request;
  const { admission, store } = deps;
  const facts = factsOfNew(deps, request);
  const { pause } = context;
  const defaulted = kind.defaults(fillForCreate(request.object, facts));
  if (pause) await pause();
  // Fields set by admission, the kind's preparation or allocators have no manager, so a later apply cannot remove them.
  const withManagedFields = trackNew(deps, request, kind.normalize?.(defaulted) ?? defaulted);
  if (pause) await pause();
  const admissionInput = withoutIdentity(withOwners(defaulted, withManagedFields), request.object);
  const attributes = admissionRequest(
    'CREATE',
    { kind, namespace, name: admissionInput.metadata.name ?? '' },
    '',
    context,
  );
  const mutated = await admission.mutate({ ...attributes, old: undefined, object: admissionInput });
  const withoutTimes = prepareNew(
    kind,
    mutated === admissionInput ? defaulted : kind.defaults(fillForCreate(mutated, facts)),
  );
  const prepared = kind.withTimes?.(withoutTimes, undefined, timeText(deps.time.now())) ?? withoutTimes;
  // A webhook may choose another name.
  const name = prepared.metadata.name ?? '';
  const admitted = { ...attributes, name, old: undefined };
  let isChecked = false;
  const written = await store.write(writeTarget(kind, namespace, name, context), async (current) => {
    if (current && (isChecked || request.onlyIfMissing)) throw new NameTakenError(current);
    const writes = createWriteSet();
    const allocated = admission.allocate({ ...admitted, object: prepared }, writes);
    const object = withOwners(allocated.object, withManagedFields);
    const own = await deps.checkObject({ kind, object, old: undefined, subresource: '' });
    refuseInvalid(kind, object, [...own, ...allocated.errors]);
    context.warnings.push(...(kind.warnings?.(prepared, undefined) ?? []));
    if (pause) await pause();
    await admission.validate({ ...admitted, object }, writes);
    isChecked = true;
    // As upstream, a taken name is reported last: an invalid or forbidden object gets that answer instead.
    if (current) throw new NameTakenError(current);
    return { type: 'put', object: await toStored(kind, object), writes };
  });
  if (!written.after) throw statusErrors.internalError(`creating ${kind.ref.resource} returned no object`);
  return written.after;
}

/** As upstream, mutating admission comes before the object gets its uid, its times and a generated name. */
function withoutIdentity(defaulted: ApiObject, { metadata: { name } }: ApiObject): ApiObject {
  const {
    uid: _uid,
    creationTimestamp: _created,
    generation: _generation,
    name: _name,
    ...metadata
  } = defaulted.metadata;
  return { ...defaulted, metadata: { ...(name && { name }), ...metadata } as ObjectMeta };
}

function factsOfNew(deps: RegistryDeps, { kind, namespace, object }: CreateRequest): CreateFacts {
  const { generateName, name } = object.metadata;
  const below = (bound: number): number => Math.floor(deps.random.float() * bound);
  return {
    uid: randomUuid(deps.random),
    nowIso: timeText(deps.time.now()),
    namespace: kind.ref.namespaced ? namespace : undefined,
    generatedName: !name && generateName ? generateObjectName(generateName, below) : undefined,
    countsGeneration: kind.hasGeneration,
  };
}

function prepareNew(kind: Kind, object: ApiObject): ApiObject {
  const cleared = kind.hasStatus && !kind.keepsStatusOnCreate ? withUnsetStatus(kind, object) : object;
  const prepared = kind.prepareForCreate?.(cleared) ?? cleared;
  return kind.normalize?.(prepared) ?? prepared;
}

/** Most built-in kinds always have a status, which is empty at first. JSON patches can therefore add fields to it. */
function withUnsetStatus({ typeId }: Kind, object: ApiObject): ApiObject {
  const { status: _status, ...withoutStatus } = object as ApiObject & { status?: unknown };
  const field = builtinTypes.type(typeId)?.fields.get('status');
  const status = field && unsetValue(builtinTypes, field);
  return status === undefined ? withoutStatus : ({ ...withoutStatus, status } as ApiObject);
}

function refuseInvalid(kind: Kind, object: ApiObject, ownErrors: readonly FieldError[]): void {
  const path = fieldPath('metadata');
  const { ref, nameRule, plainFinalizers } = kind;
  const rules = { namespaced: ref.namespaced, nameRule, plainFinalizers, path };
  const errors = [...validateObjectMeta(object.metadata, rules), ...ownErrors];
  if (errors.length > 0) throw statusErrors.invalid(kind.ref, object.metadata.name ?? '', errors);
}

function trackNew(deps: RegistryDeps, { kind, context }: CreateRequest, object: ApiObject): ApiObject {
  if (!context.fieldManager) return object;
  return deps.fields.track({
    kind,
    object,
    old: undefined,
    manager: context.fieldManager,
    subresource: '',
    nowIso: timeText(deps.time.now()),
  });
}
