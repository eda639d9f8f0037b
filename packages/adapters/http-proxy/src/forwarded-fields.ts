import { randomBytes } from 'node:crypto';
import type { HeaderChanges } from '@trireme/http-routing';
import { type Fields, fieldOf } from '@trireme/http1';
import { changeFields } from './change-fields.ts';
import type { ClientPlace, ClientRequest } from './client/client-stream.ts';

/** Client headers that are dropped, because endpoints trust them to come from the proxy. The data path answers `expect` itself. */
const replaced: ReadonlySet<string> = new Set([
  'expect',
  'forwarded',
  'host',
  'proxy',
  'x-forwarded-for',
  'x-forwarded-host',
  'x-forwarded-method',
  'x-forwarded-port',
  'x-forwarded-proto',
  'x-forwarded-scheme',
  'x-forwarded-uri',
  'x-original-forwarded-for',
  'x-real-ip',
  'x-request-id',
  'x-scheme',
]);

/** The request headers for the endpoint. Adds the same headers as ingress-nginx. */
export function forwardedFields({ fields, authority }: ClientRequest, place: ClientPlace): Fields {
  const { address, scheme, port } = place;
  const original = fieldOf(fields, 'x-forwarded-for');
  const result: (readonly [string, string])[] = [
    ['host', authority],
    ['x-request-id', fieldOf(fields, 'x-request-id') ?? createRequestId()],
    ['x-real-ip', address],
    ['x-forwarded-for', address],
    ['x-forwarded-host', authority],
    ['x-forwarded-port', String(port)],
    ['x-forwarded-proto', scheme],
    ['x-forwarded-scheme', scheme],
    ['x-scheme', scheme],
  ];
  if (original !== undefined) result.push(['x-original-forwarded-for', original]);
  for (const field of fields) {
    const name = field[0];
    if (!replaced.has(name) && !(name.includes('_') && isTrusted(withHyphens(name)))) result.push(field);
  }
  return result;
}

export function changeRequestFields(fields: Fields, changes: HeaderChanges): Fields {
  return changeFields(withoutLookAlikes(fields, changes), changes);
}

/** Drops headers such as `X_User` if a filter sets or removes `X-User`. Otherwise a client could bypass the filter. */
export function withoutLookAlikes(fields: Fields, { set = [], remove = [] }: HeaderChanges): Fields {
  if (!fields.some((field) => field[0].includes('_'))) return fields;
  const changed = new Set([...set.map(({ name }) => name), ...remove].map(withHyphens));
  return fields.filter(([name]) => !name.includes('_') || !changed.has(withHyphens(name)));
}

/** CGI-style servers read X_Real_IP and X-Real-IP as the same header. */
export const withHyphens = (name: string): string => name.replaceAll('_', '-');

const isTrusted = (name: string): boolean =>
  replaced.has(name) || /^(x-forwarded-.*|content-length|transfer-encoding)$/.test(name);

const digits = 32;
/** Random digits for many requests, because one call for each would cost more. */
let stock = '';
let used = 0;

/** 32 random hexadecimal digits, as nginx makes them. */
function createRequestId(): string {
  if (used === stock.length) {
    stock = randomBytes(128 * digits).toString('hex');
    used = 0;
  }
  used += digits;
  return stock.slice(used - digits, used);
}
