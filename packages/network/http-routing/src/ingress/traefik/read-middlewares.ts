import { getOwn, parseDurationMs } from '@trireme/base';
import type { AccessPolicy, RateLimits } from '../../access-policy.ts';
import { areAffordable, expectedPattern, isPattern } from '../../route-patterns.ts';
import type { HttpFilter, PathEdit } from '../../routing.ts';
import type { RoutingView } from '../../routing-source.ts';
import { addressRange, type Format, matching, objectName, oneOf, wholeNumber } from '../annotation-reader.ts';
import { findReferenced, middlewares, type TraefikObject } from './kinds.ts';
import { readHeaders } from './read-headers.ts';
import { type MiddlewareContext, readBasicAuth, readForwardAuth } from './read-logins.ts';
import { type Reports, readSpec, type SpecReader } from './spec-reader.ts';

/** The part that a Middleware adds to the rules of an Ingress. */
export interface Step {
  readonly filters?: readonly HttpFilter[];
  readonly access?: AccessPolicy | undefined;
  readonly rateLimits?: RateLimits | undefined;
  readonly maxBodyBytes?: number | undefined;
}

/** Also ends a chain that contains itself. */
const maxMiddlewares = 32;
const maxPatterns = 100;
const harmlessTypes = ['compress', 'retry', 'circuitBreaker', 'contentType', 'errors'];

/** The steps of Middlewares, given as objects or as references, with chains resolved. Incomplete after a rejection. */
export function readMiddlewares(
  given: readonly (TraefikObject | string)[],
  view: RoutingView,
  reports: Reports,
): readonly Step[] {
  const sources: string[] = [];
  const pattern: Format<string> = {
    expected: expectedPattern,
    parse: (text) =>
      sources.push(text) <= maxPatterns && areAffordable(sources) && isPattern(text) ? text : undefined,
  };
  let count = 0;
  const stepsOf = (named: TraefikObject | string): readonly Step[] => {
    if (++count > maxMiddlewares) return [];
    const found = typeof named === 'string' ? findReferenced(middlewares, named, view) : named;
    if (typeof found === 'string') {
      reports.reject(found);
      return [];
    }
    const { namespace = '' } = found.metadata;
    return readSpec(found, reports, (spec) => {
      if (spec.names.length !== 1)
        reports.reject(`Middleware "${namespace}/${found.metadata.name}" needs exactly one field in its spec`);
      spec.ignore(...harmlessTypes);
      for (const type of spec.names)
        if (!(getOwn(types, type) || type === 'chain' || harmlessTypes.includes(type)))
          spec.reject(type, 'is not supported');
      const own = spec.names.flatMap(
        (type) => getOwn(types, type)?.(spec.child(type), { namespace, view, reports, pattern }) ?? [],
      );
      return [...own, ...referencesOf(spec.child('chain'), namespace).flatMap(stepsOf)];
    });
  };
  const steps = given.flatMap(stepsOf);
  if (count > maxMiddlewares)
    reports.reject(`there are over ${maxMiddlewares} Middlewares, or a chain contains itself`);
  return steps;
}

const shortText = matching(/^\P{Cc}{1,4096}$/u, 'one line of at most 4096 characters');

function referencesOf(chain: SpecReader, own: string): readonly string[] {
  return chain.children('middlewares').flatMap((each) => {
    const [name, namespace = own] = [each.need('name', shortText), each.read('namespace', objectName)];
    return name === undefined ? [] : name.includes('@') ? name : `${namespace}-${name}@kubernetescrd`;
  });
}

type Context = MiddlewareContext & { readonly pattern: Format<string> };

const editing = (edit: PathEdit): Step => ({ filters: [{ type: 'edit-path', edit }] });
const statusOf = (spec: SpecReader) => (spec.isOn('permanent') ? 301 : 302);
const replacementOf = (spec: SpecReader, { pattern }: Context) => ({
  pattern: spec.need('regex', pattern) ?? '',
  replacement: spec.read('replacement', shortText) ?? '',
});

/** By the field of the spec. */
const types: Readonly<Record<string, (spec: SpecReader, context: Context) => Step>> = {
  redirectScheme(spec) {
    const target = { scheme: spec.need('scheme', oneOf('http', 'https')), port: spec.read('port', wholeNumber) };
    return {
      filters: [{ type: 'redirect', ...target, status: statusOf(spec), onlyOtherScheme: true, keepsMethod: true }],
    };
  },
  redirectRegex: (spec, context) => ({
    filters: [{ type: 'redirect-regex', status: statusOf(spec), ...replacementOf(spec, context) }],
  }),
  addPrefix: (spec) => editing({ type: 'add-prefix', prefix: spec.need('prefix', shortText) ?? '' }),
  stripPrefix(spec) {
    spec.skip('forceSlash');
    return editing({ type: 'strip-prefix', prefixes: spec.list('prefixes', shortText), areRegex: false });
  },
  stripPrefixRegex: (spec, { pattern }) =>
    editing({ type: 'strip-prefix', prefixes: spec.list('regex', pattern), areRegex: true }),
  replacePath: (spec) =>
    editing({
      type: 'replace',
      pattern: '^.*',
      replacement: spec.need('path', shortText)?.split('$').join('$$') ?? '',
    }),
  replacePathRegex: (spec, context) => editing({ type: 'replace', ...replacementOf(spec, context) }),
  headers: (spec) => ({ filters: readHeaders(spec) }),
  basicAuth: (spec, context) => ({ filters: [{ type: 'login' }], access: { basicAuth: readBasicAuth(spec, context) } }),
  forwardAuth: (spec, context) => ({
    filters: [{ type: 'login' }],
    access: { forwardAuth: readForwardAuth(spec, context) },
  }),
  ipAllowList: readAllowList,
  ipWhiteList: readAllowList,
  rateLimit: readRateLimit,
  buffering(spec) {
    spec.skip('memRequestBodyBytes', 'memResponseBodyBytes');
    spec.ignore('maxResponseBodyBytes', 'retryExpression');
    return { maxBodyBytes: spec.read('maxRequestBodyBytes', wholeNumber) || undefined };
  },
};

function readAllowList(spec: SpecReader): Step {
  spec.ignore('rejectStatusCode');
  rejectStrategy(spec);
  const allowedRanges = spec.list('sourceRange', addressRange, 'ignore');
  if (allowedRanges.length === 0) spec.reject('sourceRange', 'has no address or CIDR');
  return { access: { allowedRanges } };
}

/** Otherwise a filter for private addresses would admit each client of a tunnel. */
function rejectStrategy(spec: SpecReader): void {
  const strategy = spec.child('ipStrategy');
  const excluded = strategy.list('excludedIPs', addressRange);
  if (strategy.read('depth', wholeNumber) || excluded.length > 0)
    spec.reject('ipStrategy', 'is not supported: give --trusted-proxies to each node, then remove it');
}

const periodMs: Format<number> = {
  expected: 'a duration such as 1m',
  parse: (text) => Math.max(0, parseDurationMs(text.replace(/^\d+$/, '$&s')) ?? 0) || undefined,
};

function readRateLimit(spec: SpecReader): Step {
  rejectStrategy(spec.child('sourceCriterion'));
  const perSecond = ((spec.read('average', wholeNumber) ?? 0) * 1000) / (spec.read('period', periodMs) ?? 1000);
  // Traefik counts the first request as a part of the burst.
  const rates = [{ perSecond, burst: (spec.read('burst', wholeNumber) || 1) - 1 }];
  return perSecond > 0 ? { rateLimits: { rates, maxOpenRequests: undefined, exemptRanges: [], status: 429 } } : {};
}
