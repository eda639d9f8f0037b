import { type FieldPath, fieldErrors, fieldPath, validateImmutable } from '@trireme/api-machinery';
import { isRepeatedAt } from '@trireme/base';
import type { CSIDriver, TokenRequest } from '@trireme/schema/types/storage/v1';
import { type Findings, mustBeOneOfIfSet } from '../../field-rules.ts';

const groupPolicies = ['File', 'None', 'ReadWriteOnceWithFSType'];
const minUpdatePeriodSeconds = 10;
const minTokenSeconds = 600;
const maxTokenSeconds = 2 ** 32;

export function* validateDriver({ spec }: CSIDriver): Findings {
  const path = fieldPath('spec');
  yield* mustBeOneOfIfSet(path.child('fsGroupPolicy'), spec.fsGroupPolicy, groupPolicies);
  yield* validateTokens(spec.tokenRequests ?? [], path.child('tokenRequests'));
  for (const mode of spec.volumeLifecycleModes ?? []) {
    yield* mustBeOneOfIfSet(path.child('volumeLifecycleModes'), mode, ['Persistent', 'Ephemeral']);
  }
  const period = spec.nodeAllocatableUpdatePeriodSeconds;
  if (period !== undefined && period < minUpdatePeriodSeconds) {
    const message = `must be greater than or equal to ${minUpdatePeriodSeconds} seconds`;
    yield fieldErrors.invalid(path.child('nodeAllocatableUpdatePeriodSeconds'), period, message);
  }
  if (spec.serviceAccountTokenInSecrets === undefined || spec.tokenRequests?.length) return;
  yield fieldErrors.invalid(
    path.child('serviceAccountTokenInSecrets'),
    spec.serviceAccountTokenInSecrets,
    'serviceAccountTokenInSecrets is set but no tokenRequests are specified',
  );
}

function* validateTokens(requests: readonly TokenRequest[], path: FieldPath): Findings {
  const audiences = requests.map(({ audience }) => audience);
  for (const [i, { audience, expirationSeconds: seconds = minTokenSeconds }] of requests.entries()) {
    if (isRepeatedAt(audiences, i)) {
      yield fieldErrors.duplicate(path.index(i).child('audience'), audience);
      continue;
    }
    const field = path.index(i).child('expirationSeconds');
    if (seconds < minTokenSeconds) {
      yield fieldErrors.invalid(field, seconds, 'may not specify a duration less than 10 minutes');
    }
    if (seconds > maxTokenSeconds) {
      yield fieldErrors.invalid(field, seconds, 'may not specify a duration larger than 2^32 seconds');
    }
  }
}

export function* validateDriverUpdate({ spec }: CSIDriver, { spec: old }: CSIDriver): Findings {
  // As upstream, the error names a field that does not exist.
  yield* validateImmutable(spec.attachRequired, old.attachRequired, 'spec.attachedRequired');
  yield* validateImmutable(spec.volumeLifecycleModes, old.volumeLifecycleModes, 'spec.volumeLifecycleModes');
}
