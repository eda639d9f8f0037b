import type { HttpFilter } from '../../routing.ts';
import {
  type AnnotationReader,
  type Format,
  headerWithVariables,
  hostWithVariables,
  onOrOff,
  origin,
  token,
  urlWithVariables,
  wholeNumber,
} from '../annotation-reader.ts';
import { readSnippets } from './read-snippets.ts';

/** CORS, redirects and changes of headers. */
export function readFilters(reader: AnnotationReader): readonly HttpFilter[] {
  const header = (name: string, value: string | undefined): HttpFilter | undefined =>
    value ? { type: 'request-headers', set: [{ name, value }], hasVariables: true } : undefined;
  const filters: readonly (HttpFilter | undefined)[] = [
    readCors(reader),
    ...readRedirects(reader),
    header('host', reader.read('upstream-vhost', hostWithVariables)),
    header('x-forwarded-prefix', reader.read('x-forwarded-prefix', headerWithVariables)),
    ...readSnippets(reader),
  ];
  return filters.filter((filter) => filter !== undefined);
}

const redirectStatus: Format<number> = {
  expected: 'a status from 300 to 308',
  parse: (text) => (/^30[0-8]$/.test(text) ? Number(text) : undefined),
};

function readRedirects(reader: AnnotationReader): readonly HttpFilter[] {
  const redirect = (name: string, usualStatus: number): readonly HttpFilter[] => {
    const url = reader.read(name, urlWithVariables);
    const status = reader.read(`${name}-code`, redirectStatus) ?? usualStatus;
    return url ? [{ type: 'redirect-to', status, url }] : [];
  };
  return [...redirect('temporal-redirect', 302), ...redirect('permanent-redirect', 301)];
}

const usualMethods = 'GET PUT POST DELETE PATCH OPTIONS'.split(' ');
const usualHeaders =
  'DNT Keep-Alive User-Agent X-Requested-With If-Modified-Since Cache-Control Content-Type Range Authorization'.split(
    ' ',
  );

function readCors(reader: AnnotationReader): HttpFilter | undefined {
  if (!reader.read('enable-cors', onOrOff)) return undefined;
  // A malformed value must grant less than the default.
  const origins = reader.items('cors-allow-origin', origin) ?? (reader.peek('cors-allow-origin') ? [] : ['*']);
  const credentials = reader.read('cors-allow-credentials', onOrOff) ?? !reader.peek('cors-allow-credentials');
  return {
    type: 'cors',
    origins,
    wildcardLabels: 'one',
    methods: reader.items('cors-allow-methods', token) ?? usualMethods,
    headers: reader.items('cors-allow-headers', token) ?? usualHeaders,
    exposedHeaders: reader.items('cors-expose-headers', token) ?? [],
    // ingress-nginx answers with '*', for which browsers allow no credentials. The data path names the origin instead.
    allowsCredentials: credentials && !origins.includes('*'),
    maxAgeSeconds: reader.read('cors-max-age', wholeNumber) ?? 1_728_000,
  };
}
