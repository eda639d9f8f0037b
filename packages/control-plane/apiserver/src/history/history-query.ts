import { goQuote, parseTime, StatusError, statusErrors } from '@trireme/api-machinery';
import { hasCode, messageOf } from '@trireme/base';
import { type HistoryStatus, lackingPrefix } from '@trireme/history-client/wire';
import type { History } from '@trireme/history-recorder';
import type { Kind } from '@trireme/kinds';
import { storageRef } from '../registry/stored-form.ts';
import { wholeNumber } from '../request/query-values.ts';
import { registryPrefix, resourcePrefix, type StorageRef } from '../store/keys.ts';

export const timeTextOf = (ms: number): string => new Date(ms).toISOString();

/** The history's name of a resource: 'core/pods'. */
export const resourceIdOf = (ref: StorageRef): string => resourcePrefix(ref).slice(registryPrefix.length, -1);
export const resourceIdOfKind = (kind: Kind): string => resourceIdOf(storageRef(kind));

export function refOfResourceId(id: string): StorageRef {
  const [group = '', resource = ''] = id.split('/');
  return { group: group === 'core' ? '' : group, resource };
}

/** Undefined if the parameter is absent. Throws 400 if it is not a time. */
export function timeParameter(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name);
  if (text === null) return undefined;
  // An unescaped plus sign of the zone arrives as a space.
  const ms = parseTime(text.replace(' ', '+'));
  if (ms !== undefined) return Math.floor(ms);
  throw statusErrors.badRequest(`${name}=${goQuote(text)} is not a time in RFC 3339, such as 2026-01-31T14:05:00Z`);
}

/** A number of items or buckets. 0 stands for the default, and larger numbers than the limit for the limit. */
export function countParameter(query: URLSearchParams, name: string): number {
  const count = wholeNumber(query.get(name) || '0');
  if (count < 0) throw statusErrors.badRequest(`${name}=${count} must not be negative`);
  return Math.min(count || 100, 1000);
}

export function historyStatusOf(history: History, nowMs: number): HistoryStatus {
  const { periods, bytes, problem } = history.state();
  const { maxBytes, maxAgeMs } = history.limits;
  const seconds = Math.floor(maxAgeMs / 1000);
  return {
    oldest: timeTextOf(periods[0]?.sinceMs ?? nowMs),
    newest: timeTextOf(periods.at(-1)?.untilMs ?? nowMs),
    gaps: periods
      .slice(1)
      .map(({ sinceMs }, i) => ({ since: timeTextOf(periods[i]?.untilMs ?? 0), until: timeTextOf(sinceMs) })),
    bytes,
    maxBytes,
    retention: `${Math.floor(seconds / 3600)}h${Math.floor(seconds / 60) % 60}m${seconds % 60}s`,
    ...(problem !== undefined && { problem }),
  };
}

export function lackingText(namespaces: readonly string[], when: string): string {
  const names =
    namespaces.length === 0
      ? 'all namespaces'
      : `the namespace${namespaces.length > 1 ? 's' : ''} ${namespaces.join(', ')}`;
  return `${lackingPrefix} ${names} ${when}: it was full, and the largest namespace gives way. An administrator can raise --history-max-size`;
}

/** Turns the failures of the history that pass into 503. */
export function statusOfHistoryError(error: unknown): unknown {
  if (error instanceof StatusError) return error;
  if (hasCode(error, 'too-many-orders')) return statusErrors.badRequest(messageOf(error));
  const passes = ['behind', 'damaged', 'no-space'].some((code) => hasCode(error, code));
  return passes && (error as Error).name !== 'KvError' ? statusErrors.serviceUnavailable(messageOf(error)) : error;
}
