import { goQuote, parseTime, statusErrors } from '@trireme/api-machinery';

/** The error for a value of the query. `expected` completes "give". */
export function invalidParameter(name: string, text: string, expected: string): Error {
  return statusErrors.badRequest(`invalid ${name} ${goQuote(text.slice(0, 100))}: give ${expected}`);
}

export function integerParameter(
  query: URLSearchParams,
  name: string,
  least: number,
  most: number,
): number | undefined {
  const text = query.get(name);
  if (!text) return undefined;
  if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
  throw invalidParameter(name, text, `a whole number from ${least} to ${most}`);
}

/** In milliseconds since the epoch. */
export function timeParameter(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name);
  if (!text) return undefined;
  const ms = parseTime(text);
  if (ms === undefined) throw invalidParameter(name, text, 'a time like 2026-01-31T12:00:00Z');
  return ms;
}
