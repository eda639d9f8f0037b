import { cloneJson, equalJson, isJsonObject, type JsonValue } from '@trireme/base';
import { formatJson, jsonKind, maxJsonDepth } from '@trireme/schema';
import { goPrint } from '../errors/go-print.ts';
import { statusErrors } from '../errors/status-errors.ts';
import { Draft, PointerError, parsePointer } from './json-pointer.ts';
import { patchNotApplicable, withinPatchLimit } from './patch-error.ts';

/** Limits the work that a small patch can cause. */
export const maxJsonPatchOperations = 10_000;
/** The limit for all copies of a patch together, in characters of JSON. It equals the limit for a request body. */
const maxJsonPatchCopySize = 3 * 1024 * 1024;

function undecodable(value: unknown, goType: string): Error {
  const message = `error decoding patch: json: cannot unmarshal ${jsonKind(value)} into Go value of type ${goType}`;
  return statusErrors.badRequest(message);
}

function decode(patch: unknown): readonly { readonly [key: string]: unknown }[] {
  if (!Array.isArray(patch)) throw undecodable(patch, '[]handlers.jsonPatchOp');
  for (const operation of patch) {
    if (!isJsonObject(operation)) throw undecodable(operation, 'handlers.jsonPatchOp');
  }
  if (patch.length > maxJsonPatchOperations) {
    const message = `The allowed maximum operations in a JSON patch is ${maxJsonPatchOperations}, got ${patch.length}`;
    throw statusErrors.requestEntityTooLarge(message);
  }
  if (isTooDeep(patch)) throw statusErrors.badRequest('error decoding patch: exceeded max depth');
  return patch;
}

/** Operations can put deep values into each other, and so nest deeper than any request. */
function isTooDeep(value: JsonValue | undefined, levels = maxJsonDepth): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return levels === 0 || Object.values(value).some((child) => isTooDeep(child, levels - 1));
}

function pointerIn(operation: { readonly [key: string]: unknown }, field: 'path' | 'from'): readonly string[] {
  const text = operation[field];
  const pointer = typeof text === 'string' ? parsePointer(text) : undefined;
  if (!pointer) throw new PointerError(`${field} is no JSON pointer`);
  return pointer;
}

/** An operation without a value has the value null. */
function valueIn(operation: { readonly [key: string]: unknown }): JsonValue {
  return (operation.value ?? null) as JsonValue;
}

class FailedTest extends PointerError {}

function createStep(draft: Draft): (operation: { readonly [key: string]: unknown }) => void {
  let copied = 0;
  return (operation) => {
    const path = pointerIn(operation, 'path');
    switch (operation.op) {
      case 'add':
        return draft.edit(path, { insert: valueIn(operation) });
      case 'replace':
        return draft.edit(path, { set: valueIn(operation) });
      case 'remove':
        return draft.edit(path, { remove: true });
      case 'test':
        if (equalJson(draft.valueAt(path), valueIn(operation))) return;
        throw new FailedTest('the tested value differs');
      case 'move': {
        const from = pointerIn(operation, 'from');
        const value = draft.valueAt(from);
        draft.edit(from, { remove: true });
        return draft.edit(path, { insert: value });
      }
      case 'copy': {
        const value = draft.valueAt(pointerIn(operation, 'from'));
        if (isTooDeep(value)) throw new PointerError('the copied value exceeds the max depth');
        copied += formatJson(value).length;
        if (copied > maxJsonPatchCopySize) throw new PointerError('copies exceed the size that a patch may make');
        return draft.edit(path, { insert: cloneJson(value) });
      }
      default:
        throw new PointerError(`unexpected kind of operation: ${goPrint(operation.op)}`);
    }
  };
}

/**
 * Applies a JSON Patch (RFC 6902). Throws a StatusError: 400 if the patch is malformed, 413 if it is too long, 422 if
 * an operation fails. The `cause` of a `test` that fails has the code 'test-failed'.
 */
export function applyJsonPatch(document: JsonValue, patch: unknown): JsonValue {
  const draft = new Draft(document);
  const run = createStep(draft);
  withinPatchLimit(() => {
    for (const [i, operation] of decode(patch).entries()) {
      try {
        run(operation);
      } catch (error) {
        if (!(error instanceof PointerError)) throw error;
        const why = `operation ${i} (${goPrint(operation.op)} ${goPrint(operation.path)}): ${error.message}`;
        throw patchNotApplicable(why, error instanceof FailedTest ? 'test-failed' : 'not-applicable');
      }
    }
  });
  if (isTooDeep(draft.root)) throw patchNotApplicable('the result exceeds the max depth');
  return draft.root;
}
