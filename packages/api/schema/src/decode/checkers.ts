import { extensionOf, isJsonObject, isShared, setOwn, shareValue } from '@trireme/base';
import { compilePerTable } from '../compile-per-table.ts';
import type { FieldType, Scalar, TypeData, TypeExpr, TypeTable } from '../type-table.ts';
import { unsetValue } from '../unset-value.ts';
import { type Check, checkAny, checkIntOrString, checkQuantity, scalarCheck, timeCheck } from './check-scalars.ts';
import type { DecodeContext } from './decode-context.ts';

const scalarNames: Readonly<Record<Scalar, string>> = {
  string: 'string',
  'string:byte': '[]uint8',
  int32: 'int32',
  int64: 'int64',
  number: 'float64',
  boolean: 'bool',
};

const group = 'apiextensions-apiserver.pkg.apis.apiextensions.v1';

/**
 * Checks the fields of a JSON schema that allow one of two types. Upstream decodes their content separately, so it
 * drops unknown fields there without an error or a warning.
 */
function jsonSchemaChecks(typeId: string, ofType: (id: string) => Check): Check | undefined {
  if (!typeId.startsWith(`${group}.JSONSchemaPropsOr`)) return undefined;
  const schema = ofType(`${group}.JSONSchemaProps`);
  switch (typeId.slice(group.length + 1)) {
    case 'JSONSchemaPropsOrBool':
      return (value, context) => {
        if (typeof value === 'boolean') return value;
        if (!isJsonObject(value)) return context.refuse('boolean or JSON schema expected');
        return context.silently(() => schema(value, context));
      };
    case 'JSONSchemaPropsOrArray':
      return (value, context) =>
        context.silently(() =>
          Array.isArray(value) ? value.map((item) => schema(item, context)) : schema(value, context),
        );
    default:
      return (value, context) => (Array.isArray(value) ? value : context.silently(() => schema(value, context)));
  }
}

/** The check of a type, compiled on first use. */
export const checkOfType: (table: TypeTable, typeId: string) => Check = compilePerTable(createCheckers);

function createCheckers(table: TypeTable): (typeId: string) => Check {
  const compiled = new Map<string, Check>();
  const ofType = (typeId: string): Check => {
    const known = compiled.get(typeId);
    if (known) return known;
    // Types may refer to themselves (JSONSchemaProps), so the fields of a struct are compiled with its first value.
    const check = compileType(table, typeId, ofExpr, ofType);
    compiled.set(typeId, check);
    return check;
  };
  const ofExpr = (type: TypeExpr, goType: string): Check => {
    switch (type.kind) {
      case 'scalar':
        return scalarCheck(type.scalar, goType);
      case 'list':
        return listCheck(ofExpr(type.of, goElementName(goType, type.of)), nullItem(table, type.of), goType);
      case 'map':
        return mapCheck(ofExpr(type.of, goElementName(goType, type.of)), nullItem(table, type.of), goType);
      case 'named':
        return ofType(type.typeId);
    }
  };
  return ofType;
}

type ExprCheck = (type: TypeExpr, goType: string) => Check;

const microTime = 'apimachinery.pkg.apis.meta.v1.MicroTime';

function compileType(table: TypeTable, typeId: string, ofExpr: ExprCheck, ofType: (id: string) => Check): Check {
  const type = table.type(typeId);
  if (!type) return checkAny;
  switch (type.is) {
    case 'string':
      return checkQuantity;
    case 'string:date-time':
      return timeCheck(typeId === microTime ? 'micros' : 'seconds');
    case 'string:int-or-string':
      return checkIntOrString;
    case 'any':
      return jsonSchemaChecks(typeId, ofType) ?? checkAny;
    case 'object':
      return checkAny;
    case undefined:
      return structCheck(table, type, ofExpr);
  }
}

interface FieldCheck {
  /** A value of this JavaScript type needs no further check. */
  readonly plain: 'string' | 'boolean' | undefined;
  /** True if upstream omits an empty value when it writes the object. */
  readonly omitsEmpty: boolean;
  readonly check: Check;
}

function fieldCheck(field: FieldType, ofExpr: ExprCheck): FieldCheck {
  const scalar = field.type.kind === 'scalar' ? field.type.scalar : undefined;
  const plain = scalar === 'string' || scalar === 'boolean' ? scalar : undefined;
  const omitsEmpty =
    field.type.kind !== 'named' && field.pointer === false && !field.writesZero && !keptWhenEmpty.has(field.name);
  const check = ofExpr(field.type, goTypeNameOfField(field));
  return { plain, omitsEmpty, check: field.name === 'spec' ? checkOnce(check) : check };
}

/** Returns the same result for a shared value that has passed the check before. */
function checkOnce(check: Check): Check {
  const passed = new WeakMap<object, object>();
  const once: Check = (value, context) => {
    if (!isShared(value) || !context.canonicalQuantity) return check(value, context);
    const base = extensionOf(value)?.base;
    if (base && once(base, context) === base) return value;
    const known = passed.get(value);
    if (known) return known;
    const checked = check(value, context);
    if (context.strictErrors.size > 0 || !isJsonObject(checked)) return checked;
    const result = shareValue(checked);
    passed.set(value, result);
    passed.set(result, result);
    return result;
  };
  return once;
}

/** With an empty list of managers a client stops the tracking of an object's fields, so the list must stay. */
const keptWhenEmpty: ReadonlySet<string> = new Set(['managedFields']);

function isEmpty(value: unknown): boolean {
  if (typeof value !== 'object') return value === '' || value === false || value === 0;
  for (const _key in value) return false;
  return true;
}

function structCheck(table: TypeTable, type: TypeData, ofExpr: ExprCheck): Check {
  const goType = goTypeName({ kind: 'named', typeId: type.id });
  const owner = type.id.slice(type.id.lastIndexOf('.') + 1);
  const checks = new Map<string, FieldCheck>();
  const checkOf = (name: string): FieldCheck | undefined => {
    const known = checks.get(name);
    if (known) return known;
    const field = type.fields.get(name);
    if (!field) return undefined;
    const check = fieldCheck(field, ofExpr);
    checks.set(name, check);
    return check;
  };
  /** The structs that upstream writes even if unset. Compiled with the first value, as the fields are. */
  let unsetStructs: readonly (readonly [string, unknown])[] | undefined;
  const findUnsetStructs = (context: DecodeContext): typeof unsetStructs & {} =>
    [...type.fields.values()]
      .filter((field) => isJsonObject(unsetValue(table, field)))
      .map(({ name }) => [name, checkOf(name)?.check({}, context)]);
  return (value, context) => {
    if (!isJsonObject(value)) return context.mismatch(value, goType, 'struct');
    unsetStructs ??= findUnsetStructs(context);
    let copy: Record<string, unknown> | undefined;
    for (const name in value) {
      const item = value[name];
      if (item === undefined) continue;
      const field = checkOf(name);
      if (field === undefined) context.unknown(name);
      if (field === undefined || item === null || (field.omitsEmpty && field.plain === typeof item && isEmpty(item))) {
        copy ??= { ...value };
        delete copy[name];
        continue;
      }
      if (field.plain !== undefined && typeof item === field.plain) continue;
      context.push(name, owner);
      const checked = field.check(item, context);
      context.pop();
      if (field.omitsEmpty && isEmpty(checked)) {
        copy ??= { ...value };
        delete copy[name];
      } else if (checked !== item) {
        copy ??= { ...value };
        copy[name] = checked;
      }
    }
    for (const [name, empty] of unsetStructs) {
      if (value[name] !== undefined && value[name] !== null) continue;
      copy ??= { ...value };
      copy[name] = empty;
    }
    return copy ?? value;
  };
}

function listCheck(element: Check, zero: unknown, goType: string): Check {
  return (value, context) => {
    if (!Array.isArray(value)) return context.mismatch(value, goType, 'slice');
    let copy: unknown[] | undefined;
    for (let i = 0; i < value.length; i++) {
      const item: unknown = value[i];
      const checked = item === null ? zero : checkWithin(element, item, i, context);
      if (checked !== item) {
        copy ??= [...value];
        copy[i] = checked;
      }
    }
    return copy ?? value;
  };
}

function mapCheck(element: Check, zero: unknown, goType: string): Check {
  return (value, context) => {
    if (!isJsonObject(value)) return context.mismatch(value, goType, 'map');
    let copy: Record<string, unknown> | undefined;
    for (const key in value) {
      const item = value[key];
      if (item === undefined) continue;
      const checked = item === null ? zero : checkWithin(element, item, key, context);
      if (checked !== item) {
        copy ??= { ...value };
        setOwn(copy, key, checked);
      }
    }
    return copy ?? value;
  };
}

function checkWithin(check: Check, value: unknown, step: string | number, context: DecodeContext): unknown {
  context.push(step, '');
  const checked = check(value, context);
  context.pop();
  return checked;
}

/** The value that replaces null in a list or map: Go's zero value. */
function nullItem(table: TypeTable, type: TypeExpr): unknown {
  switch (type.kind) {
    case 'scalar':
      return type.scalar === 'boolean' ? false : type.scalar.startsWith('string') ? '' : 0;
    case 'list':
      return [];
    case 'map':
      return {};
    case 'named': {
      const is = table.type(type.typeId)?.is;
      return is === 'string'
        ? '0'
        : is === 'string:int-or-string'
          ? 0
          : is === undefined || is === 'object'
            ? {}
            : null;
    }
  }
}

/** 'api.core.v1.Pod' -> 'v1.Pod', as Go's reflection prints it. */
function goTypeName(type: TypeExpr): string {
  switch (type.kind) {
    case 'scalar':
      return scalarNames[type.scalar];
    case 'list':
      return `[]${goTypeName(type.of)}`;
    case 'map':
      return `map[string]${goTypeName(type.of)}`;
    case 'named':
      return type.typeId.split('.').slice(-2).join('.');
  }
}

function goTypeNameOfField(field: FieldType): string {
  return field.goType ?? goTypeName(field.type);
}

/** The name of the element type of a list or map. The list or map may be a named type in Go. */
function goElementName(listName: string, element: TypeExpr): string {
  if (listName.startsWith('[]')) return listName.slice(2);
  if (listName.startsWith('map[string]')) return listName.slice(11);
  return goTypeName(element);
}
