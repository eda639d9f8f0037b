import {
  type FieldSelector,
  parseFieldSelector,
  parseLabelSelector,
  SelectorError,
  statusErrors,
  unsupportedFieldMessage,
} from '@trireme/api-machinery';
import type { Kind } from '@trireme/kinds';
import { type ApiObject, apiVersionOf } from '@trireme/schema';
import { fromStored, loadForms, storageRef } from '../registry/stored-form.ts';
import { objectKey, resourcePrefix } from '../store/keys.ts';
import { nodeOfPod } from '../store/node-of-pod.ts';
import type { ResourceCache } from '../store/resource-cache.ts';
import type { StoredObject } from '../store/stored-object.ts';
import type { Topic } from '../store/subscriptions.ts';

/** The objects that a list, a watch or a deletion of a collection applies to. */
export interface Selection {
  readonly namespace: string;
  /** The common prefix of all selected keys. */
  readonly prefix: string;
  /** True if all keys with the prefix are selected. */
  readonly everything: boolean;
  /** Events for other topics concern no selected object. Undefined if there are none. */
  readonly topic: Topic | undefined;
  /** Must resolve before `matches` is called for these objects. */
  load(stored: readonly StoredObject[]): Promise<void>;
  matches(stored: StoredObject): boolean;
}

/** Reads labelSelector and fieldSelector. `name` is the object's name in the path, if there is one. */
export function selectionOf(kind: Kind, namespace: string, query: URLSearchParams, name = ''): Selection {
  const labels = parsed(() => parseLabelSelector(query.get('labelSelector') ?? ''));
  const fields = parsed(() => parseFieldSelector(query.get('fieldSelector') ?? ''));
  const message = unsupportedFieldMessage(fields, supportedFields(kind));
  if (message) throw statusErrors.badRequest(message);
  const wantedName = name || fields.requiredValue('metadata.name');
  const prefix = prefixOf(kind, namespace, wantedName);
  const readers = new Map(fields.requirements.map(({ field }) => [field, fieldReader(kind, field)]));
  const read = (stored: StoredObject, field: string): string => readers.get(field)?.(stored) ?? '';
  return {
    namespace,
    prefix,
    everything: labels.empty && fields.empty && wantedName === undefined,
    topic: topicOf(kind, prefix, fields, readers),
    async load(stored) {
      if (!fields.empty) await loadForms(kind, stored);
    },
    matches(stored) {
      if (name !== '' && nameIn(stored.key) !== name) return false;
      if (!labels.empty && !labels.matches(stored.labels)) return false;
      return fields.empty || fields.matches((field) => read(stored, field));
    },
  };
}

/** The objects from the key `from` on that may match. Thousands of kubelets ask for their pods, so those have an index. */
export function candidatesOf(
  cache: ResourceCache,
  { prefix, topic }: Selection,
  from = prefix,
  limit?: number,
): readonly StoredObject[] {
  if (topic?.read !== nodeOfPod || prefix !== cache.prefix) return cache.list(prefix, from, limit);
  return cache.listBy(nodeOfPod, topic.value).filter(({ key }) => key >= from);
}

function prefixOf(kind: Kind, namespace: string, name: string | undefined): string {
  const placed = !kind.ref.namespaced || namespace !== '';
  if (name && placed) return objectKey(storageRef(kind), kind.ref.namespaced ? namespace : undefined, name);
  return `${resourcePrefix(storageRef(kind))}${kind.ref.namespaced && namespace ? `${namespace}/` : ''}`;
}

type ReadField = (stored: StoredObject) => string;

function fieldReader(kind: Kind, field: string): ReadField {
  if (field === 'spec.nodeName' && kind.ref.group === '' && kind.ref.resource === 'pods') return nodeOfPod;
  const read = (stored: StoredObject): string => fieldValue(kind, fromStored(kind, stored), field);
  // A changed custom resource may read another value from the same object.
  if (kind.isCustom) return read;
  const name = `${apiVersionOf(kind.ref)} ${field}`;
  return (stored) => stored.fact(name, () => read(stored));
}

function fieldValue(kind: Kind, object: ApiObject, field: string): string {
  const { name = '', namespace = '' } = object.metadata;
  if (field === 'metadata.name') return name;
  return field === 'metadata.namespace' ? namespace : String(kind.selectableFields?.[field]?.(object) ?? '');
}

function nameIn(key: string): string {
  return key.slice(key.lastIndexOf('/') + 1);
}

/** Kubelets watch the pods of their node, and most other clients a namespace or a single object. */
function topicOf(
  kind: Kind,
  prefix: string,
  fields: FieldSelector,
  readers: ReadonlyMap<string, ReadField>,
): Topic | undefined {
  if (!prefix.endsWith('/')) return { by: 'key', read: ({ key }) => key, value: prefix };
  const exact = fields.requirements.filter(({ field, operator }) => operator === '=' && !field.startsWith('metadata.'));
  const required = exact.find(({ field }) => readers.get(field) === nodeOfPod) ?? exact[0];
  const read = required && readers.get(required.field);
  if (read && !kind.isCustom) return { by: `${apiVersionOf(kind.ref)} ${required.field}`, read, value: required.value };
  if (prefix === resourcePrefix(storageRef(kind))) return undefined;
  return { by: 'namespace', read: ({ key }) => key.slice(0, key.lastIndexOf('/') + 1), value: prefix };
}

function supportedFields({ ref, selectableFields = {} }: Kind): ReadonlySet<string> {
  const own = Object.keys(selectableFields);
  return new Set(['metadata.name', ...(ref.namespaced ? ['metadata.namespace'] : []), ...own]);
}

function parsed<T>(parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    if (error instanceof SelectorError) throw statusErrors.badRequest(error.message);
    throw error;
  }
}
