import { deepStrictEqual, strictEqual } from 'node:assert';
import {
  applyConfiguration,
  applyJsonPatch,
  applyMergePatch,
  applyStrategicMergePatch,
  canonicalQuantity,
  checkConfiguration,
  createShapes,
  patchSchema,
  StatusError,
  trackUpdate,
} from '@trireme/api-machinery';
import { isJsonObject, type JsonObject, type JsonValue, runAtOnce } from '@trireme/base';
import {
  type ApiObject,
  builtinTypes,
  DecodeError,
  decodeObject,
  formatJson,
  JsonSyntaxError,
  parseJson,
} from '@trireme/schema';
import { deployment } from '../objects.ts';
import { expandedText, type FuzzTarget, textWords, unlessRefused } from '../target.ts';

const typeId = 'api.apps.v1.Deployment';
const schema = patchSchema(builtinTypes, typeId);
const tracking = { shape: createShapes(builtinTypes)(typeId), apiVersion: 'apps/v1', nowIso: '2026-01-02T03:04:05Z' };
const first = trackUpdate(undefined, deployment as unknown as ApiObject, { ...tracking, manager: 'creator' });
const firstText = formatJson(first);

function apply(live: ApiObject, body: JsonValue, force: boolean): JsonValue {
  const fields = isJsonObject(body) ? body : {};
  const config = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    ...fields,
    metadata: fields.metadata ?? {},
  } as unknown as ApiObject;
  checkConfiguration(config, { group: 'apps', version: 'v1', kind: 'Deployment' }, tracking.shape);
  return runAtOnce(
    applyConfiguration(live, config, { ...tracking, manager: 'kubectl', force }),
  ) as unknown as JsonValue;
}

/** Changes the object as the API server does. The first letter of the line is the type of the patch. */
function patched(live: ApiObject, line: string): ApiObject {
  const { value: patch } = parseJson(line.slice(1), { findDuplicates: true });
  const document = live as unknown as JsonObject;
  const decoded = (value: JsonValue): ApiObject => {
    const object = decodeObject(builtinTypes, typeId, value, {
      canonicalQuantity,
      inMemory: /^[saf]/.test(line),
    }).value;
    return { ...object, metadata: object.metadata ?? {} } as unknown as ApiObject;
  };
  if (/^[af]/.test(line)) return decoded(apply(live, patch, line[0] === 'f'));
  const update = (value: JsonValue): ApiObject =>
    trackUpdate(live, decoded(value), { ...tracking, manager: 'patcher' });
  if (line[0] === 'j') return update(applyJsonPatch(document, patch));
  if (line[0] === 's') return update(applyStrategicMergePatch(document, patch, schema));
  const merged = applyMergePatch(document, patch);
  deepStrictEqual(applyMergePatch(merged, patch), merged);
  return update(merged);
}

const pod = (spec: string): string => `{"spec":{"template":{"spec":{${spec}}}}}`;

/** An input has up to three lines, each with one patch of a Deployment. */
export const target: FuzzTarget = {
  words: [
    ...textWords,
    ...['"$patch":"delete"', '"$patch":"replace"', '"$retainKeys":[', '$setElementOrder/', '$deleteFromPrimitiveList/'],
    ...['null', '{}', '[]', '{"toString":1}', '"__proto__":{"a":1},', '12345678901234567890', '1e999', '/-', '~1'],
  ],
  seeds: () =>
    [
      'j[{"op":"add","path":"/metadata/finalizers/-","value":"c"},{"op":"test","path":"/spec/replicas","value":2}]',
      'j[{"op":"copy","from":"/metadata/labels","path":"/metadata/annotations"},{"op":"move","from":"/metadata/finalizers/0","path":"/metadata/name"}]',
      'j[«1 {"op":"replace","path":"/metadata/labels/a§","value":"b"},»{"op":"remove","path":"/spec/strategy"}]',
      'm{"metadata":{"labels":{"app":null,"a":"b"}},"spec":{"paused":true}}',
      'm{"metadata":{"managedFields":[{"manager":"m","operation":"Apply","apiVersion":"apps/v1","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:replicas":{},"k:{\\"a\\":1}":{".":{}},"v:1":{},"i:0":{}}}}]}}\nf{"spec":{"replicas":3}}',
      'm{"metadata":{"annotations":{"kubectl.kubernetes.io/last-applied-configuration":"{\\"apiVersion\\":\\"apps/v1\\",\\"spec\\":{\\"replicas\\":2}}"}}}\na{"spec":{"replicas":3}}',
      's{"metadata":{"$deleteFromPrimitiveList/finalizers":["a"],"finalizers":[«1 "f§",»"c"]},"spec":{"strategy":{"$retainKeys":["type"],"type":"Recreate"}}}',
      `s${pod('"$setElementOrder/containers":[{"name":"new"},{"name":"web"}],"containers":[{"name":"new"},{"name":"web","env":[«1 {"name":"B§"},»{"name":"A"}]},{"name":"logs","$patch":"delete"}]')}`,
      `f${pod('"containers":[{"name":"web","args":["a"],"ports":[«1 {"containerPort":1§},»{"containerPort":80}]}]')}\nf{"metadata":{"finalizers":["c"],"labels":{«1 "a§":"b",»"c":"d"}}}`,
    ].map((text) => Buffer.from(text)),
  check(input) {
    let live: ApiObject | undefined = first;
    for (const line of expandedText(input).split('\n', 3)) {
      const before: ApiObject = live;
      const next: ApiObject | undefined = unlessRefused([StatusError, JsonSyntaxError, DecodeError], () =>
        patched(before, line),
      );
      if (before === first) strictEqual(formatJson(first), firstText, 'the patch changed the stored object');
      if (!next) return false;
      live = parseJson(formatJson(next)).value as unknown as ApiObject;
    }
    return true;
  },
};
