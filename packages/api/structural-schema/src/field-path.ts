import { type FieldPath, fieldPath } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import type { JSONSchemaProps } from '@trireme/schema/types/apiextensions/v1';
import { schemaAt } from './definition/subschemas.ts';

export type ResolvedPath =
  | { readonly path: FieldPath; readonly schema: JSONSchemaProps; readonly root: string }
  | { readonly error: string };

const escapes: Readonly<Record<string, string>> = {
  a: '\u0007',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  "'": "'",
  '\\': '\\',
};

/** The steps of a path such as `.spec.labels['a.b']`. Other text than a step becomes a token of its own. */
const tokenPattern = /'(?:[^'\\]|\\.)*'|[.[\]]|[^.[\]]+/gs;

/**
 * Finds the place of a path of names and map keys in a schema: `.spec.replicas`, `.metadata.labels['a.b']`. The errors are
 * upstream's. `keys`: false refuses keys in brackets.
 */
export function resolveFieldPath(text: string, root: JSONSchemaProps, { keys = true } = {}): ResolvedPath {
  const tokens = text.match(tokenPattern) ?? [];
  let schema = root;
  let path = fieldPath();
  let first: string | undefined;
  for (let i = 0; i < tokens.length; i++) {
    const token = tokens[i];
    if (token !== '.' && token !== '[') return { error: `expected [ or . but got: ${token}` };
    if (token === '[' && !keys) return { error: 'array notation is not allowed' };
    const step = tokens[++i];
    if (step === undefined) return { error: 'unexpected end of JSON path' };
    const read = token === '.' ? { name: step } : readKey(step);
    if ('error' in read) return read;
    const values = schemaAt(schema.additionalProperties);
    if (!schema.properties && !values) return { error: 'does not refer to a valid field' };
    const next = schema.properties ? getOwn(schema.properties, read.name) : values;
    if (!next) return { error: 'does not refer to a valid field' };
    path = schema.properties ? path.child(read.name) : path.key(read.name);
    first ??= read.name;
    schema = next;
    if (token !== '[') continue;
    const end = tokens[++i];
    if (end === undefined) return { error: 'unexpected end of JSON path' };
    if (end !== ']') return { error: `expected ] but got ${end}` };
  }
  return { path, schema, root: first ?? '' };
}

function readKey(token: string): { readonly name: string } | { readonly error: string } {
  if (!/^'.*'$/s.test(token) || token.length < 2) return { error: `expected single quoted string but got ${token}` };
  const inner = token.slice(1, -1);
  const strange = /\\([^abfnrtv'\\])/s.exec(inner);
  if (strange) return { error: `invalid string literal: invalid escape char ${strange[0]}` };
  return { name: inner.replaceAll(/\\(.)/gs, (_, char: string) => getOwn(escapes, char) ?? char) };
}
