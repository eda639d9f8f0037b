import type { HeaderChanges, HeaderValue, HttpFilter } from '../../routing.ts';
import {
  type AnnotationReader,
  anyText,
  headerWithVariables,
  hostWithVariables,
  isReservedHeader,
  token,
} from '../annotation-reader.ts';

/** A directive of nginx: its name, then its arguments. */
type Directive = readonly string[];

/** Directives that neither restrict access nor choose an endpoint. */
const tuning =
  /^(sub_filter|gzip|brotli|keepalive|proxy_cache)\w*$|_(timeout|buffers|buffers?_size|buffering)$|^(chunked_transfer_encoding|client_max_body_size|proxy_http_version|proxy_max_temp_file_size|server_tokens|access_log|expires)$/;
const asksFor = 'configuration that may restrict access';
const maxLength = 16_384;

/** Follows snippets that only change headers. Each other directive, except tuning, closes the Ingress. */
export function readSnippets(reader: AnnotationReader): readonly HttpFilter[] {
  readSnippet(reader.guarding(asksFor, 'host'), 'server-snippet', () => undefined);
  const filters = readSnippet(reader.guarding(asksFor), 'configuration-snippet', filtersOf);
  // nginx checks a login with the headers of the client.
  return filters.length > 0 ? [{ type: 'login' }, ...filters] : [];
}

/** The additional headers for the server of auth-url. */
export function readAuthSnippet(reader: AnnotationReader): readonly HeaderValue[] {
  return readSnippet(reader, 'auth-snippet', ([name, ...args]) => {
    const header = name === 'proxy_set_header' ? headerOf(args) : undefined;
    return header?.value && header.name !== 'host' ? [header] : undefined;
  });
}

function readSnippet<T>(
  reader: AnnotationReader,
  name: string,
  follow: (directive: Directive) => readonly T[] | undefined,
): readonly T[] {
  const directives = parseDirectives(reader.read(name, anyText) ?? '');
  if (!directives) return reader.reject(name, 'only a short list of directives without blocks is supported') ?? [];
  return directives.flatMap((directive) => {
    const [first = ''] = directive;
    if (!tuning.test(first))
      return follow(directive) ?? reader.reject(name, `${JSON.stringify(directive.join(' '))} is not supported`) ?? [];
    reader.ignore(name, `${JSON.stringify(first)} has no effect`);
    return [];
  });
}

const words = /#.*|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|(?:\$\{\w+\}|[^\s;{}"'\\])+|\S/g;

/** Undefined for a text with blocks, or with an unfinished directive. */
function parseDirectives(text: string): readonly Directive[] | undefined {
  if (text.length > maxLength) return undefined;
  const all: Directive[] = [];
  const open: string[] = [];
  for (const [word] of text.matchAll(words)) {
    if (/^[{}"'\\]$/.test(word)) return undefined;
    if (word === ';') all.push(open.splice(0));
    else if (/^["']/.test(word)) open.push(word.slice(1, -1).replaceAll(/\\(["'\\])/g, '$1'));
    else if (!word.startsWith('#')) open.push(word);
  }
  return open.length > 0 ? undefined : all;
}

function filtersOf([name, ...args]: Directive): readonly HttpFilter[] | undefined {
  const lines = args.map((line) => line.split(/:\s*(.*)/s, 2));
  switch (name) {
    case 'proxy_set_header':
      // The data path passes on upgrades by itself.
      return /^(upgrade|connection)$/i.test(args[0] ?? '') ? [] : changing('request-headers', [args]);
    case 'add_header':
      return changing('response-headers', [args.filter((each, at) => at !== 2 || each !== 'always')], 'add');
    case 'more_set_headers':
      return changing('response-headers', lines);
    case 'proxy_hide_header':
    case 'more_clear_headers':
      return changing(
        'response-headers',
        args.map((each) => [each]),
      );
    default:
      return undefined;
  }
}

/** An empty value removes the header that it would set. */
function changing(
  type: 'request-headers' | 'response-headers',
  pairs: readonly Directive[],
  how: 'set' | 'add' = 'set',
) {
  const headers = pairs.flatMap((pair) => headerOf(pair) ?? []);
  const remove = how === 'set' ? headers.map(({ name }) => name) : [];
  const changes: HeaderChanges = { [how]: headers.filter(({ value }) => value !== ''), remove, hasVariables: true };
  return headers.length === pairs.length ? [{ type, ...changes }] : undefined;
}

function headerOf([key = '', value = '', ...rest]: Directive): HeaderValue | undefined {
  const name = key.toLowerCase();
  // An option or a wildcard would pass as a token.
  if (rest.length > 0 || !token.parse(name) || /^-|[*$]/.test(name)) return undefined;
  if (name === 'host') return hostWithVariables.parse(value) ? { name, value } : undefined;
  return !isReservedHeader(name) && (value === '' || headerWithVariables.parse(value)) ? { name, value } : undefined;
}
