import type { ApiObject } from '@trireme/schema';
import type { ClusterState } from '../cluster-state.ts';
import { describeObject } from '../describe-change.ts';
import type { Violation } from '../journal.ts';
import type { RequestLog } from '../request-log.ts';

type Objects = Pick<ClusterState, 'all'>;

/** No object outlives its owners. */
export function findOrphan(state: Objects): Violation | undefined {
  const objects = state.all();
  const uids = new Set(objects.map(({ metadata }) => metadata.uid));
  for (const object of objects) {
    const owner = object.metadata.ownerReferences?.find(({ uid }) => !uids.has(uid));
    if (owner) return violation('gone-with-owner', object, `has survived its owner ${owner.kind} ${owner.name}`);
  }
  return undefined;
}

/** Each deletion completes. */
export function findStuckDeletion(state: Objects): Violation | undefined {
  const stuck = state.all().find(({ metadata }) => metadata.deletionTimestamp);
  const finalizers = stuck?.metadata.finalizers?.join(', ') ?? 'none';
  return stuck && violation('deletions-end', stuck, `is still being deleted; finalizers: ${finalizers}`);
}

/**
 * For the time after the scenario's objects were deleted: finds an object that the operator has made for them, and that nothing
 * removes. Objects that it has created before `sinceMs` are its own.
 */
export function findLeftover(state: Objects, { changes }: RequestLog, sinceMs: number): Violation | undefined {
  const made = changes.filter((change) => change.type === 'created' && change.request()?.author === 'operator');
  const uids = new Set(made.filter(({ atMs }) => atMs >= sinceMs).map(({ object }) => object.metadata.uid));
  const left = state.all().find(({ metadata }) => uids.has(metadata.uid) && !metadata.ownerReferences?.length);
  const what =
    "was created by the operator, has no owner, and is left after the scenario's objects were deleted. Give it an owner reference, or delete it in a finalizer";
  return left && violation('has-owner', left, what);
}

function violation(checker: string, subject: ApiObject, what: string): Violation {
  const object = describeObject(subject);
  return { checker, what: `${object} ${what}`, object };
}
