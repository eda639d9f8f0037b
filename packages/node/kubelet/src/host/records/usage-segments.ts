import { messageOf } from '@trireme/base';
import type { NodeFiles } from '@trireme/ports';
import type { UsageResources } from '@trireme/telemetry';
import { jsonLines, type PodDescription, readLines } from '@trireme/telemetry/queries';
import type { Reading } from '../../records/usage-totals.ts';
import { diskBytes, isCompressed, piecesOf } from './file-pieces.ts';

/** What is measured: the node, a pod, or a container of it. */
export interface Subject {
  readonly pod?: PodDescription | undefined;
  readonly container?: string | undefined;
  readonly requests: UsageResources;
  readonly limits: UsageResources;
}

/** The readings of one step. */
export interface Frame {
  readonly startSeconds: number;
  readonly rows: readonly (readonly [Subject, Reading])[];
}

export interface FrameQuery {
  readonly sinceSeconds: number;
  readonly untilSeconds: number;
  wants(subject: Subject): boolean;
  onDamage(message: string): void;
}

/**
 * Frames in a directory of files, called segments. A segment has JSON lines: `{"id": 0, ...subject}` before the first use of the id,
 * and `[startSeconds, [id, ...reading], ...]` for a frame. A process appends only to segments that it has created, and to none
 * after a failure, so a torn write damages only a last line. Full segments are compressed.
 */
export interface UsageSegments {
  /** Call it first. */
  load(): Promise<void>;
  /** One call at a time. */
  append(frame: Frame): Promise<void>;
  /** The frames that begin in the range and exist at the call. The newest segment comes first. */
  read(query: FrameQuery): AsyncIterable<Frame>;
  /** The start of the oldest segment, and of the newest. */
  range(): readonly [number, number] | undefined;
}

export interface SegmentLimits {
  readonly maxBytes: number;
  readonly keepSeconds: number;
  /** A segment does not go past a multiple of this. */
  readonly spanSeconds: number;
}

interface Segment {
  readonly startSeconds: number;
  /** Without '.gz'. */
  readonly path: string;
  sizeBytes: number;
}

const segmentName = /^(\d+)-\d+\.jsonl(\.gz)?$/;

export function createUsageSegments(files: NodeFiles, directory: string, limits: SegmentLimits): UsageSegments {
  const { maxBytes, keepSeconds, spanSeconds } = limits;
  const maxSegmentBytes = maxBytes / 8;
  /** Oldest first. */
  let segments: Segment[] = [];
  let open: { readonly segment: Segment; readonly ids: WeakMap<Subject, number>; count: number } | undefined;
  const endOf = ({ startSeconds }: Segment): number => (Math.floor(startSeconds / spanSeconds) + 1) * spanSeconds;

  const makeRoom = async (neededBytes: number, nowSeconds: number): Promise<void> => {
    // Compression needs room for a second copy.
    let bytes = segments.reduce((sum, each) => sum + diskBytes(each.sizeBytes), neededBytes + maxSegmentBytes / 2);
    for (const oldest of segments.filter((each) => each !== open?.segment)) {
      if (bytes <= maxBytes && endOf(oldest) > nowSeconds - keepSeconds) return;
      for (const suffix of ['', '.gz']) await files.remove(`${oldest.path}${suffix}`);
      bytes -= diskBytes(oldest.sizeBytes);
      segments = segments.filter((each) => each !== oldest);
    }
  };

  const begin = async (startSeconds: number) => {
    const full = open?.segment;
    open = undefined;
    if (full) await compress(files, full);
    const paths = Array.from({ length: segments.length + 1 }, (_, n) => `${directory}/${startSeconds}-${n}.jsonl`);
    const path = paths.find((each) => segments.every((other) => other.path !== each)) as string;
    const segment = { startSeconds, path, sizeBytes: 0 };
    segments = [...segments, segment].sort((a, b) => a.startSeconds - b.startSeconds);
    return { segment, ids: new WeakMap<Subject, number>(), count: 0 };
  };

  return {
    async load() {
      segments = await loadSegments(files, directory);
    },
    async append({ startSeconds, rows }) {
      const last = open?.segment;
      const fits =
        last && startSeconds >= last.startSeconds && startSeconds < endOf(last) && last.sizeBytes < maxSegmentBytes;
      const target = open && fits ? open : await begin(startSeconds);
      open = target;
      const { segment, ids } = target;
      const added = rows.map(([subject]) => subject).filter((subject) => !ids.has(subject));
      for (const subject of added) ids.set(subject, target.count++);
      const frame = [startSeconds, ...rows.map(([subject, reading]) => [ids.get(subject), ...reading])];
      const bytes = jsonLines([...added.map((subject) => ({ id: ids.get(subject), ...subject })), frame]);
      try {
        await makeRoom(diskBytes(bytes.length), startSeconds);
        if (bytes.length > maxBytes / 2)
          throw new Error(`one step of usage has ${bytes.length} bytes; raise --usage-max-size`);
        await files.appendFile(segment.path, bytes);
        segment.sizeBytes += bytes.length;
      } catch (error) {
        open = undefined;
        segment.sizeBytes = (await files.stat(segment.path))?.sizeBytes ?? 0;
        // Otherwise a disk that stays full would push out all older segments.
        if (segment.sizeBytes === 0) {
          segments = segments.filter((each) => each !== segment);
          await files.remove(segment.path);
        }
        throw error;
      }
    },
    read(query) {
      const wanted = segments.filter(
        (each) => each.startSeconds < query.untilSeconds && endOf(each) > query.sinceSeconds,
      );
      const parts = wanted.map((each) => ({
        path: each.path,
        to: each === open?.segment ? each.sizeBytes : undefined,
      }));
      return readSegments(files, parts.reverse(), query);
    },
    range() {
      const [first, last] = [segments[0], segments.at(-1)];
      return first && last && [first.startSeconds, last.startSeconds];
    },
  };
}

async function loadSegments(files: NodeFiles, directory: string): Promise<Segment[]> {
  const names = await files.list(directory);
  const segments: Segment[] = [];
  for (const name of names) {
    const [, start] = segmentName.exec(name) ?? [];
    const path = `${directory}/${name}`;
    // What a crash left of a compression.
    if (name.endsWith('.tmp') || (isCompressed(name) && names.includes(name.slice(0, -3)))) await files.remove(path);
    else if (start !== undefined) {
      const sizeBytes = (await files.stat(path))?.sizeBytes ?? 0;
      segments.push({ startSeconds: Number(start), path: path.replace(/\.gz$/, ''), sizeBytes });
    }
  }
  for (const segment of segments) {
    if (names.includes(segment.path.slice(directory.length + 1))) await compress(files, segment);
  }
  return segments.sort((a, b) => a.startSeconds - b.startSeconds);
}

/** On a full disk the segment stays as it is. */
async function compress(files: NodeFiles, segment: Segment): Promise<void> {
  await files.compress?.(segment.path).catch(() => undefined);
  segment.sizeBytes = (await files.stat(`${segment.path}.gz`))?.sizeBytes ?? segment.sizeBytes;
}

async function* readSegments(
  files: NodeFiles,
  parts: readonly { readonly path: string; readonly to: number | undefined }[],
  query: FrameQuery,
): AsyncGenerator<Frame> {
  for (const part of parts) {
    const plain = await files.open(part.path);
    const path = plain ? part.path : `${part.path}.gz`;
    const file = plain ?? (await files.open(path));
    if (!file) continue;
    const subjects = new Map<number, Subject>();
    try {
      for await (const lines of readLines(piecesOf(files, { file, path }, 0, part.to))) {
        for (const line of lines) {
          const frame = readLine(line, subjects, query);
          if (frame) yield frame;
        }
      }
    } catch (error) {
      query.onDamage(`a file of usage is damaged: ${path.slice(path.lastIndexOf('/') + 1)}: ${messageOf(error)}`);
    } finally {
      await file.close();
    }
  }
}

/** Adds a wanted subject to `subjects`, or returns a wanted frame. Skips a line that a power failure has torn. */
function readLine(line: string, subjects: Map<number, Subject>, query: FrameQuery): Frame | undefined {
  try {
    if (line.startsWith('{')) {
      const { id, ...subject } = JSON.parse(line) as Subject & { readonly id: number };
      if (query.wants(subject)) subjects.set(id, subject);
      return undefined;
    }
    const startSeconds = Number.parseInt(line.slice(1, 20), 10);
    if (!(subjects.size > 0 && startSeconds >= query.sinceSeconds && startSeconds < query.untilSeconds))
      return undefined;
    const [, ...stored] = JSON.parse(line) as readonly [number, ...(readonly [number, ...Reading])[]];
    const wanted = stored.filter(([id]) => subjects.has(id));
    return { startSeconds, rows: wanted.map(([id, ...reading]) => [subjects.get(id) as Subject, reading]) };
  } catch {
    return undefined;
  }
}
