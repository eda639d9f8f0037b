import { isJsonObject, isShared, type JsonValue, rememberShared } from '@trireme/base';
import { isNumber, ReportLimit } from '@trireme/schema';
import { goPrint, goSyntax } from '../errors/go-print.ts';
import { goQuote } from '../errors/go-quote.ts';
import { fieldPathText } from './fields-v1.ts';
import type { Content, Shape } from './shape.ts';
import { itemElement } from './typed-value.ts';

type Keyed = Extract<Shape, { kind: 'list' | 'set' }>;

function problemOf(message: string, path: readonly string[]): string {
  const at = fieldPathText(path);
  return at === '' ? message : `${at}: ${message}`;
}

/** The errors of a configuration that does not fit its schema: undeclared fields, wrong types, duplicate list items. */
export function typedProblems(
  value: JsonValue | undefined,
  shape: Shape,
  path: readonly string[] = [],
): readonly string[] {
  if (value === null || value === undefined || (isShared(value) && fits(value, shape))) return [];
  return problemsOf(value, shape, path);
}

const fits = rememberShared((value: JsonValue, shape: Shape) => problemsOf(value, shape, []).length === 0);

function problemsOf(value: JsonValue, shape: Shape, path: readonly string[]): readonly string[] {
  switch (shape.kind) {
    case 'untyped':
      return [];
    case 'leaf':
      return leafProblems(value, shape.content, path);
    case 'list':
    case 'set':
      return Array.isArray(value) ? keyedProblems(value, shape, path) : [expected('list', value, path)];
    default:
      return isJsonObject(value) ? fieldProblems(value, shape, path) : [expected('map', value, path)];
  }
}

/** Adds the problems of a child. Returns false if there is no room for more. */
function add(found: string[], limit: ReportLimit, problems: readonly string[]): boolean {
  for (const problem of problems) found.push(problem);
  limit.count(problems);
  return !limit.isReached;
}

function expected(what: string, value: JsonValue, path: readonly string[]): string {
  return problemOf(`expected ${what}, got &{${goPrint(value)}}`, path);
}

function leafProblems(value: JsonValue, content: Content, path: readonly string[]): readonly string[] {
  if (content.kind === 'fields') return typedProblems(value, content.of, path);
  if (content.kind === 'scalar') return scalarProblems(value, content.scalar, path);
  if (!Array.isArray(value)) return [expected('list', value, path)];
  const found: string[] = [];
  const limit = new ReportLimit();
  value.every((item, i) => add(found, limit, typedProblems(item, content.element, [...path, `i:${i}`])));
  return found;
}

function scalarProblems(
  value: JsonValue,
  scalar: Extract<Content, { kind: 'scalar' }>['scalar'],
  path: readonly string[],
): readonly string[] {
  if (typeof value === scalar || (scalar === 'any' && typeof value !== 'object')) return [];
  if (scalar === 'number' && isNumber(value)) return [];
  switch (scalar) {
    case 'any':
      return [expected('any scalar', value, path)];
    case 'boolean':
      return [expected('boolean', value, path)];
    case 'string':
      return [problemOf(`expected string, got &value.valueUnstructured{Value:${goSyntax(value)}}`, path)];
    case 'number':
      return [problemOf(`expected numeric (int or float), got ${goTypeOf(value)}`, path)];
  }
}

function goTypeOf(value: JsonValue): string {
  if (typeof value === 'object') return Array.isArray(value) ? '[]interface {}' : 'map[string]interface {}';
  return typeof value === 'boolean' ? 'bool' : typeof value;
}

/** As upstream, stops at the first undeclared field of a map. `keyedProblems` stops at the first item without a key. */
function fieldProblems(
  value: Readonly<Record<string, JsonValue | undefined>>,
  shape: Extract<Shape, { kind: 'struct' | 'map' }>,
  path: readonly string[],
): readonly string[] {
  const found: string[] = [];
  const limit = new ReportLimit();
  for (const [name, child] of Object.entries(value)) {
    const at = [...path, `f:${name}`];
    const below = shape.kind === 'struct' ? (shape.field(name) ?? shape.undeclared) : shape.element;
    if (!below) return [...found, problemOf('field not declared in schema', at)];
    if (!add(found, limit, typedProblems(child, below, at))) break;
  }
  return found;
}

function keyedProblems(items: readonly JsonValue[], shape: Keyed, path: readonly string[]): readonly string[] {
  const found: string[] = [];
  const limit = new ReportLimit();
  const seen = new Set<string>();
  for (const [i, item] of items.entries()) {
    const element = itemElement(item, shape);
    if (element === undefined) return [...found, problemOf(`element ${i}: ${keyProblem(item, shape)}`, path)];
    if (seen.has(element))
      add(found, limit, [problemOf(`duplicate entries for key ${fieldPathText([element])}`, path)]);
    seen.add(element);
    if (!add(found, limit, typedProblems(item, shape.element, [...path, element]))) break;
  }
  return found;
}

function keyProblem(item: JsonValue, shape: Keyed): string {
  if (shape.kind === 'set') {
    if (Array.isArray(item)) return 'not supported: associative list with lists as elements';
    return `associative list without keys has an element that's ${item === null ? 'an explicit null' : 'a map type'}`;
  }
  if (item === null) return 'associative list with keys may not have a null element';
  if (!isJsonObject(item)) return 'associative list with keys may not have non-map elements';
  const keys = shape.keys.map(({ name }) => goQuote(name)).join(' ');
  return `associative list with keys has an element that omits all key fields [${keys}] (and doesn't have default values for any key fields)`;
}
