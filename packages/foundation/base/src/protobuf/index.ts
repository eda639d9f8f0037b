/**
 * The wire format of protocol buffers (https://protobuf.dev/programming-guides/encoding/). Small messages are written with
 * `encodeFields`; `Reader` and `ReverseWriter` serve codecs that must be fast.
 *
 * @example
 * import { encodeFields, Reader } from '@trireme/base/protobuf';
 *
 * const bytes = encodeFields([
 *   [1, utf8('name')],
 *   [2, 42],
 * ]);
 * const reader = new Reader(bytes);
 * while (reader.at < reader.end) {
 *   const tag = reader.tag();
 *   if (tag === 0x0a) console.log(reader.text());
 *   else reader.skip(tag & 7);
 * }
 */
export { encodeFields, type Field, sizeOfFields } from './encode-fields.ts';
export { ProtobufError, Reader } from './reader.ts';
export { ReverseWriter } from './reverse-writer.ts';
export { sizeOfVarint, writeVarint } from './varint.ts';
