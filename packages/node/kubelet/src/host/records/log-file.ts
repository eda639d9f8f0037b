import { parseTime } from '@trireme/api-machinery';
import { type Bytes, fromUtf8 } from '@trireme/base';
import type { NodeFile, NodeFiles } from '@trireme/ports';
import type { PodDescription } from '@trireme/telemetry/queries';
import { isCompressed, piecesOf } from './file-pieces.ts';

/** The complete lines of a log file at one moment. Times are whole milliseconds. */
export interface LogExtent {
  readonly firstMs: number;
  /** No line is later. */
  readonly lastMs: number;
  /** After decompression. */
  readonly sizeBytes: number;
}

/** A file with output of one run of a container. */
export interface LogFile extends LogExtent {
  readonly pod: PodDescription;
  readonly container: string;
  readonly restart: number;
  readonly path: string;
}

/** Stays the same when the file is rotated, compressed, or kept after its container. */
export function logKey({ pod, container, restart, firstMs }: LogFile): string {
  return `${pod.uid}/${container}/${restart}/${firstMs}`;
}

/** Spares the reading of files that have not changed, by path. */
export type ExtentCache = Map<string, { readonly state: string; readonly extent: LogExtent | undefined }>;

/** '0.log', '0.log.20260101-000000' or '0.log.20260101-000000.gz' */
const logName = /^(\d+)\.log(?:\.(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)(?:\.gz)?)?$/;
/** The runtime can write to a rotated file until it has opened the next one. */
const reopenMs = 60_000;

/** The files with lines in the log directory of a container. */
export async function listLogFiles(
  files: NodeFiles,
  directory: string,
  { pod, container }: Pick<LogFile, 'pod' | 'container'>,
  cache: ExtentCache = new Map(),
): Promise<readonly LogFile[]> {
  const found: LogFile[] = [];
  const names = await files.list(directory);
  for (const name of names) {
    const [, restart, year, month, day, ...clock] = logName.exec(name) ?? [];
    if (restart === undefined) continue;
    const path = `${directory}/${name}`;
    // A link must not lead to other files of the node.
    const stat = await files.stat(path);
    if (stat?.type !== 'file') continue;
    const state = `${stat.identity}/${stat.sizeBytes}`;
    const rotatedMs = parseTime(`${year}-${month}-${day}T${clock.join(':')}Z`) ?? 0;
    if (cache.get(path)?.state !== state) cache.set(path, { state, extent: await measure(files, path, rotatedMs) });
    const extent = cache.get(path)?.extent;
    if (extent) found.push({ ...extent, pod, container, restart: Number(restart), path });
  }
  return found;
}

async function measure(files: NodeFiles, path: string, rotatedMs: number): Promise<LogExtent | undefined> {
  const file = await files.open(path);
  if (!file) return undefined;
  try {
    const firstMs = await firstTimeMs(files, { file, path });
    if (firstMs === undefined) return undefined;
    const size = await file.size();
    if (!isCompressed(path)) return await measurePlain(file, size, firstMs);
    // A gzip file ends with the size of its content.
    const sizeBytes = (await file.read(size - 4, 4)).reduceRight((sum, byte) => sum * 256 + byte, 0);
    return { firstMs, lastMs: Math.max(firstMs, rotatedMs + reopenMs), sizeBytes };
  } finally {
    await file.close();
  }
}

async function measurePlain(file: NodeFile, size: number, firstMs: number): Promise<LogExtent | undefined> {
  for (let length = 1024; ; length *= 16) {
    const from = Math.max(0, size - length);
    const block = await file.read(from, size - from);
    const end = block.lastIndexOf(10);
    const start = end > 0 ? block.lastIndexOf(10, end - 1) + 1 : 0;
    if (start === 0 && from > 0 && length < 2 ** 20) continue;
    if (end < 0 && from === 0) return undefined;
    return { firstMs, lastMs: Math.max(firstMs, timeMsOf(block.subarray(start)) ?? 0), sizeBytes: from + end + 1 };
  }
}

const timeLength = 40;

/** Undefined for a file that is empty, or no log. */
export async function firstTimeMs(
  files: NodeFiles,
  opened: { readonly file: NodeFile; readonly path: string },
): Promise<number | undefined> {
  try {
    for await (const piece of piecesOf(files, opened, 0, timeLength)) return timeMsOf(piece);
  } catch (error) {
    // A power failure can leave a compressed file without content.
    if (!isCompressed(opened.path)) throw error;
  }
  return undefined;
}

/** The time of the line at the start of `bytes`. */
export function timeMsOf(bytes: Bytes): number | undefined {
  const ms = parseTime(
    fromUtf8(bytes.subarray(0, timeLength))
      .split(' ')[0]
      ?.replace(/(\.\d{3})\d+/, '$1'),
  );
  return ms === undefined ? undefined : Math.round(ms);
}
