import { CodedError } from '@trireme/base';
import { StatusError } from '../errors/status-error.ts';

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
