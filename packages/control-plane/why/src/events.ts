import { parseTime } from '@trireme/api-machinery';
import { isJsonObject } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import { events } from '@trireme/schema/resources';
import type { Event } from '@trireme/schema/types/core/v1';
import { statusOf } from './general/status-signs.ts';
import { list, type Reading } from './reads.ts';

/** The events of an object, the latest first. */
export function* eventsOf({ metadata }: ApiObject): Reading<readonly Event[]> {
  const { namespace = 'default', uid } = metadata;
  const found = (yield* list(events, { namespace, fieldSelector: `involvedObject.uid=${uid}` })) ?? [];
  // Times have whole seconds. Within one, the later name is the later event.
  const timed = found.map((event) => ({ event, ms: lastSeenMs(event) })).reverse();
  return timed.sort((a, b) => b.ms - a.ms).map(({ event }) => event);
}

/** The latest warning, of any reason or of one of `reasons`. */
export function* lastWarning(object: ApiObject, ...reasons: readonly string[]): Reading<Event | undefined> {
  const all = yield* eventsOf(object);
  return all.find(({ type, reason = '' }) => type === 'Warning' && (reasons.length === 0 || reasons.includes(reason)));
}

/** The latest event, if it is a warning, and if neither a change of the object nor a condition that became true is newer. */
export function* currentWarning(object: ApiObject): Reading<Event | undefined> {
  const [latest] = yield* eventsOf(object);
  const { conditions } = statusOf(object);
  const readyMs = (Array.isArray(conditions) ? conditions : [])
    .filter(isJsonObject)
    .flatMap(({ type, status, lastTransitionTime: time }) =>
      type === 'Ready' && status === 'True' && typeof time === 'string' ? (parseTime(time) ?? []) : [],
    );
  const isCurrent = latest?.type === 'Warning' && lastSeenMs(latest) >= Math.max(lastWriteMs(object), ...readyMs);
  return isCurrent ? latest : undefined;
}

/** The time of the latest write to anything but the status. */
export function lastWriteMs({ metadata: { managedFields = [], creationTimestamp } }: ApiObject): number {
  const times = managedFields.filter(({ subresource }) => subresource !== 'status').map(({ time }) => time);
  return Math.max(...[creationTimestamp, ...times].map((time) => parseTime(time) ?? 0));
}

/** True if the event last occurred at or after that time. */
export function occurredSince(event: Event, time: string | undefined): boolean {
  return lastSeenMs(event) >= (parseTime(time) ?? 0);
}

function lastSeenMs({ series, lastTimestamp, eventTime }: Event): number {
  return parseTime(series?.lastObservedTime ?? lastTimestamp ?? eventTime) ?? 0;
}
