import { equalJson, isJsonObject, type JsonValue } from '@trireme/base';
import { formatJson, jsonKind } from '@trireme/schema';
import { statusErrors } from '../errors/status-errors.ts';
import { editAt, PointerError, parsePointer, valueAt } from './json-pointer.ts';
import { patchNotApplicable } from './patch-error.ts';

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
  return patch;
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

function createStep(): (document: JsonValue, operation: { readonly [key: string]: unknown }) => JsonValue {
  let copied = 0;
  return (document, operation) => {
    const path = pointerIn(operation, 'path');
    switch (operation.op) {
      case 'add':
        return editAt(document, path, { insert: valueIn(operation) });
      case 'replace':
        return editAt(document, path, { set: valueIn(operation) });
      case 'remove':
        return editAt(document, path, { remove: true });
      case 'test':
        if (equalJson(valueAt(document, path), valueIn(operation))) return document;
        throw new FailedTest('the tested value differs');
      case 'move': {
        const from = pointerIn(operation, 'from');
        const value = valueAt(document, from);
        return editAt(editAt(document, from, { remove: true }), path, { insert: value });
      }
      case 'copy': {
        const value = valueAt(document, pointerIn(operation, 'from'));
        copied += formatJson(value).length;
        if (copied > maxJsonPatchCopySize) throw new PointerError('copies exceed the size that a patch may make');
        return editAt(document, path, { insert: value });
      }
      default:
        throw new PointerError(`unexpected kind of operation: ${String(operation.op)}`);
    }
  };
}

/**
 * Applies a JSON Patch (RFC 6902). Throws a StatusError: 400 if the patch is malformed, 413 if it is too long, 422 if
 * an operation fails. The `cause` of a `test` that fails has the code 'test-failed'.
 */
export function applyJsonPatch(document: JsonValue, patch: unknown): JsonValue {
  const run = createStep();
  return decode(patch).reduce<JsonValue>((current, operation, i) => {
    try {
      return run(current, operation);
    } catch (error) {
      if (!(error instanceof PointerError)) throw error;
      const why = `operation ${i} (${String(operation.op)} ${String(operation.path)}): ${error.message}`;
      throw patchNotApplicable(why, error instanceof FailedTest ? 'test-failed' : 'not-applicable');
    }
  }, document);
}
