import { type Bytes, concatBytes, emptyBytes } from '@trireme/base';
import { type CancelSignal, type NodeFile, type NodeFiles, sleep, type Timers } from '@trireme/ports';
import { createLogFormatter, parseLogLine, splitLines } from '../../cri-log.ts';

export interface LogOptions {
  readonly follow: boolean;
  readonly tailLines: number | undefined;
  readonly sinceMs: number | undefined;
  readonly timestamps: boolean;
  readonly limitBytes: number | undefined;
}

export interface LogSource {
  readonly path: string;
  /** Whether the container can still write. */
  isRunning(): Promise<boolean>;
}

const blockBytes = 64 * 1024;
const pollMs = 100;

/**
 * Streams the lines of a container's log. With `follow` it continues in new files after rotations, until the container ends.
 */
export async function* streamLog(
  deps: { readonly files: NodeFiles; readonly time: Timers },
  source: LogSource,
  options: LogOptions,
  signal: CancelSignal | undefined,
): AsyncGenerator<Bytes> {
  const formatter = createLogFormatter(options);
  let file = await deps.files.open(source.path);
  const size = (await file?.size()) ?? 0;
  // Without `follow` the answer ends at the current size. Else a container that writes faster than the client reads would
  // keep the request open for ever.
  const end = options.follow ? Number.POSITIVE_INFINITY : size;
  let offset = file && options.tailLines !== undefined ? await tailOffset(file, size, options.tailLines) : 0;
  let rest: Bytes = emptyBytes;
  try {
    while (!signal?.aborted && !formatter.full) {
      const bytes = file ? await file.read(offset, Math.min(blockBytes, end - offset)) : emptyBytes;
      if (bytes.length > 0) {
        offset += bytes.length;
        const cut = splitLines(concatBytes([rest, bytes]));
        rest = cut.rest;
        for (const part of formatAll(formatter, cut.lines)) yield part;
        continue;
      }
      if (!options.follow) return;
      const next = await successor(deps.files, source.path, file);
      if (next) {
        // The runtime can have written to the old file between our last read and the rotation.
        if (file && (await file.size()) > offset) {
          await next.close();
          continue;
        }
        await file?.close();
        file = next;
        offset = 0;
        continue;
      }
      // The container can have written its last lines since the last read.
      const running = await source.isRunning();
      if (!running && (!file || (await file.size()) <= offset)) return;
      if (running) await sleep(deps.time, pollMs, signal);
    }
  } finally {
    await file?.close();
  }
}

function* formatAll(formatter: ReturnType<typeof createLogFormatter>, lines: readonly Bytes[]): Generator<Bytes> {
  const parts: Bytes[] = [];
  for (const line of lines) {
    const entry = parseLogLine(line);
    if (entry && !formatter.full) parts.push(formatter.format(entry));
  }
  const joined = concatBytes(parts);
  if (joined.length > 0) yield joined;
}

/** Opens the file at the path if a rotation has replaced the open file. */
async function successor(files: NodeFiles, path: string, open: NodeFile | undefined): Promise<NodeFile | undefined> {
  const entry = await files.stat(path);
  // With Docker, the path is a link to the log.
  const target = entry?.type === 'symlink' ? await files.realPath(path) : undefined;
  const stat = target === undefined ? entry : await files.stat(target);
  if (!stat || stat.identity === open?.identity) return undefined;
  return files.open(path);
}

/** The offset of the last `lines` lines in the first `size` bytes. Reads backwards. */
async function tailOffset(file: NodeFile, size: number, lines: number): Promise<number> {
  if (lines <= 0) return size;
  let found = 0;
  for (let end = size; end > 0; ) {
    const from = Math.max(0, end - blockBytes);
    const block = await file.read(from, end - from);
    for (let i = block.length - 1; i >= 0; i--) {
      // The line break at the end of the last line does not count.
      if (block[i] === 10 && from + i < size - 1 && ++found === lines) return from + i + 1;
    }
    end = from;
  }
  return 0;
}
