import { parseTime, statusErrors } from '@trireme/api-machinery';
import { maxLogTail } from '../logs.ts';
import { compileGrep } from './grep.ts';
import { integerParameter, invalidParameter } from './parameters.ts';

/** Which lines a query wants. Times have the form of `logTime`. */
export interface LogFilter {
  readonly container: string | undefined;
  readonly since: string;
  readonly until: string;
  readonly grep: ((text: string) => boolean) | undefined;
  readonly tail: number | undefined;
  readonly follow: boolean;
}

/** Throws a StatusError for an invalid parameter. */
export function readLogFilter(query: URLSearchParams): LogFilter {
  const time = (name: string): string | undefined => {
    const text = query.get(name);
    if (!text) return undefined;
    const found = parseTime(text) === undefined ? undefined : logTime(text);
    if (found === undefined) throw invalidParameter(name, text, 'a time like 2026-01-31T12:00:00Z');
    return found;
  };
  const follow = ['true', '1'].includes(query.get('follow') ?? '');
  if (follow && query.get('until')) throw statusErrors.badRequest('follow and until exclude each other');
  const grep = query.get('grep');
  return {
    container: query.get('container') || undefined,
    since: time('since') ?? '0',
    until: time('until') ?? '9',
    grep: grep ? compileGrep(grep) : undefined,
    tail: integerParameter(query, 'tail', 0, maxLogTail),
    follow,
  };
}

const rfc3339 = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d+))?(Z|[+-]\d\d:\d\d)$/;

/** An RFC 3339 time in UTC with nine decimals. Runtimes write their local time, and leave out zeros at the end. */
export function logTime(text: string): string | undefined {
  const [, seconds, fraction = '', zone] = rfc3339.exec(text) ?? [];
  if (seconds === undefined) return undefined;
  if (zone === 'Z' && fraction.length === 9) return text;
  const ms = Date.parse(`${seconds}${zone}`);
  if (Number.isNaN(ms)) return undefined;
  return `${new Date(ms).toISOString().slice(0, 20)}${fraction.slice(0, 9).padEnd(9, '0')}Z`;
}

export function logTimeAt(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, -1)}000000Z`;
}
