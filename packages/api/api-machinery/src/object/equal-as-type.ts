import { isJsonObject } from '@trireme/base';
import { type FieldType, structOf, type TypeExpr, type TypeTable } from '@trireme/schema';
import { semanticEqual } from './semantic-equal.ts';

type Slot = Pick<FieldType, 'type' | 'pointer'>;

/**
 * Compares two values of a type as Go does after decoding them. An absent list, map or plain field equals an empty one.
 * An absent pointer does not equal a pointer to an empty struct: an empty label selector selects everything, an absent
 * one nothing.
 */
export function equalAsType(types: TypeTable, typeId: string, a: unknown, b: unknown): boolean {
  return equalIn(types, { type: { kind: 'named', typeId }, pointer: false }, a ?? undefined, b ?? undefined);
}

function equalIn(types: TypeTable, slot: Slot, a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (a === undefined || b === undefined) return isUnset(types, slot, a ?? b);
  const { type } = slot;
  if (type.kind === 'list' && Array.isArray(a) && Array.isArray(b)) {
    return a.length === b.length && a.every((item, i) => equalIn(types, within(type.of), item, b[i]));
  }
  if (!isJsonObject(a) || !isJsonObject(b)) return semanticEqual(a, b);
  const names = [...new Set([...Object.keys(a), ...Object.keys(b)])];
  if (type.kind === 'map') {
    return names.every(
      (key) => Object.hasOwn(a, key) && Object.hasOwn(b, key) && equalIn(types, within(type.of), a[key], b[key]),
    );
  }
  const fields = structOf(types, type)?.fields;
  return names.every((name) => {
    const field = fields?.get(name);
    return field ? equalIn(types, field, a[name] ?? undefined, b[name] ?? undefined) : semanticEqual(a[name], b[name]);
  });
}

/** The items of lists and maps are never pointers. */
function within(type: TypeExpr): Slot {
  return { type, pointer: false };
}

/** True for a value that Go cannot distinguish from an absent one. */
function isUnset(types: TypeTable, { type, pointer }: Slot, value: unknown): boolean {
  if (type.kind === 'list' || type.kind === 'map') return semanticEqual(value, undefined);
  if (pointer !== false) return false;
  if (type.kind === 'scalar') return value === '' || value === 0 || value === false;
  if (!structOf(types, type)) return semanticEqual(value, undefined);
  return isJsonObject(value) && equalIn(types, { type, pointer }, value, {});
}
