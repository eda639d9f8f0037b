import { type Bytes, CodedError, isJsonObject, type JsonObject, type JsonValue } from '@trireme/base';
import { type ApiObject, formatJson } from '@trireme/schema';
import { readFileDocuments } from '@trireme/schema/yaml';

type Refuse = (path: readonly string[], problem: string) => never;
type CheckName = (object: JsonObject) => string | undefined;

/**
 * The objects of a manifest in any form that `kubectl apply` reads, with the items of lists in their place. Only their kinds and
 * names are checked. Throws `bad-yaml` or `bad-manifest` with the document, the line and the cause.
 */
export function readManifest(manifest: string | Bytes): readonly ApiObject[] {
  return readObjects(manifest, nameProblemOf);
}

/** As `readManifest`, for objects that are created and not applied: they may have a `generateName` in place of a name. */
export function readNewObjects(manifest: string): readonly ApiObject[] {
  return readObjects(manifest, (object) =>
    isJsonObject(object.metadata) && object.metadata.generateName ? undefined : nameProblemOf(object),
  );
}

function readObjects(manifest: string | Bytes, checkName: CheckName): readonly ApiObject[] {
  return readFileDocuments(manifest).flatMap(({ value, place, explain }) =>
    objectsOf(value, [], checkName, (path, problem) => {
      const where = path.length > 0 ? `${place}, ${path.join('.')}` : place;
      throw new CodedError('bad-manifest', `${where}: ${explain(problem)}`);
    }),
  );
}

function objectsOf(
  value: JsonValue,
  path: readonly string[],
  checkName: CheckName,
  refuse: Refuse,
): readonly ApiObject[] {
  if (value === null) return [];
  if (Array.isArray(value))
    return refuse(
      path,
      'it is an array, not an object: separate the objects with ---, or make them the items of a kind: List',
    );
  if (!isJsonObject(value)) return refuse(path, `it is a ${typeof value}, not an object with apiVersion and kind`);
  if (isList(value)) {
    const items = (value.items ?? []) as readonly JsonValue[];
    return items.flatMap((item, i) => objectsOf(withTypeOf(value, item), [...path, `items[${i}]`], checkName, refuse));
  }
  const problem = otherFormatOf(value) ?? typeProblemOf(value) ?? checkName(value);
  if (problem !== undefined) return refuse(path, problem);
  // Templates render a namespace that is not set as an empty value.
  const { namespace, ...metadata } = value.metadata as JsonObject;
  return [(namespace ? value : { ...value, metadata }) as unknown as ApiObject];
}

/** A custom resource can have a kind such as AllowList, or a field `items`. It has a name. */
function isList({ kind, items, metadata }: JsonObject): boolean {
  if (typeof kind !== 'string' || !(items === null || Array.isArray(items))) return false;
  return kind.endsWith('List') || !(isJsonObject(metadata) && (metadata.name || metadata.generateName));
}

/** The API leaves out the type of the items in a list such as a PodList. */
function withTypeOf({ apiVersion, kind }: JsonObject, item: JsonValue): JsonValue {
  if (!isJsonObject(item) || item.apiVersion || item.kind || kind === 'List') return item;
  return { ...item, apiVersion: apiVersion ?? null, kind: String(kind).replace(/List$/, '') };
}

/** Recognizes the files that lie beside manifests. */
function otherFormatOf(object: JsonObject): string | undefined {
  const { apiVersion, kind, resources, bases, name, version } = object;
  const isKustomization =
    String(apiVersion).startsWith('kustomize.config.k8s.io/') ||
    (!apiVersion && (kind === 'Kustomization' || (!kind && Array.isArray(resources ?? bases))));
  if (isKustomization) return 'it is a kustomization, not an object: use the output of kubectl kustomize DIRECTORY';
  if (!kind && name && version)
    return 'it describes a Helm chart, not an object: use the output of helm template DIRECTORY';
  return kind === 'Config' && 'clusters' in object ? 'it is a kubeconfig, not an object' : undefined;
}

function typeProblemOf(object: JsonObject): string | undefined {
  const { kind, metadata } = object;
  const name = isJsonObject(metadata) && typeof metadata.name === 'string' ? ` "${metadata.name}"` : '';
  const label = `${typeof kind === 'string' && kind !== '' ? kind : 'the object'}${name}`;
  const fields = ['apiVersion', 'kind'];
  const missing = fields.filter((field) => (object[field] ?? '') === '');
  if (missing.length > 0) return `${label} has no ${missing.join(' and no ')}${spellingOf(object, missing)}`;
  const wrong = fields.find((field) => typeof object[field] !== 'string' || !/^[\w./-]+$/.test(object[field]));
  return wrong && `${label} has the invalid ${wrong} ${formatJson(object[wrong])}`;
}

function nameProblemOf(object: JsonObject): string | undefined {
  const { kind, metadata } = object;
  const { name, namespace, generateName } = isJsonObject(metadata) ? metadata : ({} as JsonObject);
  if ((name ?? '') === '') {
    if (generateName)
      return `${kind} has metadata.generateName ${formatJson(generateName)}, but apply needs a metadata.name: set one`;
    return `${kind} has no metadata.name${isJsonObject(metadata) ? spellingOf(metadata, ['name']) : spellingOf(object, ['metadata'])}`;
  }
  for (const [field, value] of Object.entries({ name, namespace: namespace ?? '' })) {
    if (typeof value === 'string') continue;
    // A structure may be the values of a Secret with a wrong indentation.
    const found =
      typeof value === 'object' ? 'a structure' : `the ${typeof value === 'boolean' ? 'boolean' : 'number'} ${value}`;
    const label = field === 'name' ? kind : `${kind} "${name}"`;
    return `metadata.${field} of ${label} is ${found}, not a string: put it in quotes`;
  }
  return undefined;
}

function spellingOf(object: JsonObject, fields: readonly string[]): string {
  const isMisspelled = (key: string): boolean =>
    fields.some((field) => key !== field && key.toLowerCase() === field.toLowerCase());
  const found = Object.keys(object).find(isMisspelled);
  return found === undefined ? '' : `, but "${found}": the names of fields are case-sensitive`;
}
