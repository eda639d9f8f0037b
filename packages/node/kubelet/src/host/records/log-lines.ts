import { parseTime } from '@trireme/api-machinery';
import type { NodeFile, NodeFiles } from '@trireme/ports';
import type { LogLine } from '@trireme/telemetry';
import { type LogFilter, logTime, readLines } from '@trireme/telemetry/queries';
import { isCompressed, piecesOf } from './file-pieces.ts';
import { type LogFile, timeMsOf } from './log-file.ts';

export interface OpenLog {
  readonly log: LogFile;
  readonly file: NodeFile;
  /** Where the file is now. */
  readonly path: string;
}

export interface LineReading {
  readonly files: NodeFiles;
  readonly node: string;
  readonly filter: LogFilter;
  /** Lets other work of the kubelet run, if it returns a promise. */
  pause(): Promise<void> | undefined;
}

/** The runtime splits a long line into parts. They are joined up to this length. */
const maxLineLength = 64 * 1024;
const criLine = /^(\S+) (stdout|stderr) (\S+) ?/;

/** The wanted lines between two offsets. Each offset is the start of a line. */
export async function* linesOf(
  { files, node, filter, pause }: LineReading,
  opened: OpenLog,
  from: number,
  to: number,
): AsyncGenerator<readonly LogLine[]> {
  const { since, until, grep } = filter;
  const { pod, container } = opened.log;
  const begun = new Map<LogLine['stream'], LogLine>();
  const wanted = async (lines: Iterable<LogLine>): Promise<readonly LogLine[]> => {
    const found: LogLine[] = [];
    for (const line of lines) {
      if (line.time < since || line.time > until) continue;
      const paused = grep && pause();
      if (paused) await paused;
      // A part of a string keeps the whole block in memory.
      if (!grep || grep(line.text)) found.push(grep ? { ...line, text: structuredClone(line.text) } : line);
    }
    return found;
  };
  for await (const texts of readLines(piecesOf(files, opened, from, to))) {
    const lines: LogLine[] = [];
    for (const entry of texts) {
      const [head = '', written = '', name, tag] = criLine.exec(entry) ?? [];
      const time = logTime(written);
      if (time === undefined) continue;
      const stream = name as LogLine['stream'];
      const text = `${begun.get(stream)?.text ?? ''}${entry.slice(head.length)}`;
      const line = { time, pod: pod.name, uid: pod.uid, container, node, stream, text };
      begun.delete(stream);
      if (tag?.startsWith('P') && text.length < maxLineLength) begun.set(stream, line);
      else lines.push(line);
    }
    yield await wanted(lines);
    if (lines[0] && lines[0].time > until) return;
  }
  if (begun.size > 0) yield await wanted(begun.values());
}

/** Holds the ends of some lines, also of the longest that runtimes write by default. */
const probeBytes = 40 * 1024;

/**
 * The first line that starts after `offset` and does not continue the one before it. Undefined if none is near, and in a
 * compressed file.
 */
export async function lineAfter(
  { file, path }: OpenLog,
  offset: number,
): Promise<{ offset: number; ms: number } | undefined> {
  if (isCompressed(path)) return undefined;
  const block = await file.read(offset, probeBytes);
  for (let start = block.indexOf(10) + 1; start > 0; ) {
    const next = block.indexOf(10, start) + 1;
    const isFull = / std(?:out|err) F/.test(String.fromCharCode(...block.subarray(start, start + 46)));
    const ms = next > 0 && isFull ? timeMsOf(block.subarray(next)) : undefined;
    if (ms !== undefined) return { offset: offset + next, ms };
    start = next;
  }
  return undefined;
}

/** Offsets around the lines of a time: the lines before `low` are older, and those from `high` are newer. A binary search. */
export async function offsetsAround(opened: OpenLog, time: string): Promise<{ low: number; high: number }> {
  const { firstMs, lastMs, sizeBytes } = opened.log;
  const ms = Math.floor(parseTime(time) ?? (time === '0' ? 0 : Number.POSITIVE_INFINITY));
  if (ms < firstMs - 1 || ms > lastMs + 1)
    return ms < firstMs ? { low: 0, high: 0 } : { low: sizeBytes, high: sizeBytes };
  let [low, high] = [0, sizeBytes];
  while (high - low > 2 * probeBytes) {
    const line = await lineAfter(opened, Math.floor((low + high) / 2));
    if (!line || line.offset >= high || Math.abs(line.ms - ms) <= 1) break;
    if (line.ms < ms) low = line.offset;
    else high = line.offset;
  }
  return { low, high };
}
