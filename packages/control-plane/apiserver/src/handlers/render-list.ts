import type { Bytes, JsonObject } from '@trireme/base';
import type { Cell, Kind, Row, TimedCell } from '@trireme/kinds';
import type { Body } from '@trireme/ports';
import { apiVersionOf, formatJson, protobufListFrame, protobufListItem } from '@trireme/schema';
import type { ListMeta } from '@trireme/schema/types/meta/v1';
import { fromStored, isAsStored } from '../registry/stored-form.ts';
import { metaApiVersion } from '../request/negotiate.ts';
import type { StoredObject } from '../store/stored-object.ts';
import { PieceWriter } from './piece-writer.ts';
import { encodedObject, partialOf } from './render-object.ts';
import type { RenderOptions } from './render-options.ts';
import { tableOf } from './table.ts';
import { textFrameOf } from './text-frame.ts';

/** The JSON of a row's cells, to be joined: text, and the cells that change with time. */
type RowParts = readonly (string | TimedCell)[];

/**
 * Renders a list. It is sent in pieces with pauses in between, so a list of any length takes little memory and does not
 * block other requests.
 */
export function renderList(options: RenderOptions, items: readonly StoredObject[], meta: ListMeta): Body {
  const { output } = options;
  if (output.form === 'protobuf') return protobufList(options, items, meta);
  const { rows: _rows, ...tableHead } = tableOf(options, [], meta);
  const header = output.as === 'table' ? tableHead : headerOf(options, meta);
  const frame = textFrameOf(output, header, output.as === 'table' ? 'rows' : 'items', items.length === 0);
  const write = output.form === 'json' && !output.pretty ? jsonWriterOf(options) : undefined;
  return inPieces(
    options,
    frame,
    items,
    write ?? ((writer, stored) => writer.text(frame.itemText(itemOf(options, stored)))),
  );
}

const pieceBytes = 256 * 1024;

function headerOf(
  { kind, output }: RenderOptions,
  meta: ListMeta,
): { kind: string; apiVersion: string; metadata: ListMeta } {
  if (output.as === 'partial')
    return { kind: 'PartialObjectMetadataList', apiVersion: metaApiVersion(output), metadata: meta };
  return { kind: kind.listKind, apiVersion: apiVersionOf(kind.ref), metadata: meta };
}

/** An item or a row, as an object. */
function itemOf(options: RenderOptions, stored: StoredObject): object {
  const { kind, output } = options;
  if (output.as === 'table') return tableOf(options, [stored], {}).rows[0] as object;
  return output.as === 'partial' ? partialOf(output, stored.object) : withoutType(kind, stored);
}

/** As upstream, only items of custom resources have apiVersion and kind. */
function withoutType(kind: Kind, stored: StoredObject): object {
  const object = fromStored(kind, stored);
  if (kind.isCustom) return object;
  const { kind: _kind, apiVersion: _apiVersion, ...rest } = object;
  return rest;
}

type WriteItem = (writer: PieceWriter, stored: StoredObject) => void;

/** Writes items as JSON. Copies stored bytes where the client sees the same, which is much faster than encoding objects. */
function jsonWriterOf(options: RenderOptions): WriteItem {
  const { kind, output, table } = options;
  const encode: WriteItem = (writer, stored) => writer.text(formatJson(itemOf(options, stored)));
  const partialHead = `{"kind":"PartialObjectMetadata","apiVersion":"${metaApiVersion(output)}","metadata":`;
  const partial: WriteItem = (writer, stored) => {
    writer.text(partialHead);
    writeAll(writer, stored.jsonMetadata);
    writer.text('}');
  };
  if (output.as === 'partial') return partial;
  if (output.as === 'object') {
    if (!kind.storedAs) return (writer, stored) => writeAll(writer, stored.jsonItem);
    if (!kind.isCustom) return encode;
    return (writer, stored) => {
      if (isAsStored(kind, stored)) writer.bytes(stored.json);
      else encode(writer, stored);
    };
  }
  if (kind.storedAs || table.includeObject === 'Object') return encode;
  return (writer, stored) => {
    writer.text('{');
    writeCells(options, writer, stored);
    if (table.includeObject === 'Metadata') {
      writer.text(',"object":');
      partial(writer, stored);
    }
    writer.text('}');
  };
}

function writeAll(writer: PieceWriter, [head, rest]: readonly [string, Bytes]): void {
  writer.text(head);
  writer.bytes(rest);
}

interface ListFrame {
  readonly head: Bytes;
  readonly separator: Bytes;
  readonly end: Bytes;
}

async function* inPieces(
  { pause, output }: RenderOptions,
  { head, separator, end }: ListFrame,
  items: readonly StoredObject[],
  write: WriteItem,
): AsyncGenerator<Bytes, void, Bytes | undefined> {
  // The first objects take milliseconds as YAML, with all their texts that need quotes.
  const itemsPerPause = output.form === 'yaml' ? 1 : 32;
  const writer = new PieceWriter(pieceBytes);
  writer.bytes(head);
  for (const [i, item] of items.entries()) {
    if (i % itemsPerPause === 0) await pause();
    if (i > 0) writer.bytes(separator);
    write(writer, item);
    if (writer.isFull) writer.reuse(yield writer.take());
  }
  writer.bytes(end);
  yield writer.take();
}

/** The beginning of the list contains its size, so all items are encoded first. Later lists know their sizes. */
async function* protobufList(
  options: RenderOptions,
  items: readonly StoredObject[],
  meta: ListMeta,
): AsyncGenerator<Bytes, void, Bytes | undefined> {
  const { types, pause, form } = options;
  let size = 0;
  for (const [i, item] of items.entries()) {
    if (i % 32 === 0) await pause();
    size += item.encodedSize(form) ?? encodedObject(options, item).length;
  }
  const [first] = items;
  if (first) {
    // The envelopes of all items have the same size.
    const whole = encodedObject(options, first);
    size -= items.length * (whole.length - protobufListItem(whole).length);
  }
  const header = { ...headerOf(options, meta), metadata: meta as unknown as JsonObject };
  yield* inPieces(options, protobufListFrame(types, header, size), items, (writer, stored) =>
    writer.bytes(protobufListItem(encodedObject(options, stored))),
  );
}

/** Writes `"cells":[...]` of a table row. An object is decoded for its first row only. */
function writeCells(options: RenderOptions, writer: PieceWriter, stored: StoredObject): void {
  const { kind, form, table } = options;
  const make = (): RowParts => rowParts(kind.row(fromStored(kind, stored)));
  // A changed custom resource may have other columns for the same object.
  const parts = kind.isCustom ? make() : stored.encoded(`${form}:cells`, make, sizeOf);
  for (const part of parts) writer.text(typeof part === 'string' ? part : formatJson(part(table.now())));
}

function rowParts(row: Row): RowParts {
  const parts: (string | TimedCell)[] = [];
  let text = '"cells":[';
  for (const [i, cell] of row.entries()) {
    if (i > 0) text += ',';
    if (typeof cell === 'function') {
      parts.push(text, cell);
      text = '';
    } else text += formatJson(cell satisfies Cell);
  }
  return [...parts, `${text}]`];
}

/** An estimate in bytes: each part, text or function, has an overhead of about 64. */
function sizeOf(parts: RowParts): number {
  return parts.reduce((sum, part) => sum + 64 + part.length, 0);
}
