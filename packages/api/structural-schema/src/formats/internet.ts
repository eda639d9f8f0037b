import { utf8Length } from '@trireme/base';

const controls = /\p{Cc}/u;
const scheme = /^[a-z][a-z0-9+.-]*:/i;

/** A URI as in a request line: absolute, or a path that starts with a slash. */
export function isRequestUri(text: string): boolean {
  if (text === '*') return true;
  const found = scheme.exec(text);
  if (controls.test(text) || (!found && !text.startsWith('/'))) return false;
  const rest = text.slice(found?.[0].length ?? 0);
  if (!rest.startsWith('/')) return true;
  const [beforeQuery = ''] = rest.split('?', 1);
  if (/%(?![0-9a-f]{2})/i.test(beforeQuery)) return false;
  const authority = found && rest.startsWith('//') ? (/^\/\/([^/?]*)/.exec(rest)?.[1] ?? '') : '';
  const host = authority.slice(authority.lastIndexOf('@') + 1);
  return /^(?:\[[^\]]*\]|[^\s<>"\\^`{|}[\]:]*)(?::\d*)?$/.test(host);
}

const atom = "[\\p{L}\\p{N}!#$%&'*+/=?^_`{|}~-]+";
const localPart = `(?:${atom}(?:\\.${atom})*|"(?:[^"\\\\\\r\\n]|\\\\.)*")`;
const address = `${localPart}@(?:${atom}(?:\\.${atom})*|\\[[^\\]\\s]+\\])`;
const emailForm = new RegExp(`^(?:${address}|(?:[^"<>@,]|"[^"]*")*<${address}>)$`, 'u');

/** An address of RFC 5322, with or without a display name. */
export function isEmail(text: string): boolean {
  return emailForm.test(text.trim());
}

const letter = 'a-zA-Z\\p{L}';
const label = `${letter}0-9\\p{S}`;
const singleLabel = new RegExp(`^[${label}](?:-?[${label}]{0,62})?$`, 'u');
const innerLabel = new RegExp(`^[${label}](?:[${label}-]{0,61}[${label}])?$`, 'u');
const topLabel = new RegExp(`^[${letter}]{2,63}$`, 'u');

/**
 * Upstream's rule for hostnames. It is stricter than DNS for a name without dots, which may have a dash only as its
 * second character.
 */
export function isHostname(text: string): boolean {
  const bytes = (part: string): number => utf8Length(part);
  const labels = text.split('.');
  if (bytes(text) > 255 || labels.some((part) => bytes(part) > 63)) return false;
  const top = labels.pop() ?? '';
  if (labels.length === 0) return singleLabel.test(top);
  return topLabel.test(top) && labels.every((part) => innerLabel.test(part));
}
