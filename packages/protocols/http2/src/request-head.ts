import type { HeaderField } from './hpack/static-table.ts';

/** Compares the body of a request with its Content-Length (RFC 9113, 8.1.1). */
export class AnnouncedLength {
  /** NaN without a length, so that every comparison is false. */
  #leftBytes: number;

  constructor(head?: RequestHead) {
    this.#leftBytes = Number(head?.fields.find(({ name }) => name === 'content-length')?.value);
  }

  /** False if the body is too long with these bytes, or ends too early. */
  take(bytes: number, isLast: boolean): boolean {
    this.#leftBytes -= bytes;
    return !(this.#leftBytes < 0 || (isLast && this.#leftBytes > 0));
  }
}

/** The header section of a request. */
export interface RequestHead {
  readonly method: string;
  /** Includes the query. */
  readonly path: string;
  readonly scheme: string;
  /** From `:authority`, or from `host` if that is absent. */
  readonly authority: string | undefined;
  /** All headers except the pseudo-headers, in their order. */
  readonly fields: readonly HeaderField[];
  /** The value of a header by its name in lower case. Repeated headers are joined with `, `. */
  header(name: string): string | undefined;
}

/** Headers about the connection in HTTP/1.1, which HTTP/2 forbids. */
export const connectionHeaders: ReadonlySet<string> = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
  'transfer-encoding',
  'upgrade',
]);

/** Undefined if the request is malformed (RFC 9113, 8.1 to 8.3). */
export function requestHead(fields: readonly HeaderField[]): RequestHead | undefined {
  const pseudo: Record<string, string> = {};
  let at = 0;
  for (; at < fields.length; at++) {
    const { name, value } = fields[at] as HeaderField;
    if (name.charCodeAt(0) !== 58) break;
    if (!isRequestPseudo(name) || pseudo[name] !== undefined || !isValue(value)) return undefined;
    pseudo[name] = value;
  }
  const regular = fields.slice(at);
  for (const field of regular) if (!isRegular(field)) return undefined;
  const { ':method': method, ':path': path, ':scheme': scheme, ':authority': authority } = pseudo;
  if (!method || !path || !scheme || !hasOneLength(regular)) return undefined;
  return new Head({ method, path, scheme, authority }, regular);
}

/** Another server could read the body with another length than this one. */
function hasOneLength(fields: readonly HeaderField[]): boolean {
  let found: string | undefined;
  for (const { name, value } of fields) {
    if (name !== 'content-length') continue;
    found ??= value;
    if (value !== found || !/^\d{1,15}$/.test(value)) return false;
  }
  return true;
}

/** Checks the header section after a body. */
export function areTrailers(fields: readonly HeaderField[]): boolean {
  return fields.every(isRegular);
}

class Head implements RequestHead {
  readonly method: string;
  readonly path: string;
  readonly scheme: string;
  readonly #authority: string | undefined;
  readonly fields: readonly HeaderField[];

  constructor(
    head: {
      readonly method: string;
      readonly path: string;
      readonly scheme: string;
      readonly authority?: string | undefined;
    },
    fields: readonly HeaderField[],
  ) {
    this.method = head.method;
    this.path = head.path;
    this.scheme = head.scheme;
    this.#authority = head.authority;
    this.fields = fields;
  }

  get authority(): string | undefined {
    return this.#authority ?? this.header('host');
  }

  header(name: string): string | undefined {
    let found: string | undefined;
    for (const field of this.fields) {
      if (field.name !== name) continue;
      found = found === undefined ? field.value : `${found}${name === 'cookie' ? ';' : ','} ${field.value}`;
    }
    return found;
  }
}

function isRequestPseudo(name: string): name is ':method' | ':path' | ':scheme' | ':authority' {
  return name === ':method' || name === ':path' || name === ':scheme' || name === ':authority';
}

function isRegular({ name, value }: HeaderField): boolean {
  if (!isName(name) || !isValue(value) || connectionHeaders.has(name)) return false;
  return name !== 'te' || value === 'trailers';
}

/** Visible characters except capitals and colons. */
function isName(name: string): boolean {
  for (let at = 0; at < name.length; at++) {
    const code = name.charCodeAt(at);
    if (code <= 0x20 || code >= 0x7f || code === 0x3a || (code >= 0x41 && code <= 0x5a)) return false;
  }
  return name.length > 0;
}

/** No characters that would end the value in HTTP/1.1, and no white space at its ends. */
function isValue(value: string): boolean {
  for (let at = 0; at < value.length; at++) {
    const code = value.charCodeAt(at);
    if (code === 0 || code === 0x0a || code === 0x0d) return false;
  }
  return !isBlank(value.charCodeAt(0)) && !isBlank(value.charCodeAt(value.length - 1));
}

/** Not what `trim` removes: the byte 0xA0 ends many characters in UTF-8. */
const isBlank = (code: number): boolean => code === 0x20 || code === 0x09;
