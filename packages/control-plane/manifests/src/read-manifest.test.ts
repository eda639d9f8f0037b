import { expect, it } from 'vitest';
import { readManifest } from './read-manifest.ts';

const yaml = (name = 'a'): string => `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n`;
const object = (name = 'a') => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
const json = (name = 'a'): string => JSON.stringify(object(name));
const list = (kind: string, items: unknown): string => JSON.stringify({ apiVersion: 'v1', kind, items });
const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le');
const both = `${yaml()}---\n${yaml('b')}`;

it.each<[string, string | Uint8Array]>([
  ['UTF-16 with the line ends of Windows', utf16(both.replaceAll('\n', '\r\n'))],
  ['JSON in big-endian UTF-16', utf16(json() + json('b')).swap16()],
  ['line ends that were converted twice', both.replaceAll('\n', '\r\r\n')],
  ['concatenated files with byte order marks', `\ufeff${yaml()}---\n\ufeff${yaml('b')}`],
  ['a byte order mark before a separator', `${yaml()}\ufeff---\n${yaml('b')}`],
  ['Latin-1 in a comment', Buffer.from(`# Grüße\n${both}`, 'latin1')],
  ['a sequence of JSON objects', `${json()}\nnull\n\ufeff${json('b')}\n`],
  [
    'JSON with tabs and a trailing comma',
    `${JSON.stringify(object(), null, '\t').replace(/\n}$/, ',\n}')}\n---\n${json('b')}`,
  ],
  ['YAML after JSON', `${json()}\n${yaml('b')}`],
  ['empty documents', `---\n---\n# nothing\n---\n${yaml()}---\nnull\n---\n${yaml('b')}---`],
  ['separators with comments', `--- # one\n${yaml()}---#two\n${yaml('b')}`],
  ['a separator with a no-break space', `${yaml()}---\u00a0\n${yaml('b')}`],
  ['directives and end markers', `%YAML 1.1\n---\n${yaml()}...\n---\n${yaml('b')}...\n`],
  ['a typed list', list('ConfigMapList', [{ metadata: { name: 'a' } }, { metadata: { name: 'b' } }])],
  [
    'nested and empty lists',
    `${list('List', null)}${list('List', [JSON.parse(list('List', [object()])), object('b')])}`,
  ],
  ['empty namespaces', `${yaml()}  namespace:\n---\n${yaml('b')}  namespace: ""\n`],
])('reads %s', (_, manifest) => {
  expect(readManifest(manifest)).toEqual([object(), object('b')]);
});

it('keeps a named object whose kind ends in List, or that has items', () => {
  const objects = [
    { ...object(), kind: 'AllowList' },
    { ...object(), kind: 'Cart', items: ['x'] },
  ];
  expect(readManifest(objects.map((each) => JSON.stringify(each)).join(''))).toEqual(objects);
});

it.each<[string | Uint8Array, string]>([
  [`\`\`\`yaml\n${yaml()}\`\`\`\n`, 'line 1: a Markdown code fence'],
  [`${both}\`\`\`\n`, 'document 2, line 10: a Markdown code fence'],
  [yaml().replace('kind: ', 'kind:\u00a0'), 'line 2: a no-break space (U+00A0)'],
  [
    yaml().replace('name: ', 'name:\u00a0'),
    'ConfigMap has no metadata.name; the likely cause is in line 4: a no-break space',
  ],
  [`${yaml()}\u00a0\u00a0namespace: shop\n`, 'line 5: a no-break space (U+00A0)'],
  [yaml().replace('  ', '\t'), 'line 4: a tab indents this line'],
  [
    yaml().replace('v1', '“v1”'),
    'invalid apiVersion "“v1”"; the likely cause is in line 1: typographic (smart) quotes',
  ],
  [yaml().replace('name: ', 'name:'), 'line 4: a space is missing after the colon'],
  [Buffer.from(`${yaml()}data:\n  a: Grüße\n`, 'latin1'), 'line 6: the text is not UTF-8'],
  [Buffer.from(json('ü'), 'latin1'), 'line 1: the text is not UTF-8'],
  [Buffer.from(yaml(), 'utf16le'), 'UTF-16 without a byte order mark'],
  [Uint8Array.of(0xff, 0xfe, 0, 0, 97, 0, 0, 0), 'the text is in UTF-32'],
  [yaml('{{ .Release.Name }}'), 'line 4: it has a template that is not rendered'],
  [`${yaml()}<<<<<<< HEAD\na: 1\n`, 'line 5: it has the markers of a merge conflict'],
  [`${yaml()}EOF\n`, 'line 5: a shell command'],
  ['<!DOCTYPE html>\n<p>a</p>\n', 'this is a web page'],
  [`${yaml()}---\n# b\n${yaml('2024')}`, 'document 2, line 7: metadata.name of ConfigMap is the number 2024'],
  [`${yaml()}  namespace: no\n`, 'metadata.namespace of ConfigMap "a" is the boolean false'],
  [yaml().replace('name: a', 'generateName: a-'), 'ConfigMap has metadata.generateName "a-", but apply needs'],
  [yaml().replace('apiVersion', 'apiversion'), 'ConfigMap "a" has no apiVersion, but "apiversion"'],
  [
    `${json()}\n${list('List', [object(), {}])}`,
    'document 2, line 2, items[1]: the object has no apiVersion and no kind',
  ],
  [`[${json()}]`, 'it is an array'],
  ['resources:\n- a.yaml\n', 'it is a kustomization'],
  ['apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nmetadata: {name: a}\n', 'it is a kustomization'],
  ['apiVersion: v2\nname: web\nversion: 1.0.0\n', 'it describes a Helm chart'],
])('refuses manifest %# with its place and cause', (manifest, message) => {
  expect(() => readManifest(manifest)).toThrow(message);
});

it('does not blame the content of blocks, quotes and comments', () => {
  const data = 'data:\n  a: |\n    ```\n    \t{{ x }}\n  b: "{{ y }}" # “z”\n';
  expect(() => readManifest(yaml('1') + data)).toThrow(/put it in quotes$/);
});

it('quotes no password that a mistake in its YAML has made a part of the syntax', () => {
  const signs = [
    ...'*&!|>%@`"\'[]{},?-:#\\',
    '!!',
    '!a!',
    '!<',
    '"\\x',
    '"\\U',
    '"a" ',
    '[a] ',
    '\n',
    '\n%YAML ',
    '"a"\n',
    '...\n',
  ];
  const texts = signs.flatMap((sign) =>
    ['', '!', '>', ': a'].flatMap((end) => [
      `${yaml()}stringData:\n  password: ${sign}hunter22${end}\n`,
      `{"kind":"Secret","stringData":{"password":${sign}hunter22${end}}}`,
      `apiVersion: v1\nkind: Secret\nmetadata:\n  name:\n    password: ${sign}hunter22${end}\n`,
    ]),
  );
  const problems = texts.flatMap((text) => {
    try {
      readManifest(text);
      return [];
    } catch (error) {
      return String(error);
    }
  });
  expect(problems.length).toBeGreaterThan(200);
  expect(problems.filter((problem) => problem.includes('hunt'))).toEqual([]);
});
