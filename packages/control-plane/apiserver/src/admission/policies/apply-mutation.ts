import { applyJsonPatch, mergeConfiguration, StatusError } from '@trireme/api-machinery';
import { hasCode, type JsonObject, type JsonValue, messageOf } from '@trireme/base';
import { runtimeCostBudget } from '@trireme/cel';
import type { Kind } from '@trireme/kinds';
import type { ApiObject, TypeTable } from '@trireme/schema';
import { trackingOf } from '../../registry/field-tracker.ts';
import { decodeChanged } from '../webhooks/patch-object.ts';
import type { Evaluate } from './evaluator.ts';
import type { CompiledMutation, MutatingExpressions } from './mutating-expressions.ts';
import type { RequestData } from './request-data.ts';

/** A mutation failed. The failurePolicy decides about the request. */
export class MutationError extends Error {
  override readonly name = 'MutationError';
}

/** Applies one mutation to `data.object`, which has the form of `kind`. Throws MutationError. */
export async function applyMutation(
  { types, evaluate }: { readonly types: TypeTable; readonly evaluate: Evaluate },
  kind: Kind,
  { variables }: MutatingExpressions,
  { type, compiled }: CompiledMutation,
  data: RequestData,
): Promise<ApiObject> {
  if ('error' in compiled) throw new MutationError(compiled.error);
  const { outcomes } = await evaluate({ expressions: [compiled], variables, budget: runtimeCostBudget }, data);
  const [outcome = { error: 'no result' }] = outcomes;
  if (outcome.misplaced !== undefined && type === 'ApplyConfiguration')
    throw new MutationError(`type mismatch: ${outcome.misplaced}`);
  if ('error' in outcome) throw new MutationError(outcome.error);
  const before = data.object as JsonObject;
  const { value } = outcome;
  const after = type === 'JSONPatch' ? patched(before, value) : merged(types, kind, before, value as JsonObject);
  return decodeChanged(types, kind, after);
}

/** As upstream, a patch whose `test` fails changes nothing. */
function patched(object: JsonObject, patch: JsonValue): JsonValue {
  try {
    return applyJsonPatch(object, patch);
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    if (hasCode(error.cause, 'test-failed')) return object;
    throw new MutationError(`JSON Patch: ${messageOf(error)}`);
  }
}

function merged(types: TypeTable, kind: Kind, object: JsonObject, configuration: JsonObject): JsonValue {
  const { shape } = trackingOf(types, kind, '', '');
  const { apiVersion, kind: name } = object;
  const result = mergeConfiguration(object, { ...configuration, apiVersion, kind: name }, shape);
  if ('object' in result) return result.object;
  throw new MutationError(`error applying patch: ${result.error}`);
}
