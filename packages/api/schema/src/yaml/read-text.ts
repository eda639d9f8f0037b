import { type Bytes, decodeText, fromUtf8Strict, messageOf, utf8Length } from '@trireme/base';
import { YamlSyntaxError } from './yaml-syntax-error.ts';

/**
 * Decodes the text of a YAML body: UTF-8, or UTF-16 if it begins with a byte order mark. Throws `YamlSyntaxError` for bytes in
 * a code page such as Windows-1252, which cannot be identified.
 */
export function readYamlText(input: Bytes | string): string {
  const { text, isLossy } = decodeYamlText(input);
  if (!isLossy) return text;
  const bytes = input as Bytes;
  const whole = decodeText(bytes);
  const before = whole.slice(0, whole.indexOf('\ufffd'));
  const octet = bytes[utf8Length(before)] ?? 0;
  const where = `0x${octet.toString(16)} in line ${lineCount(before)}`;
  throw new YamlSyntaxError(`invalid leading UTF-8 octet ${where}: save the text as UTF-8`);
}

/** `isLossy`: the input has bytes that are not UTF-8, and the text has U+FFFD in their place. */
export function decodeYamlText(input: Bytes | string): { readonly text: string; readonly isLossy: boolean } {
  let text: string;
  try {
    text = decodeText(input);
  } catch (error) {
    throw new YamlSyntaxError(messageOf(error));
  }
  const isLossy = typeof input !== 'string' && text.includes('\ufffd') && !isUtf16(input) && !fromUtf8Strict(input);
  // A carriage return alone also ends a line. Two before a line feed come from a second conversion for Windows.
  return {
    text: text.includes('\r') ? text.replaceAll('\r\r\n', '\r\n').replaceAll(/\r(?!\n)/g, '\n') : text,
    isLossy,
  };
}

function isUtf16([first, second]: Bytes): boolean {
  return (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff);
}

/** Characters other than tab, line ends and printable ones. */
const control = /[^\t\n\r\x20-\x7e\x85\xa0-\ufffd]/;

/** Throws `YamlSyntaxError` for characters that YAML forbids. A UTF-16 file without a byte order mark contains them. */
export function checkYamlCharacters(text: string, firstLine: number): void {
  const at = text.search(control);
  if (at < 0) return;
  const line = firstLine - 1 + lineCount(text.slice(0, at));
  const problem = `control characters are not allowed: ${codePointOf(text.charAt(at))}`;
  throw new YamlSyntaxError(`${problem} in line ${line}`, { problem, line });
}

/** 'U+00A0' */
export function codePointOf(character: string): string {
  return `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
}

export function lineCount(text: string): number {
  return text.split('\n').length;
}
