import type { HttpMatch } from '@trireme/http-routing';
import type { GRPCRouteMatch } from '../kinds/routes.ts';

/** The precedence of a match. Ranks are compared number by number, and the greater rank wins. */
export type Rank = readonly [kind: number, length: number, method: number, headers: number, query: number];

const kinds = { call: 4, exact: 3, regex: 2, prefix: 1, start: 1, any: 0 } as const;

/** Sorts the greatest rank first. */
export function byRank(a: Rank, b: Rank): number {
  const at = a.findIndex((weight, index) => weight !== b[index]);
  return at < 0 ? 0 : (b[at] ?? 0) - (a[at] ?? 0);
}

/** An exact path, then a regular expression, then the longest prefix; then a method, and the most headers and query parameters. */
export function httpRank({ path, method, headers = [], query = [] }: HttpMatch): Rank {
  // Equal exact paths have the same length.
  const length = path?.type === 'regex' ? path.pattern.length : (path?.path.length ?? 0);
  return [kinds[path?.type ?? 'any'], length, method ? 1 : 0, headers.length, query.length];
}

/** The longest service, then the longest method, then the most headers. */
export function grpcRank({ method: call, headers = [] }: GRPCRouteMatch): Rank {
  return [call ? kinds.call : kinds.any, call?.service?.length ?? 0, call?.method?.length ?? 0, headers.length, 0];
}
