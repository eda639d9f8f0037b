import { type Bytes, type JsonObject, TupleMap, utf8 } from '@trireme/base';
import { type ApiObject, encodeProtobuf, formatJson } from '@trireme/schema';
import { fromStored, isAsStored } from '../registry/stored-form.ts';
import { metaApiVersion, type Output } from '../request/negotiate.ts';
import type { StoredObject } from '../store/stored-object.ts';
import type { RenderOptions } from './render-options.ts';

/** Encodes an object. Keeps the protobuf form with the revision, and makes the others anew, since they are cheap. */
export function encodedObject(options: RenderOptions, stored: StoredObject): Bytes {
  const { kind, types, output } = options;
  if (output.as === 'partial') {
    if (output.form === 'protobuf')
      return stored.encoded(options.form, () => encodeProtobuf(types, partialOf(output, stored.object)), sizeOf);
    return utf8(formatJson(partialOf(output, stored.object)));
  }
  if (output.form === 'protobuf') {
    const encode = (): Bytes => {
      const object = !kind.storedAs && isAsStored(kind, stored) ? stored.unordered : fromStored(kind, stored);
      return encodeProtobuf(types, object as unknown as JsonObject);
    };
    return stored.encoded(options.form, encode, sizeOf);
  }
  if (isAsStored(kind, stored)) return stored.json;
  return utf8(formatJson(fromStored(kind, stored)));
}

const sizeOf = ({ length }: Bytes): number => length;

export function formOf({ kind, output }: Pick<RenderOptions, 'kind' | 'output'>): string {
  return formNames.at([kind.ref.group, kind.ref.version, output.form, output.as, output.metaVersion ?? '']).name;
}

/** Each stored object keeps the names of its forms, so they are shared. */
const formNames = new TupleMap((parts) => ({ name: parts.join(':') }));

export function partialOf(output: Output, object: Pick<ApiObject, 'metadata'>): JsonObject {
  return {
    kind: 'PartialObjectMetadata',
    apiVersion: metaApiVersion(output),
    metadata: object.metadata as unknown as JsonObject,
  };
}
