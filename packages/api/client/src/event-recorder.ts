import { isStatus, StatusError, timeText } from '@trireme/api-machinery';
import { type JsonObject, messageOf } from '@trireme/base';
import { type Random, sleep } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import { events } from '@trireme/schema/resources';
import type { Event, ObjectReference } from '@trireme/schema/types/core/v1';
import type { ClientDeps } from './api-client.ts';
import { type Correlation, createEventCorrelator, type EventCorrelatorOptions } from './event-correlator.ts';

/** Records events about objects, for `kubectl describe`. It never blocks or throws; under load it combines or drops events. */
export interface EventRecorder {
  event(regarding: ApiObject | ObjectReference, type: 'Normal' | 'Warning', reason: string, message: string): void;
  /** Resolves once every event so far is written or dropped. */
  flush(): Promise<void>;
}

export interface EventRecorderOptions extends EventCorrelatorOptions {
  /** 'deployment-controller', 'kubelet' */
  readonly component: string;
  /** The node's name, for a kubelet. */
  readonly host?: string;
  /** The number of events that may wait to be written; further ones are dropped. Default 1000. */
  readonly maxQueued?: number;
  /** The most writes at a time. Events about the same object stay in order. Default 1. */
  readonly writers?: number;
}

interface Recorded {
  readonly regarding: ObjectReference;
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
  readonly atMs: number;
}

const maxTries = 12;
const retryMs = 10_000;
const warnEveryMs = 60_000;

export function createEventRecorder(deps: ClientDeps, options: EventRecorderOptions): EventRecorder {
  const { time, random, logger } = deps;
  const { maxQueued = 1000, writers = 1 } = options;
  const correlator = createEventCorrelator(options);
  const resource = deps.client.resource(events);
  let lastNanos = 0n;
  let queued = 0;
  let dropped = 0;
  let warnedMs = Number.NEGATIVE_INFINITY;
  const tails = Array.from({ length: writers }, () => Promise.resolve());

  const create = async (recorded: Recorded, key: string, message: string): Promise<void> => {
    lastNanos = laterNanos(recorded.atMs, lastNanos, random);
    const created = await resource.create(newEvent(options, recorded, message, lastNanos));
    correlator.written(key, created.metadata.name, 1);
  };

  const write = async (recorded: Recorded, outcome: Correlation): Promise<void> => {
    if (outcome.type === 'drop') return;
    if (outcome.type === 'create') return create(recorded, outcome.key, outcome.message);
    const lastTimestamp = timeText(recorded.atMs);
    const body: JsonObject = { count: outcome.count, lastTimestamp, message: outcome.message };
    const target = { name: outcome.name, namespace: recorded.regarding.namespace || 'default' };
    try {
      await resource.patch(target, { type: 'strategic', body });
      correlator.written(outcome.key, outcome.name, outcome.count);
    } catch (error) {
      if (!isStatus(error, 'NotFound')) throw error;
      correlator.forget(outcome.key);
      await create(recorded, outcome.key, outcome.message);
    }
  };

  const correlate = ({ regarding, type, reason, message, atMs }: Recorded): Correlation => {
    const place = [regarding.kind, regarding.namespace, regarding.name, regarding.uid, regarding.fieldPath];
    return correlator.correlate({ type, reason, message, regardingKey: place.join('/') }, atMs);
  };

  const writeWithRetries = async (recorded: Recorded): Promise<void> => {
    // Outside the loop, so that retries do not raise the count.
    const outcome = correlate(recorded);
    for (let attempt = 1; ; attempt++) {
      try {
        return await write(recorded, outcome);
      } catch (error) {
        const noResponse = error instanceof StatusError && error.status.code === 0;
        if (!noResponse || attempt >= maxTries) {
          logger.log('info', 'an event was not recorded', { error: messageOf(error), reason: recorded.reason });
          return;
        }
        await sleep(time, retryMs * (attempt === 1 ? random.float() : 1));
      }
    }
  };

  return {
    event(regarding, type, reason, message) {
      if (queued >= maxQueued) {
        dropped++;
        if (time.monotonic() - warnedMs < warnEveryMs) return;
        warnedMs = time.monotonic();
        logger.log('warn', 'dropping events because too many wait to be written', { reason, dropped });
        return;
      }
      queued++;
      const recorded = { regarding: referenceTo(regarding), type, reason, message, atMs: time.now() };
      const writer = sumOfCharacters(recorded.regarding.name ?? '') % writers;
      tails[writer] = Promise.resolve(tails[writer])
        .then(() => writeWithRetries(recorded))
        .finally(() => queued--);
    },
    async flush() {
      await Promise.all(tails);
    },
  };
}

function newEvent(
  { component, host }: EventRecorderOptions,
  recorded: Recorded,
  message: string,
  nanos: bigint,
): Event {
  const { regarding, type, reason, atMs } = recorded;
  const at = timeText(atMs);
  return {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: `${regarding.name}.${nanos.toString(16)}`, namespace: regarding.namespace || 'default' },
    involvedObject: regarding,
    type,
    reason,
    message,
    count: 1,
    firstTimestamp: at,
    lastTimestamp: at,
    source: host === undefined ? { component } : { component, host },
    reportingComponent: component,
    reportingInstance: host ?? '',
  };
}

function sumOfCharacters(text: string): number {
  let sum = 0;
  for (let at = 0; at < text.length; at++) sum += text.charCodeAt(at);
  return sum;
}

/** The reference by which an Event names the object in its present version. */
export function referenceTo(object: ApiObject | ObjectReference): ObjectReference {
  if (!('metadata' in object)) return object;
  const { metadata } = object;
  return {
    kind: object.kind,
    namespace: metadata.namespace,
    name: metadata.name,
    uid: metadata.uid,
    apiVersion: object.apiVersion,
    resourceVersion: metadata.resourceVersion,
  };
}

/**
 * Nanoseconds for the name of an event. The clock gives milliseconds; the random rest keeps the names of several recorders
 * apart. The numbers grow, because kubectl sorts events of the same second by name.
 */
function laterNanos(atMs: number, last: bigint, random: Random): bigint {
  const below = (limit: number): bigint => BigInt(Math.floor(random.float() * limit));
  const nanos = BigInt(Math.floor(atMs)) * 1_000_000n + below(1e6);
  return nanos > last ? nanos : last + 1n + below(1000);
}
