import { toHeaderValue } from '@trireme/base';
import type { HeaderChanges, HttpFilter } from '../../routing.ts';
import { type Format, hostWithPort, isReservedHeader, origin, token, wholeNumber } from '../annotation-reader.ts';
import type { SpecReader } from './spec-reader.ts';

/** Go joins the lines of a value, so users write long policies as blocks. */
const headerValue: Format<string> = {
  expected: 'a text without control characters',
  parse(text) {
    const line = text.replaceAll(/[\t\r\n]/g, ' ');
    return /\p{Cc}/u.test(line) ? undefined : toHeaderValue(line);
  },
};

/** The filters of the Middleware `headers`. */
export function readHeaders(spec: SpecReader): readonly HttpFilter[] {
  spec.skip('hostsProxyHeaders', 'sslProxyHeaders', 'forceSTSHeader', 'addVaryHeader');
  spec.ignore('accessControlAllowOriginListRegex', 'isDevelopment', 'publicKey', 'sslHost', 'sslForceHost');
  const redirects = ['sslRedirect', 'sslTemporaryRedirect'].filter(spec.isOn).length > 0;
  return [
    ...(redirects ? [{ type: 'redirect', scheme: 'https', status: 307, onlyOtherScheme: true } as const] : []),
    { type: 'request-headers', ...readCustom(spec.child('customRequestHeaders')) },
    ...readCors(spec),
    { type: 'response-headers', ...readSecurityHeaders(spec) },
    { type: 'response-headers', ...readCustom(spec.child('customResponseHeaders')) },
  ];
}

/** An empty value removes its header. */
function readCustom(headers: SpecReader): HeaderChanges {
  const all = headers.names.flatMap((key) => {
    const name = key.toLowerCase();
    if (name === 'host') return [{ name, value: headers.need(key, hostWithPort) ?? '' }];
    if (token.parse(name) && !isReservedHeader(name)) return [{ name, value: headers.read(key, headerValue) ?? '' }];
    headers.ignore(key);
    return [];
  });
  return { set: all.filter(({ value }) => value !== ''), remove: all.map(({ name }) => name) };
}

function readSecurityHeaders(spec: SpecReader): HeaderChanges {
  const text = (name: string, otherwise = ''): string => spec.read(name, headerValue) ?? otherwise;
  const ifOn = (name: string, value: string): string => (spec.isOn(name) ? value : '');
  const seconds = spec.read('stsSeconds', wholeNumber);
  const sts = `max-age=${seconds}${ifOn('stsIncludeSubdomains', '; includeSubDomains')}${ifOn('stsPreload', '; preload')}`;
  const values = {
    'strict-transport-security': seconds ? sts : '',
    'x-frame-options': text('customFrameOptionsValue', ifOn('frameDeny', 'DENY')),
    'x-content-type-options': ifOn('contentTypeNosniff', 'nosniff'),
    'x-xss-protection': text('customBrowserXSSValue', ifOn('browserXssFilter', '1; mode=block')),
    'content-security-policy': text('contentSecurityPolicy'),
    'content-security-policy-report-only': text('contentSecurityPolicyReportOnly'),
    'referrer-policy': text('referrerPolicy'),
    'permissions-policy': text('permissionsPolicy'),
    'feature-policy': text('featurePolicy'),
  };
  return { set: Object.entries(values).flatMap(([name, value]) => (value === '' ? [] : [{ name, value }])) };
}

function readCors(spec: SpecReader): readonly HttpFilter[] {
  const origins = spec.list('accessControlAllowOriginList', origin, 'ignore');
  const cors: HttpFilter = {
    type: 'cors',
    // Traefik has no wildcards within an origin.
    origins: origins.filter((each) => !each.includes('*.')),
    methods: spec.list('accessControlAllowMethods', token, 'ignore'),
    headers: spec.list('accessControlAllowHeaders', token, 'ignore'),
    exposedHeaders: spec.list('accessControlExposeHeaders', token, 'ignore'),
    allowsCredentials: spec.isOn('accessControlAllowCredentials') && !origins.includes('*'),
    maxAgeSeconds: spec.read('accessControlMaxAge', wholeNumber) ?? 0,
  };
  return origins.length > 0 ? [cors] : [];
}
