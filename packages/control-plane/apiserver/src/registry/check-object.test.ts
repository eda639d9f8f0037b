import { beforeEach, expect, it } from 'vitest';
import { startTestServer, type TestServer } from '../testing/harness.ts';
import { answerCheck } from './check-object.ts';

let test: TestServer;
const checkedElsewhere: string[] = [];
const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const sets = '/apis/example.com/v1/sets';

beforeEach(async () => {
  checkedElsewhere.length = 0;
  test = await startTestServer({
    options: {
      async checkElsewhere(message) {
        checkedElsewhere.push(message.ref.resource);
        return answerCheck(structuredClone(message));
      },
    },
  });
});

const definition = (fields: object): object => ({
  metadata: { name: 'sets.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Cluster',
    names: { plural: 'sets', kind: 'Set' },
    versions: [
      { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object', properties: fields } } },
    ],
  },
});

it('checks an object elsewhere if its rules take long, with the same errors', async () => {
  const rule = 'self.all(x, self.exists_one(y, x == y))';
  const numbers = { type: 'array', maxItems: 200, items: { type: 'integer' }, 'x-kubernetes-validations': [{ rule }] };
  expect((await test.ask('POST', definitions, definition({ numbers }))).status).toBe(201);
  await test.time.settle();
  const post = async (name: string, list: readonly number[]) => {
    const { status, json } = await test.ask('POST', sets, { metadata: { name }, numbers: list });
    return [status, json.message, checkedElsewhere.splice(0)];
  };
  const refusal = (name: string): string =>
    `Set.example.com "${name}" is invalid: numbers: Invalid value: failed rule: ${rule}`;
  const many = Array.from({ length: 150 }, (_, i) => i);
  expect(await post('few', [1, 2])).toEqual([201, undefined, []]);
  expect(await post('few-wrong', [1, 1])).toEqual([422, refusal('few-wrong'), []]);
  expect(await post('many', many)).toEqual([201, undefined, ['sets']]);
  expect(await post('many-wrong', [...many, 149])).toEqual([422, refusal('many-wrong'), ['sets']]);
});

it('checks a large definition elsewhere', async () => {
  const fields = Object.fromEntries(Array.from({ length: 2100 }, (_, i) => [`field${i}`, { type: 'string' }]));
  expect((await test.ask('POST', definitions, definition(fields))).status).toBe(201);
  expect(checkedElsewhere).toEqual(['customresourcedefinitions']);
});

const times = <T>(length: number, item: (i: number) => T): T[] => Array.from({ length }, (_, i) => item(i));
const templates = '/api/v1/namespaces/default/podtemplates';
const template = (container: object, spec: object = {}) => ({
  metadata: { name: 'a' },
  template: { spec: { containers: [{ name: 'a', image: 'a', ...container }], ...spec } },
});
const withFiles = (paths: readonly string[], name = 'a') =>
  template(
    {},
    {
      volumes: [
        {
          name: 'a',
          projected: { sources: [{ configMap: { name, items: paths.map((path) => ({ key: 'a', path })) } }] },
        },
      ],
    },
  );

// With work that grows with the square of the size, each row takes minutes or ends with 500.
const rows = [
  [
    'files with one path',
    201,
    true,
    template(
      {},
      { volumes: [{ name: 'a', secret: { secretName: 'a', items: times(3000, () => ({ key: 'a', path: 'a' })) } }] },
    ),
  ],
  ['equal ports', 201, true, template({ ports: times(3000, () => ({ containerPort: 80 })) })],
  ['empty containers', 413, false, template({}, { containers: times(60_000, () => ({})) })],
  ['slashes', 201, false, withFiles([`a${'/'.repeat(500_000)}a`])],
  [
    'subscripts',
    422,
    false,
    template({ env: [{ name: 'a', valueFrom: { fieldRef: { fieldPath: "['".repeat(250_000) } } }] }),
  ],
  [
    'errors that quote a long name',
    422,
    false,
    withFiles(
      times(900, () => 'a'),
      'a'.repeat(600_000),
    ),
  ],
  [
    'warnings that quote a long name',
    201,
    false,
    withFiles(['a', ...times(900, (i) => `a/${i}`)], 'a'.repeat(600_000)),
  ],
] as const;

it('answers long lists and texts, and checks the lists elsewhere', async () => {
  for (const [name, status, isElsewhere, body] of rows) {
    expect((await test.ask('POST', `${templates}?dryRun=All`, body)).status, name).toBe(status);
    expect(checkedElsewhere.splice(0), name).toEqual(isElsewhere ? ['podtemplates'] : []);
  }
});

it('refuses an update that adds too many items', async () => {
  await test.ask('POST', templates, template({}));
  const { status } = await test.ask('PUT', `${templates}/a`, template({ env: times(60_000, () => ({})) }));
  expect(status).toBe(413);
});

it('refuses a new fault behind more stored faults than an answer has room for', () => {
  const [old, object = ''] = [{}, { hostname: '-' }].map((spec) =>
    JSON.stringify(template({ env: times(1100, () => ({})) }, spec)),
  );
  const ref = { group: '', version: 'v1', resource: 'podtemplates' };
  const errors = answerCheck({ ref, definition: undefined, object, old, subresource: '' });
  expect(errors).toHaveLength(1000);
  expect(errors.filter(({ isRatcheted }) => !isRatcheted)).toMatchObject([{ field: 'template.spec.hostname' }]);
});
