import { createDeferred, type Deferred, utf8, utf8Length } from '@trireme/base';
import { sleep, type Time, type Timer } from '@trireme/ports';
import { formatJson } from '@trireme/schema';
import type { AuditSink } from './audit-event.ts';
import { type AuditEvent, truncatedAnnotation } from './audit-event.ts';

interface ThrottleLimits {
  /** On average. */
  readonly perSecond: number;
  /** At once, after a quiet time. */
  readonly burst: number;
}

/** Returns a function that takes a turn at a monotonic time, and tells how many milliseconds later the turn begins. */
function createThrottle({ perSecond, burst }: ThrottleLimits): (nowMs: number) => number {
  const intervalMs = 1000 / perSecond;
  /** When the full burst is available again. */
  let restedMs = Number.NEGATIVE_INFINITY;
  return (nowMs) => {
    restedMs = Math.max(restedMs, nowMs) + intervalMs;
    return Math.max(0, restedMs - burst * intervalMs - nowMs);
  };
}

/** 'blocking': requests wait for the delivery of their events. 'blocking-strict': a lost event also refuses its request. */
export type AuditMode = 'batch' | 'blocking' | 'blocking-strict';

export interface BufferLimits {
  /** Default 'batch'. The others ignore `waitMs` and `throttle`. */
  readonly mode?: AuditMode | undefined;
  /** Events in one delivery. */
  readonly mostEvents: number;
  /** The longest that an event waits for others. */
  readonly waitMs: number;
  /** The memory for events that wait, in characters. Further events are lost until a delivery ends. */
  readonly mostWaiting: number;
  /** The same as a number of events. Absent: no limit. */
  readonly mostWaitingEvents?: number | undefined;
  /** Of deliveries. Absent: each follows the last at once. */
  readonly throttle?: ThrottleLimits | undefined;
  /** Larger events lose their bodies or are lost, and larger batches are split. Absent: no limits. */
  readonly truncation?: { readonly eventBytes: number; readonly batchBytes: number } | undefined;
}

export interface BufferedSinkDeps {
  readonly time: Time;
  /** Writes or sends events, one batch after another. Rejects if they are lost. */
  deliver(texts: readonly string[]): Promise<void>;
  /** Default: JSON. */
  readonly format?: ((event: AuditEvent) => string) | undefined;
  /** Is called with the number of lost events. `reason` is 'full', 'too-large' or the error of `deliver`. */
  lost(events: number, reason: unknown): void;
}

export interface BufferedSink extends AuditSink {
  /** Resolves when all events up to now are delivered or lost. Ends the throttling, since it is for a server that stops. */
  flush(): Promise<void>;
}

interface Waiting {
  readonly text: string;
  /** Only if a request waits. */
  readonly delivered: Deferred<void> | undefined;
}

/**
 * Collects events, so that one write takes many of them. In the mode 'batch' requests wait for no disk and no network. In
 * the others a batch has the events that arrived during the delivery before it.
 */
export function createBufferedSink(deps: BufferedSinkDeps, limits: BufferLimits): BufferedSink {
  const { time, format = formatJson } = deps;
  const { mode = 'batch', mostWaitingEvents = Number.POSITIVE_INFINITY, truncation } = limits;
  const blocks = mode !== 'batch';
  const throttleDelayMs = !blocks && limits.throttle ? createThrottle(limits.throttle) : undefined;
  const flushing = new AbortController();
  const waiting: Waiting[] = [];
  let size = 0;
  let timer: Timer | undefined;
  let delivering: Promise<void> | undefined;
  /** False while the waiting events may wait for others. */
  let isDue = false;

  const lose = (events: readonly Waiting[], reason: unknown): void => {
    deps.lost(events.length, reason);
    for (const { delivered } of events) {
      if (mode === 'blocking-strict') delivered?.reject(reason);
      else delivered?.resolve();
    }
  };
  const deliverAll = async (): Promise<void> => {
    while (waiting.length > 0 && (isDue || flushing.signal.aborted)) {
      const delayMs = throttleDelayMs?.(time.monotonic()) ?? 0;
      if (delayMs > 0) await sleep(time, delayMs, flushing.signal);
      const batch = waiting.splice(0, batchLength(waiting, limits));
      isDue = waiting.length > 0;
      await deps.deliver(batch.map(({ text }) => text)).then(
        () => batch.forEach(({ delivered }) => void delivered?.resolve()),
        (error: unknown) => lose(batch, error),
      );
      size -= batch.reduce((sum, { text }) => sum + text.length, 0);
    }
    // Reset synchronously after the last check of `waiting`, so that the next event starts a new delivery.
    delivering = undefined;
  };
  const start = (): void => {
    timer?.cancel();
    timer = undefined;
    isDue = waiting.length > 0;
    if (isDue) delivering ??= deliverAll();
  };
  const add = (entry: Waiting): void => {
    waiting.push(entry);
    size += entry.text.length;
    if (blocks || waiting.length >= Math.min(limits.mostEvents, mostWaitingEvents)) start();
    else if (!isDue) timer ??= time.after(limits.waitMs, start);
  };
  return {
    blocks,
    write(given) {
      const event = truncation ? truncateEvent(given, truncation.eventBytes) : given;
      const entry = { text: event ? format(event) : '', delivered: blocks ? createDeferred<void>() : undefined };
      if (!event) lose([entry], 'too-large');
      else if (size + entry.text.length > limits.mostWaiting || waiting.length >= mostWaitingEvents)
        lose([entry], 'full');
      else add(entry);
      return entry.delivered?.promise;
    },
    async flush() {
      flushing.abort();
      start();
      await delivering;
    },
  };
}

/** How many of the first events fit into one delivery. At least one. */
function batchLength(waiting: readonly Waiting[], { mostEvents, truncation }: BufferLimits): number {
  if (!truncation) return mostEvents;
  let bytes = 0;
  const firstLeft = waiting.findIndex(({ text }, i) => {
    bytes += utf8Length(text);
    return i >= mostEvents || (i > 0 && bytes > truncation.batchBytes);
  });
  return firstLeft < 0 ? mostEvents : firstLeft;
}

/** The event if its JSON has at most `mostBytes`, or else the event without its bodies. Undefined if that is too large too. */
function truncateEvent(event: AuditEvent, mostBytes: number): AuditEvent | undefined {
  const fits = (one: AuditEvent): boolean => utf8(formatJson(one)).length <= mostBytes;
  if (fits(event)) return event;
  const { requestObject: _request, responseObject: _response, ...rest } = event;
  const truncated = { ...rest, annotations: { ...event.annotations, [truncatedAnnotation]: 'true' } };
  return fits(truncated) ? truncated : undefined;
}
