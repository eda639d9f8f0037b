import { builtinKinds } from '@trireme/kinds';
import type { Random } from '@trireme/ports';
import { apiVersionOf, builtinTypes, type TypeExpr } from '@trireme/schema';
import { createSeededRandom } from '@trireme/testkit';
import { beforeAll, describe, expect, it } from 'vitest';
import { addServiceAccount, configMap, startTestServer, type TestServer } from './testing/harness.ts';

const forms = [String, (word: string) => word.toLowerCase(), btoa];

// Every JavaScript object seems to have these keys. Two equal servers get the same requests, one with such a word in place
// of WORD, and one with an ordinary word of the same form. They must give the same answers.
describe.each([
  ['constructor', 'constructoq'],
  ['__proto__', '__protn__'],
  ['toString', 'toStrinf'],
])('"%s" is an ordinary word', (inherited, ordinary) => {
  let servers: readonly TestServer[];
  beforeAll(async () => {
    servers = [await startTestServer(), await startTestServer()];
    for (const server of servers) await addServiceAccount(server);
  });

  async function compare(method: string, path: string, body?: unknown, headers: object = {}): Promise<number> {
    const request = JSON.stringify([path, body && JSON.stringify(body), headers]);
    const answers = [];
    for (const [i, server] of servers.entries()) {
      const word = i === 0 ? inherited : ordinary;
      const [to, sent, given] = JSON.parse(request.replaceAll('WORD', word));
      const { status, text } = await server.ask(method, to, sent ?? undefined, { headers: given });
      await server.time.settle();
      answers.push({
        status,
        text: forms.reduce((all, form) => all.replaceAll(form(ordinary), form(inherited)), text),
      });
    }
    expect.soft(answers[0], `${method} ${request.slice(0, 300)}`).toEqual(answers[1]);
    return answers[1]?.status ?? 0;
  }
  const patch = (path: string, type: string, body: unknown) =>
    compare('PATCH', `${path}?fieldManager=WORD`, body, { 'content-type': `application/${type}` });

  const core = '/api/v1/namespaces/default';
  const metadata = { name: 'a' };
  const container = { name: 'a', image: 'a' };
  const asking = { containers: [{ ...container, resources: { requests: { WORD: '1' }, limits: { cpu: '1' } } }] };

  it('in headers and queries', async () => {
    await compare('GET', `${core}/configmaps`, undefined, { accept: 'WORD' });
    await compare('POST', `${core}/configmaps`, configMap('b'), { 'content-type': 'WORD' });
    await compare('WORD', `${core}/configmaps`);
    for (const query of ['labelSelector=WORD', 'labelSelector=!WORD', 'fieldSelector=WORD=a', 'WORD=a'])
      await compare('GET', `${core}/configmaps?${query}`);
    for (const path of ['/WORD', '/apis/WORD', '/api/v1/WORD', `${core}/pods/a/WORD`]) await compare('GET', path);
  });

  it('in fields that choose a rule', async () => {
    await compare('POST', `${core}/secrets`, { metadata, type: 'WORD' });
    await compare('POST', `${core}/podtemplates`, { metadata, template: { spec: asking } });
    const slice = { metadata, addressType: 'WORD', endpoints: [{ addresses: ['10.0.0.1'] }] };
    await compare('POST', '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices', slice);
    const runtimeClass = { metadata, handler: 'a', scheduling: { nodeSelector: { WORD: 'a' } } };
    await compare('POST', '/apis/node.k8s.io/v1/runtimeclasses', runtimeClass);
    await compare('POST', `${core}/pods`, { metadata, spec: { runtimeClassName: 'a', containers: [container] } });
  });

  it('as the only key that changes', async () => {
    expect(await compare('POST', `${core}/configmaps`, { ...configMap('a', { a: 'a' }), immutable: true })).toBe(201);
    await patch(`${core}/configmaps/a`, 'merge-patch+json', { data: { WORD: 'a' } });
    for (const type of ['merge-patch+json', 'strategic-merge-patch+json'])
      for (const value of ['a', null])
        await patch(`${core}/configmaps/a`, type, { metadata: { annotations: { a: 'a', WORD: value } } });
  });

  it('in a custom resource and its schema', async () => {
    const define = (plural: string, properties: object) => {
      const schema = { openAPIV3Schema: { type: 'object', properties } };
      const versions = [{ name: 'v1', served: true, storage: true, schema }];
      const spec = { group: 'example.com', scope: 'Cluster', names: { plural, kind: `K${plural}` }, versions };
      const definition = { metadata: { name: `${plural}.example.com` }, spec };
      return compare('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition);
    };
    const string = { type: 'string' };
    const listOf = (properties: object) => ({
      type: 'array',
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['WORD'],
      items: { type: 'object', required: ['WORD'], properties },
    });
    const rule = { type: 'object', properties: {}, 'x-kubernetes-validations': [{ rule: 'true', fieldPath: '.WORD' }] };
    for (const spec of [{ type: 'WORD', format: 'int32' }, listOf({ a: string }), rule])
      expect(await define('bad', { spec })).toBe(422);
    const spec = { type: 'object', additionalProperties: string };
    expect(await define('good', { WORD: string, spec, list: listOf({ WORD: string }) })).toBe(201);
    for (const server of servers) await server.time.advance(5000);
    const apply = (fields: object) =>
      patch('/apis/example.com/v1/good/a', 'apply-patch+yaml', {
        apiVersion: 'example.com/v1',
        kind: 'Kgood',
        metadata,
        ...fields,
      });
    expect(await apply({ WORD: 'a', spec: { a: 'a' }, list: [{ WORD: 'a' }] })).toBe(201);
    for (const fields of [{ spec: { a: 'a' } }, { spec: { a: 'a', WORD: 'a' } }, { list: [{}, {}] }])
      await apply(fields);
  });

  it('in the texts and keys of every kind', async () => {
    const random = createSeededRandom(inherited.length);
    for (const { ref, typeId } of builtinKinds.filter(({ verbs }) => verbs.includes('create'))) {
      const place = ref.namespaced ? 'namespaces/default/' : '';
      const path = `${ref.group === '' ? '/api' : `/apis/${ref.group}`}/${ref.version}/${place}${ref.resource}`;
      for (let round = 0; round < 4; round++) {
        const fields = filled({ kind: 'named', typeId }, random, 0) as object;
        const body = { ...fields, apiVersion: apiVersionOf(ref), kind: ref.kind, metadata: { name: 'a.example.com' } };
        await compare('POST', `${path}?dryRun=All`, body);
      }
    }
  });
});

/** A value of the type with most of its fields, in which every text and every key is WORD. */
function filled(type: TypeExpr, random: Random, depth: number): unknown {
  if (type.kind === 'list') return [filled(type.of, random, depth)];
  if (type.kind === 'map') return { WORD: filled(type.of, random, depth) };
  if (type.kind === 'scalar')
    return type.scalar === 'string' ? 'WORD' : type.scalar === 'string:byte' ? 'YQ==' : type.scalar === 'boolean' || 1;
  const { is, fields } = builtinTypes.type(type.typeId) ?? {};
  if (is === 'string') return '1';
  if (is === 'string:date-time') return null;
  if (is) return is === 'string:int-or-string' ? 'WORD' : { WORD: 'WORD' };
  const chosen = [...(fields?.values() ?? [])].filter(() => depth < 8 && random.float() < (depth < 2 ? 0.9 : 0.6));
  return Object.fromEntries(chosen.map((field) => [field.name, filled(field.type, random, depth + 1)]));
}
