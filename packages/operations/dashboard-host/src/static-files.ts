import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { extname, join, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { CodedError, fromUtf8, getOwn, utf8 } from '@trireme/base';
import type { Headers, HttpResponse } from '@trireme/ports';
import { dataHeaders } from './answers.ts';

/** Answers a path below the dashboard's root. Undefined if there is no such file. */
export type StaticFiles = (path: string, headers: Headers) => HttpResponse | undefined;

const mediaTypes: Readonly<Record<string, string>> = {
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.json': 'application/json',
};

/** Reads all files at once, so a new build does not mix with the one that a browser has open. */
export function readStaticFiles(directory: string): StaticFiles {
  const files = readFiles(directory);
  const page = files.get('/index.html');
  if (!page) throw new CodedError('no-dashboard', `read ${directory}: the dashboard is missing. Install Trireme again`);
  const compressed = new Map<string, Uint8Array>();
  return (path, { 'accept-encoding': encodings = '' }) => {
    if (path === '/' || path === '/index.html') return pageOf(fromUtf8(page));
    const body = files.get(path);
    if (!body) return undefined;
    const headers = {
      ...dataHeaders,
      'content-type': getOwn(mediaTypes, extname(path)) ?? 'text/plain; charset=utf-8',
      // The names of files contain a hash of their content.
      'cache-control': 'private, max-age=31536000, immutable',
      vary: 'Accept-Encoding',
    };
    if (!/\bgzip\b/.test(encodings)) return { status: 200, headers, body };
    const small = compressed.get(path) ?? gzipSync(body);
    compressed.set(path, small);
    return { status: 200, headers: { ...headers, 'content-encoding': 'gzip' }, body: small };
  };
}

function readFiles(directory: string): ReadonlyMap<string, Uint8Array> {
  try {
    const entries = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    const paths = entries.map(({ parentPath, name }) => join(parentPath, name));
    return new Map(paths.map((path) => [`/${relative(directory, path)}`, readFileSync(path)]));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return new Map();
    throw error;
  }
}

/** The editor and the terminal add style elements. They read their nonce from `<meta name="csp-nonce" content="">`. */
function pageOf(html: string): HttpResponse {
  const nonce = randomBytes(16).toString('hex');
  const policy = [
    "default-src 'none'",
    "script-src 'self'",
    `style-src 'self' 'nonce-${nonce}'`,
    "img-src 'self' data:",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ];
  const headers = {
    ...dataHeaders,
    'content-type': 'text/html; charset=utf-8',
    'content-security-policy': policy.join('; '),
    'cross-origin-opener-policy': 'same-origin',
  };
  const body = html.replace(/<meta name="csp-nonce"[^>]*>/, `<meta name="csp-nonce" content="${nonce}">`);
  return { status: 200, headers, body: utf8(body) };
}
