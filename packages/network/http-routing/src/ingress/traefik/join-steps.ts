import { cidrsOverlap, equalJson, parseCidr } from '@trireme/base';
import type { AccessPolicy } from '../../access-policy.ts';
import type { Step } from './read-middlewares.ts';
import type { Reports } from './spec-reader.ts';

/** A request must pass both steps. */
export function joinSteps(first: Step, second: Step, reports: Reports): Step {
  // An answer passes the steps backwards.
  const { answer = [], request = [] } = Object.groupBy(second.filters ?? [], ({ type }) =>
    type === 'response-headers' ? 'answer' : 'request',
  );
  return {
    filters: [...answer, ...(first.filters ?? []), ...request],
    access: join(first.access, second.access, (a, b) => joinAccess(a, b, reports)),
    rateLimits: join(first.rateLimits, second.rateLimits, (a, b) => ({
      ...a,
      rates: [...a.rates, ...b.rates],
      exemptRanges: [],
    })),
    maxBodyBytes: join(first.maxBodyBytes, second.maxBodyBytes, Math.min),
  };
}

function join<T>(a: T | undefined, b: T | undefined, both: (a: T, b: T) => T): T | undefined {
  return a === undefined || b === undefined ? (a ?? b) : both(a, b);
}

function joinAccess(first: AccessPolicy, second: AccessPolicy, reports: Reports): AccessPolicy {
  const single = <T>(a: T, b: T): T => {
    if (!equalJson(a, b)) reports.reject('two logins of the same type are not supported');
    return a;
  };
  return {
    ...first,
    needsOnlyOne: false,
    allowedRanges: join(first.allowedRanges, second.allowedRanges, (a, b) => [
      ...new Set([...within(a, b), ...within(b, a)]),
    ]),
    basicAuth: join(first.basicAuth, second.basicAuth, single),
    forwardAuth: join(first.forwardAuth, second.forwardAuth, single),
  };
}

/** The CIDRs that lie completely in one of `others`. */
function within(ranges: readonly string[], others: readonly string[]): readonly string[] {
  const outer = others.map(parseCidr);
  return ranges.filter((range) => {
    const inner = parseCidr(range);
    return outer.some((each) => each.prefix <= inner.prefix && cidrsOverlap(each, inner));
  });
}
