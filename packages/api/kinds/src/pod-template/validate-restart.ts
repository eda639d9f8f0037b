import type { FieldPath } from '@trireme/api-machinery';
import { fieldErrors } from '@trireme/api-machinery';
import type { Container } from '@trireme/schema/types/core/v1';
import type { Findings } from '../field-rules.ts';
import { mustBeOneOfIfSet, mustHaveAtMost } from '../field-rules.ts';

const maxRules = 20;
const maxExitCodes = 255;

/** Checks the restart policy and the restart rules of a container. */
export function* validateRestart(
  { restartPolicy, restartPolicyRules: rules = [] }: Container,
  path: FieldPath,
): Findings {
  if (restartPolicy === undefined && rules.length > 0) {
    yield fieldErrors.required(path.child('restartPolicy'), 'must specify restartPolicy when restart rules are used');
  }
  yield* mustBeOneOfIfSet(path.child('restartPolicy'), restartPolicy, ['Always', 'Never', 'OnFailure']);
  const list = path.child('restartPolicyRules');
  yield* mustHaveAtMost(list, rules, maxRules);
  for (const [i, { action, exitCodes }] of rules.entries()) {
    yield* mustBeOneOfIfSet(list.index(i).child('action'), action ?? '', ['Restart', 'RestartAllContainers']);
    const codes = list.index(i).child('exitCodes');
    if (!exitCodes) {
      yield fieldErrors.required(codes, 'must be specified');
      continue;
    }
    yield* mustBeOneOfIfSet(codes.child('operator'), exitCodes.operator ?? '', ['In', 'NotIn']);
    yield* mustHaveAtMost(codes.child('values'), exitCodes.values ?? [], maxExitCodes);
  }
}
