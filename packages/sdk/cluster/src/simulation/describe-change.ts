import { objectKey, semanticEqual } from '@trireme/api-machinery';
import { getOwn, isJsonObject } from '@trireme/base';
import { type ApiObject, formatJson } from '@trireme/schema';
import type { ObjectChange } from './cluster-state.ts';

const bookkeeping = /^(resourceVersion|managedFields|last\w+Time)$/;
const maxValueLength = 80;

/** 'Pod default/web'. */
export function describeObject(object: ApiObject): string {
  return `${object.kind} ${objectKey(object)}`;
}

/** 'updated Pod default/web: spec.nodeName="node-1"'. */
export function describeChange({ type, object, old }: ObjectChange): string {
  return `${type} ${describeObject(object)}${old ? `: ${changedFields(old, object, []).join(' ')}` : ''}`;
}

function changedFields(before: unknown, after: unknown, path: readonly string[]): readonly string[] {
  if (semanticEqual(before, after)) return [];
  if (path.at(-1) === 'conditions' && Array.isArray(after))
    return changedFields(statusByType(before), statusByType(after), path);
  if (isJsonObject(before) && isJsonObject(after)) {
    const names = Object.keys({ ...before, ...after }).filter((name) => !bookkeeping.test(name));
    return names.flatMap((name) => changedFields(getOwn(before, name), getOwn(after, name), [...path, name]));
  }
  const value = formatJson(after ?? null);
  return [`${path.join('.')}=${value.length > maxValueLength ? '...' : value}`];
}

function statusByType(conditions: unknown): object {
  const entries = Array.isArray(conditions) ? conditions.filter(isJsonObject) : [];
  return Object.fromEntries(entries.map(({ type, status }) => [type, status]));
}

/** True for changes that a cluster at rest makes too: renewed leases, heartbeats of nodes, and events. */
export function isRoutine({ object, old }: ObjectChange): boolean {
  if (object.kind === 'Node') return changedFields(old, object, []).length === 0;
  return object.kind === 'Lease' || object.kind === 'Event';
}
