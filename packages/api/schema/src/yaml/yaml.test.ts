import { type JsonValue, utf8 } from '@trireme/base';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { formatJson, parseExactJson } from '../json/exact-json.ts';
import { formatJsonPath } from '../json/json-path.ts';
import { formatYaml, parseYaml, parseYamlDocuments } from './index.ts';

describe('unquoted words', () => {
  test.each<[string, JsonValue]>([
    ['yes', true],
    ['off', false],
    ['~', null],
    ['', null],
    ['0777', 511],
    ['0x1F', 31],
    ['1_000', 1000],
    ['-12', -12],
    ['08', 8],
    ['1e3', 1000],
    ['.5', 0.5],
    ['22:22', '22:22'],
    ['2001-01-01', '2001-01-01'],
    ['1.2.3', '1.2.3'],
    ['100m', '100m'],
    ['"yes"', 'yes'],
    ["'1'", '1'],
    ['!!str 1', '1'],
    ['-', [null]],
    ['.', '.'],
    ['0X1F', 31],
    ['1e999', '1e999'],
    ['!!timestamp 2001-01-01', '2001-01-01'],
    ['!!binary aGk=', 'hi'],
    [String.raw`"it\'s \\'"`, "it's \\'"],
    ['"a"#comment', 'a'],
    ['[x, -, -]', ['x', '-', '-']],
    ['{k: &k x, *k: 1}', { k: 'x', x: 1 }],
    ['{!!merge <<: {x: 1}}', { x: 1 }],
  ])('%s', (text, value) => {
    expect(parseYaml(`a: ${text === '-' ? '\n- ' : text}`).value).toEqual({ a: value });
  });
});

test('keys are strings, and repeated ones are found', () => {
  const { value, duplicates, repeatedKeys } = parseYaml('1: a\ntrue: b\nspec:\n- x: 1\n  x: 2\n1: c');
  expect(value).toEqual({ 1: 'c', true: 'b', spec: [{ x: 2 }] });
  expect(duplicates.map(formatJsonPath)).toEqual(['spec[0].x', '1']);
  expect(repeatedKeys).toEqual(['line 5: key "x" already set in map', 'line 6: key 1 already set in map']);
});

test('anchors and merges', () => {
  const text = 'base: &b {a: 1, b: 2}\nmore:\n  <<: *b\n  b: 3\n';
  expect(parseYaml(text).value).toEqual({ base: { a: 1, b: 2 }, more: { a: 1, b: 3 } });
  // As in upstream's parser, a merge replaces keys that precede it.
  expect(parseYaml('a: 1\n<<: [{a: 2, b: 2}, {b: 3, c: 3}]\nc: 4\n').value).toEqual({ a: 2, b: 2, c: 4 });
});

test('an alias bomb is refused', () => {
  const lines = ['a0: &a0 [x,x,x,x,x,x,x,x,x,x]'];
  for (let i = 1; i < 9; i++)
    lines.push(
      `a${i}: &a${i} [${Array(10)
        .fill(`*a${i - 1}`)
        .join(',')}]`,
    );
  expect(() => parseYaml(lines.join('\n'))).toThrow('excessive aliasing');
  expect(() => parseYaml('a: &a [*a]')).toThrow("anchor 'a' value contains itself");
  expect(() => parseYaml('a: [*b]')).toThrow(expect.objectContaining({ code: 'bad-yaml' }));
});

test('several documents, without the empty ones', () => {
  const documents = parseYamlDocuments('---\na: 1\n---\n# nothing\n---\n{"b": 2}\n');
  expect(documents.map(({ value }) => value)).toEqual([{ a: 1 }, { b: 2 }]);
  expect(parseYaml('').value).toBeNull();
});

test('JSON is YAML, even if it is slightly invalid', () => {
  expect(parseYaml('{"a": {"b": 1, "b": 2}}')).toEqual({
    value: { a: { b: 2 } },
    duplicates: [['a', 'b']],
    repeatedKeys: ['line 1: key "b" already set in map'],
  });
  expect(parseYaml('{a: yes, "b": 1,}').value).toEqual({ a: true, b: 1 });
});

test('an error names its line', () => {
  expect(() => parseYaml('a: 1\nb: [1\nc: 2\n')).toThrow(/^error converting YAML to JSON: yaml: line \d: /);
  expect(() => parseYaml('a: b: c')).toThrow(expect.objectContaining({ code: 'bad-yaml' }));
});

describe('text encodings', () => {
  const text = 'a: Grüße\nb: 1\n';
  const utf16 = (order: 'le' | 'be'): Uint8Array => {
    const bytes = new Uint8Array(2 * text.length + 2);
    const view = new DataView(bytes.buffer);
    for (const [i, unit] of [...`\ufeff${text}`].entries()) view.setUint16(2 * i, unit.charCodeAt(0), order === 'le');
    return bytes;
  };
  const latin = Uint8Array.from(text, (character) => character.charCodeAt(0));

  test.each<[string, Uint8Array | string]>([
    ['UTF-8', utf8(text)],
    ['UTF-8 with a byte order mark', utf8(`\ufeff${text}`)],
    ['UTF-16, little-endian', utf16('le')],
    ['UTF-16, big-endian', utf16('be')],
    ['a string with a byte order mark', `\ufeff${text}`],
    ['line ends of Windows', utf8(text.replaceAll('\n', '\r\n'))],
    ['line ends of old Macs', utf8(text.replaceAll('\n', '\r'))],
    ['no line end', utf8(text.trimEnd())],
  ])('%s', (_, input) => {
    expect(parseYaml(input).value).toEqual({ a: 'Grüße', b: 1 });
    expect(parseYamlDocuments(input).map(({ value }) => value)).toEqual([{ a: 'Grüße', b: 1 }]);
  });

  test.each<[string, Uint8Array | string, string]>([
    ['a code page', latin, 'invalid leading UTF-8 octet 0xfc in line 1: save the text as UTF-8'],
    [
      'UTF-16 without a mark',
      utf16('le').subarray(2),
      'invalid leading UTF-8 octet 0xfc in line 1: save the text as UTF-8',
    ],
    ['UTF-16 cut short', utf16('be').subarray(0, 9), 'incomplete UTF-16 character'],
    ['a control character', 'a: 1\nb: \u0001\n', 'control characters are not allowed: U+0001 in line 2'],
  ])('%s is refused', (_, input, message) => {
    expect(() => parseYaml(input)).toThrow(`error converting YAML to JSON: yaml: ${message}`);
  });

  test('a block of text at the end without a newline: a body has none, kubectl adds one to a file', () => {
    expect(parseYaml('a: |\n  x\n  y').value).toEqual({ a: 'x\ny' });
    expect(parseYamlDocuments('a: |\n  x\n  y')[0]?.value).toEqual({ a: 'x\ny\n' });
    expect(parseYaml('a: |\n  x\nb: "["').value).toEqual({ a: 'x\n', b: '[' });
  });

  test('quoted text may continue at any indentation', () => {
    const written = 'a:\n  b: "x\ny"\n  c:\n  - \'p\n\n q\'\n  "d": |\n   1\n    2\n';
    expect(parseYaml(written).value).toEqual({ a: { b: 'x y', c: ['p\nq'], d: '1\n 2\n' } });
  });

  test('brackets may close at any indentation', () => {
    const object = { a: { b: ['x', { c: ['y'] }], d: 'p q', e: { f: 1 } } };
    const written = 'a:\n    b: [\n  x, {c: [\n"y"\n]}\n  ]\n    d: p\n      q\n    e: {\nf: 1\n}\n';
    expect(parseYaml(written).value).toEqual(object);
  });
});

test('large integers keep their value', () => {
  const text = 'a: 9007199254740993\nb: -9223372036854775808\nc: 0x7fffffffffffffff\nd: 1e3\n';
  const { value } = parseYaml(text);
  expect(formatJson(value)).toBe('{"a":9007199254740993,"b":-9223372036854775808,"c":9223372036854775807,"d":1000}');
  expect(formatYaml(value)).toBe('a: 9007199254740993\nb: -9223372036854775808\nc: 9223372036854775807\nd: 1000\n');
});

test('written values can be read back', () => {
  fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const object = parseExactJson(JSON.stringify({ value }));
      expect(parseYaml(formatYaml(object)).value).toEqual(object);
    }),
  );
});

test('has the format of kubectl', () => {
  expect(formatYaml({ b: ['x'], a: { on: 'yes', t: '2024-01-01T00:00:00Z' } })).toBe(
    'a:\n  "on": "yes"\n  t: "2024-01-01T00:00:00Z"\nb:\n- x\n',
  );
});

describe('a request that would hold the server', () => {
  test('is refused for its tokens', () => {
    expect(() => parseYaml(`a: b${'\n---'.repeat(20_000)}`)).toThrow('send it as JSON');
  });

  test('is refused for the aliases of a long text', () => {
    expect(() => parseYaml(`a: &a ${'x'.repeat(100_000)}\nb: [${'*a,'.repeat(200)}]`)).toThrow('excessive aliasing');
  });

  test('is refused for a depth that fills the stack', () => {
    expect(() => parseYaml(`a: ${'['.repeat(5000)}`)).toThrow('error converting YAML');
  });

  test('has a huge number as text', () => {
    expect(parseYaml('1'.repeat(400)).value).toBe('1'.repeat(400));
  });
});
