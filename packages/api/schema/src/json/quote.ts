import { getOwn } from '@trireme/base';

const escapes: Readonly<Record<string, string>> = {
  '\x07': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
  '\\': '\\\\',
  '"': '\\"',
};

function escapeCharacter(character: string): string {
  const code = character.codePointAt(0) as number;
  const short = getOwn(escapes, character);
  if (short !== undefined) return short;
  if (code < 0x20 || code === 0x7f) return `\\x${code.toString(16).padStart(2, '0')}`;
  return code < 0x10000 ? `\\u${code.toString(16).padStart(4, '0')}` : `\\U${code.toString(16).padStart(8, '0')}`;
}

/** Quotes as Go's `%q` does. Error texts that clients match contain such quotes. */
export function quoteGo(text: string): string {
  return `"${text.replaceAll(/["\\\p{C}]/gu, escapeCharacter)}"`;
}

/** Quotes one character as Go's JSON errors do. */
export function quoteGoCharacter(character: string): string {
  if (character === "'") return "'\\''";
  if (character === '"') return "'\"'";
  return `'${quoteGo(character).slice(1, -1)}'`;
}
