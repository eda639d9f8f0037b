import { isRepairManager } from '@trireme/api-machinery';
import { isJsonObject, nearNames } from '@trireme/base';
import { type ApiObject, isKind, type ResourceRef } from '@trireme/schema';
import { configmaps, daemonsets, deployments, secrets, statefulsets } from '@trireme/schema/resources';
import { type Advice, type Finding, failing, named, notFound } from './finding.ts';
import { collect, hintedNames, type Reading, servedResources } from './reads.ts';
import { kubectlOn, listed, present } from './wording.ts';

/** A finding about an object that does not exist, with the objects that may have been meant. */
export function* missingObject(
  ref: ResourceRef<ApiObject>,
  name: string,
  namespace: string | undefined,
  { namedIn, ...advice }: Advice & { readonly namedIn?: string } = {},
): Reading<Finding> {
  const names = (yield* hintedNames(ref, { namespace })).map(({ metadata }) => metadata.name);
  const namesakes = namespace ? yield* hintedNames(ref, { fieldSelector: `metadata.name=${name}` }) : [];
  const elsewhere = namesakes.flatMap(({ metadata }) => metadata.namespace ?? []);
  const similar = nearNames(name, names).filter((other) => Math.min(name.length, other.length) > 2);
  const others = yield* collect(yield* confusedWith(ref), function* (other) {
    const place = other.namespaced ? namespace : undefined;
    // A reference to an object outside namespaces does not say in which namespace to look.
    if (other.namespaced && !place) return [];
    const found = yield* hintedNames(other, { namespace: place, fieldSelector: `metadata.name=${name}` });
    return found.length > 0 ? [other.kind] : [];
  });
  return notFound(named(ref, name, namespace), {
    ...(others.length > 0 && {
      next: `Correct the kind in ${namedIn ?? 'the reference'} if you mean the ${others[0]}. Otherwise create the ${ref.kind} "${name}".`,
    }),
    details: present(
      namedIn && `named in ${namedIn}`,
      ...others.map((kind) => `a ${kind} has this name`),
      elsewhere.length > 0 && `it is not in the namespace ${namespace}, but there is one in: ${listed(elsewhere)}`,
      ref.kind.endsWith('Class') && names.length > 0
        ? `existing classes: ${listed(names)}`
        : similar.length > 0 && `similar names: ${listed(similar)}`,
    ),
    ...advice,
  });
}

const families: readonly (readonly ResourceRef<ApiObject>[])[] = [
  [deployments, statefulsets, daemonsets],
  [configmaps, secrets],
];

/** The kinds that people write in place of this kind: those with the same purpose, and pairs such as Role and ClusterRole. */
function* confusedWith({ group, kind }: ResourceRef<ApiObject>): Reading<readonly ResourceRef<ApiObject>[]> {
  const family = families.find((refs) => refs.some((ref) => ref.group === group && ref.kind === kind));
  if (family) return family.filter((ref) => ref.kind !== kind);
  const twin = kind.startsWith('Cluster') ? kind.slice('Cluster'.length) : `Cluster${kind}`;
  return group ? (yield* servedResources()).filter((ref) => ref.group === group && ref.kind === twin) : [];
}

/** The keys of a ConfigMap or Secret. The values of Secrets are not read, so their keys are known only from managedFields. */
export function keysOf(object: ApiObject): readonly string[] | undefined {
  if (isKind(object, configmaps)) return Object.keys({ ...object.data, ...object.binaryData });
  const { managedFields = [] } = object.metadata;
  if (managedFields.length === 0 || managedFields.some(isRepairManager)) return undefined;
  const fields = managedFields
    .flatMap(({ fieldsV1 }) => (isJsonObject(fieldsV1) ? [fieldsV1['f:data'], fieldsV1['f:stringData']] : []))
    .flatMap((keys) => (isJsonObject(keys) ? Object.keys(keys) : []));
  return [...new Set(fields.filter((field) => field.startsWith('f:')).map((field) => field.slice(2)))];
}

/** A finding if the ConfigMap or Secret is known to lack the key. */
export function missingKey(object: ApiObject, key: string, next?: string): readonly Finding[] {
  return keysOf(object)?.includes(key) === false ? [keyNotFound(object, key, next)] : [];
}

export function keyNotFound(
  object: ApiObject,
  key: string,
  next = 'Add the key, or correct its name where it is used.',
): Finding {
  const keys = keysOf(object);
  return failing(object, 'KeyNotFound', `has no key "${key}"`, {
    details: present(keys && `its keys: ${listed(keys)}`),
    next,
    command: kubectlOn(object, 'edit'),
  });
}
