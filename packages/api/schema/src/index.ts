/**
 * The types of the Kubernetes API as data, and code derived from them: decoding with upstream's errors, codecs for JSON
 * and protobuf, OpenAPI documents. `@trireme/schema/types/<group>/<version>` has the TypeScript type of every kind,
 * `@trireme/schema/resources` a typed reference to every resource, and `@trireme/schema/yaml` the YAML parser.
 *
 * All functions take a `TypeTable`. A server with custom resources passes `createLiveTypes(builtinTypes)`.
 *
 * @example
 * import { builtinTypes, decodeObject, encodeProtobuf, parseJson } from '@trireme/schema';
 *
 * const body = '{"apiVersion":"v1","kind":"Pod","metadata":{"name":"web"},"spec":{"foo":1}}';
 * const { value, duplicates } = parseJson(body, { findDuplicates: true });
 * const decoded = decodeObject(builtinTypes, 'api.core.v1.Pod', value, { duplicates });
 * console.log(decoded.strictErrors); // ['unknown field "spec.foo"']
 * console.log(encodeProtobuf(builtinTypes, decoded.value).length);
 */
export { ProtobufError } from '@trireme/base/protobuf';
export { builtinTypes, parseTypeExpr } from './builtin-types.ts';
export { compilePerTable } from './compile-per-table.ts';
export { createCustomTypes, createLiveTypes } from './custom-types.ts';
export { DecodeError } from './decode/decode-context.ts';
export {
  cannotBeHandled,
  decodeObject,
  readTypeMeta,
  secretContents,
  strictDecodingMessage,
  unrecognizedObject,
} from './decode/decode-object.ts';
export type { Decoded, DecodeOptions } from './decode/decoded.ts';
export { isNumber, jsonKind } from './decode/go-kind.ts';
export { parseTime } from './decode/go-time.ts';
export { exactInteger, formatJson, parseExactJson } from './json/exact-json.ts';
export { formatJsonPath, type JsonPath } from './json/json-path.ts';
export { JsonSyntaxError } from './json/json-scanner.ts';
export { maxJsonDepth, parseJson } from './json/parse-json.ts';
export { quoteGo } from './json/quote.ts';
export { type ApiObject, type GroupVersionKind, type ObjectList, parseGvk } from './object.ts';
export { contentHash } from './openapi/content-hash.ts';
export { openApiV2, openApiV3, openApiV3Index } from './openapi/documents.ts';
export { encodeOpenApiV2, openApiV2ProtobufAccept, openApiV2ProtobufContentType } from './openapi/gnostic.ts';
export { protobufListFrame, protobufListItem } from './protobuf/list-pieces.ts';
export { decodeProtobuf, encodeProtobuf, hasProtobuf, protobufMediaType } from './protobuf/protobuf.ts';
export { createWatchFrameReader, encodeWatchFrame } from './protobuf/watch-frame.ts';
export { ReportLimit } from './report-limit.ts';
export { apiVersionOf, isKind, type ResourceRef } from './resource-ref.ts';
export { builtinResources, type ServedResource } from './served.ts';
export { formatSharingParts, parseSharingParts, shareSpec } from './share-parts.ts';
export { type QuantityFormat, type QuantitySuffix, splitQuantity } from './split-quantity.ts';
export type { Describe, Dialect, FieldType, Scalar, TypeData, TypeExpr, TypeTable } from './type-table.ts';
export { structOf } from './typed-path.ts';
export { unsetValue } from './unset-value.ts';
