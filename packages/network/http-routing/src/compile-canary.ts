import { compileSearch, cookieOf, type RequestFacts } from './compile-rule.ts';
import type { CanaryChoice } from './routing.ts';

const wishOf = (value: string | undefined): boolean | undefined =>
  value === 'always' ? true : value === 'never' ? false : undefined;

/** Returns whether a request goes to the canary, or undefined if the weights decide. The header wins over the cookie. */
export function compileCanary({
  header,
  headerValue,
  headerPattern,
  cookie,
}: CanaryChoice): (request: RequestFacts) => boolean | undefined {
  const matches = headerPattern === undefined ? undefined : compileSearch(headerPattern);
  const byHeader = (value: string | undefined): boolean | undefined => {
    if (value === undefined) return undefined;
    if (headerValue !== undefined) return value === headerValue || undefined;
    return matches ? matches(value) || undefined : wishOf(value);
  };
  return (request) => byHeader(header && request.header(header)) ?? wishOf(cookie && cookieOf(request, cookie));
}
