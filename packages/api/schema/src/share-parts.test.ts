import { expect, it, onTestFinished, vi } from 'vitest';
import { builtinTypes, decodeProtobuf, encodeProtobuf } from './index.ts';
import { formatJson, parseExactJson } from './json/exact-json.ts';
import type { ApiObject } from './object.ts';
import { formatSharingParts, parseSharingParts } from './share-parts.ts';

const spec = { containers: [{ name: 'web' }, { name: 'log' }] };
const fieldsV1 = { 'f:spec': { 'k:{"name":"web"}': {} } };
const entry = { manager: 'a', fieldsV1 };

it('does not parse the parts that an earlier object had', () => {
  const managedFields = [entry, { ...entry, subresource: 'status' }, entry];
  const podOf = (name: string) => ({ kind: 'Pod', metadata: { name, managedFields }, spec, status: { phase: 'x' } });
  parseSharingParts(formatJson(podOf('first')));
  const parse = vi.spyOn(JSON, 'parse');
  onTestFinished(() => parse.mockRestore());
  expect(parseSharingParts(formatJson(podOf('second')))).toEqual(podOf('second'));
  expect(parse.mock.calls).toEqual([[expect.not.stringContaining('web')]]);
});

it('gives the results of plain JSON, wherever an object has texts that look like parts or gaps', () => {
  const plain = [undefined, null, '\0', '"\0', 2n ** 60n, {}, spec, fieldsV1, entry, [entry], '}],"spec":{}'];
  const values = [...plain, { a: 1, spec }, { a: 1, spec, status: {} }];
  for (const other of values)
    for (const fields of values)
      for (const ownSpec of values)
        for (const status of [undefined, {}, other]) {
          const metadata = { other, managedFields: [{ manager: 'b', fieldsV1: fields }, entry] };
          const text = formatJson({ kind: 'X', metadata, other, spec: ownSpec, status });
          const parsed: ApiObject = parseSharingParts(text);
          expect(formatJson(parsed)).toBe(text);
          expect(formatSharingParts(parsed)).toBe(text);
          const reordered = formatJson({ spec: ownSpec, status, metadata });
          expect(parseSharingParts(reordered)).toEqual(parseExactJson(reordered));
        }
});

it('gives the results of plain JSON and protobuf for the bound pods of a template', () => {
  const sent = (pod: object) => decodeProtobuf(builtinTypes, encodeProtobuf(builtinTypes, pod as never)).value;
  const templates = [
    {},
    spec,
    { ...spec, priority: 1, nodeSelector: { a: 'b', nodeName: 'x' } },
    { ...spec, hostname: ',"nodeName":"x' },
  ];
  for (const template of templates)
    for (const nodeName of [undefined, 'n1', 'n2', '', 'a,"b', 'ü'])
      for (const own of [
        { ...template, nodeName },
        { nodeName, ...template },
      ])
        for (const status of [undefined, { phase: 'Running' }]) {
          const text = formatJson({
            kind: 'Pod',
            apiVersion: 'v1',
            metadata: { name: 'a', managedFields: [entry] },
            spec: own,
            status,
          });
          const parsed = parseSharingParts(text);
          expect([formatJson(parsed), formatSharingParts(parsed)]).toEqual([text, text]);
          expect(sent(parsed)).toEqual(sent(JSON.parse(text)));
        }
});
