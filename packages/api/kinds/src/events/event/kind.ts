import { equalAsType, fieldErrors, fieldImmutableMessage, fieldPath } from '@trireme/api-machinery';
import { builtinTypes } from '@trireme/schema';
import { events, eventsEventsV1 } from '@trireme/schema/resources';
import type { Event as CoreEvent } from '@trireme/schema/types/core/v1';
import { eventColumns } from '../../core/event/columns.ts';
import { eventTtlSeconds } from '../../core/event/kind.ts';
import { validateCoreEvent } from '../../core/event/validate.ts';
import { defineKind } from '../../define-kind.ts';
import type { Findings } from '../../field-rules.ts';
import { mustBeSet } from '../../field-rules.ts';
import { fromCoreEvent, toCoreEvent } from './convert.ts';

// As upstream, errors have the names of the fields in the core group.

function* validate(event: CoreEvent): Findings {
  yield* validateCoreEvent(event, 'reportingController');
  if (!event.series) return;
  if ((event.series.count ?? 0) < 2) yield fieldErrors.invalid('series.count', '', 'should be at least 2');
  yield* mustBeSet(fieldPath('series', 'lastObservedTime'), event.series.lastObservedTime);
}

function* validateCreate({ eventTime, type = '', firstTimestamp, lastTimestamp, count, source }: CoreEvent): Findings {
  if (!eventTime) yield fieldErrors.required('eventTime');
  if (type !== 'Normal' && type !== 'Warning') yield fieldErrors.invalid('type', '', `has invalid value: ${type}`);
  const forOldRecorders = { firstTimestamp, lastTimestamp, count, source: source?.component || source?.host };
  for (const [name, value] of Object.entries(forOldRecorders))
    if (value) yield fieldErrors.invalid(name, '', 'needs to be unset');
}

const fixed = [
  'involvedObject',
  'reason',
  'message',
  'source',
  'firstTimestamp',
  'lastTimestamp',
  'count',
  'type',
  'eventTime',
  'action',
  'related',
  'reportingComponent',
  'reportingInstance',
] as const;

/** Only the series and the metadata can change. */
function* validateUpdate(event: CoreEvent, old: CoreEvent): Findings {
  for (const name of fixed) {
    if (equalAsType(builtinTypes, 'api.core.v1.Event', { [name]: event[name] }, { [name]: old[name] })) continue;
    yield fieldErrors.invalid(
      name === 'reportingComponent' ? 'reportingController' : name,
      event[name] ?? null,
      fieldImmutableMessage,
    );
  }
}

/** The events.k8s.io view of events. They are stored as events of the core group. */
export const eventsEventKind = defineKind({
  ref: eventsEventsV1,
  shortNames: ['ev'],
  createOnUpdate: true,
  ttlSeconds: eventTtlSeconds,
  storedAs: {
    ref: events,
    toStored: toCoreEvent,
    fromStored: (stored) => fromCoreEvent(stored as CoreEvent),
  },
  validateCreate: (event) => validateCreate(toCoreEvent(event)),
  validate: (event) => validate(toCoreEvent(event)),
  validateUpdate: (event, old) => validateUpdate(toCoreEvent(event), toCoreEvent(old)),
  selectableFields: {
    'regarding.kind': ({ regarding }) => regarding?.kind,
    'regarding.namespace': ({ regarding }) => regarding?.namespace,
    'regarding.name': ({ regarding }) => regarding?.name,
    'regarding.uid': ({ regarding }) => regarding?.uid,
    'regarding.apiVersion': ({ regarding }) => regarding?.apiVersion,
    'regarding.resourceVersion': ({ regarding }) => regarding?.resourceVersion,
    'regarding.fieldPath': ({ regarding }) => regarding?.fieldPath,
    reason: ({ reason }) => reason,
    reportingController: ({ reportingController }) => reportingController,
    type: ({ type }) => type,
  },
  columns: { columns: eventColumns.columns, row: (event) => eventColumns.row(toCoreEvent(event)) },
});
