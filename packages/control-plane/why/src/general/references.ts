import { isJsonObject, type JsonObject, type JsonValue } from '@trireme/base';
import { type ApiObject, parseGvk } from '@trireme/schema';

/** A field that names another object. */
export interface Reference {
  /** 'spec.rules[0].backendRefs[0]' */
  readonly path: string;
  /** The kinds that the field may mean, the likeliest first. */
  readonly kinds: readonly string[];
  /** Undefined if the field does not say. */
  readonly group: string | undefined;
  readonly name: string;
  readonly namespace: string | undefined;
  /** A key of a Secret or ConfigMap. */
  readonly key: string | undefined;
  /** A port of a Service. */
  readonly port: number | string | undefined;
  /** False if the reference is a guess from the name of the field. Such a field can also name an object that a controller creates later. */
  readonly isCertain: boolean;
}

/** They name objects without needing them, or are templates of other objects with references of their own. */
const skipped = /^(metadata|status|claimRef|dataSource(Ref)?|(openAPIV3)?[sS]chema|values|write.*|[a-z]*[sS]elector)$/;
const maxReferences = 100;

/** Finds the references of an object of any kind, by the conventions of the Kubernetes API. */
export function referencesOf(object: ApiObject): readonly Reference[] {
  const group = parseGvk(object.apiVersion, object.kind)?.group ?? '';
  const isStandard = !group.includes('.') || group.endsWith('.k8s.io');
  // A binding of an admission policy names a policy of its own sort.
  const fieldOf = (field: string): string =>
    field === 'policyName' && object.kind.endsWith('Binding') ? `${object.kind.replace(/Binding$/, '')}Name` : field;
  const found = new Map<string, Reference>();
  const visit = (value: JsonValue | undefined, field: string, path: string): void => {
    if (found.size >= maxReferences || skipped.test(field)) return;
    if (Array.isArray(value)) {
      for (const [at, item] of value.entries()) visit(item, field, `${path}[${at}]`);
      return;
    }
    const reference =
      typeof value === 'string' ? byName(fieldOf(field), value) : isJsonObject(value) && byFields(field, value);
    if (reference) {
      const { kinds, name, namespace, key, port } = reference;
      const id = JSON.stringify([kinds, name, namespace, key, port]);
      if (!found.has(id)) found.set(id, { ...reference, path, isCertain: reference.isCertain || isStandard });
    }
    if (!isJsonObject(value) || value.optional === true) return;
    for (const [key, part] of Object.entries(value)) visit(part, key, path ? `${path}.${key}` : key);
  };
  visit(object as unknown as JsonObject, '', '');
  return [...found.values()];
}

type Target = Omit<Reference, 'path'>;

const textOf = (value: JsonValue | undefined): string | undefined => (typeof value === 'string' ? value : undefined);
const isName = (text: string | undefined): text is string => /^[\w:][\w.:@-]{0,252}$/.test(text ?? '');

/** 'secretName: db', 'storageClassName: fast', 'existingSecret: db'. */
function byName(field: string, name: string): Target | undefined {
  const [, stem] =
    /^(.+)(?:Name|Ref)$/.exec(field) ?? /^(.*(?:[sS]ecret|[cC]onfigMap|[sS]torageClass))$/.exec(field) ?? [];
  // A field such as clientSecret can hold the value itself, which must not be printed.
  if (!stem || !isName(name) || (/[sS]ecret$/.test(field) && !/^(existing|tls|credentials)/.test(field)))
    return undefined;
  const kinds = kindsOf(stem).filter((kind) => kind !== 'Node' && kind !== 'Pod');
  return { kinds, name, group: undefined, namespace: undefined, key: undefined, port: undefined, isCertain: false };
}

/** 'issuerRef: { kind, name }', 'secretKeyRef: { name, key }', 'service: { name, port }'. */
function byFields(field: string, value: JsonObject): Target | undefined {
  const [name, kind, apiVersion] = [textOf(value.name), textOf(value.kind), textOf(value.apiVersion)];
  if (!isName(name) || value.optional === true) return undefined;
  const [, stem] =
    /^(.*?)(?:Key)?Ref(?:erence)?s?$/.exec(field) ??
    /^(service|.*[sS]ecret|.*[cC]onfigMap)s?$/.exec(field) ??
    (/^(ref|subjects|parameters)$/.test(field) ? ['', ''] : []);
  if (stem === undefined || kind === 'User' || kind === 'Group') return undefined;
  const port = isJsonObject(value.port) ? (value.port.number ?? value.port.name) : value.port;
  return {
    kinds: kind ? [kind] : kindsOf(stem),
    group: textOf(value.group ?? value.apiGroup) ?? (apiVersion && parseGvk(apiVersion, '')?.group),
    name,
    namespace: textOf(value.namespace) || undefined,
    key: textOf(value.key),
    port: typeof port === 'number' ? port : textOf(port),
    isCertain: kind !== undefined,
  };
}

/** 'passwordSecret' may mean a PasswordSecret or a Secret. */
function kindsOf(stem: string): readonly string[] {
  if (stem === 'claim') return ['PersistentVolumeClaim'];
  const words = stem.replace(/^./, (first) => first.toUpperCase()).match(/[A-Z][^A-Z]*/g) ?? [];
  return words.map((_, at) => words.slice(at).join(''));
}
