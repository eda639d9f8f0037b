import { concatBytes } from '@trireme/base';
import * as packet from 'dns-packet';
import { type Answer, type DnsRecord, fitsMessage, type ResponseCode, responseCodes } from './records.ts';

// dns-packet needs Node's Buffer, whose types this package does not load.
declare const Buffer: { from(memory: ArrayBufferLike, offset: number, length: number): Uint8Array };

/** The fields of a query. Those that could not be read are empty. */
export interface Query {
  readonly id: number;
  /** The flags that the answer repeats: opcode, recursion desired and checking disabled. */
  readonly flags: number;
  readonly opcode: number;
  /** The question as received. The answer repeats it exactly, since clients check its letter case against forged answers. */
  readonly questionBytes: Uint8Array;
  /** 'A', or 'UNKNOWN_65' for a type that has no name here. */
  readonly type: string;
  readonly class: string;
  /** Lower case, without the final dot. */
  readonly name: string;
  /** Absent without EDNS (RFC 6891). */
  readonly edns?: { readonly version: number; readonly sizeBytes: number } | undefined;
}

/** 'ignore' for an answer or a message without a full header; 'malformed' if the answer is FORMERR. */
export type DecodedQuery =
  | { readonly kind: 'query'; readonly query: Query }
  | { readonly kind: 'malformed'; readonly query: Query }
  | { readonly kind: 'ignore' };

export const headerBytes = 12;
const responseFlag = 0x8000;
const authoritativeFlag = 0x0400;
export const truncatedFlag = 0x0200;
// The opcode, RD and CD (RFC 1035 section 4.1.1, RFC 4035 section 3.2.2).
const echoedFlags = 0x7910;
const noBytes: Uint8Array = new Uint8Array(0);

export function decodeQuery(message: Uint8Array): DecodedQuery {
  if (message.length < headerBytes) return { kind: 'ignore' };
  const flags = word(message, 2);
  if (flags & responseFlag) return { kind: 'ignore' };
  const opcode = (flags >> 11) & 15;
  const bare: Query = {
    id: word(message, 0),
    flags: flags & echoedFlags,
    opcode,
    questionBytes: noBytes,
    type: '',
    class: 'IN',
    name: '',
  };
  // Only the format of standard queries is known. Other opcodes get NOTIMP.
  if (opcode !== 0) return { kind: 'query', query: bare };
  const query = word(message, 4) === 1 ? readQuestion(message, bare) : undefined;
  return query ? { kind: 'query', query } : { kind: 'malformed', query: bare };
}

function readQuestion(message: Uint8Array, bare: Query): Query | undefined {
  const questionEnd = endOfQuestion(message);
  if (questionEnd === undefined) return undefined;
  try {
    const { questions, additionals } = packet.decode(
      Buffer.from(message.buffer, message.byteOffset, message.byteLength),
    );
    const [question] = questions;
    const options = additionals.filter(({ type }) => type === 'OPT');
    if (!question || options.length > 1) return undefined;
    const [edns] = options;
    return {
      ...bare,
      questionBytes: message.subarray(headerBytes, questionEnd),
      name: question.name === '.' ? '' : question.name.toLowerCase(),
      type: question.type,
      class: question.class,
      edns: edns && { version: edns.ednsVersion ?? 0, sizeBytes: edns.udpPayloadSize ?? 0 },
    };
  } catch {
    // The client gets FORMERR, whatever the error is.
    return undefined;
  }
}

/** The question follows the header, so its name cannot contain a pointer to an earlier name. */
export function endOfQuestion(message: Uint8Array): number | undefined {
  for (let at = headerBytes; at < message.length; ) {
    const length = message[at] ?? 0;
    if (length > 63) return undefined;
    at += 1 + length;
    if (length === 0) return at + 4 <= message.length ? at + 4 : undefined;
  }
  return undefined;
}

/**
 * Encodes the answer. If it exceeds `limitBytes`, leaves out additional records first, then others. Only the latter sets the
 * flag TC (truncated).
 */
export function encodeAnswer(query: Query, answer: Answer, limitBytes: number): Uint8Array {
  const edns = query.edns ? [encodeEdns(answer.code)] : [];
  const sizeOf = (parts: readonly Uint8Array[]): number => parts.reduce((size, part) => size + part.length, 0);
  const encode = (records: readonly DnsRecord[]): Uint8Array[] => records.map((each) => encodeRecord(each, query));
  let room = limitBytes - headerBytes - query.questionBytes.length - sizeOf(edns);
  // After the first record that does not fit, `room` is negative, so all later records are left out too.
  const take = (parts: readonly Uint8Array[]): readonly Uint8Array[] => {
    const tooLong = parts.findIndex((part) => {
      room -= part.length;
      return room < 0;
    });
    return tooLong < 0 ? parts : parts.slice(0, tooLong);
  };
  const [answers, authorities] = [encode(answer.answers), encode(answer.authorities)];
  const [sentAnswers, sentAuthorities] = [take(answers), take(authorities)];
  const truncated = sentAnswers.length + sentAuthorities.length < answers.length + authorities.length;
  const additionals = take(encode(answer.additionals));
  const header = encodeHeader(query, answer, truncated, [
    query.questionBytes.length > 0 ? 1 : 0,
    sentAnswers.length,
    sentAuthorities.length,
    additionals.length + edns.length,
  ]);
  return concatBytes([header, query.questionBytes, ...sentAnswers, ...sentAuthorities, ...additionals, ...edns]);
}

function encodeHeader(query: Query, answer: Answer, truncated: boolean, counts: readonly number[]): Uint8Array {
  const flags =
    responseFlag |
    query.flags |
    (answer.authoritative ? authoritativeFlag : 0) |
    (truncated ? truncatedFlag : 0) |
    (responseCodes[answer.code] & 15);
  return new Uint8Array([query.id, flags, ...counts].flatMap((value) => [value >> 8, value & 255]));
}

/** If the record has the name of the question, a pointer of two bytes replaces that name. */
function encodeRecord(record: DnsRecord, query: Query): Uint8Array {
  const bytes = packet.answer.encode(record);
  if (record.name !== query.name || query.questionBytes.length === 0) return bytes;
  return concatBytes([new Uint8Array([0xc0, headerBytes]), bytes.subarray(packet.name.encodingLength(record.name))]);
}

/** The OPT record: the maximum UDP message that this server accepts, and the upper bits of the response code. */
function encodeEdns(code: ResponseCode): Uint8Array {
  const extendedRcode = responseCodes[code] >> 4;
  return packet.answer.encode({ name: '.', type: 'OPT', udpPayloadSize: udpLimitBytes, extendedRcode });
}

/** The maximum UDP message. It fits into one packet on all common links (DNS Flag Day 2020). */
export const udpLimitBytes = 1232;

/** A query for another server. */
export function encodeQuestion(id: number, name: string, type: string): Uint8Array {
  return packet.encode({ id, flags: 0x0100, questions: [{ name, type, class: 'IN' }] });
}

/** The address records and aliases in the answer of another server; none if it is invalid. */
export function decodeAnswers(message: Uint8Array): readonly DnsRecord[] {
  try {
    const { answers } = packet.decode(Buffer.from(message.buffer, message.byteOffset, message.byteLength));
    return answers.flatMap(({ name, type, ttl = 0, data }): DnsRecord[] =>
      (type === 'A' || type === 'AAAA' || type === 'CNAME') &&
      typeof data === 'string' &&
      [name, data].every(fitsMessage)
        ? [{ name, ttl, type, data }]
        : [],
    );
  } catch {
    return [];
  }
}

function word(bytes: Uint8Array, at: number): number {
  return ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0);
}
