import { fromBase64, getOwn, rawText } from '@trireme/base';
import type { ConfigMap, Container, EnvVar, FileKeySelector, Pod, Secret } from '@trireme/schema/types/core/v1';
import { findContainer } from '../identity.ts';
import { type DownwardFacts, fieldValue, resourceFieldValue } from './downward-api.ts';
import { createSizeGuard, expand } from './expansion.ts';

/** The sources of a container's environment. Objects are keyed by name, and missing objects are absent. */
export interface EnvironmentSources {
  readonly configMaps: ReadonlyMap<string, ConfigMap>;
  readonly secrets: ReadonlyMap<string, Secret>;
  readonly serviceVariables: ReadonlyMap<string, string>;
  /** The content of the file of each `fileKeyRef`. Default: none can be read. */
  readonly files?: ReadonlyMap<FileKeySelector, string> | undefined;
}

export interface SourceNames {
  readonly configMaps: readonly string[];
  readonly secrets: readonly string[];
}

/** The objects that `resolveEnvironment` needs for this container. */
export function environmentSourceNames(container: Container): SourceNames {
  const configMaps = new Set<string>();
  const secrets = new Set<string>();
  for (const { configMapRef, secretRef } of container.envFrom ?? []) {
    if (configMapRef?.name) configMaps.add(configMapRef.name);
    if (secretRef?.name) secrets.add(secretRef.name);
  }
  for (const { valueFrom } of container.env ?? []) {
    if (valueFrom?.configMapKeyRef?.name) configMaps.add(valueFrom.configMapKeyRef.name);
    if (valueFrom?.secretKeyRef?.name) secrets.add(valueFrom.secretKeyRef.name);
  }
  return { configMaps: [...configMaps], secrets: [...secrets] };
}

export type Environment =
  | { readonly variables: ReadonlyMap<string, string>; readonly problem?: undefined }
  /** The message for CreateContainerConfigError. */
  | { readonly problem: string };

/** Variables of `env` override those of `envFrom`, and both override those of services. Throws if they are too large. */
export function resolveEnvironment(
  pod: Pod,
  container: Container,
  sources: EnvironmentSources,
  facts: DownwardFacts,
): Environment {
  const variables = new Map<string, string>();
  const counted = createSizeGuard();
  for (const from of container.envFrom ?? []) {
    const prefix = from.prefix ?? '';
    const values = from.configMapRef
      ? configMapValues(from.configMapRef, sources)
      : from.secretRef
        ? secretValues(from.secretRef, sources)
        : new Map<string, string>();
    if (typeof values === 'string') return { problem: values };
    for (const [key, value] of values) variables.set(counted(prefix + key), counted(value));
  }
  for (const variable of container.env ?? []) {
    const value = variableValue(pod, container, variable, sources, facts, variables);
    if (typeof value === 'object') return value;
    if (value !== undefined) variables.set(variable.name, counted(value));
  }
  for (const [name, value] of sources.serviceVariables) if (!variables.has(name)) variables.set(name, value);
  return { variables };
}

/** Returns the value, undefined if an optional source is missing, or the problem. */
function variableValue(
  pod: Pod,
  container: Container,
  variable: EnvVar,
  sources: EnvironmentSources,
  facts: DownwardFacts,
  known: ReadonlyMap<string, string>,
): string | undefined | { readonly problem: string } {
  const from = variable.valueFrom;
  if (variable.value || !from)
    return expand(variable.value ?? '', (name) => known.get(name) ?? sources.serviceVariables.get(name));
  if (from.fieldRef) {
    const value = fieldValue(pod, from.fieldRef.fieldPath, facts);
    return value ?? { problem: `unsupported fieldPath: ${from.fieldRef.fieldPath}` };
  }
  if (from.resourceFieldRef) {
    const { containerName } = from.resourceFieldRef;
    const subject = containerName ? findContainer(pod, containerName)?.container : container;
    if (!subject) return { problem: `container ${containerName} not found` };
    const value = resourceFieldValue(subject, from.resourceFieldRef, facts);
    return value ?? { problem: `unsupported container resource : ${from.resourceFieldRef.resource}` };
  }
  if (from.configMapKeyRef) {
    const { name = '', key, optional } = from.configMapKeyRef;
    const configMap = sources.configMaps.get(name);
    if (!configMap) return optional ? undefined : { problem: `configmap "${name}" not found` };
    const value = getOwn(configMap.data, key);
    if (value !== undefined) return value;
    return optional
      ? undefined
      : { problem: `couldn't find key ${key} in ConfigMap ${pod.metadata.namespace}/${name}` };
  }
  if (from.secretKeyRef) {
    const { name = '', key, optional } = from.secretKeyRef;
    const secret = sources.secrets.get(name);
    if (!secret) return optional ? undefined : { problem: `secret "${name}" not found` };
    const value = getOwn(secret.data, key);
    if (value !== undefined) return decode(value);
    return optional ? undefined : { problem: `couldn't find key ${key} in Secret ${pod.metadata.namespace}/${name}` };
  }
  return from.fileKeyRef ? fileValue(from.fileKeyRef, sources.files?.get(from.fileKeyRef)) : '';
}

function fileValue(
  { key, path, optional }: FileKeySelector,
  content: string | undefined,
): string | undefined | { readonly problem: string } {
  if (content === undefined && optional) return undefined;
  const value = content === undefined ? undefined : envFileValue(content, key);
  if (value === undefined) return { problem: "couldn't parse env file" };
  if (value !== '') return value;
  return optional ? undefined : { problem: `environment variable key "${key}" not found in file "${path}"` };
}

type Named = { readonly name?: string | undefined; readonly optional?: boolean | undefined };

function configMapValues(ref: Named, sources: EnvironmentSources): ReadonlyMap<string, string> | string {
  const configMap = sources.configMaps.get(ref.name ?? '');
  if (!configMap) return ref.optional ? new Map() : `configmap "${ref.name}" not found`;
  return new Map(Object.entries(configMap.data ?? {}));
}

function secretValues(ref: Named, sources: EnvironmentSources): ReadonlyMap<string, string> | string {
  const secret = sources.secrets.get(ref.name ?? '');
  if (!secret) return ref.optional ? new Map() : `secret "${ref.name}" not found`;
  return new Map(Object.entries(secret.data ?? {}).map(([key, value]) => [key, decode(value)]));
}

function decode(base64: string): string {
  return rawText(fromBase64(base64) ?? new Uint8Array(0));
}

/** One entry of an env file: a blank line, a comment, or NAME='value'. Upstream reads "NAME= ..." as an empty value. */
const entry = /[ \t]*(?:#.*|(?![ \t])([^=\n]+)(?<![ \t])=(?:[ \t].*|'([^']*)'[ \t]*(?:#.*)?))?(?:\n|$)/y;

/**
 * The first value of a key in a file for `fileKeyRef`. Empty if the key is missing; undefined if the file is malformed before it.
 * https://kubernetes.io/docs/tasks/inject-data-application/define-environment-variable-via-file/
 */
function envFileValue(content: string, key: string): string | undefined {
  const text = content.replaceAll('\r\n', '\n');
  for (let position = 0; position < text.length; position = entry.lastIndex) {
    entry.lastIndex = position;
    const match = entry.exec(text);
    if (!match) return undefined;
    if (match[1] === key) return match[2] ?? '';
  }
  return '';
}
