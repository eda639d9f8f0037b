import { type Bytes, concatBytes, type JsonObject, utf8 } from '@trireme/base';
import type { Kind } from '@trireme/kinds';
import type { Body } from '@trireme/ports';
import { apiVersionOf, encodeProtobuf, encodeWatchFrame, formatJson } from '@trireme/schema';
import type { ListMeta, Status } from '@trireme/schema/types/meta/v1';
import { fromStored, isAsStored, loadForms } from '../registry/stored-form.ts';
import { mediaTypes, metaApiVersion } from '../request/negotiate.ts';
import { encodeObject } from '../request/respond.ts';
import type { StoredObject } from '../store/stored-object.ts';
import { renderList } from './render-list.ts';
import { encodedObject, formOf, partialOf } from './render-object.ts';
import type { RenderOptions } from './render-options.ts';
import { tableOf } from './table.ts';

/** Encodes stored objects of one kind for one request. */
export interface Renderer {
  readonly contentType: string;
  readonly watchContentType: string;
  /** Must resolve before objects are rendered. Call it once for many objects: see `loadForms`. */
  load(stored: readonly StoredObject[]): Promise<void>;
  single(stored: StoredObject): Bytes;
  list(items: readonly StoredObject[], meta: ListMeta): Body;
  frame(type: 'ADDED' | 'MODIFIED' | 'DELETED', stored: StoredObject): Bytes;
  bookmark(revision: number, initialEventsEnd: boolean): Bytes;
  error(status: Status): Bytes;
}

export function createRenderer(request: Omit<RenderOptions, 'form'>): Renderer {
  const options: RenderOptions = { ...request, form: formOf(request) };
  const { types, output } = options;
  const single = (stored: StoredObject): Bytes => renderSingle(options, stored);
  const wrap = (type: string, bytes: Bytes): Bytes =>
    output.form === 'protobuf' ? encodeWatchFrame(type, bytes) : frameJson(type, bytes);
  const plain = (object: object): Bytes =>
    output.form === 'protobuf' ? encodeProtobuf(types, object as JsonObject) : utf8(formatJson(object as JsonObject));
  const shared = output.as !== 'table' && output.form !== 'yaml';
  const makeFrame = (type: string, stored: StoredObject): Bytes =>
    output.form === 'json' && output.as === 'object' && isAsStored(options.kind, stored)
      ? concatBytes([frameStart(type), ...stored.jsonPieces, frameEnd])
      : wrap(type, encodedObject(options, stored));
  let tableHeadSent = false;
  return {
    contentType: mediaTypes[output.form],
    watchContentType: output.form === 'protobuf' ? `${mediaTypes.protobuf};stream=watch` : 'application/json',
    async load(stored) {
      if (output.as !== 'partial') await loadForms(options.kind, stored);
    },
    single,
    list: (items, meta) => renderList(options, items, meta),
    frame(type, stored) {
      if (!shared) {
        // Only the first table of a watch has column definitions. Clients in Go tell null from an empty list.
        const table = tableOf(options, [stored], {}, !tableHeadSent);
        const frame = wrap(type, plain(tableHeadSent ? { ...table, columnDefinitions: null } : table));
        tableHeadSent = true;
        return frame;
      }
      return lastFrames.frame(options, type, stored, makeFrame);
    },
    bookmark: (revision, initialEventsEnd) =>
      wrap('BOOKMARK', plain(bookmarkObject(options, revision, initialEventsEnd))),
    error: (status) => wrap('ERROR', plain(status)),
  };
}

function renderSingle(options: RenderOptions, stored: StoredObject): Bytes {
  const { kind, types, output } = options;
  if (output.as === 'table') return encodeObject({ output, types }, tableOf(options, [stored], {}));
  if (output.form === 'protobuf' || (output.form === 'json' && !output.pretty)) return encodedObject(options, stored);
  const object = output.as === 'partial' ? partialOf(output, stored.object) : fromStored(kind, stored);
  return encodeObject({ output, types }, object);
}

function frameJson(type: string, object: Bytes): Bytes {
  const end = object.at(-1) === 10 ? object.subarray(0, -1) : object;
  return concatBytes([frameStart(type), end, frameEnd]);
}

const frameStart = (type: string): Bytes => utf8(`{"type":"${type}","object":`);
const frameEnd = utf8('}\n');

function bookmarkObject({ kind, output }: RenderOptions, revision: number, initialEventsEnd: boolean): object {
  const apiVersion = metaApiVersion(output);
  const metadata = {
    resourceVersion: String(revision),
    ...(initialEventsEnd && { annotations: { 'k8s.io/initial-events-end': 'true' } }),
  };
  if (output.as === 'table') {
    const object = { kind: 'PartialObjectMetadata', apiVersion, metadata };
    const rows = [{ cells: [], object }];
    return {
      kind: 'Table',
      apiVersion,
      metadata: { resourceVersion: String(revision) },
      columnDefinitions: [],
      rows,
    };
  }
  if (output.as === 'partial') return { kind: 'PartialObjectMetadata', apiVersion, metadata };
  return { kind: kind.ref.kind, apiVersion: apiVersionOf(kind.ref), metadata };
}

/**
 * The last frame of each form. The watches of a resource handle the same event one after another, so this shares the
 * frame among them and takes little memory.
 */
const lastFrames = createLastFrames();

function createLastFrames(): {
  frame(
    options: RenderOptions,
    type: string,
    stored: StoredObject,
    make: (type: string, stored: StoredObject) => Bytes,
  ): Bytes;
} {
  interface Frame {
    /** A changed custom resource has a new kind, and may show the same object differently. */
    readonly kind: Kind;
    readonly type: string;
    readonly stored: StoredObject;
    readonly bytes: Bytes;
  }
  const last = new Map<string, Frame>();
  return {
    frame(options, type, stored, make) {
      const { kind, form } = options;
      const known = last.get(form);
      if (known && known.kind === kind && known.stored === stored && known.type === type) return known.bytes;
      const bytes = make(type, stored);
      if (last.size > 512) last.clear();
      last.set(form, { kind, type, stored, bytes });
      return bytes;
    },
  };
}
