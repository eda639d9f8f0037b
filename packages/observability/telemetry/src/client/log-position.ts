import { type LogItem, type LogLine, type LogsQuery, repeatsOf } from '../logs.ts';
import { logTimeAt } from '../queries/log-filter.ts';

/** The lines of a slow node, or of one with a late clock, can be this far behind the newest line. */
const lagMs = 300_000;

const sourceOf = ({ uid, container, stream }: LogLine): string => `${uid} ${container} ${stream}`;

/** Remembers how far a followed log has been read. Only the lines of one source are sure to come in order. */
export function createLogPosition(query: LogsQuery, startedMs: number) {
  /** For each source, its lines with the latest time. */
  const latest = new Map<string, LogLine[]>();
  /** For each node that could not be read, the time from which its lines are missing. */
  const missing = new Map<string, number>();
  let [first, newest] = [logTimeAt(startedMs), ''];
  let isRepeat = (_line: LogLine): boolean => false;
  const reachedMs = (): number => Date.parse(newest || first);
  return {
    /** False for a line that an earlier connection has brought. */
    take(item: LogItem): boolean {
      if ('unread' in item) {
        if (item.unread.node && !missing.has(item.unread.node)) missing.set(item.unread.node, reachedMs());
        return true;
      }
      if (isRepeat(item)) return false;
      if (item.time < first) first = item.time;
      if (item.time > newest) {
        newest = item.time;
        missing.delete(item.node);
      }
      const lines = latest.get(sourceOf(item)) ?? [];
      if (item.time === lines[0]?.time) lines.push(item);
      else if (item.time > (lines[0]?.time ?? '')) latest.set(sourceOf(item), [item]);
      return true;
    },
    /** The query of a new connection. */
    resume(): LogsQuery {
      const marks = new Map([...latest].map(([source, [line]]) => [source, line?.time ?? '']));
      const isKnown = repeatsOf([...latest.values()].flat());
      isRepeat = (line) => line.time < (marks.get(sourceOf(line)) ?? '') || isKnown(line);
      if (!newest && query.tail === undefined) return query;
      const rewound = logTimeAt(Math.min(reachedMs(), ...missing.values()) - lagMs);
      // The user did not ask for lines before the first one.
      return { ...query, tail: undefined, since: [rewound, first].sort()[1] };
    },
  };
}
