import { createHash, timingSafeEqual } from 'node:crypto';
import { hashFormatOf } from '@trireme/http-routing';
import { compareSync } from 'bcryptjs';
import type { PasswordQuestion } from './basic-logins.ts';

/** Checks a password against a hash of htpasswd. It can take a second, so it belongs in a thread of its own. */
export function matchesPassword({ password, hash }: PasswordQuestion): boolean {
  const bytes = Buffer.from(password, 'latin1');
  const format = hashFormatOf(hash);
  if (format === undefined) return false;
  if (format === 'bcrypt') return compareSync(bytes.toString(), hash);
  if (format === 'plain')
    return timingSafeEqual(digest('sha256', Buffer.from(hash.slice('{PLAIN}'.length))), digest('sha256', bytes));
  if (format === 'sha1') return isEqual(hash, `{SHA}${digest('sha1', bytes).toString('base64')}`);
  const [, id = '', rounds = '5000', salt = '', sum = ''] = /^\$(\w+)\$(?:rounds=(\d+)\$)?(.*)\$(.*)$/.exec(hash) ?? [];
  if (format === 'md5-crypt') return isEqual(sum, md5Crypt(bytes, Buffer.from(salt), `$${id}$`));
  return isEqual(sum, shaCrypt(id === '5' ? 'sha256' : 'sha512', bytes, Buffer.from(salt), Number(rounds)));
}

const isEqual = (a: string, b: string): boolean =>
  a.length === b.length && timingSafeEqual(Buffer.from(a), Buffer.from(b));

const digest = (algorithm: string, ...parts: readonly Buffer[]): Buffer =>
  createHash(algorithm).update(Buffer.concat(parts)).digest();

/** One of two parts for each bit of a number, lowest bit first. */
function byBits(number: number, one: Buffer, zero: Buffer): readonly Buffer[] {
  return number === 0 ? [] : [number & 1 ? one : zero, ...byBits(number >> 1, one, zero)];
}

/** The rounds that make both schemes slow. */
function stretch(algorithm: string, first: Buffer, password: Buffer, salt: Buffer, rounds: number): Buffer {
  let sum = first;
  for (let round = 0; round < rounds; round++) {
    const middle = [...(round % 3 ? [salt] : []), ...(round % 7 ? [password] : [])];
    sum = round % 2 ? digest(algorithm, password, ...middle, sum) : digest(algorithm, sum, ...middle, password);
  }
  return sum;
}

function md5Crypt(password: Buffer, salt: Buffer, prefix: string): string {
  const filler = Buffer.alloc(password.length, digest('md5', password, salt, password));
  const bits = byBits(password.length, Buffer.alloc(1), password.subarray(0, 1));
  const first = digest('md5', password, Buffer.from(prefix), salt, filler, ...bits);
  const groups = [[0, 6, 12], [1, 7, 13], [2, 8, 14], [3, 9, 15], [4, 10, 5], [11]];
  return encode(stretch('md5', first, password, salt, 1000), groups);
}

/** Ulrich Drepper, "Unix crypt using SHA-256 and SHA-512". */
function shaCrypt(algorithm: 'sha256' | 'sha512', password: Buffer, salt: Buffer, rounds: number): string {
  const alternate = digest(algorithm, password, salt, password);
  const filler = Buffer.alloc(password.length, alternate);
  const first = digest(algorithm, password, salt, filler, ...byBits(password.length, alternate, password));
  const derived = (bytes: Buffer, times: number): Buffer =>
    Buffer.alloc(bytes.length, digest(algorithm, ...Array<Buffer>(times).fill(bytes)));
  const sum = stretch(
    algorithm,
    first,
    derived(password, password.length),
    derived(salt, 16 + first.readUInt8(0)),
    rounds,
  );
  // Each group takes a byte from each third of the sum, in an order that rotates.
  const [third, turn, rest] = algorithm === 'sha256' ? [10, 2, [31, 30]] : [21, 1, [63]];
  const groups = Array.from({ length: third }, (_, at) =>
    [0, 1, 2].map((place) => at + third * ((place + at * turn) % 3)),
  );
  return encode(sum, [...groups, rest]);
}

const alphabet = './0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';

/** Each group lists positions in `sum`, and is written in digits of 6 bits, lowest first. */
function encode(sum: Buffer, groups: readonly (readonly number[])[]): string {
  return groups
    .flatMap((group) => {
      const value = group.reduce((bits, at) => (bits << 8) | sum.readUInt8(at), 0);
      return Array.from({ length: group.length + 1 }, (_, digit) => alphabet[(value >> (6 * digit)) & 63]);
    })
    .join('');
}
