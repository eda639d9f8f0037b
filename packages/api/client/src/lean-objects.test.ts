import { expect, it } from 'vitest';
import { createLeanDecoder } from './lean-objects.ts';

const template = { containers: [{ name: 'web', image: 'web:1' }] };
const lineOf = (metadata: object, spec: object | undefined, status: object | undefined, kind = 'Pod') =>
  JSON.stringify({
    type: 'ADDED',
    object: { kind, apiVersion: 'v1', metadata: { resourceVersion: '1', ...metadata }, spec, status },
  });

it('gives the pods of plain JSON without managed fields, whatever looks like a mark', () => {
  const decoder = createLeanDecoder([]);
  const texts = ['a', '}]', '}]}', '}],"spec":', '"},"status":{', ',"nodeName":"x'];
  for (const text of texts)
    for (const managedFields of [undefined, [], [{ manager: text, fieldsV1: { [`f:${text}`]: {} } }]])
      for (const last of [{}, { nodeName: 'n1' }, { nodeName: text }, { nodeSelector: { a: 'b', nodeName: 'n2' } }])
        for (const status of [undefined, {}, { message: text }]) {
          const [before, after] = [{ name: 'a', labels: { spec: text } }, { ownerReferences: [{ name: text }] }];
          const spec = { ...template, ...last };
          expect(decoder.event(lineOf({ ...before, managedFields, ...after }, spec, status))).toEqual(
            JSON.parse(lineOf({ ...before, ...after }, spec, status)),
          );
        }
});

it('shares a template among pods, and an event among watches', () => {
  const decoder = createLeanDecoder([]);
  const [first, again, other] = ['n1', 'n1', 'n2'].map(
    (nodeName) =>
      decoder.event(lineOf({ managedFields: [{}] }, { ...template, nodeName }, {})) as {
        object: { spec: typeof template };
      },
  );
  expect(again).toBe(first);
  expect(other?.object.spec).toEqual({ ...template, nodeName: 'n2' });
  expect(other?.object.spec.containers).toBe(first?.object.spec.containers);
});

it('keeps the managed fields of the named kinds', () => {
  const line = lineOf({ managedFields: [{ manager: 'a' }] }, {}, {}, 'Service');
  expect(createLeanDecoder(['Service']).event(line)).toEqual(JSON.parse(line));
});
