import { type FieldError, type FieldPath, fieldErrors } from '@trireme/api-machinery';
import { countSteps, isJsonObject } from '@trireme/base';
import type { JSONSchemaProps, ValidationRule } from '@trireme/schema/types/apiextensions/v1';
import { resolveFieldPath } from '../field-path.ts';
import { type Occurrences, occurrencesWithin, RuleCosts } from '../rules/rule-costs.ts';
import { headerFields } from './header-problem.ts';
import { keyErrors, listErrors } from './list-errors.ts';
import { ruleErrors } from './rule-errors.ts';
import { schemaAt } from './subschemas.ts';

const reasons = ['FieldValueDuplicate', 'FieldValueForbidden', 'FieldValueInvalid', 'FieldValueRequired'];
const lineBreak = /[\n\r]/;

type Errors = Iterable<FieldError>;

export interface SchemaErrorsOptions {
  /** False for schemas with other errors, whose data may have no types for expressions. */
  readonly compilesRules: boolean;
}

/**
 * The general rules of schemas, in upstream's order, and the errors in x-kubernetes-validations. `structuralErrors` has the
 * rules that make a schema structural.
 */
export function schemaErrors(
  schema: JSONSchemaProps,
  at: FieldPath,
  { compilesRules }: SchemaErrorsOptions,
): readonly FieldError[] {
  const check = new SchemaCheck();
  check.visit(schema, at, { isResource: true, isRoot: true, rules: compilesRules, occurrences: 1 });
  return [...check.errors, ...check.ruleErrors, ...check.costs.errors(at)];
}

/** What a schema may do at its place. */
interface SchemaPlace {
  readonly isRoot?: boolean;
  readonly isResource?: boolean;
  /** Why the schema cannot set a default: 'in top-level metadata'. Undefined if it can. */
  readonly noDefaults?: string | undefined;
  /** True within the metadata of an API object. */
  readonly inMetadata?: boolean;
  /** The outermost list or map around whose items have no previous value, so rules cannot use `oldSelf`. */
  readonly uncorrelated?: FieldPath | undefined;
  /** True if the rules of this schema are compiled. */
  readonly rules: boolean;
  readonly occurrences: Occurrences;
}

const types = ['array', 'boolean', 'integer', 'number', 'object', 'string'];

class SchemaCheck {
  readonly errors: FieldError[] = [];
  readonly ruleErrors: FieldError[] = [];
  readonly costs = new RuleCosts();

  visit(schema: JSONSchemaProps, at: FieldPath, place: SchemaPlace): void {
    countSteps(20);
    const before = this.errors.length;
    if (!isPlain(schema, place)) this.add(fieldErrorsOf(schema, at, place));
    if (schema.uniqueItems) {
      const detail = 'uniqueItems cannot be set to true since the runtime complexity becomes quadratic';
      this.errors.push(fieldErrors.forbidden(at.child('uniqueItems'), detail));
    }
    this.visitContent(schema, at, place);
    const rules = schema['x-kubernetes-validations'];
    if (hasExtensions(schema)) {
      this.add(extensionErrors(schema, at));
      this.add(listErrors(schema, at));
      this.add(keyErrors(schema, at));
      this.add(validationErrors(schema, at));
    }
    // Other errors at or below this schema would make those of its rules hard to understand.
    if (!rules?.length || !place.rules || this.errors.length > before) return;
    const { isResource = false, uncorrelated, occurrences } = place;
    this.ruleErrors.push(...ruleErrors(schema, at, { isResource, uncorrelated, occurrences, costs: this.costs }));
  }

  private add(errors: Errors): void {
    for (const error of errors) this.errors.push(error);
  }

  private visitContent(schema: JSONSchemaProps, at: FieldPath, place: SchemaPlace): void {
    const { isRoot: _isRoot, ...own } = place;
    const occurrences = occurrencesWithin(schema, place.occurrences);
    this.visitMap(schema, at, { ...own, occurrences });
    // Most properties share one place, because schemas can have 100,000 of them.
    const plain = placeOfProperties(schema, at, { ...own, isResource: false, occurrences });
    const hasHeader = place.isRoot || schema['x-kubernetes-embedded-resource'] === true;
    for (const name in schema.properties) {
      const property = schema.properties[name] as JSONSchemaProps;
      const inner = hasHeader && headerFields.has(name) ? placeOfHeader(name, plain, place) : plain;
      const isResource = property['x-kubernetes-embedded-resource'] === true;
      this.visit(property, at.child('properties').key(name), isResource ? { ...inner, isResource } : inner);
    }
    const restriction = { ...own, rules: false };
    if (schema.not) this.visit(schema.not, at.child('not'), restriction);
    for (const name of ['allOf', 'oneOf', 'anyOf'] as const) {
      const inner = schema[name];
      if (inner) for (const [i, each] of inner.entries()) this.visit(each, at.child(name).index(i), restriction);
    }
    const items = schemaAt(schema.items);
    if (!items) return;
    const uncorrelated = schema['x-kubernetes-list-type'] === 'map' ? own.uncorrelated : (own.uncorrelated ?? at);
    const isResource = items['x-kubernetes-embedded-resource'] === true;
    this.visit(items, at.child('items'), { ...own, uncorrelated, isResource, occurrences });
  }

  private visitMap(schema: JSONSchemaProps, at: FieldPath, place: SchemaPlace): void {
    const { additionalProperties, properties } = schema;
    if (additionalProperties === undefined) return;
    const path = at.child('additionalProperties');
    if (properties && Object.keys(properties).length > 0 && additionalProperties !== true) {
      this.errors.push(fieldErrors.forbidden(path, 'additionalProperties and properties are mutual exclusive'));
    }
    const values = schemaAt(additionalProperties);
    if (!values) return;
    const isResource = values['x-kubernetes-embedded-resource'] === true;
    const noDefaults = place.inMetadata ? 'inside additionalProperties applying to object metadata' : place.noDefaults;
    this.visit(values, path, { ...place, isResource, noDefaults });
  }
}

function hasExtensions(schema: JSONSchemaProps): boolean {
  return (
    schema['x-kubernetes-preserve-unknown-fields'] === false ||
    schema['x-kubernetes-map-type'] !== undefined ||
    schema['x-kubernetes-list-type'] !== undefined ||
    schema['x-kubernetes-list-map-keys'] !== undefined ||
    schema['x-kubernetes-validations'] !== undefined
  );
}

/** True for schemas in which `fieldErrorsOf` finds nothing. */
function isPlain(schema: JSONSchemaProps, { noDefaults, inMetadata }: SchemaPlace): boolean {
  return (
    (!schema.type || types.includes(schema.type)) &&
    (noDefaults === undefined || schema.default === undefined) &&
    !schema.id &&
    schema.additionalItems === undefined &&
    !Array.isArray(schema.items) &&
    !inMetadata &&
    unsupported.every((name) => schema[name] === undefined)
  );
}

/** Fields of JSON schema that custom resources cannot use. */
const unsupported = ['patternProperties', 'definitions', 'dependencies', '$ref'] as const;

function* fieldErrorsOf(schema: JSONSchemaProps, at: FieldPath, { noDefaults, inMetadata }: SchemaPlace): Errors {
  const { type = '' } = schema;
  const refuse = (name: string): FieldError => fieldErrors.forbidden(at.child(name), `${name} is not supported`);
  if (type !== '' && !types.includes(type)) yield fieldErrors.notSupported(at.child('type'), type, types);
  if (schema.default !== undefined && noDefaults !== undefined) {
    yield fieldErrors.forbidden(at.child('default'), `must not be set ${noDefaults}`);
  }
  if (schema.id) yield refuse('id');
  if (schema.additionalItems !== undefined) yield refuse('additionalItems');
  for (const name of unsupported) {
    const value = schema[name];
    if (value !== undefined && (!isJsonObject(value) || Object.keys(value).length > 0)) yield refuse(name);
  }
  if (type === 'null') {
    yield fieldErrors.forbidden(at.child('type'), 'type cannot be set to null, use nullable as an alternative');
  }
  if (Array.isArray(schema.items) && schema.items.length > 0) {
    yield fieldErrors.forbidden(at.child('items'), 'items must be a schema object and not an array');
  }
  if (inMetadata && schema['x-kubernetes-embedded-resource']) {
    const detail = 'must not be used inside of resource meta';
    yield fieldErrors.forbidden(at.child('x-kubernetes-embedded-resource'), detail);
  }
}

function placeOfProperties(schema: JSONSchemaProps, at: FieldPath, place: SchemaPlace): SchemaPlace {
  const mapType = schema['x-kubernetes-map-type'] ?? 'granular';
  const isCorrelated = mapType === 'granular' || mapType === 'atomic';
  return isCorrelated ? place : { ...place, uncorrelated: place.uncorrelated ?? at };
}

function placeOfHeader(name: string, place: SchemaPlace, { isRoot }: SchemaPlace): SchemaPlace {
  return { ...place, inMetadata: true, ...(isRoot && { noDefaults: `in top-level ${name}` }) };
}

function* extensionErrors(schema: JSONSchemaProps, at: FieldPath): Errors {
  const mapType = schema['x-kubernetes-map-type'];
  if (schema['x-kubernetes-preserve-unknown-fields'] === false) {
    yield fieldErrors.invalid(at.child('x-kubernetes-preserve-unknown-fields'), false, 'must be true or undefined');
  }
  if (mapType === undefined) return;
  if (schema.type !== 'object') {
    const detail = 'must be object if x-kubernetes-map-type is specified';
    const path = at.child('type');
    yield schema.type ? fieldErrors.invalid(path, schema.type, detail) : fieldErrors.required(path, detail);
  }
  if (mapType !== 'atomic' && mapType !== 'granular') {
    yield fieldErrors.notSupported(at.child('x-kubernetes-map-type'), mapType, ['atomic', 'granular']);
  }
}

/** The rules for the texts of x-kubernetes-validations. The expressions are compiled elsewhere. */
function* validationErrors(schema: JSONSchemaProps, at: FieldPath): Iterable<FieldError> {
  for (const [i, rule] of (schema['x-kubernetes-validations'] ?? []).entries()) {
    const path = at.child('x-kubernetes-validations').index(i);
    yield* messageErrors(rule, path);
    const { messageExpression = '', reason, fieldPath = '' } = rule;
    if (messageExpression !== '' && messageExpression.trim() === '') {
      const detail = 'messageExpression must be non-empty if specified';
      yield fieldErrors.required(path.child('messageExpression'), detail);
    }
    if (reason !== undefined && !reasons.includes(reason)) {
      yield fieldErrors.notSupported(path.child('reason'), reason, reasons);
    }
    if (fieldPath === '') continue;
    const invalid = (detail: string): FieldError => fieldErrors.invalid(path.child('fieldPath'), fieldPath, detail);
    if (fieldPath.trim() === '') yield invalid('must be non-empty if specified');
    if (lineBreak.test(fieldPath)) yield invalid('must not contain line breaks');
    if ('error' in resolveFieldPath(fieldPath, schema)) yield invalid('must be a valid path');
  }
}

function* messageErrors({ rule = '', message = '' }: ValidationRule, path: FieldPath): Iterable<FieldError> {
  const text = message.trim();
  const invalid = (detail: string): FieldError => fieldErrors.invalid(path.child('message'), message, detail);
  if (rule.trim() === '') yield fieldErrors.required(path.child('rule'), 'rule is not specified');
  else if (message !== '' && text === '') yield invalid('must be non-empty if specified');
  else if (lineBreak.test(text)) yield invalid('must not contain line breaks');
  else if (lineBreak.test(rule.trim()) && text === '') {
    yield fieldErrors.required(path.child('message'), 'message must be specified if rule contains line breaks');
  }
}
