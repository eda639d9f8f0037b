import { describeObject } from '../describe-change.ts';
import type { Violation } from '../journal.ts';
import type { LoggedChange, LoggedRequest, RequestLog } from '../request-log.ts';
import { fieldsOf } from './fields.ts';

export interface UnguardedUpdate {
  readonly violation: Violation;
  readonly request: LoggedRequest;
  /** True if it has undone the write before it. Otherwise it only could have. */
  readonly hasCollided: boolean;
}

/** Finds an update of the operator without a resourceVersion, if possible one that has undone another write. */
export function findUnguardedUpdate({ changes }: RequestLog): UnguardedUpdate | undefined {
  let first: UnguardedUpdate | undefined;
  for (const [position, change] of changes.entries()) {
    const request = change.request();
    // A scale has only one field, so nothing else can be lost.
    if (request?.author !== 'operator' || !request.isUnguarded || request.subresource === 'scale') continue;
    const { uid } = change.object.metadata;
    const previous = changes.findLast((other, i) => i < position && other.object.metadata.uid === uid);
    const undone = previous?.old ? undoneFields(previous, change) : [];
    const object = describeObject(change.object);
    const effect = undone.length > 0 ? `undid the write before it (${undone.join(', ')})` : 'can undo other writes';
    const what = `the operator updated ${object} without a resourceVersion, which ${effect}. Send the version that it has read, or use a patch`;
    const violation = { checker: 'guarded-updates', what, object, atMs: change.atMs };
    if (undone.length > 0) return { violation, request, hasCollided: true };
    first ??= { violation, request, hasCollided: false };
  }
  return first;
}

function undoneFields(earlier: LoggedChange, later: LoggedChange): readonly string[] {
  const [before, between, after] = [fieldsOf(earlier.old), fieldsOf(earlier.object), fieldsOf(later.object)];
  return [...new Set([...before.keys(), ...between.keys()])].filter(
    (path) =>
      !path.startsWith('metadata.managedFields') &&
      before.get(path) !== between.get(path) &&
      between.get(path) !== after.get(path) &&
      (before.get(path) === after.get(path) || !after.has(path)),
  );
}
