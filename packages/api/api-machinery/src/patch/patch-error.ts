import { CodedError, withinSteps } from '@trireme/base';
import { StatusError } from '../errors/status-error.ts';
import { statusErrors } from '../errors/status-errors.ts';

/**
 * The error for a well-formed patch that cannot be applied. Clients get upstream's general message. `cause` has the
 * reason, for logs.
 */
export function patchNotApplicable(why: string, code = 'not-applicable'): StatusError {
  return new StatusError(
    {
      apiVersion: 'v1',
      kind: 'Status',
      metadata: {},
      status: 'Failure',
      message: 'the server rejected our request due to an error in our request',
      reason: 'Invalid',
      details: {},
      code: 422,
    },
    { cause: new CodedError(code, why) },
  );
}

/** Enough for a patch that changes each value of the largest object once. */
const maxPatchSteps = 500_000;

/** A patch can name one large list or map many times, and runs on the thread that carries Raft. Throws a StatusError 413. */
export function withinPatchLimit<T>(apply: () => T): T {
  const done = withinSteps(maxPatchSteps, () => ({ result: apply() }));
  if (done) return done.result;
  throw statusErrors.requestEntityTooLarge('the patch changes large lists or maps too often: send it in smaller parts');
}
