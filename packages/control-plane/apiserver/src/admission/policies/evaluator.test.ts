import { beforeEach, expect, it } from 'vitest';
import { startTestServer, type TestServer } from '../../testing/harness.ts';
import { answerEvaluation, type EvaluationMessage } from './evaluator.ts';

const group = '/apis/admissionregistration.k8s.io/v1';
const maps = '/api/v1/namespaces/default/configmaps';
/** True if all values differ. Takes steps by the square of their number. */
const distinct = 'object.data.all(a, object.data.exists_one(b, object.data[a] == object.data[b]))';

let test: TestServer;
let sent = 0;

beforeEach(async () => {
  const evaluateElsewhere = async (message: EvaluationMessage) => {
    sent += 1;
    return structuredClone(answerEvaluation(structuredClone(message)));
  };
  test = await startTestServer({ options: { evaluateElsewhere } });
});

async function enforce(kind: string, spec: object, binding = {}) {
  const rule = { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] };
  const metadata = { name: 'p' };
  const variables = [{ name: 'distinct', expression: distinct }];
  const policy = { metadata, spec: { matchConstraints: { resourceRules: [rule] }, variables, ...spec } };
  const created = await test.ask('POST', `${group}/${kind}admissionpolicies`, policy);
  expect(created.status, created.text).toBe(201);
  await test.ask('POST', `${group}/${kind}admissionpolicybindings`, {
    metadata,
    spec: { policyName: 'p', ...binding },
  });
}

async function post(name: string, count: number, more = {}) {
  const data = { ...Object.fromEntries(Array.from({ length: count }, (_, i) => [`k${i}`, `${i}`])), ...more };
  sent = 0;
  const { status, json } = await test.ask('POST', maps, { metadata: { name }, data });
  return { status, said: String(json.message).split('request: ')[1] ?? json.metadata?.labels, isElsewhere: sent > 0 };
}

it('validates elsewhere if that takes long, with variables, messages and the authorizer', async () => {
  const allowed = "authorizer.requestResource.check('delete').allowed()";
  const validation = {
    expression: `variables.distinct && ${allowed}`,
    messageExpression: "'twice in ' + object.metadata.name",
  };
  await enforce('validating', { validations: [validation] }, { validationActions: ['Deny'] });
  expect(await post('few', 2)).toEqual({ status: 201, said: undefined, isElsewhere: false });
  expect(await post('few-equal', 2, { x: '1' })).toEqual({
    status: 422,
    said: 'twice in few-equal',
    isElsewhere: false,
  });
  expect(await post('many', 150)).toEqual({ status: 201, said: undefined, isElsewhere: true });
  expect(await post('equal', 150, { x: '149', k149: 'y', z: 'y' })).toMatchObject({
    status: 422,
    said: 'twice in equal',
  });
  const tooMany = await post('too-many', 1000);
  expect(tooMany).toEqual({ status: 422, said: expect.stringContaining('cost limit exceeded'), isElsewhere: true });
});

it('mutates elsewhere if that takes long', async () => {
  const expression = "Object{metadata: Object.metadata{labels: {'distinct': string(variables.distinct)}}}";
  const mutations = [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression } }];
  await enforce('mutating', { reinvocationPolicy: 'Never', mutations });
  expect(await post('few', 2, { x: '1' })).toEqual({ status: 201, said: { distinct: 'false' }, isElsewhere: false });
  expect(await post('many', 150)).toEqual({ status: 201, said: { distinct: 'true' }, isElsewhere: true });
});
