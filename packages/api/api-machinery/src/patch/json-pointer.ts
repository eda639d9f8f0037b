import { countSteps, isJsonObject, type JsonValue, setOwn } from '@trireme/base';

/** Parses a JSON Pointer (RFC 6901): '/spec/a~1b' gives ['spec', 'a/b']. Undefined if the text is no pointer. */
export function parsePointer(text: string): readonly string[] | undefined {
  if (text === '') return [];
  if (!text.startsWith('/')) return undefined;
  return text
    .slice(1)
    .split('/')
    .map((token) => token.replaceAll('~1', '/').replaceAll('~0', '~'));
}

/** A change of the value that a pointer names. */
export type Edit = { readonly set: JsonValue } | { readonly insert: JsonValue } | { readonly remove: true };

/** The error for a pointer to a missing value. Its message is for logs. */
export class PointerError extends Error {
  override readonly name = 'PointerError';
}

/** Parses a list index below `size`. As upstream, a negative index counts from the end. */
function indexOf(token: string, length: number, size: number): number {
  if (!/^[-+]?\d+$/.test(token)) throw new PointerError(`'${token}' is no index of a list`);
  const given = Number(token);
  const index = given < 0 ? given + size : given;
  if (index < 0 || index >= size) throw new PointerError(`index ${token} is outside a list of ${length}`);
  return index;
}

/** The engine moves about this many items of a list in the time of one step. */
const movesPerStep = 500;

function editList(list: JsonValue[], token: string, edit: Edit): void {
  const isInsert = 'insert' in edit;
  const index = isInsert && token === '-' ? list.length : indexOf(token, list.length, list.length + (isInsert ? 1 : 0));
  if ('set' in edit) {
    list[index] = edit.set;
    return;
  }
  countSteps((list.length - index) / movesPerStep);
  if (isInsert) list.splice(index, 0, edit.insert);
  else list.splice(index, 1);
}

/** As upstream, but unlike the RFC, `set` may add a missing key. */
function editObject(object: Record<string, JsonValue>, key: string, edit: Edit): void {
  if ('insert' in edit) setOwn(object, key, edit.insert);
  else if ('set' in edit) setOwn(object, key, edit.set);
  else if (Object.hasOwn(object, key)) delete object[key];
  else throw new PointerError(`there is no key '${key}'`);
}

/** The child of a value. Throws PointerError if it does not exist. */
function step(value: JsonValue, token: string): JsonValue {
  if (Array.isArray(value)) return value[indexOf(token, value.length, value.length)] as JsonValue;
  if (isJsonObject(value) && Object.hasOwn(value, token)) return value[token] as JsonValue;
  throw new PointerError(`there is nothing at '${token}'`);
}

/** Changes `parent` in place. */
function editChild(parent: JsonValue, token: string, edit: Edit): void {
  if (Array.isArray(parent)) editList(parent, token, edit);
  else if (isJsonObject(parent)) editObject(parent as Record<string, JsonValue>, token, edit);
  else throw new PointerError(`'${token}' cannot be a child of a scalar`);
}

/**
 * A document with a series of edits. It shares unchanged values with the original, and copies each changed object or list once,
 * so an edit takes the time of its pointer, whatever the size of the document.
 */
export class Draft {
  root: JsonValue;
  /** The copies, which edits change in place. Each stands in only one place of the document. */
  private readonly copies = new Set<JsonValue>();

  constructor(root: JsonValue) {
    this.root = root;
  }

  /** The value at a pointer; null if only the last key is missing. Throws PointerError if a value before it is missing. */
  valueAt(pointer: readonly string[]): JsonValue {
    const last = pointer.at(-1);
    if (last === undefined) return this.root;
    const parent = pointer.slice(0, -1).reduce(step, this.root);
    return isJsonObject(parent) && !Object.hasOwn(parent, last) ? null : step(parent, last);
  }

  /** The new value must not be a part of this document: remove it first, or clone it. */
  edit(pointer: readonly string[], edit: Edit): void {
    const last = pointer.at(-1);
    if (last === undefined) {
      if (!('set' in edit) || typeof edit.set !== 'object' || edit.set === null)
        throw new PointerError('the whole document can only be replaced, by an object or a list');
      this.root = edit.set;
      return;
    }
    this.root = this.writable(this.root);
    let parent = this.root;
    for (const token of pointer.slice(0, -1)) {
      const child = this.writable(step(parent, token));
      editChild(parent, token, { set: child });
      parent = child;
    }
    editChild(parent, last, edit);
  }

  private writable(value: JsonValue): JsonValue {
    if (typeof value !== 'object' || value === null || this.copies.has(value)) return value;
    const copy = Array.isArray(value) ? [...value] : { ...value };
    this.copies.add(copy);
    return copy;
  }
}
