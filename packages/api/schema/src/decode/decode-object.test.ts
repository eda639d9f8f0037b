import { deepFreeze, type JsonValue, utf8 } from '@trireme/base';
import { describe, expect, test } from 'vitest';
import { builtinTypes } from '../builtin-types.ts';
import { parseJson } from '../json/parse-json.ts';
import {
  cannotBeHandled,
  decodeObject,
  readTypeMeta,
  strictDecodingMessage,
  unrecognizedObject,
} from './decode-object.ts';

const deployment = 'api.apps.v1.Deployment';
const pod = 'api.core.v1.Pod';
const service = 'api.core.v1.Service';

/** The fields that every decoded pod has. */
const podParts = { metadata: {}, spec: {}, status: {} };

describe('values of the wrong type', () => {
  test.each<[string, JsonValue, string]>([
    [
      deployment,
      { spec: { replicas: '3' } },
      'json: cannot unmarshal string into Go struct field DeploymentSpec.spec.replicas of type int32',
    ],
    [
      deployment,
      { spec: { replicas: 1.5 } },
      'json: cannot unmarshal number 1.5 into Go struct field DeploymentSpec.spec.replicas of type int32',
    ],
    [
      deployment,
      { spec: { replicas: 3_000_000_000 } },
      'json: cannot unmarshal number 3000000000 into Go struct field DeploymentSpec.spec.replicas of type int32',
    ],
    [
      deployment,
      { spec: { template: { spec: { containers: [{ name: 'a' }, { env: [{ value: 1 }] }] } } } },
      'json: cannot unmarshal number into Go struct field EnvVar.spec.template.spec.containers.env.value of type string',
    ],
    [
      pod,
      { metadata: { labels: { a: true } } },
      'json: cannot unmarshal bool into Go struct field ObjectMeta.metadata.labels of type string',
    ],
    [
      pod,
      { metadata: { labels: ['a'] } },
      'json: cannot unmarshal array into Go struct field ObjectMeta.metadata.labels of type map[string]string',
    ],
    [
      pod,
      { spec: { containers: {} } },
      'json: cannot unmarshal object into Go struct field PodSpec.spec.containers of type []v1.Container',
    ],
    [pod, { spec: 'x' }, 'json: cannot unmarshal string into Go struct field Pod.spec of type v1.PodSpec'],
    [
      pod,
      { spec: { restartPolicy: 1 } },
      'json: cannot unmarshal number into Go struct field PodSpec.spec.restartPolicy of type v1.RestartPolicy',
    ],
    [
      pod,
      { spec: { containers: [{ resources: { limits: 'all' } }] } },
      'json: cannot unmarshal string into Go struct field ResourceRequirements.spec.containers.resources.limits of type v1.ResourceList',
    ],
    [
      service,
      { spec: { ports: [{ targetPort: {} }] } },
      'json: cannot unmarshal object into Go struct field ServicePort.spec.ports.targetPort of type int32',
    ],
    [
      pod,
      { metadata: { creationTimestamp: 5 } },
      'json: cannot unmarshal number into Go struct field ObjectMeta.metadata.creationTimestamp of type string',
    ],
    [pod, ['x'], 'json: cannot unmarshal array into Go value of type v1.Pod'],
    [
      pod,
      { metadata: { creationTimestamp: 'yesterday' } },
      'parsing time "yesterday" as "2006-01-02T15:04:05Z07:00": cannot parse "yesterday" as "2006"',
    ],
    [
      pod,
      { spec: { containers: [{ resources: { limits: { cpu: 'x' } } }] } },
      "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'",
    ],
    [pod, { spec: { containers: [{ resources: { limits: { cpu: '1ki' } } }] } }, "unable to parse quantity's suffix"],
    ['api.core.v1.Secret', { data: { a: 'YQ' } }, 'illegal base64 data at input byte 0'],
    ['api.core.v1.Secret', { data: { a: 'YWJj!A==' } }, 'illegal base64 data at input byte 4'],
  ])('%s %j', (typeId, value, message) => {
    expect(() => decodeObject(builtinTypes, typeId, value)).toThrow(expect.objectContaining({ message }));
  });

  test('the answer names the kind', () => {
    expect(cannotBeHandled({ group: 'apps', version: 'v1', kind: 'Deployment' }, 'Deployment', 'json: x')).toBe(
      'Deployment in version "v1" cannot be handled as a Deployment: json: x',
    );
  });
});

describe('values of the wrong type in a patched object', () => {
  const container = (more: object): JsonValue => ({
    spec: { template: { spec: { containers: [{ name: 'c', ...more }] } } },
  });
  // The errors of upstream's converter for the same objects.
  test.each<[JsonValue, string]>([
    [{ spec: { replicas: 'three' } }, 'unrecognized type: int32'],
    [{ spec: { replicas: 1.5 } }, 'cannot convert float64 to int32'],
    [{ spec: { replicas: {} } }, 'unrecognized type: int32'],
    [{ spec: { paused: 1 } }, 'unrecognized type: bool'],
    [{ spec: 'x' }, 'cannot restore struct from: string'],
    [{ spec: [1] }, 'cannot restore struct from: slice'],
    [{ metadata: { labels: { a: 5 } } }, 'cannot convert int64 to string'],
    [{ metadata: { labels: { a: 1.5 } } }, 'unrecognized type: string'],
    [{ metadata: { labels: { a: 1e20 } } }, 'unrecognized type: string'],
    [{ metadata: { labels: ['a'] } }, 'cannot restore map from slice'],
    [{ metadata: { creationTimestamp: 5 } }, 'json: cannot unmarshal number into Go value of type string'],
    [container({ image: true }), 'unrecognized type: string'],
    [container({ imagePullPolicy: 5 }), 'cannot convert int64 to v1.PullPolicy'],
    [container({ imagePullPolicy: {} }), 'unrecognized type: string'],
    [container({ command: 'sh' }), 'cannot restore slice from string'],
    [container({ env: { A: 'b' } }), 'cannot restore slice from map'],
    [
      container({ resources: { limits: { memory: '64mb' } } }),
      "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'",
    ],
    [
      container({ livenessProbe: { httpGet: { port: 1.5 } } }),
      'json: cannot unmarshal number 1.5 into Go value of type int32',
    ],
  ])('%j', (value, message) => {
    const decode = () => decodeObject(builtinTypes, deployment, value, { inMemory: true });
    expect(decode).toThrow(expect.objectContaining({ message }));
  });

  test('bytes', () => {
    const decode = (a: JsonValue) => () =>
      decodeObject(builtinTypes, 'api.core.v1.Secret', { data: { a } }, { inMemory: true });
    expect(decode('not base64')).toThrow('error decoding from json: illegal base64 data at input byte 3');
    expect(decode(5)).toThrow('cannot restore slice from int64');
  });
});

describe('unknown fields', () => {
  const strict = (typeId: string, text: string): readonly string[] => {
    const { value, duplicates } = parseJson(text, { findDuplicates: true });
    return decodeObject(builtinTypes, typeId, value, { duplicates }).strictErrors;
  };

  test.each<[string, string[]]>([
    [
      '{"spec":{"foo":1,"containers":[{"nam":"x"}]}}',
      ['unknown field "spec.foo"', 'unknown field "spec.containers[0].nam"'],
    ],
    ['{"Spec":{}}', ['unknown field "Spec"']],
    ['{"spec":{"hostPID":true,"hostPID":false}}', ['duplicate field "spec.hostPID"']],
    [
      '{"metadata":{"x":1,"name":"a","name":"b"},"y":1}',
      ['unknown field "metadata.x"', 'duplicate field "metadata.name"', 'unknown field "y"'],
    ],
    ['{"metadata":{"labels":{"a":"1","a":"2"}}}', ['duplicate field "metadata.labels.a"']],
    ['{"foo":{"a":1,"a":2},"foo":1}', ['unknown field "foo"']],
    ['{"spec":{"\\"q":1}}', ['unknown field "spec.\\"q"']],
  ])('%s', (text, errors) => {
    expect(strict(pod, text)).toEqual(errors);
  });

  test('are listed once each, and no more than a hundred', () => {
    const many = Object.fromEntries(Array.from({ length: 200 }, (_, i) => [`x${i}`, 1]));
    expect(decodeObject(builtinTypes, pod, many).strictErrors).toHaveLength(100);
    expect(strictDecodingMessage(['unknown field "a"', 'duplicate field "b"'])).toBe(
      'strict decoding error: unknown field "a", duplicate field "b"',
    );
  });

  test('are removed from the result, not from the input', () => {
    const input = deepFreeze({ metadata: { name: 'a', bar: null }, spec: { foo: {}, nodeName: 'n' }, status: null });
    expect(decodeObject(builtinTypes, pod, input).value).toEqual({
      ...podParts,
      metadata: { name: 'a' },
      spec: { nodeName: 'n' },
    });
  });

  test('are not reported within a schema that has its own decoder', () => {
    const typeId = 'apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps';
    const decoded = decodeObject(builtinTypes, typeId, {
      type: 'array',
      items: { type: 'string', bogus: 1 },
      bogus: 2,
    });
    expect(decoded).toEqual({
      value: { type: 'array', items: { type: 'string' } },
      strictErrors: ['unknown field "bogus"'],
    });
  });
});

describe('canonical form', () => {
  test.each<[string, JsonValue, JsonValue]>([
    [pod, { spec: { overhead: { cpu: 2 } } }, { ...podParts, spec: { overhead: { cpu: '2' } } }],
    [pod, { metadata: { finalizers: [null] } }, { ...podParts, metadata: { finalizers: [''] } }],
    [pod, { spec: { containers: [null] } }, { ...podParts, spec: { containers: [{}] } }],
    [
      pod,
      { spec: { containers: [{ name: 'a' }] } },
      { ...podParts, spec: { containers: [{ name: 'a', resources: {} }] } },
    ],
    [pod, { metadata: { labels: { a: null } } }, { ...podParts, metadata: { labels: { a: '' } } }],
    [
      pod,
      { metadata: { creationTimestamp: '2024-01-01T01:30:00.5+02:00' } },
      { ...podParts, metadata: { creationTimestamp: '2023-12-31T23:30:00Z' } },
    ],
    ['api.core.v1.Secret', { data: { a: 'YW\nJj' } }, { metadata: {}, data: { a: 'YWJj' } }],
  ])('%s %j', (typeId, value, expected) => {
    expect(decodeObject(builtinTypes, typeId, deepFreeze(value)).value).toEqual(expected);
  });

  test('is the input itself if nothing has to change', () => {
    const spec = { containers: [{ name: 'c', resources: {} }] };
    const value = { metadata: { name: 'a', labels: { b: 'c' } }, spec, status: {} };
    expect(decodeObject(builtinTypes, pod, value).value).toBe(value);
  });

  test('uses the given function for quantities', () => {
    const decoded = decodeObject(
      builtinTypes,
      pod,
      { spec: { overhead: { cpu: '1000m' } } },
      { canonicalQuantity: (text) => (text === '1000m' ? '1' : text) },
    );
    expect(decoded.value).toEqual({ ...podParts, spec: { overhead: { cpu: '1' } } });
  });

  test.each(['-', '.', 'Mi'])('accepts the quantity %s without digits, as upstream does', (cpu) => {
    const decoded = decodeObject(builtinTypes, pod, { spec: { overhead: { cpu } } });
    expect(decoded.value).toEqual({ ...podParts, spec: { overhead: { cpu } } });
  });

  test('treats __proto__ as an ordinary label', () => {
    const { value } = parseJson('{"metadata":{"labels":{"__proto__":null,"a":"b"}}}');
    const decoded = decodeObject(builtinTypes, pod, value);
    expect(JSON.stringify(decoded.value)).toBe(
      '{"metadata":{"labels":{"__proto__":"","a":"b"}},"spec":{},"status":{}}',
    );
  });
});

describe('bodies without a kind', () => {
  test.each<[JsonValue, string]>([
    [{ kind: 5 }, 'json: cannot unmarshal number into Go struct field .kind of type string'],
    [
      [],
      'json: cannot unmarshal array into Go value of type struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" }',
    ],
  ])('%j', (value, message) => {
    expect(() => readTypeMeta(value)).toThrow(`couldn't get version/kind; json parse error: ${message}`);
  });

  test('are shown in part', () => {
    expect(unrecognizedObject('Pod', "Object 'Kind' is missing", utf8('{"a":1}'))).toBe(
      `the object provided is unrecognized (must be of type Pod): Object 'Kind' is missing ({"a":1})`,
    );
    expect(unrecognizedObject('Pod', 'x', utf8('xx'))).toContain('(7878)');
    expect(unrecognizedObject('Pod', 'x', utf8(''))).toContain('(<empty>)');
  });
});

describe('empty values that Go omits', () => {
  test.each<[string, JsonValue, JsonValue]>([
    ['an empty text', { metadata: { name: '', generateName: 'a-' } }, { metadata: { generateName: 'a-' } }],
    ['false', { spec: { hostNetwork: false, containers: [] } }, { spec: { containers: [] } }],
    [
      'zero',
      { spec: { containers: [{ name: 'a', ports: [{ containerPort: 0, hostPort: 0 }] }] } },
      { spec: { containers: [{ name: 'a', ports: [{ containerPort: 0 }], resources: {} }] } },
    ],
    [
      'but not behind a pointer',
      { spec: { enableServiceLinks: false, priority: 0, containers: [] } },
      { spec: { enableServiceLinks: false, priority: 0, containers: [] } },
    ],
    ['nor in a map', { metadata: { labels: { a: '' } } }, { metadata: { labels: { a: '' } } }],
    [
      'empty maps and lists',
      { metadata: { labels: {}, annotations: {} }, spec: { nodeSelector: {}, containers: [{ name: 'a', env: [] }] } },
      { spec: { containers: [{ name: 'a', resources: {} }] } },
    ],
    ['but not behind a pointer either', { spec: { securityContext: {} } }, { spec: { securityContext: {} } }],
    [
      'nor a list of managers, which ends the tracking',
      { metadata: { managedFields: [] } },
      { metadata: { managedFields: [] } },
    ],
  ])('%s', (_, value, expected) => {
    expect(decodeObject(builtinTypes, pod, value).value).toEqual({ ...podParts, ...(expected as object) });
  });
});

test.each([
  ['', 'at most 10000 characters'],
  ['!', 'must match'],
])('refuses a quantity of a million digits and %j without hanging', (end, message) => {
  const hard = { cpu: '1'.repeat(1e6) + end };
  expect(() => decodeObject(builtinTypes, 'api.core.v1.ResourceQuotaSpec', { hard })).toThrow(message);
});
