import { type FieldError, fieldErrorMessage, firstFindings } from '@trireme/api-machinery';
import { type Bytes, countSteps, fromUtf8, invariant, isJsonObject, withinSteps } from '@trireme/base';
import { builtinKinds, type Kind, kindsOf, unstableKinds, type Write, writeErrors } from '@trireme/kinds';
import { formatJson, parseExactJson } from '@trireme/schema';
import { customresourcedefinitions } from '@trireme/schema/resources';
import type { CustomResourceDefinition } from '@trireme/schema/types/apiextensions/v1';
import type { ObjectStore } from '../store/object-store.ts';

/** A `Write` as plain data, which another thread can receive. */
export interface CheckMessage {
  readonly ref: Pick<Kind['ref'], 'group' | 'version' | 'resource'>;
  /** The JSON of the definition, for a custom resource. */
  readonly definition: Bytes | undefined;
  /** JSON. */
  readonly object: string;
  readonly old: string | undefined;
  readonly subresource: string;
}

/** Answers a check in another thread, with `answerCheck`. */
export type CheckElsewhere = (message: CheckMessage) => Promise<readonly FieldError[]>;

export type CheckObject = (check: Write) => Promise<readonly FieldError[]>;

/** The steps that a check or a policy may take on the event loop: about 20 ms. */
export const mostStepsOnLoop = 40_000;

/**
 * Long lists, expressions and definitions of custom resources can take seconds, in which the thread would not answer Raft's
 * messages. So a check that takes long starts again in another thread.
 */
export function createObjectChecks(
  store: Pick<ObjectStore, 'cached'>,
  checkElsewhere: CheckElsewhere | undefined,
): CheckObject {
  return async (check) => {
    if (!checkElsewhere) return firstErrors(check);
    const here = (): readonly FieldError[] => {
      if (!check.kind.schema) countSize([check.object, check.old]);
      return firstErrors(check);
    };
    return withinSteps(mostStepsOnLoop, here) ?? (await checkElsewhere(messageOf(store, check)));
  };
}

/** The rules of built-in kinds count no steps. Some compare the items of lists in pairs, so items weigh more than fields. */
function countSize(value: unknown): void {
  countSteps(5);
  if (Array.isArray(value)) {
    countSteps(20 * value.length);
    for (const item of value) countSize(item);
  } else if (isJsonObject(value)) {
    // With `for in`, V8 compiles and discards this function thousands of times.
    for (const key of Object.keys(value)) if (key !== 'fieldsV1') countSize(value[key]);
  }
}

/** Errors that only warn come last, so they cannot displace one that refuses the write. */
function firstErrors(check: Write): readonly FieldError[] {
  const errors = writeErrors(check).toSorted((a, b) => Number(a.isRatcheted ?? 0) - Number(b.isRatcheted ?? 0));
  return firstFindings(errors, fieldErrorMessage);
}

function messageOf(store: Pick<ObjectStore, 'cached'>, { kind, object, old, subresource }: Write): CheckMessage {
  const { group, version, resource } = kind.ref;
  return {
    ref: { group, version, resource },
    definition: store.cached(customresourcedefinitions, undefined, `${resource}.${group}`)?.json,
    object: formatJson(object),
    old: old && formatJson(old),
    subresource,
  };
}

/** Does the check of a message. */
export function answerCheck({ ref, definition, object, old, subresource }: CheckMessage): readonly FieldError[] {
  const parsed = <T>(text: string): T => parseExactJson(text) as T;
  const kinds = definition
    ? kindsOf(parsed<CustomResourceDefinition>(fromUtf8(definition))).kinds
    : [...builtinKinds, ...unstableKinds(builtinKinds)];
  const kind = kinds.find(
    (each) => each.ref.resource === ref.resource && each.ref.group === ref.group && each.ref.version === ref.version,
  );
  invariant(kind, `there is no kind for ${ref.resource} of ${ref.group}/${ref.version}`);
  return firstErrors({
    kind,
    object: parsed(object),
    old: old === undefined ? undefined : parsed(old),
    subresource,
  });
}
