import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type FileHandle, open, stat } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { commandEnvironment } from '@trireme/adapter-system';
import { type Bytes, CodedError, messageOf } from '@trireme/base';
import type { LogSource } from './log-source.ts';

export interface LogRange {
  /** The number of last lines. */
  readonly tail: number;
  /** Continues with new lines until the signal aborts. */
  readonly follow: boolean;
  readonly signal?: AbortSignal | undefined;
}

export const mostLines = 1_000_000;

const pollMs = 200;
const chunkBytes = 256 * 1024;

/** Throws 'no-log' if there is nothing to read. Holds no file or process until the first piece is read. */
export async function openLog(source: LogSource, range: LogRange): Promise<AsyncIterable<Bytes>> {
  if (source.type === 'none') throw new CodedError('no-log', source.why);
  if (source.type === 'journal') return readJournal(source.unit, range);
  const found = await stat(source.path).catch((cause: NodeJS.ErrnoException) => {
    const why = cause.code === 'ENOENT' ? `${source.path} does not exist yet` : messageOf(cause);
    throw new CodedError('no-log', why, { cause });
  });
  if (!found.isFile()) throw new CodedError('no-log', `${source.path} is no regular file`);
  return readFile(source.path, range);
}

async function* readFile(path: string, { tail, follow, signal }: LogRange): AsyncGenerator<Bytes> {
  let file = await open(path);
  try {
    let offset = await offsetOfLastLines(file, tail);
    while (!signal?.aborted) {
      const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(chunkBytes), 0, chunkBytes, offset);
      offset += bytesRead;
      if (bytesRead > 0) {
        yield buffer.subarray(0, bytesRead);
        continue;
      }
      if (!follow) return;
      // A rotation either truncates the file, or renames it and creates another.
      const [held, named] = await Promise.all([file.stat(), stat(path).catch(() => undefined)]);
      if (held.size < offset) offset = 0;
      else if (named && named.ino !== held.ino && held.size === offset) {
        await file.close();
        [file, offset] = [await open(path), 0];
      } else await pause(pollMs);
    }
  } finally {
    await file.close();
  }
}

/** Reads the file backwards until it has found enough lines. */
async function offsetOfLastLines(file: FileHandle, lines: number): Promise<number> {
  const { size } = await file.stat();
  if (lines === 0) return size;
  const buffer = Buffer.alloc(chunkBytes);
  let seen = 0;
  for (let end = size; end > 0; end -= chunkBytes) {
    const start = Math.max(0, end - chunkBytes);
    const { bytesRead } = await file.read(buffer, 0, end - start, start);
    for (let i = bytesRead - 1; i >= 0; i--)
      if (buffer[i] === 0x0a && start + i !== size - 1 && ++seen === lines) return start + i + 1;
  }
  return 0;
}

async function* readJournal(unit: string, { tail, follow, signal }: LogRange): AsyncGenerator<Bytes> {
  const args = [
    '--unit',
    unit,
    '--lines',
    String(tail),
    '--output',
    'cat',
    '--no-pager',
    ...(follow ? ['--follow'] : []),
  ];
  const child = spawn('journalctl', args, { env: commandEnvironment(), stdio: ['ignore', 'pipe', 'pipe'], signal });
  const said = child.stderr
    .setEncoding('utf8')
    .toArray()
    .catch(() => []);
  const ended = once(child, 'close').then(([code]) => code as unknown, messageOf);
  try {
    yield* child.stdout;
    const end = await ended;
    if (end !== 0 && !signal?.aborted)
      throw new CodedError('no-log', `read the journal of ${unit}: ${(await said).join('').trim() || end}`);
  } finally {
    child.kill();
  }
}
