import { canonicalQuantity, statusErrors } from '@trireme/api-machinery';
import { type Bytes, getOwn, isJsonObject, type JsonObject, type JsonValue, messageOf } from '@trireme/base';
import { type HttpRequest, readBody } from '@trireme/ports';
import {
  apiVersionOf,
  cannotBeHandled,
  DecodeError,
  decodeObject,
  decodeProtobuf,
  type GroupVersionKind,
  hasProtobuf,
  type JsonPath,
  JsonSyntaxError,
  ProtobufError,
  parseGvk,
  parseJson,
  readTypeMeta,
  shareSpec,
  strictDecodingMessage,
  type TypeTable,
  unrecognizedObject,
} from '@trireme/schema';
import { parseYaml, YamlSyntaxError } from '@trireme/schema/yaml';
import type { MediaForm } from './negotiate.ts';

/** The apiVersion and kind in a body. '' if they are absent. */
interface BodyKind {
  readonly apiVersion: string;
  readonly kind: string;
}

const bodyLimitBytes = 3 * 1024 * 1024;

/** Reads the whole body. Throws 413 if it exceeds the limit. */
export async function bodyOf(request: HttpRequest): Promise<Bytes> {
  const declared = Number(request.headers['content-length'] ?? 0);
  const bytes = declared > bodyLimitBytes ? undefined : await readBody(request.body, bodyLimitBytes);
  if (!bytes) throw statusErrors.requestEntityTooLarge(`limit is ${bodyLimitBytes}`);
  return bytes;
}

/** How to handle unknown and repeated fields: refuse them, warn, or ignore them. */
export type FieldValidation = 'Strict' | 'Warn' | 'Ignore';

export interface DecodeTarget {
  readonly types: TypeTable;
  readonly typeId: string;
  readonly gvk: GroupVersionKind;
  readonly validation: FieldValidation;
  readonly warnings: string[];
  /** True for kinds that belong to every group version, such as DeleteOptions. */
  readonly anyVersion?: boolean | undefined;
}

const formOfContentType: Readonly<Record<string, MediaForm>> = {
  '': 'json',
  'application/json': 'json',
  'application/yaml': 'yaml',
  'application/vnd.kubernetes.protobuf': 'protobuf',
};

export function contentTypeOf(request: HttpRequest): string {
  return (request.headers['content-type'] ?? '').split(';', 1)[0]?.trim().toLowerCase() ?? '';
}

/** Reads an object of the kind of the endpoint. The body may omit apiVersion and kind. */
export async function decodeBody(request: HttpRequest, target: DecodeTarget): Promise<JsonObject> {
  const form = getOwn(formOfContentType, contentTypeOf(request));
  const lacksProtobuf = form === 'protobuf' && !hasProtobuf(target.types, target.typeId);
  if (!form || lacksProtobuf) {
    const textTypes = ['application/json', 'application/yaml'];
    throw statusErrors.unsupportedMediaType(
      lacksProtobuf ? textTypes : [...textTypes, 'application/vnd.kubernetes.protobuf'],
    );
  }
  return decodeBytes(await bodyOf(request), form, target);
}

export function decodeBytes(bytes: Bytes, form: MediaForm, target: DecodeTarget): JsonObject {
  if (form === 'protobuf') return decodeProtobufBody(bytes, target);
  const parsed = parseText(bytes, form, target);
  return decodeValue(parsed.value, target, parsed, bytes);
}

/** Repeated fields of a text. */
interface Repeated {
  readonly duplicates: readonly JsonPath[];
  /** For YAML: the same as errors with line numbers, which clients see. */
  readonly repeatedKeys?: readonly string[] | undefined;
}

/** Decodes a JSON value of the target's type, and fills in apiVersion and kind. */
function decodeValue(
  value: JsonValue,
  target: DecodeTarget,
  { duplicates, repeatedKeys }: Repeated = { duplicates: [] },
  bytes?: Bytes,
): JsonObject {
  const { gvk, types, typeId } = target;
  const bodyType = meta(value, target, bytes);
  if (!target.anyVersion) checkBodyKind(bodyType, target);
  else if (bodyType.kind && bodyType.kind !== gvk.kind) {
    throw statusErrors.badRequest(`no kind "${bodyType.kind}" is registered for version "${bodyType.apiVersion}"`);
  }
  try {
    const known = repeatedKeys ? [] : duplicates;
    const decoded = decodeObject(types, typeId, shareSpec(value), { duplicates: known, canonicalQuantity });
    reportStrict([...repeatedKeyErrors(repeatedKeys ?? [], target.validation), ...decoded.strictErrors], target);
    return withTypeMeta(decoded.value, gvk);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw statusErrors.badRequest(cannotBeHandled(gvk, gvk.kind, messageOf(error)));
  }
}

function parseText(bytes: Bytes, form: MediaForm, target: DecodeTarget): Repeated & { readonly value: JsonValue } {
  const findDuplicates = target.validation !== 'Ignore';
  try {
    return form === 'yaml' ? parseYaml(bytes) : parseJson(bytes, { findDuplicates });
  } catch (error) {
    if (!(error instanceof JsonSyntaxError) && !(error instanceof DecodeError) && !(error instanceof YamlSyntaxError))
      throw error;
    const reason =
      form === 'yaml' ? messageOf(error) : `couldn't get version/kind; json parse error: ${messageOf(error)}`;
    throw statusErrors.badRequest(unrecognizedObject(target.gvk.kind, reason, bytes));
  }
}

function meta(value: JsonValue, target: DecodeTarget, bytes: Bytes | undefined): BodyKind {
  try {
    return readTypeMeta(value);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    const shown = bytes ?? new Uint8Array(0);
    throw statusErrors.badRequest(unrecognizedObject(target.gvk.kind, messageOf(error), shown));
  }
}

function decodeProtobufBody(bytes: Bytes, target: DecodeTarget): JsonObject {
  try {
    const decoded = decodeProtobuf(target.types, bytes, target.typeId);
    return decodeValue(decoded.value, { ...target, validation: 'Ignore' });
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
    throw statusErrors.badRequest(unrecognizedObject(target.gvk.kind, messageOf(error), bytes));
  }
}

/** In Kubernetes, repeated YAML keys are one error together, but one warning each. */
function repeatedKeyErrors(lines: readonly string[], validation: FieldValidation): readonly string[] {
  if (lines.length === 0 || validation !== 'Strict') return lines;
  return [`yaml: unmarshal errors:\n  ${lines.join('\n  ')}`];
}

function reportStrict(errors: readonly string[], target: DecodeTarget): void {
  if (errors.length === 0 || target.validation === 'Ignore') return;
  if (target.validation === 'Warn') {
    target.warnings.push(...errors);
    return;
  }
  const { gvk } = target;
  throw statusErrors.badRequest(cannotBeHandled(gvk, gvk.kind, strictDecodingMessage(errors)));
}

export function withTypeMeta(value: JsonObject, gvk: GroupVersionKind): JsonObject {
  const { apiVersion: _apiVersion, kind: _kind, ...rest } = value;
  const metadata = isJsonObject(value.metadata) ? value.metadata : {};
  return {
    kind: gvk.kind,
    apiVersion: gvk.group === '' ? gvk.version : `${gvk.group}/${gvk.version}`,
    ...rest,
    metadata,
  };
}

/** Converts 'api.core.v1.Pod' to Go's names: 'v1.Pod', and 'core.Pod' for the version-independent type. */
function goNames(typeId: string): { readonly versioned: string; readonly internal: string } {
  const [group = '', version = '', kind = ''] = typeId.split('.').slice(-3);
  return { versioned: `${version}.${kind}`, internal: `${group}.${kind}` };
}

/** Throws 400 if the body has a kind other than that of the endpoint. */
function checkBodyKind(
  { apiVersion, kind }: BodyKind,
  target: { readonly types: TypeTable; readonly typeId: string; readonly gvk: GroupVersionKind },
): void {
  const { types, typeId, gvk } = target;
  const expected = apiVersionOf(gvk);
  const bodyType = { apiVersion: apiVersion || expected, kind: kind || gvk.kind };
  if (bodyType.kind === gvk.kind && bodyType.apiVersion === expected) return;
  const found = parseGvk(bodyType.apiVersion, bodyType.kind);
  const foundType = found && types.typeIdOf(found);
  if (!found || !foundType) {
    const message = `no kind "${bodyType.kind}" is registered for version "${bodyType.apiVersion}"`;
    throw statusErrors.badRequest(cannotBeHandled(found ?? { ...gvk, kind: bodyType.kind }, gvk.kind, message));
  }
  if (found.kind !== gvk.kind) {
    const message = `converting (${goNames(foundType).versioned}) to (${goNames(typeId).internal}): unknown conversion`;
    throw statusErrors.badRequest(cannotBeHandled(found, gvk.kind, message));
  }
  throw statusErrors.badRequest(
    `the API version in the data (${bodyType.apiVersion}) does not match the expected API version (${expected})`,
  );
}
