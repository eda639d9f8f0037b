// A string of Go holds any bytes, and one of JavaScript does not. Bytes travel in two kinds of strings here:
// - A raw text is UTF-8, in which each invalid byte is a lone surrogate from U+DC80 to U+DCFF, as in Python's PEP 383. Names of
//   files and values of variables are raw texts. Valid UTF-8 reads as usual, so code can join and compare them with other texts.
// - A byte string has one character for each byte. Headers of HTTP are byte strings, as in Node.js.
import { type Bytes, concatBytes, fromUtf8, fromUtf8Strict, utf8 } from './bytes.ts';

const escapeBase = 0xdc00;
/** In a byte string: a run of valid sequences (RFC 3629, 4), or a single byte beyond ASCII. */
const beyondAscii =
  /((?:[\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf]|(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf])[\x80-\xbf]){1,1000})|[\x80-\xff]/g;

/** Decodes any bytes so that `rawBytes` gives them back. */
export function rawText(bytes: Bytes): string {
  return (
    fromUtf8Strict(bytes) ??
    byteString(bytes).replaceAll(beyondAscii, (byte, valid?: string) =>
      valid ? fromUtf8(bytesOfString(valid)) : String.fromCharCode(escapeBase + byte.charCodeAt(0)),
    )
  );
}

/** The reverse of `rawText`. For all other texts it equals `utf8`. */
export function rawBytes(text: string): Bytes {
  if (text.isWellFormed()) return utf8(text);
  const parts = text.split(/([\udc80-\udcff]+)/u);
  return concatBytes(parts.map((part, at) => (at % 2 === 0 ? utf8(part) : bytesOfString(part))));
}

/** One character for each byte. */
export function byteString(bytes: Bytes): string {
  let text = '';
  // The number of arguments of a call is limited.
  for (let at = 0; at < bytes.length; at += 4096) text += String.fromCharCode(...bytes.subarray(at, at + 4096));
  return text;
}

/** The reverse of `byteString`: the low byte of each character. */
export function bytesOfString(text: string): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  return bytes;
}

/** The value of a header that carries a text in UTF-8, as Go sends it. */
export function toHeaderValue(text: string): string {
  return /[\u0080-\uffff]/.test(text) ? byteString(utf8(text)) : text;
}

/** The reverse of `toHeaderValue`. A value that is not UTF-8 stays, and so reads as Latin-1. */
export function fromHeaderValue(value: string): string {
  const isEncoded = /[\x80-\xff]/.test(value) && !/[\u0100-\uffff]/.test(value);
  return (isEncoded ? fromUtf8Strict(bytesOfString(value)) : undefined) ?? value;
}

/** False for a text with a control character other than a tab, which Go's client refuses to send in a header. */
export function fitsInHeader(text: string): boolean {
  return !/[^\t -~\u0080-\uffff]/.test(text);
}
