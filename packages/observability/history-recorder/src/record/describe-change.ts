import { type Bytes, equalJson, fromUtf8, type JsonValue } from '@trireme/base';
import type { ChangeFacts } from '../files/block.ts';
import { failuresOf, mayHaveFailed } from './failures.ts';
import { type Field, hasName, type Outline, outlineOf, outlinesOf } from './outline.ts';

/** `heartbeat`: only the times of heartbeats changed. `same`: nothing did. `foreign`: the value is not an object of the API. */
export type Description = ChangeFacts | 'heartbeat' | 'same' | 'foreign';

const workloads = new Set(['apps/deployments', 'apps/statefulsets', 'apps/daemonsets']);
const outsideSpec = ['metadata', 'status', 'apiVersion'];
/** These follow from other changes. */
const derivedMetadata = ['managedFields', 'generation'];

/** Describes the change from one stored JSON to another. `before` is absent for a creation, and `after` for a deletion. */
export function describeChange(resource: string, before: Bytes | undefined, after: Bytes | undefined): Description {
  const last = after ?? before;
  const [old, now] = before && after ? outlinesOf(before, after) : [undefined, last && outlineOf(last, last.length)];
  if (!now || now.metadata.length === 0) return 'foreign';
  if (!old) return factsOf(now, 'spec', '');
  if (!haveSameFields(old, now, 'top', outsideSpec)) {
    const isRollout = workloads.has(resource) && !equalJson(templateOf(old), templateOf(now));
    return factsOf(now, 'spec', isRollout ? 'rollout' : '');
  }
  const [oldStatus, status] = [textOf(old, old.top, 'status'), textOf(now, now.top, 'status')];
  const mark = hasNewFailure(resource, now, oldStatus, status) ? 'failure' : '';
  if (!haveSameFields(old, now, 'metadata', derivedMetadata)) return factsOf(now, 'metadata', mark);
  if (oldStatus === status) return 'same';
  return isHeartbeat(oldStatus, status) ? 'heartbeat' : factsOf(now, 'status', mark);
}

function factsOf(outline: Outline, part: ChangeFacts['part'], mark: ChangeFacts['mark']): ChangeFacts {
  const { top, metadata } = outline;
  const owners = textOf(outline, metadata, 'ownerReferences');
  return {
    part,
    mark,
    apiVersion: textOf(outline, top, 'apiVersion', 1),
    kind: textOf(outline, top, 'kind', 1),
    uid: textOf(outline, metadata, 'uid', 1),
    ownerUid: owners.startsWith('[') ? ownerOf(JSON.parse(owners)) : '',
  };
}

function ownerOf(owners: readonly { readonly uid?: string; readonly controller?: boolean }[]): string {
  return (owners.find(({ controller }) => controller) ?? owners[0])?.uid ?? '';
}

/** The JSON of a field's value without `margin` bytes at each end. Empty if there is no such field. */
function textOf({ json }: Outline, fields: readonly Field[], name: string, margin = 0): string {
  for (const { start, valueAt, end } of fields) {
    if (hasName(json, start, name)) return fromUtf8(json.subarray(valueAt + margin, end - margin));
  }
  return '';
}

/** `a` was outlined with `b` as its similar one. */
function haveSameFields(a: Outline, b: Outline, level: 'top' | 'metadata', ignored: readonly string[]): boolean {
  const compared = ({ json, [level]: fields }: Outline): Field[] =>
    fields.filter(({ start }) => !ignored.some((name) => hasName(json, start, name)));
  const [ofA, ofB] = [compared(a), compared(b)];
  if (ofA.length !== ofB.length) return false;
  if (ofA.every(({ twin }) => twin)) return true;
  // A client may send the same fields in another order, which keeps the size and the sum of the bytes.
  const size = (fields: readonly Field[]): number => fields.reduce((sum, { start, end }) => sum + end - start, 0);
  if (size(ofA) !== size(ofB)) return false;
  const ownOfA = ofA.filter(({ twin }) => !twin);
  const ownOfB = ofB.filter((field) => !ofA.some(({ twin }) => twin === field));
  if (byteSum(a, ownOfA) !== byteSum(b, ownOfB)) return false;
  return equalJson(parseFields(a, ownOfA), parseFields(b, ownOfB));
}

function byteSum({ json }: Outline, fields: readonly Field[]): number {
  let sum = 0;
  for (const { start, end } of fields) for (let i = start; i < end; i++) sum += json[i] as number;
  return sum;
}

function parseFields({ json }: Outline, fields: readonly Field[]): JsonValue {
  return JSON.parse(`{${fields.map(({ start, end }) => fromUtf8(json.subarray(start, end))).join()}}`);
}

function templateOf(outline: Outline): JsonValue {
  return JSON.parse(textOf(outline, outline.top, 'spec') || '{}')?.template ?? null;
}

function hasNewFailure(resource: string, now: Outline, oldStatus: string, status: string): boolean {
  if (oldStatus === status || !mayHaveFailed(resource, status)) return false;
  // The containers of a deleted pod end by a signal.
  if (textOf(now, now.metadata, 'deletionTimestamp') !== '') return false;
  const known = failuresOf(resource, oldStatus);
  return failuresOf(resource, status).some((failure) => !known.includes(failure));
}

const heartbeatTimes = /"lastHeartbeatTime":"[^"]*"/g;

function isHeartbeat(oldStatus: string, status: string): boolean {
  return (
    oldStatus.length === status.length && oldStatus.replace(heartbeatTimes, '') === status.replace(heartbeatTimes, '')
  );
}
