import { parseTime } from '@trireme/api-machinery';
import { type Bytes, concatBytes, emptyBytes, fromUtf8, utf8 } from '@trireme/base';

/** A line of a container's output. The runtime splits long lines; only the last part ends with the line break. */
export interface LogEntry {
  /** RFC 3339 with nanoseconds, as the runtime wrote it. */
  readonly time: string;
  readonly stream: 'stdout' | 'stderr';
  readonly content: Bytes;
}

const lineFeed = 10;
const space = 32;
const openingBrace = 123;

/** Splits a part of a log file into lines. `rest` is the start of a line that is not complete yet. */
export function splitLines(bytes: Bytes): { readonly lines: readonly Bytes[]; readonly rest: Bytes } {
  const lines: Bytes[] = [];
  let from = 0;
  for (let end = bytes.indexOf(lineFeed); end >= 0; end = bytes.indexOf(lineFeed, from)) {
    lines.push(bytes.subarray(from, end));
    from = end + 1;
  }
  return { lines, rest: bytes.subarray(from) };
}

/** Parses '2026-01-01T00:00:00.000000000Z stdout F hello', or a line of Docker. Undefined for a line in another format. */
export function parseLogLine(line: Bytes): LogEntry | undefined {
  if (line[0] === openingBrace) return parseDockerLine(line);
  const first = line.indexOf(space);
  const second = line.indexOf(space, first + 1);
  const third = line.indexOf(space, second + 1);
  if (first < 0 || second < 0 || third < 0) return undefined;
  const stream = fromUtf8(line.subarray(first + 1, second));
  if (stream !== 'stdout' && stream !== 'stderr') return undefined;
  const [tag] = fromUtf8(line.subarray(second + 1, third)).split(':');
  const content = line.subarray(third + 1);
  const whole = tag === 'P' ? content : concatBytes([content, Uint8Array.of(lineFeed)]);
  return { time: fromUtf8(line.subarray(0, first)), stream, content: whole };
}

/** Docker's log driver json-file writes '{"log":"hello\n","stream":"stdout","time":"2026-01-01T00:00:00.1Z"}'. */
function parseDockerLine(line: Bytes): LogEntry | undefined {
  try {
    const { log, stream, time } = JSON.parse(fromUtf8(line)) as Readonly<Record<string, unknown>>;
    if (typeof log !== 'string' || typeof time !== 'string') return undefined;
    return stream === 'stdout' || stream === 'stderr' ? { time, stream, content: utf8(log) } : undefined;
  } catch {
    return undefined;
  }
}

function entryTimeMs({ time }: LogEntry): number {
  return parseTime(time) ?? 0;
}

/** Formats entries for a client, with an optional time before each line and an optional limit for the total size. */
export function createLogFormatter(options: {
  readonly timestamps: boolean;
  readonly limitBytes: number | undefined;
  readonly sinceMs: number | undefined;
}) {
  let left = options.limitBytes ?? Number.POSITIVE_INFINITY;
  let atLineStart = true;
  return {
    get full(): boolean {
      return left <= 0;
    },
    format(entry: LogEntry): Bytes {
      if (options.sinceMs !== undefined && entryTimeMs(entry) < options.sinceMs) return emptyBytes;
      const stamped = options.timestamps && atLineStart;
      atLineStart = entry.content.at(-1) === lineFeed;
      const bytes = stamped ? concatBytes([utf8(`${entry.time} `), entry.content]) : entry.content;
      const cut = bytes.length > left ? bytes.subarray(0, left) : bytes;
      left -= cut.length;
      return cut;
    },
  };
}
