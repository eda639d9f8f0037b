import type { ApiObject } from '@trireme/schema';
import { eventAction } from '../actions.ts';
import type { Action } from '../controller.ts';

/** Whether the object switches a feature on by this annotation. */
export function optsIn({ metadata }: ApiObject, annotation: string): boolean {
  return metadata.annotations?.[annotation] === 'true';
}

/** A warning if the annotation is neither "true" nor "false". */
export function invalidOptInEvents(object: ApiObject, annotation: string): readonly Action[] {
  const value = object.metadata.annotations?.[annotation];
  if (value === undefined || value === 'true' || value === 'false') return [];
  const message = `Annotation ${annotation} has no effect: its value is ${JSON.stringify(value.slice(0, 64))}. Set it to "true" or "false"`;
  return [eventAction(object, 'Warning', 'InvalidAnnotation', message)];
}
