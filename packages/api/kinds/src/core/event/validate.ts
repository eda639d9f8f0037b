import { type FieldPath, fieldErrors, fieldPath, qualifiedNameErrors } from '@trireme/api-machinery';
import type { Event } from '@trireme/schema/types/core/v1';
import { type Findings, mustBeSet, mustFit } from '../../field-rules.ts';

const longestWord = 128;
const longestMessage = 1024;

function* mustBeShort(path: FieldPath, text: string | undefined, maxLength: number): Findings {
  if ((text?.length ?? 0) > maxLength) yield fieldErrors.invalid(path, '', `can have at most ${maxLength} characters`);
}

/** An event must be in the namespace of its object, except an event with `eventTime`. */
function* validateNamespaceMatches(event: Event): Findings {
  const about = event.involvedObject.namespace ?? '';
  const own = event.metadata.namespace ?? '';
  const forClusterObjects = event.eventTime ? ['default', 'kube-system'] : ['default'];
  if (about === own || (about === '' ? forClusterObjects.includes(own) : event.eventTime)) return;
  yield fieldErrors.invalid('involvedObject.namespace', about, 'does not match event.namespace');
}

/** Checks events with `eventTime`. Clients of events.k8s.io/v1 write them and must set the reporter and the action. */
function* validateNewStyle(event: Event, controllerField: string): Findings {
  const controller = fieldPath(controllerField);
  yield* mustBeSet(controller, event.reportingComponent);
  yield* mustFit(qualifiedNameErrors, controller, event.reportingComponent ?? '');
  yield* mustBeSet(fieldPath('reportingInstance'), event.reportingInstance);
  yield* mustBeShort(fieldPath('reportingInstance'), event.reportingInstance, longestWord);
  yield* mustBeSet(fieldPath('action'), event.action);
  yield* mustBeShort(fieldPath('action'), event.action, longestWord);
  yield* mustBeSet(fieldPath('reason'), event.reason);
  yield* mustBeShort(fieldPath('reason'), event.reason, longestWord);
  yield* mustBeShort(fieldPath('message'), event.message, longestMessage);
}

export function* validateCoreEvent(event: Event, controllerField = 'reportingComponent'): Findings {
  yield* validateNamespaceMatches(event);
  if (event.eventTime) yield* validateNewStyle(event, controllerField);
}
