import { recordsRoot, withQuery } from '@trireme/history-client/wire';
import type { Unread, UsageQuery } from './usage.ts';

export const maxLogTail = 100_000;

export interface LogsQuery extends Pick<UsageQuery, 'pod' | 'labelSelector' | 'jobs'> {
  /** Default: all containers, init containers included. */
  readonly container?: string | undefined;
  /** Both times are inclusive. */
  readonly since?: string | undefined;
  readonly until?: string | undefined;
  /** A regular expression in RE2's syntax. `(?i)` at its start ignores case. */
  readonly grep?: string | undefined;
  /** Only this many of the last lines that match, of all pods together. Default: all lines. */
  readonly tail?: number | undefined;
  /** Go on with new lines, also those of new pods. Excludes `until`. */
  readonly follow?: boolean | undefined;
}

export interface LogLine {
  /** In UTC with nine decimals, so times can be compared as text. */
  readonly time: string;
  readonly pod: string;
  readonly uid: string;
  readonly container: string;
  readonly node: string;
  readonly stream: 'stdout' | 'stderr';
  /** Without the line break. Untrusted: it can contain markup and terminal escapes. */
  readonly text: string;
}

export type LogItem = LogLine | { readonly unread: Unread };

/**
 * `GET` answers with a `LogItem` as JSON on each line, oldest first, deleted pods included. Needs the right to get `pods/log`.
 */
export const logsPath = (namespace: string, query: LogsQuery): string =>
  withQuery(`${recordsRoot}/namespaces/${encodeURIComponent(namespace)}/logs`, query);

/** Recognizes each of these lines once. A program can write the same text twice at one time, so they are counted. */
export function repeatsOf(shown: readonly LogLine[]): (line: LogLine) => boolean {
  const keyOf = ({ time, uid, container, text }: LogLine): string => `${time} ${uid} ${container} ${text}`;
  const left = Map.groupBy(shown, keyOf);
  return (line) => left.get(keyOf(line))?.pop() !== undefined;
}
