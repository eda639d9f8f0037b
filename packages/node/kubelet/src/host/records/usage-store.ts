import { KeyedMutex } from '@trireme/async';
import type { NodeFiles } from '@trireme/ports';
import { coarseStepSeconds, detailStepSeconds } from '@trireme/telemetry/queries';
import { UsageTotals } from '../../records/usage-totals.ts';
import { createUsageSegments, type Frame, type FrameQuery, type Subject } from './usage-segments.ts';

export interface TimedFrame extends Frame {
  readonly lengthSeconds: number;
}

/** The past usage of a node: a day in detail and a week in coarse steps, or less if the size requires it. */
export interface UsageStore {
  add(atMs: number, rows: Frame['rows']): Promise<void>;
  /** Writes the unfinished step, before the kubelet stops. */
  flush(): Promise<void>;
  /** Coarse frames fill in where the detail has ended. Newer frames tend to come first. */
  read(query: FrameQuery, isCoarse: boolean): AsyncIterable<TimedFrame>;
}

type Source = readonly [lengthSeconds: number, frames: AsyncIterable<Frame> | readonly Frame[]];

const [hour, day] = [3600, 86_400];

export function createUsageStore(files: NodeFiles, directory: string, maxBytes: number): UsageStore {
  const detail = createUsageSegments(files, `${directory}/detail`, {
    maxBytes: maxBytes * 0.7,
    keepSeconds: day,
    spanSeconds: hour,
  });
  const coarse = createUsageSegments(files, `${directory}/coarse`, {
    maxBytes: maxBytes * 0.3,
    keepSeconds: 7 * day,
    spanSeconds: day,
  });
  const [detailStep, coarseStep] = [new OpenStep(detailStepSeconds), new OpenStep(coarseStepSeconds)];
  const mutex = new KeyedMutex();
  let isLoaded = false;

  /** The unfinished coarse step of an earlier kubelet is computed again from the detail. */
  const load = async (): Promise<void> => {
    if (isLoaded) return;
    await files.makeDirectory(directory, { mode: 0o700 });
    await Promise.all([detail.load(), coarse.load()]);
    const lastSeconds = async (segments: typeof detail): Promise<number> => {
      let last = segments.range()?.[1] ?? -1;
      for await (const frame of segments.read(allSince(last))) last = Math.max(last, frame.startSeconds);
      return last;
    };
    const unfinished = coarseStep.startOf(await lastSeconds(detail));
    if (unfinished > (await lastSeconds(coarse))) {
      for await (const frame of detail.read(allSince(unfinished))) coarseStep.add(frame);
    }
    isLoaded = true;
  };

  const closeDetailStep = async (): Promise<void> => {
    const frame = detailStep.frame();
    if (!frame) return;
    await detail.append(frame).finally(() => {
      coarseStep.add(frame);
      detailStep.clear();
    });
  };

  return {
    add: (atMs, rows) =>
      mutex.run('', async () => {
        await load();
        const startSeconds = atMs / 1000;
        try {
          if (!detailStep.contains(startSeconds)) await closeDetailStep();
        } finally {
          const finished = coarseStep.contains(startSeconds) ? undefined : coarseStep.frame();
          if (finished) await coarse.append(finished).finally(() => coarseStep.clear());
          detailStep.add({ startSeconds, rows });
        }
      }),
    flush: () => mutex.run('', closeDetailStep),
    async *read(query, isCoarse) {
      const sources = await mutex.run('', async (): Promise<readonly Source[]> => {
        await load();
        const detailSince = detail.range()?.[0] ?? 0;
        const hasOlder = (coarse.range()?.[0] ?? detailSince) < coarseStep.startOf(detailSince);
        const boundary = hasOlder ? Math.ceil(detailSince / coarseStepSeconds) * coarseStepSeconds : 0;
        const recent = { ...query, sinceSeconds: Math.max(query.sinceSeconds, boundary) };
        const old = {
          ...query,
          sinceSeconds: coarseStep.startOf(query.sinceSeconds),
          untilSeconds: isCoarse ? query.untilSeconds : Math.min(query.untilSeconds, boundary),
        };
        return [
          [detailStepSeconds, detailStep.read(query)],
          isCoarse ? [coarseStepSeconds, coarseStep.read(query)] : [detailStepSeconds, detail.read(recent)],
          [coarseStepSeconds, coarse.read(old)],
        ];
      });
      for (const [lengthSeconds, frames] of sources)
        for await (const frame of frames) yield { ...frame, lengthSeconds };
    },
  };
}

function allSince(sinceSeconds: number): FrameQuery {
  return { sinceSeconds, untilSeconds: Number.POSITIVE_INFINITY, wants: () => true, onDamage: () => undefined };
}

/** The step that still gets readings. */
class OpenStep {
  readonly #lengthSeconds: number;
  readonly #totals = new Map<Subject, UsageTotals>();
  #startSeconds = 0;

  constructor(lengthSeconds: number) {
    this.#lengthSeconds = lengthSeconds;
  }

  startOf(seconds: number): number {
    return Math.floor(seconds / this.#lengthSeconds) * this.#lengthSeconds;
  }

  contains(seconds: number): boolean {
    return this.startOf(seconds) === this.#startSeconds;
  }

  add({ startSeconds, rows }: Frame): void {
    this.#startSeconds = this.startOf(startSeconds);
    for (const [subject, reading] of rows) {
      const totals = this.#totals.get(subject) ?? new UsageTotals(1);
      totals.add(0, reading);
      this.#totals.set(subject, totals);
    }
  }

  /** Undefined without readings. */
  frame(): Frame | undefined {
    const rows = [...this.#totals].flatMap(([subject, totals]) => {
      const reading = totals.at(0);
      return reading ? [[subject, reading] as const] : [];
    });
    return rows.length > 0 ? { startSeconds: this.#startSeconds, rows } : undefined;
  }

  read({ sinceSeconds, untilSeconds, wants }: FrameQuery): readonly Frame[] {
    const frame = this.#startSeconds >= sinceSeconds && this.#startSeconds < untilSeconds ? this.frame() : undefined;
    return frame ? [{ ...frame, rows: frame.rows.filter(([subject]) => wants(subject)) }] : [];
  }

  clear(): void {
    this.#totals.clear();
  }
}
