import { type Bytes, concatBytes, fromUtf8, utf8 } from '@trireme/base';
import type { DiskFile } from '@trireme/ports';
import type { Codec } from '../ports.ts';

/** A frame begins with three numbers of four bytes: the checksum of its rest, and the sizes of its JSON head and of its body. */
const prefixBytes = 12;

export interface Frame<Head> {
  readonly head: Head;
  readonly body: Bytes;
  /** The position after the frame. */
  readonly end: number;
}

export const viewOf = (bytes: Bytes): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

export function encodeFrame(codec: Codec, head: object, body: Bytes): Bytes {
  const json = utf8(JSON.stringify(head));
  const frame = concatBytes([new Uint8Array(prefixBytes), json, body]);
  const view = viewOf(frame);
  view.setUint32(4, json.length);
  view.setUint32(8, body.length);
  view.setUint32(0, codec.checksum(frame.subarray(4)));
  return frame;
}

/** Undefined if the frame is incomplete or damaged. */
export async function readFrame<Head>(
  codec: Codec,
  file: DiskFile,
  offset: number,
  fileBytes: number,
): Promise<Frame<Head> | undefined> {
  if (offset + prefixBytes > fileBytes) return undefined;
  const prefix = viewOf(await file.read(offset, prefixBytes));
  const bodyAt = prefixBytes + prefix.getUint32(4);
  const end = offset + bodyAt + prefix.getUint32(8);
  if (end > fileBytes || bodyAt === prefixBytes) return undefined;
  const frame = await file.read(offset, end - offset);
  if (codec.checksum(frame.subarray(4)) !== prefix.getUint32(0)) return undefined;
  return { head: JSON.parse(fromUtf8(frame.subarray(prefixBytes, bodyAt))), body: frame.subarray(bodyAt), end };
}
