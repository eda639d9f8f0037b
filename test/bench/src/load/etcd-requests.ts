import { encodeFields, type Field } from '@trireme/base/protobuf';

/** Encoded requests of etcd's API, with the positions of fields that change from call to call. */
export interface EtcdRequest {
  readonly path: string;
  readonly message: Buffer;
  /** Positions of the keys' digits. */
  readonly digitsAt: readonly number[];
  /** Position of the value in a put. */
  readonly valueAt: number;
}

export const keyPrefix = 'bench/';
const keyDigits = 8;
export const valueBytes = 256;

export const keyOf = (index: number): string => `${keyPrefix}${String(index).padStart(keyDigits, '0')}`;

export function putRequest(key: string, value: Uint8Array): EtcdRequest {
  const message = messageOf([1, Buffer.from(key)], [2, value]);
  return { path: '/etcdserverpb.KV/Put', message, digitsAt: digitsIn(message), valueAt: message.length - value.length };
}

export function getRequest(options: { readonly serializable: boolean }): EtcdRequest {
  return rangeRequest(messageOf([1, Buffer.from(keyOf(0))], [7, options.serializable ? 1 : 0]));
}

/** A range from one key up to another, exclusive. */
export function rangeOfKeys(): EtcdRequest {
  return rangeRequest(messageOf([1, Buffer.from(keyOf(0))], [2, Buffer.from(keyOf(0))]));
}

export function watchRequest(key: string): EtcdRequest {
  const message = messageOf([1, messageOf([1, Buffer.from(key)])]);
  return { path: '/etcdserverpb.Watch/Watch', message, digitsAt: [], valueAt: 0 };
}

function messageOf(...fields: readonly Field[]): Buffer {
  return Buffer.from(encodeFields(fields).buffer);
}

function rangeRequest(message: Buffer): EtcdRequest {
  return { path: '/etcdserverpb.KV/Range', message, digitsAt: digitsIn(message), valueAt: 0 };
}

function digitsIn(message: Buffer): number[] {
  const found: number[] = [];
  for (let at = message.indexOf(keyPrefix); at >= 0; at = message.indexOf(keyPrefix, at + 1))
    found.push(at + keyPrefix.length);
  return found;
}

/** Overwrites the number of a key. */
export function writeDigits(out: Buffer, at: number, index: number): void {
  let left = index;
  for (let digit = keyDigits - 1; digit >= 0; digit--) {
    const next = Math.floor(left / 10);
    out[at + digit] = 48 + left - next * 10;
    left = next;
  }
}
