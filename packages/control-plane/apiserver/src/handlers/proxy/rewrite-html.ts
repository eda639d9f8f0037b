import { type Bytes, byteString, bytesOfString, concatBytes, emptyBytes, getOwn } from '@trireme/base';

/** Attributes that contain a link (HTML 4 and the living standard), by element. */
const linkAttributes: Readonly<Record<string, readonly string[]>> = {
  a: ['href'],
  applet: ['codebase'],
  area: ['href'],
  audio: ['src'],
  base: ['href'],
  blockquote: ['cite'],
  body: ['background'],
  button: ['formaction'],
  command: ['icon'],
  del: ['cite'],
  embed: ['src'],
  form: ['action'],
  frame: ['longdesc', 'src'],
  head: ['profile'],
  html: ['manifest'],
  iframe: ['longdesc', 'src'],
  img: ['longdesc', 'src', 'usemap'],
  input: ['src', 'usemap', 'formaction'],
  ins: ['cite'],
  link: ['href'],
  object: ['classid', 'codebase', 'data', 'usemap'],
  q: ['cite'],
  script: ['src'],
  source: ['src'],
  video: ['poster', 'src'],
};

/** Elements whose content is text, even if it looks like tags. */
const textElements = new Set(['script', 'style', 'textarea', 'title', 'iframe', 'noembed', 'noframes', 'xmp']);

/** Longer tags are forwarded unchanged. */
const longestTagBytes = 64 * 1024;

/** Rewrites the links in a stream of HTML. */
export async function* rewriteHtml(
  body: AsyncIterable<Bytes>,
  rewrite: (link: string) => string,
): AsyncGenerator<Bytes> {
  const scanner = createScanner(rewrite);
  for await (const bytes of body) yield* scanner.push(bytes);
  if (scanner.rest().length > 0) yield scanner.rest();
}

/** Splits the text at each '<'. Holds a tag back until it is complete. */
function createScanner(rewrite: (link: string) => string): {
  push(bytes: Bytes): readonly Bytes[];
  rest(): Bytes;
} {
  let pending: Bytes = emptyBytes;
  /** The text that ends the current comment or text element. */
  let until: string | undefined;

  /**
   * The next piece of output and the number of input characters that it replaces. Undefined if more input is needed.
   */
  const next = (text: string): { readonly size: number; readonly changed?: string } | undefined => {
    if (until !== undefined) {
      const end = text.toLowerCase().indexOf(until);
      if (end < 0) return text.length > until.length ? { size: text.length - until.length } : undefined;
      const size = until === '-->' ? end + until.length : end;
      until = undefined;
      return { size };
    }
    const start = text.indexOf('<');
    if (start !== 0) return { size: start < 0 ? text.length : start };
    if (text.startsWith('<!--')) {
      until = '-->';
      return { size: 4 };
    }
    if (text.length < 4) return undefined;
    if (!/^<[a-z]/i.test(text)) return { size: 1 };
    const tag = scanTag(text);
    if (!tag) return text.length > longestTagBytes ? { size: 1 } : undefined;
    if (textElements.has(tag.name)) until = `</${tag.name}`;
    return { size: tag.size, changed: rewriteTag(text, tag, rewrite) };
  };
  return {
    push(bytes) {
      pending = pending.length === 0 ? bytes : concatBytes([pending, bytes]);
      const given: Bytes[] = [];
      // This preserves text in every encoding that extends ASCII.
      let text = byteString(pending);
      for (let step = text === '' ? undefined : next(text); step; step = text === '' ? undefined : next(text)) {
        given.push(step.changed === undefined ? pending.subarray(0, step.size) : bytesOfString(step.changed));
        pending = pending.subarray(step.size);
        text = text.slice(step.size);
      }
      return given.filter((part) => part.length > 0);
    },
    rest: () => pending,
  };
}

interface Tag {
  readonly name: string;
  readonly size: number;
  readonly values: readonly Value[];
}

/** The position of an attribute's value, without quotes. */
interface Value {
  readonly name: string;
  readonly start: number;
  readonly end: number;
}

/**
 * Parses the tag at the beginning of the text. Undefined if it is incomplete. Takes one pass, since untrusted servers
 * send the text.
 */
function scanTag(text: string): Tag | undefined {
  const spanTo = (from: number, stops: string): number => {
    let at = from;
    while (at < text.length && !stops.includes(text.charAt(at))) at++;
    return at;
  };
  const skipSpace = (from: number): number => {
    let at = from;
    while (at < text.length && space.includes(text.charAt(at))) at++;
    return at;
  };
  let at = spanTo(1, `${space}/>`);
  const name = text.slice(1, at).toLowerCase();
  const values: Value[] = [];
  while (at < text.length) {
    at = skipSpace(at);
    if (text.charAt(at) === '>') return { name, size: at + 1, values };
    // An attribute name may begin with '='.
    const nameEnd = spanTo(at + 1, `${space}/>=`);
    const attribute = text.slice(at, nameEnd).toLowerCase();
    at = skipSpace(nameEnd);
    if (text.charAt(at) !== '=') continue;
    const start = skipSpace(at + 1);
    const quote = text.charAt(start);
    const isQuoted = quote === '"' || quote === "'";
    const end = isQuoted ? spanTo(start + 1, quote) : spanTo(start, `${space}>`);
    values.push({ name: attribute, start: isQuoted ? start + 1 : start, end });
    at = isQuoted ? end + 1 : end;
  }
  return undefined;
}

const space = ' \t\n\f\r';

function rewriteTag(text: string, { name, size, values }: Tag, rewrite: (link: string) => string): string {
  const names = getOwn(linkAttributes, name) ?? [];
  let out = '';
  let at = 0;
  for (const value of values) {
    if (!names.includes(value.name)) continue;
    out += text.slice(at, value.start) + rewrite(text.slice(value.start, value.end));
    at = value.end;
  }
  return out + text.slice(at, size);
}
