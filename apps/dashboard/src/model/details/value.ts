import { selectorOf } from '@trireme/api-machinery';
import type { ApiObject } from '@trireme/schema';
import { formatExact } from '../exact-json.ts';
import { countText } from '../format.ts';
import type { Health } from '../health.ts';

export interface Reference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  /** Absent: that of the open object. */
  readonly namespace?: string | undefined;
}

/** Something to draw. Undefined and '' leave out their field, their column or their section. */
export type Value =
  | undefined
  | string
  | { readonly type: 'link'; readonly to: Reference }
  | { readonly type: 'time'; readonly ms: number }
  | { readonly type: 'status'; readonly health: Health }
  | { readonly type: 'share'; readonly text: string; readonly percent: number }
  /** The host reads it from the object at this path. It must cover the `hosts`. */
  | { readonly type: 'certificate'; readonly path: string; readonly hosts: readonly string[] }
  | { readonly type: 'words' | 'lines' | 'chips' | 'boxes' | 'heading'; readonly items: readonly Value[] }
  | { readonly type: 'fields'; readonly fields: readonly Field[] }
  | { readonly type: 'table'; readonly columns: readonly string[]; readonly rows: readonly (readonly Value[])[] }
  | { readonly type: 'fold'; readonly summary: string; readonly open: () => Value };

export type Field = readonly [label: string, value: Value];

/** A section that needs the objects of other kinds. */
export interface Lookup {
  readonly type: 'lookup';
  readonly kinds: readonly string[];
  readonly query: { readonly [key in 'namespace' | 'labelSelector' | 'fieldSelector']?: string | undefined };
  readonly valueFor: (objects: readonly never[]) => Value;
}

/** The sections of a kind by their titles, and the fields of the object that they leave to `general`. */
export interface Description {
  readonly sections: Readonly<Record<string, Value | Lookup>>;
  readonly rest: object;
}

export const lookup = <T extends ApiObject>(
  kinds: readonly string[],
  query: Lookup['query'],
  valueFor: (objects: readonly T[]) => Value,
): Lookup => ({ type: 'lookup', kinds, query, valueFor });

const group =
  (type: 'words' | 'lines' | 'chips' | 'boxes' | 'heading') =>
  (items: readonly Value[] = []): Value =>
    items.some(Boolean) ? { type, items: items.filter(Boolean) } : undefined;

export const words = group('words');
export const lines = group('lines');
export const chips = group('chips');
export const boxes = group('boxes');
export const heading = group('heading');

export const link = (kind: string, name: string | undefined, more: Partial<Reference> = {}): Value =>
  name && { type: 'link', to: { apiVersion: 'v1', kind, name, ...more } };

export const linkTo = ({ apiVersion, kind, metadata: { name, namespace } }: ApiObject): Value =>
  link(kind, name, { apiVersion, namespace });

export const state = (health: Health | undefined): Value => health && { type: 'status', health };

export const fold = (summary: string, value: Value): Value => value && { type: 'fold', summary, open: () => value };

/** The `named` fields, and then all of `rest`. */
export function fields(named: Readonly<Record<string, Value>>, rest: object = {}): Value {
  const all = [...Object.entries(named), ...Object.entries(rest).map(fieldOf)].filter(([, value]) => value);
  return all.length > 0 ? { type: 'fields', fields: all } : undefined;
}

export function table(records: readonly Readonly<Record<string, Value>>[] = []): Value {
  const rows = records.map((record) => new Map(Object.entries(record)));
  const columns = [...new Set(records.flatMap(Object.keys))].filter((name) => rows.some((row) => row.get(name)));
  if (columns.length === 0) return undefined;
  return { type: 'table', columns, rows: rows.map((row) => columns.map((name) => row.get(name))) };
}

/** 'hostIPs' becomes 'Host IPs'. Keys of another form are a user's, and stay. */
export function labelOf(key: string): string {
  if (!/^[a-z][a-zA-Z\d]*$/.test(key)) return key;
  return key
    .replace(/([a-z\d])([A-Z])|([A-Z])([A-Z][a-z]{2})/g, '$1$3 $2$4')
    .replace(/ [A-Z](?=[a-z])/g, (start) => start.toLowerCase())
    .replace(/^(api|cpu|csi|dns|gid|http|ip|nfs|os|qos|tls|ttl|uid|url)\b|^./, (start) => start.toUpperCase());
}

/** '' if it selects everything. */
export function selectorText(selector: object): string {
  try {
    return selectorOf(selector).toString();
  } catch {
    return formatExact(selector);
  }
}

const isObject = (json: unknown): json is Record<string, unknown> =>
  typeof json === 'object' && json !== null && !Array.isArray(json);
const isShort = (json: unknown): boolean => typeof json !== 'object' && String(json).length <= 200;

/** Users choose the keys below these fields. */
const mapKeys = /(labels|annotations|selector|parameters|attributes|requests|limits|capacity|resources|hard|used)$/i;
/** Other empty objects have a meaning, as in `emptyDir: {}`. */
const withoutMeaningIfEmpty = /^(|metadata|spec|status|resources|securityContext|lastState|loadBalancer)$/;
const linkedKinds = new Map<string, readonly [kind: string, apiVersion: string]>([
  ['nodeName', ['Node', 'v1']],
  ['secretName', ['Secret', 'v1']],
  ['claimName', ['PersistentVolumeClaim', 'v1']],
  ['volumeName', ['PersistentVolume', 'v1']],
  ['serviceAccountName', ['ServiceAccount', 'v1']],
  ['storageClassName', ['StorageClass', 'storage.k8s.io/v1']],
  ['ingressClassName', ['IngressClass', 'networking.k8s.io/v1']],
  ['priorityClassName', ['PriorityClass', 'scheduling.k8s.io/v1']],
]);
const largestOpenLength = 2500;

function fieldOf([key, json]: readonly [string, unknown]): Field {
  if (json && typeof json === 'object' && formatExact(json).length > largestOpenLength) {
    const summary = countText(Object.keys(json).length, Array.isArray(json) ? 'item' : 'field');
    return [labelOf(key), { type: 'fold', summary, open: () => general(json, key) }];
  }
  return [labelOf(key), general(json, key)];
}

/** Converts the JSON value of the field `key` for display. Empty values are omitted. */
export function general(json: unknown, key = ''): Value {
  if (json === undefined || json === null) return undefined;
  if (Array.isArray(json)) return ofArray(json, key);
  if (isObject(json)) return ofObject(json, key);
  const text = String(json);
  const [kind, apiVersion = ''] = linkedKinds.get(key) ?? [];
  if (text === '') return '""';
  if (kind) return link(kind, text, { apiVersion });
  if (/^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(text) && Date.parse(text)) return { type: 'time', ms: Date.parse(text) };
  return isShort(text) ? text : fold(`${text.slice(0, 48)}…`, text);
}

function ofArray(items: readonly unknown[], key: string): Value {
  if (items.every(isShort)) return chips(items.map((item) => general(item)));
  const columns = new Set(items.flatMap((item) => Object.keys(item ?? {})));
  const isRow = (item: unknown): item is object =>
    isObject(item) && !item.kind && Object.keys(item).length > 0 && Object.values(item).flat().every(isShort);
  if (columns.size > 5 || !items.every(isRow)) return boxes(items.map((item) => general(item, key)));
  if (columns.size === 1 && (columns.has('name') || columns.has('ip'))) return general(items.flatMap(Object.values));
  return table(items.map((item) => Object.fromEntries(Object.entries(item).map(fieldOf))));
}

function ofObject(object: Record<string, unknown>, key: string): Value {
  const entries = Object.entries(object);
  if (entries.length === 0) return withoutMeaningIfEmpty.test(key) ? undefined : '{}';
  if (entries.every(([name]) => name === 'matchLabels' || name === 'matchExpressions'))
    return chips([selectorText(object) || '{}']);
  if (mapKeys.test(key) && entries.every(([, value]) => typeof value !== 'object'))
    return chips(entries.map(([name, value]) => (isShort(value) ? `${name}=${value}` : fold(name, String(value)))));
  const { kind, name, namespace, apiGroup, apiVersion = apiGroup ? `${apiGroup}/` : 'v1' } = object;
  if (typeof kind !== 'string' || typeof name !== 'string') return fields({}, object);
  const more = { apiVersion: String(apiVersion), namespace: typeof namespace === 'string' ? namespace : undefined };
  return fields({ Kind: kind, Name: link(kind, name, more) }, { ...object, kind: undefined, name: undefined });
}
