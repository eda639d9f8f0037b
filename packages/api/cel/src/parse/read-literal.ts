import { getOwn, utf8 } from '@trireme/base';
import { maxInt, maxUint, minInt } from '../values/integers.ts';
import { type Literal, Uint } from '../values/value.ts';
import type { Token } from './tokens.ts';

export type ReadLiteral = { readonly value: Literal } | { readonly error: string };

/** The value of a literal token. `minus` is true after a minus sign, which belongs to the number. */
export function readLiteral({ kind, text }: Token, minus = false): ReadLiteral {
  switch (kind) {
    case "'true'":
      return { value: true };
    case "'false'":
      return { value: false };
    case "'null'":
      return { value: null };
    case 'NUM_INT': {
      const value = minus ? -BigInt(text) : BigInt(text);
      return value < minInt || value > maxInt ? { error: 'invalid int literal' } : { value };
    }
    case 'NUM_UINT': {
      const value = BigInt(text.slice(0, -1));
      return value > maxUint ? { error: 'invalid uint literal' } : { value: new Uint(value) };
    }
    case 'NUM_FLOAT': {
      const value = Number(minus ? `-${text}` : text);
      return Number.isFinite(value) ? { value } : { error: 'invalid double literal' };
    }
    case 'BYTES':
      return readBytes(text.slice(1));
    default:
      return readString(text);
  }
}

const escapeSequence = /\\(?:([xX][0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|U[0-9a-fA-F]{8})|([0-3][0-7]{2})|(.))/gs;
const letters: Readonly<Record<string, string>> = {
  a: '\u0007',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

/** Without quotes, and with every line break as \n. */
function contentOf(text: string): { readonly content: string; readonly isRaw: boolean } {
  const isRaw = /^[rR]/.test(text);
  const quoted = (isRaw ? text.slice(1) : text).replaceAll(/\r\n?/g, '\n');
  const quotes = quoted.length >= 6 && /^(?:"""|''')/.test(quoted) ? 3 : 1;
  return { content: quoted.slice(quotes, -quotes), isRaw };
}

function readString(text: string): ReadLiteral {
  const { content, isRaw } = contentOf(text);
  if (isRaw || !content.includes('\\')) return { value: content };
  let isValid = true;
  const value = content.replaceAll(escapeSequence, (_all, hex?: string, octal?: string, letter = '') => {
    const code = hex ? Number.parseInt(hex.slice(1), 16) : octal ? Number.parseInt(octal, 8) : undefined;
    if (code === undefined) return getOwn(letters, letter) ?? letter;
    if (code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff)) {
      isValid = false;
      return '';
    }
    return String.fromCodePoint(code);
  });
  return isValid ? { value } : { error: 'invalid unicode code point' };
}

/** In bytes, `\x` and octal escapes are bytes, and other text is UTF-8. */
function readBytes(text: string): ReadLiteral {
  const { content, isRaw } = contentOf(text);
  if (isRaw || !content.includes('\\')) return { value: utf8(content) };
  const bytes: number[] = [];
  let at = 0;
  for (const match of content.matchAll(escapeSequence)) {
    const [all, hex, octal, letter = ''] = match;
    if (hex && !/^x/i.test(hex)) return { error: 'unable to unescape string' };
    for (const byte of utf8(content.slice(at, match.index))) bytes.push(byte);
    if (hex) bytes.push(Number.parseInt(hex.slice(1), 16));
    else if (octal) bytes.push(Number.parseInt(octal, 8));
    else for (const byte of utf8(getOwn(letters, letter) ?? letter)) bytes.push(byte);
    at = match.index + all.length;
  }
  for (const byte of utf8(content.slice(at))) bytes.push(byte);
  return { value: Uint8Array.from(bytes) };
}
