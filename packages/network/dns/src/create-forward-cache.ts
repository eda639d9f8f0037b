import { equalBytes } from '@trireme/base';
import { endOfQuestion, headerBytes, truncatedFlag, udpLimitBytes } from './codec.ts';
import { responseCodes } from './records.ts';

/** Where a record is in its message. */
interface RecordPlace {
  readonly type: number;
  /** The offset of its four bytes of TTL. The length of its data and the data follow. */
  readonly ttlAt: number;
  readonly dataBytes: number;
}

/** Keeps the answers of other servers as bytes, so records of any type stay intact. Times are those of a monotonic clock. */
export interface ForwardCache {
  /** An answer for this query, with its id, its letter case and the remaining TTL. */
  get(query: Uint8Array, limitBytes: number, nowMs: number): Uint8Array | undefined;
  /** Ignores errors, and answers that are incomplete or meant for one client. */
  set(query: Uint8Array, answer: Uint8Array, nowMs: number): void;
}

interface Entry {
  readonly answer: Uint8Array;
  readonly ttlsAt: readonly number[];
  readonly endMs: number;
}

/** As CoreDNS in the clusters of kubeadm. */
const maxTtlSeconds = 30;
const types = { SOA: 6, OPT: 41 } as const;

export function createForwardCache(maxEntries = 4096): ForwardCache {
  const entries = new Map<string, Entry>();
  return {
    get(query, limitBytes, nowMs) {
      const key = keyOf(query);
      const entry = key === undefined ? undefined : entries.get(key);
      if (!entry || entry.endMs <= nowMs || entry.answer.length > limitBytes) return undefined;
      const answer = entry.answer.slice();
      answer.set(query.subarray(0, 2));
      answer.set(questionOf(query), headerBytes);
      for (const at of entry.ttlsAt) viewOf(answer).setUint32(at, Math.floor((entry.endMs - nowMs) / 1000));
      return answer;
    },
    set(query, answer, nowMs) {
      const key = keyOf(query);
      if (key === undefined || !equalBytes(questionOf(query), questionOf(answer))) return;
      const entry = entryOf(answer, nowMs);
      if (!entry) return;
      entries.delete(key);
      entries.set(key, entry);
      const [oldest = ''] = entries.keys();
      if (entries.size > maxEntries) entries.delete(oldest);
    },
  };
}

/**
 * Everything that the answer depends on: the header flags, the EDNS flags and the question. Undefined for a query with
 * a signature.
 */
function keyOf(query: Uint8Array): string | undefined {
  const [view, question] = [viewOf(query), questionOf(query)];
  const records = question.length > 0 ? recordPlaces(view, headerBytes + question.length) : undefined;
  if (!records || query.length > udpLimitBytes || records.some(({ type }) => type !== types.OPT)) return undefined;
  const name = String.fromCharCode(...question.subarray(0, -4)).replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
  const ednsFlags = records.map(({ ttlAt }) => view.getUint32(ttlAt));
  return `${view.getUint16(2)} ${ednsFlags} ${question.subarray(-4).join()} ${name}`;
}

function entryOf(answer: Uint8Array, nowMs: number): Entry | undefined {
  const view = viewOf(answer);
  const flags = view.getUint16(2);
  const code = flags & 15;
  const isFinal = (code === responseCodes.NOERROR || code === responseCodes.NXDOMAIN) && !(flags & truncatedFlag);
  const all = recordPlaces(view, headerBytes + questionOf(answer).length);
  if (!isFinal || !all || view.getUint16(4) !== 1 || answer.length > udpLimitBytes) return undefined;
  // Options of EDNS, such as cookies, are for one client. The first byte of its TTL extends the response code.
  if (all.some(({ type, dataBytes, ttlAt }) => type === types.OPT && (dataBytes > 0 || answer[ttlAt] !== 0)))
    return undefined;
  const ttlsAt = all.filter(({ type }) => type !== types.OPT).map(({ ttlAt }) => ttlAt);
  // The last field of the SOA record says how long a name or type counts as missing (RFC 2308).
  const minimumsAt = all.filter(({ type }) => type === types.SOA).map(({ ttlAt, dataBytes }) => ttlAt + 2 + dataBytes);
  const isNegative = code === responseCodes.NXDOMAIN || view.getUint16(6) === 0;
  const seconds = Math.min(maxTtlSeconds, ...[...ttlsAt, ...minimumsAt].map((at) => view.getInt32(at)));
  if (seconds <= 0 || (isNegative && minimumsAt.length === 0)) return undefined;
  return { answer: new Uint8Array(answer), ttlsAt, endMs: nowMs + seconds * 1000 };
}

/** Empty if the message has none. */
function questionOf(message: Uint8Array): Uint8Array {
  return message.subarray(headerBytes, endOfQuestion(message) ?? headerBytes);
}

function viewOf({ buffer, byteOffset, byteLength }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}

/** Finds the records from offset `from` on, without decoding their data. Undefined if they do not match the message's header. */
function recordPlaces(message: DataView, from: number): readonly RecordPlace[] | undefined {
  const count = message.getUint16(6) + message.getUint16(8) + message.getUint16(10);
  const places: RecordPlace[] = [];
  let at = from;
  while (places.length < count) {
    at = endOfName(message, at);
    if (at + 10 > message.byteLength) return undefined;
    const dataBytes = message.getUint16(at + 8);
    places.push({ type: message.getUint16(at), ttlAt: at + 4, dataBytes });
    at += 10 + dataBytes;
  }
  return at === message.byteLength ? places : undefined;
}

/** A name ends with an empty label, or with a pointer of two bytes. */
function endOfName(message: DataView, from: number): number {
  let at = from;
  while (at < message.byteLength) {
    const length = message.getUint8(at);
    if (length === 0) return at + 1;
    if (length >= 0xc0) return at + 2;
    at += 1 + length;
  }
  return at;
}
