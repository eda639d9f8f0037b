import { fieldErrorMessage } from '@trireme/api-machinery';
import { cloneJson } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import type { Kind } from '../src/kind.ts';
import { cellsAt } from '../src/row.ts';
import type { Write } from '../src/write-errors.ts';
import { writeErrors } from '../src/write-errors.ts';

/** A path in an object and its new value: ['spec/containers/0/image', '']. Undefined removes the field. */
export type Change = readonly [pointer: string, value: unknown];

/** A copy with one change. Creates missing objects on the path. */
export function withChange<T extends ApiObject>(object: T, [pointer, value]: Change): T {
  const copy = cloneJson(object);
  const names = pointer.split('/');
  const last = names.pop() ?? '';
  let directory = copy as unknown as Record<string, unknown>;
  for (const name of names) {
    directory[name] ??= {};
    directory = directory[name] as Record<string, unknown>;
  }
  if (value === undefined) delete directory[last];
  else directory[last] = value;
  return copy;
}

export function withChanges<T extends ApiObject>(object: T, changes: readonly Change[]): T {
  return changes.reduce(withChange, object);
}

/** The errors of creating the object, with defaults as in the apiserver. */
export function createFindings<T extends ApiObject>(kind: Kind<T>, object: T): readonly string[] {
  const filled = kind.defaults(object);
  const prepared = kind.prepareForCreate?.(filled) ?? filled;
  return refusalsOf({ kind, object: prepared, old: undefined, subresource: '' });
}

/** The object as the apiserver stores it after a create. */
export function created<T extends ApiObject>(kind: Kind<T>, object: T): T {
  const filled = kind.defaults(object);
  return kind.prepareForCreate?.(filled) ?? filled;
}

/** The errors of updating `old` to `object`. */
export function updateFindings<T extends ApiObject>(kind: Kind<T>, object: T, old: T): readonly string[] {
  const before = created(kind, old);
  const filled = kind.defaults(object);
  const after = kind.prepareForUpdate?.(filled, before) ?? filled;
  return refusalsOf({ kind, object: after, old: before, subresource: '' });
}

/** The errors that refuse a write. */
function refusalsOf<T extends ApiObject>(write: Write<T>): readonly string[] {
  return writeErrors(write)
    .filter(({ isRatcheted }) => !isRatcheted)
    .map(fieldErrorMessage);
}

/** The cells of a table row by column name. */
export function rowOf<T extends ApiObject>(kind: Kind<T>, object: T, nowMs: number): Readonly<Record<string, unknown>> {
  const cells = cellsAt(kind.row(object), nowMs);
  return Object.fromEntries(kind.columns.map((column, i) => [column.name, cells[i]]));
}

/** The selectable fields with their values. */
export function selectableFieldsOf<T extends ApiObject>(kind: Kind<T>, object: T): Readonly<Record<string, string>> {
  const fields = Object.entries(kind.selectableFields ?? {});
  return Object.fromEntries(fields.map(([name, read]) => [name, String(read(object) ?? '')]));
}

/** The errors of writing the changes to a stored object, which may break rules itself. */
export function changeFindings<T extends ApiObject>(
  kind: Kind<T>,
  old: T,
  subresource: string,
  changes: readonly Change[],
): readonly string[] {
  const stored = kind.defaults(old);
  return refusalsOf({ kind, object: kind.defaults(withChanges(stored, changes)), old: stored, subresource });
}

/** The changes of a table row: `{ 'spec/replicas': 2 }`. */
export type Changes = Readonly<Record<string, unknown>>;
