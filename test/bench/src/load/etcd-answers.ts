import { Reader } from '@trireme/base/protobuf';

// Finds the few fields of etcd's answers that the load checks, and decodes nothing else.

/** Moves behind the next field with this tag; false if the message has none. */
export function skipTo(reader: Reader, wanted: number): boolean {
  while (reader.at < reader.end) {
    const tag = reader.tag();
    if (tag === wanted) return true;
    reader.skip(tag & 7);
  }
  return false;
}

const revisionInHeader = (reader: Reader): number => (skipTo(reader, 0x18) ? reader.varint64() : 0);
const valueSizeInPair = (reader: Reader): number => (skipTo(reader, 0x2a) ? reader.length() : 0);

/** The revision in the header of any answer; 0 if there is none. */
export function revisionOf(bytes: Buffer, start: number, end: number): number {
  const reader = new Reader(bytes, start, end);
  return skipTo(reader, 0x0a) ? reader.nested(revisionInHeader) : 0;
}

export interface RangeSeen {
  revision: number;
  count: number;
  kvs: number;
  /** Of the first pair. */
  valueBytes: number;
}

/** Fills `seen` from a `RangeResponse`. */
export function lookAtRange(bytes: Buffer, start: number, end: number, seen: RangeSeen): void {
  seen.revision = 0;
  seen.count = 0;
  seen.kvs = 0;
  seen.valueBytes = 0;
  const reader = new Reader(bytes, start, end);
  while (reader.at < reader.end) {
    const tag = reader.tag();
    if (tag === 0x0a) seen.revision = reader.nested(revisionInHeader);
    else if (tag === 0x20) seen.count = reader.varint64();
    else if (tag === 0x12 && seen.kvs++ === 0) seen.valueBytes = reader.nested(valueSizeInPair);
    else reader.skip(tag & 7);
  }
}

export interface WatchSeen {
  created: boolean;
  canceled: boolean;
}

/** Fills `seen` from a `WatchResponse`, and calls `onValue` with the offset of each event's value. */
export function lookAtWatch(
  bytes: Buffer,
  start: number,
  end: number,
  seen: WatchSeen,
  onValue: (valueAt: number) => void,
): void {
  seen.created = false;
  seen.canceled = false;
  const reader = new Reader(bytes, start, end);
  while (reader.at < reader.end) {
    const tag = reader.tag();
    if (tag === 0x18) seen.created = reader.varint64() !== 0;
    else if (tag === 0x20) seen.canceled = reader.varint64() !== 0;
    else if (tag === 0x5a) onValue(reader.nested(valueOffsetInEvent));
    else reader.skip(tag & 7);
  }
}

function valueOffsetInEvent(reader: Reader): number {
  const offset = skipTo(reader, 0x12) ? reader.nested(valueOffsetInPair) : undefined;
  if (offset === undefined) throw new Error('read an event: it holds no value, and only puts were made');
  return offset;
}

function valueOffsetInPair(reader: Reader): number | undefined {
  if (!skipTo(reader, 0x2a)) return undefined;
  reader.length();
  return reader.at;
}
