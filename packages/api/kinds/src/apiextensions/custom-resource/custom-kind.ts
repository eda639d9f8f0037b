import { compareVersions, goQuote, qualifiedNameErrors, semanticEqual } from '@trireme/api-machinery';
import type { JsonValue } from '@trireme/base';
import { type ApiObject, apiVersionOf, builtinTypes, isNumber } from '@trireme/schema';
import type {
  CustomResourceDefinitionNames,
  CustomResourceDefinitionSpec,
  CustomResourceDefinitionVersion,
} from '@trireme/schema/types/apiextensions/v1';
import { fillDefaults, findValues, parseJsonPath, type SchemaNode, shapeOfSchema } from '@trireme/structural-schema';
import { allVerbs } from '../../define-kind.ts';
import type { FieldReader, Kind } from '../../kind.ts';
import { customColumns } from './columns.ts';
import { customScale } from './scale.ts';
import { validateChange, validateNew, validateStatusChange } from './validate.ts';

const standard: ReadonlySet<string> = new Set(['orphan', 'foregroundDeletion', 'kubernetes']);

/** Warns of new finalizers whose names may collide with those of other controllers. */
function* finalizerWarnings(object: ApiObject, old: ApiObject | undefined): Iterable<string> {
  const known = new Set(old?.metadata.finalizers);
  for (const name of [...new Set(object.metadata.finalizers)].sort()) {
    if (known.has(name)) continue;
    const warn = (text: string): string => `metadata.finalizers: ${goQuote(name)}: ${text}`;
    yield* qualifiedNameErrors(name).map(warn);
    if (name.includes('/') || standard.has(name)) continue;
    const path = name.includes('.') ? ' including a path (/)' : '';
    yield warn(
      `prefer a domain-qualified finalizer name${path} to avoid accidental conflicts with other finalizer writers`,
    );
  }
}

export interface CustomVersion {
  readonly spec: CustomResourceDefinitionSpec;
  /** The names that the server has accepted. */
  readonly names: CustomResourceDefinitionNames;
  readonly version: CustomResourceDefinitionVersion;
  readonly root: SchemaNode;
}

/** The kind of a custom resource in one version. */
export function customKind(custom: CustomVersion): Kind {
  const { spec, names, version, root } = custom;
  const { scale, status } = version.subresources ?? {};
  const { kind, plural: resource } = names;
  const ref = { group: spec.group, version: version.name, resource, kind, namespaced: spec.scope !== 'Cluster' };
  const rules = { root, scale };
  return {
    ref,
    typeId: customTypeId(spec.group, version.name, kind),
    schema: root.schema,
    storageVersion: spec.versions.find(({ storage }) => storage)?.name,
    listKind: names.listKind ?? `${kind}List`,
    singular: names.singular ?? kind.toLowerCase(),
    shortNames: names.shortNames ?? [],
    categories: names.categories ?? [],
    verbs: allVerbs,
    deprecation: deprecationOf(custom),
    hasStatus: status !== undefined,
    hasGeneration: true,
    // Without /status, the status is a field like any other.
    changesGeneration: (object, old) => !semanticEqual(withoutMetadata(object), withoutMetadata(old)),
    nameRule: 'dns-subdomain',
    plainFinalizers: true,
    unconditionalUpdate: false,
    shape: shapeOfSchema(root),
    defaults: (object) => fillDefaults(object as unknown as JsonValue, root) as unknown as ApiObject,
    prepareForStatusUpdate: keepMetadata,
    validateCreate: (object) => validateNew(rules, object),
    validate: () => [],
    validateUpdate: (object, old) => validateChange(rules, object, old),
    validateStatusUpdate: (object, old) => validateStatusChange(rules, object, old),
    warnings: (object, old) => [...finalizerWarnings(object, old)],
    selectableFields: selectorsOf(version),
    scale: scale && customScale(scale),
    ...customColumns(version.additionalPrinterColumns),
  };
}

/**
 * 'com.example.v1.Widget' for kind Widget of example.com/v1, as upstream names it in OpenAPI documents. The id never is that of
 * a built-in type, which it would replace.
 */
function customTypeId(group: string, version: string, kind: string): string {
  const id = `${group.split('.').reverse().join('.')}.${version}.${kind}`;
  const builtinId = id.replace(/^io\.k8s\./, '');
  return builtinTypes.type(builtinId) || builtinTypes.type(`${builtinId}List`) ? `${id}_v2` : id;
}

function withoutMetadata({ metadata: _metadata, ...rest }: ApiObject): unknown {
  return rest;
}

/** A status update of a custom resource changes no metadata but the field managers. */
function keepMetadata(object: ApiObject, old: ApiObject): ApiObject {
  const { managedFields: _before, ...metadata } = old.metadata;
  const { managedFields, resourceVersion } = object.metadata;
  return { ...object, metadata: { ...metadata, resourceVersion, ...(managedFields && { managedFields }) } };
}

function selectorsOf({
  selectableFields = [],
}: CustomResourceDefinitionVersion): NonNullable<Kind['selectableFields']> {
  const reader = (jsonPath: string): FieldReader<ApiObject>['read'] => {
    const steps = parseJsonPath(jsonPath) ?? [];
    return (object) => {
      const value = findValues(object as unknown as JsonValue, steps)?.[0];
      return typeof value === 'string' || typeof value === 'boolean' || isNumber(value) ? value : undefined;
    };
  };
  return Object.fromEntries(selectableFields.map(({ jsonPath }) => [jsonPath.replace(/^\./, ''), reader(jsonPath)]));
}

/** The warning for all clients of a deprecated version. The default one names the best newer version. */
function deprecationOf({ spec, names, version }: CustomVersion): string | undefined {
  if (!version.deprecated) return undefined;
  if (version.deprecationWarning !== undefined) return version.deprecationWarning;
  const [best] = spec.versions
    .filter(({ served, deprecated, name }) => served && !deprecated && compareVersions(name, version.name) < 0)
    .sort((a, b) => compareVersions(a.name, b.name));
  const named = (name: string): string => `${apiVersionOf({ group: spec.group, version: name })} ${names.kind}`;
  return `${named(version.name)} is deprecated${best ? `; use ${named(best.name)}` : ''}`;
}
