import { createShapes, type FieldTracking, resetFields, semanticEqual, trackUpdate } from '@trireme/api-machinery';
import { equalJson } from '@trireme/base';
import type { Kind } from '@trireme/kinds';
import { type ApiObject, apiVersionOf, compilePerTable, type TypeTable } from '@trireme/schema';

/** A write by a named field manager. */
export interface TrackedWrite {
  readonly kind: Kind;
  readonly object: ApiObject;
  readonly old: ApiObject | undefined;
  readonly manager: string;
  readonly subresource: string;
  readonly nowIso: string;
}

/** Maintains metadata.managedFields, which records the manager of each field. */
export interface FieldTracker {
  /** Returns the object with updated managedFields after a create, update or patch. */
  track(write: TrackedWrite): ApiObject;
}

export function createFieldTracker(types: TypeTable): FieldTracker {
  return {
    track({ kind, object, old, manager, subresource, nowIso }) {
      return trackUpdate(old, object, { ...trackingOf(types, kind, subresource, nowIso), manager });
    },
  };
}

/** Returns `object` with the managedFields of `tracked`. */
export function withOwners(object: ApiObject, tracked: ApiObject): ApiObject {
  const { managedFields } = tracked.metadata;
  if (object.metadata.managedFields === managedFields) return object;
  const { managedFields: _before, ...metadata } = object.metadata;
  return { ...object, metadata: managedFields ? { ...metadata, managedFields } : metadata };
}

/**
 * As upstream, a write that changes only times in managedFields keeps the old times, so applying the same configuration
 * again writes nothing.
 */
export function withOldTimes(object: ApiObject, old: ApiObject): ApiObject {
  const { managedFields: now = [] } = object.metadata;
  const { managedFields: before = [] } = old.metadata;
  if (now === before || now.length !== before.length) return object;
  // Most writes change the object, and that is found sooner than a difference among its managers.
  const reverted = withOwners(object, old);
  if (!semanticEqual(reverted, old)) return object;
  return now.every((entry, i) => equalJson({ ...entry, time: '' }, { ...before[i], time: '' })) ? reverted : object;
}

/** The rules of field ownership for a kind or one of its subresources. */
export function trackingOf(
  types: TypeTable,
  kind: Kind,
  subresource: string,
  nowIso: string,
): Omit<FieldTracking, 'manager'> {
  return {
    shape: kind.shape ?? shapeOf(types, kind.typeId),
    apiVersion: apiVersionOf(kind.ref),
    subresource,
    nowIso,
    resetFields: resetOf(kind, subresource),
  };
}

const statusReset = resetFields('status');
const specReset = resetFields('spec');

function resetOf(kind: Kind, subresource: string): FieldTracking['resetFields'] {
  if (subresource === 'status') return specReset;
  return kind.hasStatus && subresource === '' ? statusReset : undefined;
}

const shapeOf = compilePerTable(createShapes);
