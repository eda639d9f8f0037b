import { equalAsType, type FieldError, firstFindings, validateImmutable } from '@trireme/api-machinery';
import { invariant } from '@trireme/base';
import { type ApiObject, builtinTypes, type ResourceRef } from '@trireme/schema';
import { createdAtColumn, nameColumn } from './cells.ts';
import { type ColumnDefinition, type ColumnSet, defineColumns } from './define-columns.ts';
import type { Kind, Verb } from './kind.ts';
import { warningsOfIdleFields } from './without-effect.ts';
import { zeroRequired } from './zero-required.ts';

/**
 * The definition of a built-in kind. Only `ref` is required. By default a kind has every verb, names that are DNS
 * subdomains, no status, no rules, and the columns Name and Created At.
 */
export type KindDefinition<T extends ApiObject> = Partial<Omit<Kind<T>, 'ref' | 'columns' | 'row' | keyof Rules<T>>> &
  Rules<T> & {
    readonly ref: ResourceRef<T>;
    /** Fields that no update may change: 'type', 'spec.selector'. */
    readonly immutable?: readonly FieldName<T>[];
    /**
     * Set while no component acts on the kind: 'enforce network policies'. New objects then cause the warning that
     * Trireme does not do this yet.
     */
    readonly doesNotYet?: string;
    /** The columns of `kubectl get`. `defineColumns` makes a set whose cells share a computation. */
    readonly columns?: readonly ColumnDefinition<T, undefined>[] | ColumnSet<T>;
  };

/** The rules of a kind. They may be generators. */
interface Rules<T extends ApiObject> {
  validateCreate?(object: T): Iterable<FieldError>;
  validate?(object: T): Iterable<FieldError>;
  validateUpdate?(object: T, old: T): Iterable<FieldError>;
  validateStatusUpdate?(object: T, old: T): Iterable<FieldError>;
  warnings?(object: T, old: T | undefined): Iterable<string>;
}

type FieldName<T> =
  | Exclude<keyof T & string, keyof ApiObject>
  | (T extends { readonly spec?: infer Spec } ? `spec.${keyof NonNullable<Spec> & string}` : never);

export const allVerbs: readonly Verb[] = [
  'create',
  'delete',
  'deletecollection',
  'get',
  'list',
  'patch',
  'update',
  'watch',
];

/** Completes the definition of a built-in kind. */
export function defineKind<T extends ApiObject>(definition: KindDefinition<T>): Kind<T> {
  const { ref, immutable = [], doesNotYet, columns = [nameColumn, createdAtColumn], ...own } = definition;
  const typeId = own.typeId ?? builtinTypes.typeIdOf(ref);
  invariant(typeId !== undefined, `the schema has no type for ${ref.kind} of ${ref.group}/${ref.version}`);
  return {
    ref,
    typeId,
    listKind: `${ref.kind}List`,
    singular: ref.kind.toLowerCase(),
    shortNames: [],
    categories: [],
    verbs: allVerbs,
    hasStatus: false,
    hasGeneration: false,
    nameRule: 'dns-subdomain',
    ...own,
    ...('row' in columns ? columns : defineColumns(columns)),
    validateCreate: (object) => [...(own.validateCreate?.(object) ?? [])],
    validate: (object) => [...(own.validate?.(object) ?? [])],
    validateUpdate: (object, old) => [
      ...immutable.flatMap((name) => validateImmutable(valueAt(object, name), valueAt(old, name), name)),
      ...(own.validateUpdate?.(object, old) ?? []),
    ],
    validateStatusUpdate: (object, old) => [...(own.validateStatusUpdate?.(object, old) ?? [])],
    warnings: (object, old) =>
      firstFindings(
        [
          ...(own.warnings?.(object, old) ?? []),
          ...idleFieldWarnings(typeId, object, old),
          ...(doesNotYet === undefined || old ? [] : [notYetWarning(ref.kind, doesNotYet)]),
        ],
        String,
      ),
    changesGeneration:
      own.changesGeneration ?? ((object, old) => !equalAsType(builtinTypes, typeId, specified(object), specified(old))),
    defaults(object) {
      const complete = zeroRequired(typeId, object);
      return own.defaults?.(complete) ?? complete;
    },
  };
}

/** An update repeats no warning that the stored object has had. */
function idleFieldWarnings(typeId: string, object: ApiObject, old: ApiObject | undefined): readonly string[] {
  const warnings = warningsOfIdleFields(typeId, object);
  const known = new Set(old && warnings.length > 0 ? warningsOfIdleFields(typeId, old) : []);
  return warnings.filter((warning) => !known.has(warning));
}

/** The fields that a user specifies: all but metadata and status. */
function specified(object: ApiObject & { readonly status?: unknown }): unknown {
  const { metadata: _metadata, status: _status, ...rest } = object;
  return rest;
}

function valueAt(object: ApiObject, name: string): unknown {
  return name.split('.').reduce<unknown>((value, key) => (value as Record<string, unknown> | undefined)?.[key], object);
}

/** For kinds whose status updates change no metadata: keeps labels, annotations, finalizers and owners. */
export function keepMetadata<T extends ApiObject>(object: T, old: T): T {
  const { labels, annotations, finalizers, ownerReferences } = old.metadata;
  return { ...object, metadata: { ...object.metadata, labels, annotations, finalizers, ownerReferences } };
}

/**
 * The warning for objects and fields that are stored and checked, but that no component of the project acts on yet.
 * `action` completes the sentence: 'bind claims to volumes'. Kinds that are wholly without effect have the field
 * `doesNotYet` in their definition.
 */
export function notYetWarning(place: { toString(): string }, action: string): string {
  return `${place}: Trireme does not ${action} yet`;
}
