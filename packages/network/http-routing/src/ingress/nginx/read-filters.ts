import type { HttpFilter } from '../../routing.ts';
import {
  type AnnotationReader,
  type Format,
  headerText,
  listOf,
  matching,
  onOrOff,
  token,
  urlWithVariables,
  wholeNumber,
} from './annotation-reader.ts';

/** CORS, redirects and changes of request headers. */
export function readFilters(reader: AnnotationReader): readonly HttpFilter[] {
  const host = reader.read('upstream-vhost', matching(/^[\w.-]+(:\d+)?$/, 'a host name'));
  const prefix = reader.read('x-forwarded-prefix', headerText);
  const filters: readonly (HttpFilter | undefined)[] = [
    readCors(reader),
    ...readRedirects(reader),
    host ? { type: 'rewrite', host } : undefined,
    prefix ? { type: 'request-headers', set: [{ name: 'x-forwarded-prefix', value: prefix }] } : undefined,
  ];
  return filters.filter((filter) => filter !== undefined);
}

const redirectStatus: Format<number> = {
  expected: 'a status from 300 to 308',
  parse: (text) => (/^30[0-8]$/.test(text) ? Number(text) : undefined),
};

function readRedirects(reader: AnnotationReader): readonly HttpFilter[] {
  const root = reader.read('app-root', matching(/^\/[!-#%-~]+$/, 'a path below /'));
  const redirect = (name: string, usualStatus: number): readonly HttpFilter[] => {
    const url = reader.read(name, urlWithVariables);
    const status = reader.read(`${name}-code`, redirectStatus) ?? usualStatus;
    return url ? [{ type: 'redirect-to', status, url }] : [];
  };
  return [
    ...(root ? [{ type: 'redirect-to', status: 302, url: `$scheme://$http_host${root}`, onlyPath: '/' } as const] : []),
    ...redirect('temporal-redirect', 302),
    ...redirect('permanent-redirect', 301),
  ];
}

const origin = matching(
  /^(\*|[a-z][a-z\d+.-]*:\/\/(\*\.)?[\w.-]+(:\d+)?)$/i,
  '* or an origin such as https://example.com',
);
const usualMethods = 'GET PUT POST DELETE PATCH OPTIONS'.split(' ');
const usualHeaders =
  'DNT Keep-Alive User-Agent X-Requested-With If-Modified-Since Cache-Control Content-Type Range Authorization'.split(
    ' ',
  );

function readCors(reader: AnnotationReader): HttpFilter | undefined {
  if (!reader.read('enable-cors', onOrOff)) return undefined;
  // A malformed value must grant less than the default.
  const origins = reader.read('cors-allow-origin', listOf(origin)) ?? (reader.peek('cors-allow-origin') ? [] : ['*']);
  const credentials = reader.read('cors-allow-credentials', onOrOff) ?? !reader.peek('cors-allow-credentials');
  return {
    type: 'cors',
    origins,
    wildcardLabels: 'one',
    methods: reader.read('cors-allow-methods', listOf(token)) ?? usualMethods,
    headers: reader.read('cors-allow-headers', listOf(token)) ?? usualHeaders,
    exposedHeaders: reader.read('cors-expose-headers', listOf(token)) ?? [],
    // ingress-nginx answers with '*', for which browsers allow no credentials. The data path names the origin instead.
    allowsCredentials: credentials && !origins.includes('*'),
    maxAgeSeconds: reader.read('cors-max-age', wholeNumber) ?? 1_728_000,
  };
}
