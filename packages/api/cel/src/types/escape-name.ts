import { getOwn } from '@trireme/base';

/** Words that cannot be variables. */
export const reservedWords: ReadonlySet<string> = new Set([
  ...['true', 'false', 'null', 'in', 'as', 'break', 'const', 'continue', 'else', 'for', 'function', 'if', 'import'],
  ...['let', 'loop', 'package', 'namespace', 'return', 'var', 'void', 'while'],
]);
const escapes: Readonly<Record<string, string>> = { __: 'underscores', '.': 'dot', '-': 'dash', '/': 'slash' };
const characters = new Map(Object.entries(escapes).map(([character, name]) => [name, character]));

/**
 * The name by which expressions refer to a property: 'my-field' is `my__dash__field`, 'namespace' is `__namespace__`.
 * Undefined if no expression can refer to it.
 */
export function escapeName(name: string): string | undefined {
  if (reservedWords.has(name)) return `__${name}__`;
  if (!/^[a-zA-Z_./-][a-zA-Z0-9_./-]*$/.test(name)) return undefined;
  return name.replaceAll(/__|[./-]/g, (found) => `__${getOwn(escapes, found)}__`);
}

/** The property that an escaped name refers to. Undefined for an invalid escape. */
export function unescapeName(escaped: string): string | undefined {
  if (!escaped.includes('__')) return escaped;
  let isValid = true;
  const name = escaped.replaceAll(/__([^_]+)__/g, (found, content: string) => {
    const character = characters.get(content);
    if (character !== undefined) return character;
    if (!reservedWords.has(content) || found !== escaped) isValid = false;
    return content;
  });
  return isValid ? name : undefined;
}
