import { Reader } from '@trireme/base/protobuf';
import { skipTo } from '../load/etcd-answers.ts';

// Reads the first fields of objects in protobuf. Only the first bytes of an object need to be present.

export interface ObjectHead {
  readonly name: string;
  readonly revision: string;
  readonly isDeleting: boolean;
}

const magicBytes = 4;
const lengthBytes = 4;
/** Holds the metadata of the load's objects up to their labels. */
const headBytes = 384;
const tags = { first: 0x0a, second: 0x12, resourceVersion: 0x32, deletionTimestamp: 0x4a } as const;

/** Makes the next field with this tag the reader's message. */
function enter(reader: Reader, tag: number): Reader {
  if (!skipTo(reader, tag)) throw new Error(`read an object: it has no field ${tag >> 3}`);
  const length = reader.length();
  reader.end = reader.at + length;
  return reader;
}

function openEnvelope(reader: Reader): Reader {
  reader.at += magicBytes;
  return enter(reader, tags.second);
}

function readHead(reader: Reader): ObjectHead {
  const head = { name: '', revision: '', isDeleting: false };
  enter(reader, tags.first);
  while (reader.at < reader.end) {
    const tag = reader.tag();
    head.isDeleting = tag === tags.deletionTimestamp;
    if (tag >= tags.deletionTimestamp) break;
    if (tag === tags.first) head.name = reader.text();
    else if (tag === tags.resourceVersion) head.revision = reader.text();
    else reader.skip(tag & 7);
  }
  return head;
}

export function revisionOfList(beginning: Buffer): string {
  const reader = enter(openEnvelope(new Reader(beginning, 0, 2 ** 30)), tags.first);
  return skipTo(reader, tags.second) ? reader.text() : '';
}

export function itemsOfList(whole: Buffer): ObjectHead[] {
  const reader = openEnvelope(new Reader(whole));
  const items: ObjectHead[] = [];
  while (skipTo(reader, tags.second)) items.push(readHead(new Reader(reader.bytes())));
  return items;
}

/** Splits a watch into its events. It reports an event when its beginning has arrived, and skips the rest without a copy. */
export function createEventReader(onEvent: (type: string, head: ObjectHead) => void): (part: Buffer) => void {
  let kept: Buffer | undefined;
  let skipBytes = 0;
  return (part) => {
    const bytes = kept ? Buffer.concat([kept, part]) : part;
    let at = skipBytes;
    while (at + lengthBytes <= bytes.length) {
      const end = at + lengthBytes + bytes.readUInt32BE(at);
      if (Math.min(end, at + headBytes) > bytes.length) break;
      const reader = new Reader(bytes, at + lengthBytes, end);
      const type = skipTo(reader, tags.first) ? reader.text() : '';
      onEvent(type, readHead(openEnvelope(enter(enter(reader, tags.second), tags.first))));
      at = end;
    }
    skipBytes = Math.max(0, at - bytes.length);
    kept = at < bytes.length ? Buffer.from(bytes.subarray(at)) : undefined;
  };
}
