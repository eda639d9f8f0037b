import { type Bytes, createDeferred, fromUtf8, parseDurationMs, utf8 } from '@trireme/base';
import type { ByteStream, Kv } from '@trireme/ports';
import { createFrameDecoder } from '@trireme/streaming';
import { createMemoryKv, createVirtualTime } from '@trireme/testkit';
import { beforeEach, describe, expect, it } from 'vitest';
import { addServiceAccount, configMap, pod, startTestServer, type TestServer } from './testing/harness.ts';

let test: TestServer;
const place = '/api/v1/namespaces/default';
const maps = `${place}/configmaps`;
const reviews = '/apis/authorization.k8s.io/v1';

beforeEach(async () => {
  const node = { request: async () => ({ status: 200, headers: {}, body: utf8('a line\n') }) };
  test = await startTestServer({ options: { dialNode: () => node } });
});

describe('a review', () => {
  it.each([
    ['subjectaccessreviews', 422, 'at least one of user or group must be specified'],
    ['selfsubjectaccessreviews', 422, 'exactly one of nonResourceAttributes or resourceAttributes must be specified'],
    ['selfsubjectrulesreviews', 400, 'no namespace on request'],
  ])('without a question to %s is refused with %i', async (resource, code, message) => {
    const { json } = await test.ask('POST', `${reviews}/${resource}`, {});
    expect(json).toMatchObject({ code, message: expect.stringContaining(message) });
  });

  it('takes the namespace of a local review from the path', async () => {
    const spec = { user: 'bob', resourceAttributes: { verb: 'get', resource: 'pods', namespace: 'default' } };
    const { json } = await test.ask('POST', `${reviews}/namespaces/default/localsubjectaccessreviews`, { spec });
    expect(json.status).toMatchObject({ allowed: false });
  });

  it("considers the field selector of a node's list", async () => {
    const ask = async (fieldSelector: object) => {
      const resourceAttributes = { verb: 'list', resource: 'pods', fieldSelector };
      const spec = { user: 'system:node:n', groups: ['system:nodes'], resourceAttributes };
      return (await test.ask('POST', `${reviews}/subjectaccessreviews`, { spec })).json.status?.allowed;
    };
    expect(await ask({ rawSelector: 'spec.nodeName=n' })).toBe(true);
    expect(await ask({ requirements: [{ key: 'spec.nodeName', operator: 'In', values: ['n'] }] })).toBe(true);
    expect(await ask({ requirements: [{ key: 'spec.nodeName', operator: 'In', values: ['m'] }] })).toBe(false);
  });

  it('has no columns, so it cannot be a Table', async () => {
    const table = 'application/json;as=Table;v=v1;g=meta.k8s.io';
    const ask = (accept: string) =>
      test.ask('POST', `${reviews}/selfsubjectrulesreviews`, { spec: { namespace: 'a' } }, { headers: { accept } });
    expect((await ask(table)).status).toBe(406);
    expect((await ask(`${table},application/json`)).json.kind).toBe('SelfSubjectRulesReview');
  });
});

it('a repeated key in YAML is reported with its line', async () => {
  const body = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  x: "1"\n  x: "2"\n';
  const headers = { 'content-type': 'application/yaml' };
  const ask = (validation: string) =>
    test.ask('POST', `${maps}?fieldValidation=${validation}`, utf8(body), { headers });
  expect((await ask('Strict')).json.message).toContain(
    'strict decoding error: yaml: unmarshal errors:\n  line 6: key "x" already set in map',
  );
  expect((await ask('Warn')).headers.warning).toBe('299 - "line 6: key \\"x\\" already set in map"');
});

it.each([
  ['Table', maps, 'Table'],
  ['Table', `${maps}/a`, 'Table'],
  ['PartialObjectMetadata', `${maps}/a`, 'PartialObjectMetadata'],
  ['PartialObjectMetadataList', maps, 'PartialObjectMetadataList'],
])('%s v1beta1 of %s is served under its name', async (as, path, kind) => {
  await test.ask('POST', maps, configMap('a'));
  for (const version of ['v1beta1', 'v1']) {
    const accept = `application/json;as=${as};v=${version};g=meta.k8s.io`;
    const { text, json } = await test.ask('GET', path, undefined, { headers: { accept } });
    expect([json.kind, json.apiVersion]).toEqual([kind, `meta.k8s.io/${version}`]);
    expect(text.includes('meta.k8s.io/v1"')).toBe(version === 'v1');
  }
});

describe('?timeout=', () => {
  it.each([
    ['0', 0],
    ['1m30s', 90_000],
    ['1.5h', 5_400_000],
    ['-5ms', -5],
    ['.5s', 500],
    ['5', undefined],
    ['', undefined],
    ['1m x', undefined],
    ['soon', undefined],
  ])('%j is %s ms', (text, ms) => {
    expect(parseDurationMs(text)).toBe(ms);
  });

  it('ends a request that takes longer, and is refused if invalid', async () => {
    const time = createVirtualTime();
    const memory = createMemoryKv({ time });
    let isStuck = false;
    const range: Kv['range'] = (request) => (isStuck ? createDeferred<never>().promise : memory.range(request));
    const slow = await startTestServer({ time, kv: { ...memory, range } });
    isStuck = true;
    const answer = slow.ask('GET', `${maps}/a?timeout=2s`);
    await time.advance(2000);
    expect((await answer).json).toMatchObject({ code: 504, reason: 'Timeout' });
    expect((await slow.ask('GET', `${maps}/a?timeout=2`)).json).toMatchObject({
      code: 400,
      message: 'invalid timeout specified in the request URL - time: invalid duration "2"',
    });
  });
});

describe('over a WebSocket', () => {
  const headersWith = (...protocols: readonly string[]) => ({
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
    ...(protocols.length > 0 && { 'sec-websocket-protocol': protocols.join(', ') }),
  });

  async function* messages(stream: ByteStream | undefined): AsyncGenerator<readonly [number, Bytes]> {
    const decoder = createFrameDecoder({ requireMask: false });
    for await (const bytes of stream?.incoming ?? []) {
      for (const { opcode, payload } of decoder.push(bytes)) yield [opcode, payload];
    }
  }

  it.each([
    ['binary.k8s.io', ['2 ', '2 a line\n']],
    ['base64.binary.k8s.io', ['1 ', '1 YSBsaW5lCg==']],
  ])('a log is sent as %s', async (protocol, expected) => {
    await addServiceAccount(test);
    await test.ask('POST', `${place}/pods`, pod('p'));
    await test.ask('POST', `${place}/pods/p/binding`, { target: { kind: 'Node', name: 'n' } });
    const request = { method: 'GET', path: `${place}/pods/p/log`, headers: headersWith(protocol) };
    const { status, headers, stream } = await test.transport().request(request);
    expect([status, headers['sec-websocket-protocol']]).toEqual([101, protocol]);
    const seen: string[] = [];
    for await (const [opcode, payload] of messages(stream)) if (opcode < 8) seen.push(`${opcode} ${fromUtf8(payload)}`);
    expect(seen).toEqual(expected);
  });

  it.each([
    ['application/json', 1],
    ['application/vnd.kubernetes.protobuf', 2],
  ])('a watch in %s has a message for each event', async (accept, kind) => {
    await test.ask('POST', maps, configMap('a'));
    await test.ask('POST', maps, configMap('b'));
    const headers = { ...headersWith(), accept };
    const { stream } = await test.transport().request({ method: 'GET', path: `${maps}?watch=1`, headers });
    const seen: string[] = [];
    for await (const [opcode, payload] of messages(stream)) {
      expect(opcode).toBe(kind);
      if (kind === 1) expect(JSON.parse(fromUtf8(payload)).type).toBe('ADDED');
      // A WatchEvent begins with its type, field 1.
      else expect([...payload.subarray(0, 7)]).toEqual([10, 5, ...utf8('ADDED')]);
      if (seen.push(fromUtf8(payload)) === 2) break;
    }
    expect([seen[0]?.includes('"a"') || kind === 2, seen[1]?.includes('"b"') || kind === 2]).toEqual([true, true]);
  });
});
