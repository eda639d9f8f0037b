import { gzipSync } from 'node:zlib';
import { utf8 } from '@trireme/base';
import { expect, it } from 'vitest';
import { meansReleases, readContent } from '../src/host/index.ts';
import { type Revision, releaseOfObject, releasesOf, revisionOf, rollbackTarget } from '../src/index.ts';
import { recordOf } from './records.ts';

const shop = { namespace: 'a', name: 'shop.v2' };
const read = (record: object) =>
  readContent(
    { request: async () => ({ status: 200, headers: {}, body: utf8(JSON.stringify(record)) }) },
    revisionOf(record) as Revision,
  );

it.each([
  ['superseded deployed failed pending-upgrade', 9],
  ['superseded failed deployed', 8],
  ['failed failed', undefined],
])('rolls back to a revision that has worked: %s', (states, number) => {
  const records = states.split(' ').map((status, at) => recordOf(shop, 8 + at, status));
  expect(releasesOf(records).map((each) => [each.name, rollbackTarget(each)?.number])).toEqual([[shop.name, number]]);
});

it('reads the items of lists, and gives objects the namespace of the release', async () => {
  const items = [
    { kind: 'Role', metadata: { name: 'x', namespace: 'b' } },
    { kind: 'Role', metadata: { name: 'y' } },
    {},
  ];
  const { objects } = await read(recordOf(shop, 1, 'deployed', { objects: [{ kind: 'List', items }] }));
  expect(objects.map(({ metadata }) => metadata)).toEqual([
    { name: 'x', namespace: 'b' },
    { name: 'y', namespace: 'a' },
  ]);
});

it.each(['x', btoa('{hunter2'), gzipSync('{}').subarray(0, 12).toString('base64')])(
  'refuses a damaged record, and quotes nothing: %#',
  async (text) => {
    await expect(read({ ...recordOf(shop, 1, 'deployed'), data: { release: btoa(text) } })).rejects.toThrow(
      /not a release of Helm 3 or 4$/,
    );
  },
);

it('leaves the word "release" to a served kind, and takes no shell words from annotations', () => {
  const ref = { group: 'example.com', version: 'v1', resource: 'releases', kind: 'Release', namespaced: true };
  expect(['release', 'helm', 'pod'].map((kind) => meansReleases([{ ref, verbs: [] } as never], kind))).toEqual([
    false,
    true,
    false,
  ]);
  const annotations = { 'meta.helm.sh/release-name': 'a;b', 'meta.helm.sh/release-namespace': 'a' };
  expect(releaseOfObject({ metadata: { name: 'a', annotations } })).toBeUndefined();
});

it.each([
  ['Service "wiki-db" is invalid: "hunter2" is no name', 'Service "wiki-db" is invalid: "***" is no name'],
  ['expected string, got {Value:123456}', 'expected string, got {Value:***}'],
  [`bad ${btoa('hunter2')}, generated`, 'bad ***, ***'],
  ['Invalid value: "{\\"data\\":{\\"old\\":\\"aHVudGVyMQ==\\"}}": bad base64', 'Invalid value: "***": bad base64'],
  ['Invalid value: "map[data:map[old:aHVudGVyMQ==]]": bad type', 'Invalid value: "***": bad type'],
])("masks the values in Helm's error: %s", async (description, masked) => {
  const values = { name: 'wiki-db', users: [{ password: 'hunter2', pin: 123456 }] };
  const objects = [{ kind: 'Secret', metadata: { name: 'wiki-db' }, data: { key: btoa('generated') } }];
  expect((await read(recordOf(shop, 1, 'failed', { values, objects, description }))).description).toBe(masked);
});
