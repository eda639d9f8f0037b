import { invariant } from '@trireme/base';
import type { Kind, StoredForm } from '@trireme/kinds';
import { type ApiObject, apiVersionOf } from '@trireme/schema';
import type { StorageRef } from '../store/keys.ts';
import type { WriteTarget } from '../store/object-store.ts';
import type { StoredObject } from '../store/stored-object.ts';

/** The place of a kind's objects in the store. Kinds that are views of the same objects share it. */
export function storageRef(kind: Kind): StorageRef {
  return kind.storedAs?.ref ?? kind.ref;
}

/** May ask a conversion webhook. */
export async function toStored(kind: Kind, object: ApiObject): Promise<ApiObject> {
  return (await kind.storedAs?.toStored(object)) ?? object;
}

/** 'stored': the form is the stored object itself, which is not kept here, so that its memory can be freed. */
type Forms = WeakMap<StoredObject, ApiObject | 'stored'>;

/** Objects in the form of a kind, which all requests share. */
const known = new WeakMap<StoredForm<ApiObject>, Forms>();

function formsOf(form: StoredForm<ApiObject>): Forms {
  const forms: Forms = known.get(form) ?? new WeakMap();
  known.set(form, forms);
  return forms;
}

/**
 * Prepares objects for `fromStored`. Call it once for a page or a batch of events, because a conversion webhook is asked
 * for all of them together.
 */
export async function loadForms({ storedAs }: Kind, stored: readonly StoredObject[]): Promise<void> {
  if (!storedAs?.convert) return;
  const forms = formsOf(storedAs);
  const missing = stored.filter((each) => !knownForm(forms, each));
  if (missing.length === 0) return;
  const converted = await storedAs.convert(missing.map(({ object }) => object));
  for (const [at, each] of missing.entries()) forms.set(each, converted[at] ?? each.object);
}

/** Reads the object in the version of `kind`, after `loadForms`. */
export async function readForm(kind: Kind, stored: StoredObject): Promise<ApiObject> {
  await loadForms(kind, [stored]);
  return fromStored(kind, stored);
}

/**
 * A stored object in the version of `kind`. Synchronous, because lists and watches call it for every object. Call
 * `loadForms` first.
 */
export function fromStored(kind: Kind, stored: StoredObject): ApiObject {
  const { storedAs } = kind;
  if (!storedAs) {
    const { object } = stored;
    const apiVersion = apiVersionOf(kind.ref);
    return object.apiVersion === apiVersion ? object : { ...object, apiVersion };
  }
  const forms = formsOf(storedAs);
  const found = knownForm(forms, stored);
  if (found) return found;
  invariant(!storedAs.convert, `${stored.key} was not converted to ${apiVersionOf(kind.ref)}`);
  const { object } = stored;
  const shown = storedAs.fromStored(object);
  forms.set(stored, shown === object ? 'stored' : shown);
  return shown;
}

/** A deletion shows the last state at a new revision. It needs no second conversion: the webhook may be gone by then. */
function knownForm(forms: Forms, stored: StoredObject): ApiObject | undefined {
  const found = forms.get(stored);
  if (found) return found === 'stored' ? stored.object : found;
  const earlier = stored.earlier && forms.get(stored.earlier);
  if (!earlier) return undefined;
  if (earlier === 'stored') return stored.object;
  const { resourceVersion } = stored.object.metadata;
  const form = { ...earlier, metadata: { ...earlier.metadata, resourceVersion } };
  forms.set(stored, form);
  return form;
}

/** True if the stored bytes are the object in the version of `kind`. */
export function isAsStored(kind: Kind, stored: StoredObject): boolean {
  if (kind.storedAs) return fromStored(kind, stored) === stored.object;
  return stored.isOf(kind.ref.kind, apiVersionOf(kind.ref));
}

export function writeTarget(
  kind: Kind,
  namespace: string,
  name: string,
  context: WriteTarget['author'] & Pick<WriteTarget, 'dryRun'>,
): WriteTarget {
  const place = kind.ref.namespaced ? namespace : undefined;
  return {
    ref: storageRef(kind),
    namespace: place,
    name,
    dryRun: context.dryRun,
    author: context,
    ttlSeconds: kind.ttlSeconds,
  };
}
