import { toBase64, utf8 } from '@trireme/base';
import { createCluster } from '@trireme/cluster/node';
import type { Logger } from '@trireme/ports';
import { secrets } from '@trireme/schema/resources';
import { beforeAll, expect, it } from 'vitest';
import { startTestServer, type TestServer } from '../src/testing/harness.ts';

const marker = 'hunter22';
const encoded = toBase64(utf8(marker));
const path = '/api/v1/namespaces/default/secrets';
const head = 'apiVersion: v1\nkind: Secret\nmetadata: {name: db}\n';
const leak = new RegExp(`hunter|${encoded}|68756e|73519`);

const recorded: unknown[] = [];
const logger: Logger = { log: (...entry) => void recorded.push(entry), with: () => logger };
let test: TestServer;

beforeAll(async () => {
  const sink = { write: (event: unknown) => void recorded.push(event) };
  test = await startTestServer({ logger, options: { audit: { policy: { rules: [{ level: 'Metadata' }] }, sink } } });
  await test.ask('POST', path, { metadata: { name: 'db' }, stringData: { password: marker, user: 'db-admin' } });
});

async function ask(method: string, type: string, body: unknown) {
  recorded.length = 0;
  const at = `${path}${method === 'POST' ? '' : '/db'}?fieldManager=test&fieldValidation=Strict`;
  const { status, text, headers } = await test.ask(method, at, body, {
    headers: { 'content-type': `application/${type}` },
  });
  expect(JSON.stringify([text, headers, recorded])).not.toMatch(leak);
  return { status, text, headers };
}

it.each<[string, string, unknown, string]>([
  ['POST', 'json', `{"data":{"a":${marker}}}`, 'json parse error'],
  ['POST', 'json', `{"data":{"a":"${marker}"},"kind":1}`, 'cannot unmarshal number'],
  ['POST', 'json', { metadata: { name: 'a' }, data: { a: `${marker}!` } }, 'illegal base64'],
  [
    'POST',
    'json',
    { metadata: { name: 'a' }, type: 'kubernetes.io/dockercfg', data: { '.dockercfg': encoded } },
    'invalid character',
  ],
  ['POST', 'yaml', `data: {a: *${marker}}`, 'unknown anchor'],
  ['POST', 'yaml', `${head}stringData: {password:${marker}}`, 'data[password:***]'],
  ['POST', 'json', `\ufeff{"metadata":{"name":"a"},"stringData":{"a:${marker}":""}}`, 'data[a:***]'],
  ['POST', 'vnd.kubernetes.protobuf', marker, 'unrecognized'],
  ['PATCH', 'merge-patch+json', { data: { other: 'not base64' } }, 'illegal base64'],
  ['PATCH', 'merge-patch+json', { stringdata: { a: marker } }, 'unknown field'],
  ['PATCH', 'json-patch+json', [{ op: 'add', path: '/data/pin', value: 73519 }], 'cannot unmarshal number'],
  ['PATCH', 'strategic-merge-patch+json', { data: { a: `${marker}!` } }, 'illegal base64'],
  ['PATCH', 'strategic-merge-patch+json', { data: { $patch: 'x', a: encoded } }, 'unknown patch type'],
  ['PATCH', 'apply-patch+yaml', `${head}stringData: {pin: 73519}`, '.stringData.pin: expected string'],
  ['PATCH', 'apply-patch+yaml', `${head}stringData: {a: {b: ${marker}}}`, '.stringData.a: expected string'],
  ['PATCH', 'apply-patch+yaml', `${head}stringData:\n  a:${marker}`, '.stringData: expected map'],
  ['PATCH', 'apply-patch+yaml', `${head}stringData:\n  a: >${marker}`, 'line 5: Block scalar header'],
])('refuses %s %s without the value in its answer or logs: %j', async (method, type, body, cause) => {
  const { status, text } = await ask(method, type, body);
  expect([status >= 400, text]).toEqual([true, expect.stringContaining(cause)]);
});

it('keeps names that are also values', async () => {
  const secret = { metadata: { name: 'postgres', labels: { '!': '' } }, stringData: { user: 'postgres' } };
  expect((await ask('POST', 'json', secret)).text).toContain('Secret \\"postgres\\" is invalid');
});

async function addQuotingPolicy(name: string, action: string, quoted: string): Promise<void> {
  const root = '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic';
  const rule = {
    operations: ['*'],
    apiGroups: [''],
    apiVersions: ['v1'],
    resources: ['secrets'],
    resourceNames: [name],
  };
  const validations = [{ expression: `${quoted}.data[${quoted}.data.password] == ""` }];
  await test.ask('POST', `${root}ies`, {
    metadata: { name },
    spec: { matchConstraints: { resourceRules: [rule] }, validations },
  });
  await test.ask('POST', `${root}ybindings`, {
    metadata: { name },
    spec: { policyName: name, validationActions: [action] },
  });
  await test.time.advance(2000);
}

it.each(['Deny', 'Warn', 'Audit'])('hides the values that a policy quotes for the action %s', async (action) => {
  const name = action.toLowerCase();
  await addQuotingPolicy(name, action, 'object');
  recorded.length = 0;
  const { status, text, headers } = await test.ask('POST', path, {
    metadata: { name },
    stringData: { password: marker },
  });
  const shown = JSON.stringify([status === 201 ? '' : text, headers, recorded]);
  expect(shown).toContain('no such key: ***');
  expect(shown).not.toMatch(leak);
});

it('hides the values in the answer of a webhook that fails', async () => {
  const cluster = await createCluster({ time: 'virtual', logger });
  try {
    cluster.serve({ namespace: 'default', service: 'hooks' }, async (request) => {
      const review = (await request.json()) as { request: { object: { data: unknown } } };
      return new Response(`cannot handle ${JSON.stringify(review.request.object.data)}`, { status: 500 });
    });
    await cluster.apply(`
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata: { name: hooks }
      webhooks:
        - name: hooks.example.com
          clientConfig: { service: { namespace: default, name: hooks } }
          rules: [{ operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [secrets] }]
          sideEffects: None
          admissionReviewVersions: [v1]`);
    const metadata = { name: 'db', namespace: 'default' };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata, stringData: { password: marker } } as const;
    const refusal = await cluster.client.resource(secrets).create(secret).catch(String);
    const lines = recorded.map((entry) => JSON.stringify(entry)).filter((line) => line.includes('webhook failed'));
    expect(
      [refusal, ...lines].map((text) => [/cannot handle.*\*\*\*/.test(String(text)), leak.test(String(text))]),
    ).toEqual([
      [true, false],
      [true, false],
    ]);
  } finally {
    await cluster.stop();
  }
});

it.each([
  ['PUT', (guess: string) => ({ metadata: { name: 'db', labels: { a: `${guess}!` } } })],
  ['DELETE', (guess: string) => ({ preconditions: { uid: guess } })],
])('does not tell a client of %s whether it has guessed a stored value', async (method, bodyWith) => {
  const answerTo = async (guess: string) =>
    (await test.ask(method, `${path}/db`, bodyWith(guess))).text.replaceAll(guess, 'GUESS');
  expect(await answerTo(marker)).toBe(await answerTo('mistaken'));
});

it.each(['Deny', 'Warn', 'Audit'])('hides the stored values that a policy quotes for the action %s', async (action) => {
  const name = `stored-${action.toLowerCase()}`;
  await test.ask('POST', path, { metadata: { name, labels: { name } }, stringData: { password: marker } });
  await addQuotingPolicy(name, action, 'oldObject');
  for (const [method, rest, body] of [
    ['PUT', `/${name}?`, { metadata: { name } }],
    ['DELETE', `/${name}?`],
    ['DELETE', `?labelSelector=name=${name}&`],
  ] as const) {
    recorded.length = 0;
    const { status, text, headers } = await test.ask(method, `${path}${rest}dryRun=All`, body);
    const shown = JSON.stringify([status === 200 ? '' : text, headers, recorded]);
    expect(shown).not.toMatch(leak);
    expect(shown).toContain('no such key: ***');
  }
});
