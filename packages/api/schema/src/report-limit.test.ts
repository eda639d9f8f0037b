import { expect, test } from 'vitest';
import { builtinTypes } from './builtin-types.ts';
import { decodeObject } from './decode/decode-object.ts';
import { parseJson } from './json/parse-json.ts';
import { parseYaml } from './yaml/parse-yaml.ts';

const longKey = 'k'.repeat(100_000);

test.each([
  ['deep', `${'['.repeat(900)}{${'"a":1,'.repeat(2_000)}"a":1}${']'.repeat(900)}`],
  ['long', `{"${longKey}":{${'"a":1,'.repeat(2_000)}"a":1}}`],
])('repeated keys below a %s path do not repeat it without limit', (_, text) => {
  const { duplicates } = parseJson(text, { findDuplicates: true });
  expect(duplicates.length).toBeGreaterThan(0);
  expect(duplicates.length).toBeLessThan(600);
});

test('nor do those of YAML', () => {
  expect(parseYaml(`? ${longKey}\n: {${'a: 1, '.repeat(50)}}`).duplicates).toHaveLength(10);
});

test('nor do unknown fields', () => {
  const unknown = Object.fromEntries(Array.from({ length: 50 }, (_, i) => [`u${i}`, 1]));
  const typeId = 'apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps';
  expect(decodeObject(builtinTypes, typeId, { properties: { [longKey]: unknown } }).strictErrors).toHaveLength(10);
});
