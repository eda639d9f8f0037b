import type { RequestFacts } from './compile-rule.ts';

/** The value of the first cookie with this name. */
export function cookieOf(request: Pick<RequestFacts, 'header'>, name: string): string | undefined {
  return request
    .header('cookie')
    ?.split(/[;,]\s*/)
    .find((each) => each.startsWith(`${name}=`))
    ?.slice(name.length + 1);
}
