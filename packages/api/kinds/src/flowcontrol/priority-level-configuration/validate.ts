import { type FieldPath, fieldErrors, fieldPath } from '@trireme/api-machinery';
import { equalJson } from '@trireme/base';
import type {
  LimitedPriorityLevelConfiguration,
  LimitResponse,
  PriorityLevelConfiguration,
  PriorityLevelConfigurationSpec,
  QueuingConfiguration,
} from '@trireme/schema/types/flowcontrol/v1';
import { type Findings, mustBeBetween, mustBeOneOf } from '../../field-rules.ts';
import { mandatoryPriorityLevels } from '../default-priority-levels.ts';

const mostQueues = 10_000_000;
/** The hash of a flow has this many bits. They must suffice to choose its queues. */
const hashBits = 60;

function* mustBePositive(value: number, path: FieldPath): Findings {
  if (value <= 0) yield fieldErrors.invalid(path, value, 'must be positive');
}

function* mustBeShares(value: number | undefined, path: FieldPath): Findings {
  if (value !== undefined && value < 0) yield fieldErrors.invalid(path, value, 'must be a non-negative integer');
}

/** An upper limit of the bits that choose `handSize` of `queues` queues. */
const neededBits = (queues: number, handSize: number): number => Math.ceil(Math.log2(queues) * handSize);

function* validateQueuing(queuing: QueuingConfiguration, path: FieldPath): Findings {
  const { queueLengthLimit = 0, queues = 0, handSize = 0 } = queuing;
  yield* mustBePositive(queueLengthLimit, path.child('queueLengthLimit'));
  yield* mustBePositive(queues, path.child('queues'));
  if (queues > mostQueues) {
    yield fieldErrors.invalid(path.child('queues'), queues, `must not be greater than ${mostQueues}`);
  }
  const handPath = path.child('handSize');
  if (handSize <= 0) yield* mustBePositive(handSize, handPath);
  else if (handSize > queues) {
    yield fieldErrors.invalid(handPath, handSize, `should not be greater than queues (${queues})`);
  } else if (neededBits(queues, handSize) > hashBits) {
    const message = `required entropy bits of deckSize ${queues} and handSize ${handSize} should not be greater than ${hashBits}`;
    yield fieldErrors.invalid(handPath, handSize, message);
  }
}

function* validateResponse({ type, queuing }: LimitResponse, path: FieldPath): Findings {
  const queuingPath = path.child('queuing');
  if (type === 'Reject') {
    if (queuing) yield fieldErrors.forbidden(queuingPath, 'must be nil if limited.limitResponse.type is not Limited');
  } else if (type !== 'Queue') yield fieldErrors.notSupported(path.child('type'), type, ['Queue', 'Reject']);
  else if (queuing) yield* validateQueuing(queuing, queuingPath);
  else yield fieldErrors.required(queuingPath, 'must not be empty if limited.limitResponse.type is Limited');
}

function* validateLimited(limited: LimitedPriorityLevelConfiguration, path: FieldPath): Findings {
  yield* mustBeShares(limited.nominalConcurrencyShares, path.child('nominalConcurrencyShares'));
  yield* validateResponse(limited.limitResponse ?? { type: '' }, path.child('limitResponse'));
  yield* mustBeBetween(path.child('lendablePercent'), limited.lendablePercent, 0, 100);
  const borrowing = limited.borrowingLimitPercent;
  if (borrowing !== undefined && borrowing < 0) {
    const message = 'if specified, must be a non-negative integer';
    yield fieldErrors.invalid(path.child('borrowingLimitPercent'), borrowing, message);
  }
}

function* validateSpec(name: string, spec: PriorityLevelConfigurationSpec, path: FieldPath): Findings {
  const { type, exempt, limited } = spec;
  if ((name === 'exempt') !== (type === 'Exempt')) {
    yield fieldErrors.invalid(path.child('type'), type, "must be 'Exempt' if and only if `name` is 'exempt'");
  }
  const [exemptPath, limitedPath] = [path.child('exempt'), path.child('limited')];
  if (type === 'Exempt') {
    if (limited) yield fieldErrors.forbidden(limitedPath, 'must be nil if the type is not Limited');
    yield* mustBeShares(exempt?.nominalConcurrencyShares, exemptPath.child('nominalConcurrencyShares'));
    yield* mustBeBetween(exemptPath.child('lendablePercent'), exempt?.lendablePercent, 0, 100);
  } else if (type === 'Limited') {
    if (exempt) yield fieldErrors.forbidden(exemptPath, 'must be nil if the type is Limited');
    if (limited) yield* validateLimited(limited, limitedPath);
    else yield fieldErrors.required(limitedPath, 'must not be empty when type is Limited');
  } else yield* mustBeOneOf(path.child('type'), type, ['Exempt', 'Limited']);
}

/** Administrators can change only the `exempt` part of the mandatory level 'exempt', and nothing of 'catch-all'. */
function* mustKeepMandatory({ metadata, spec }: PriorityLevelConfiguration, path: FieldPath): Findings {
  const { name } = metadata;
  const fixed = mandatoryPriorityLevels.find((level) => level.metadata.name === name)?.spec;
  if (!fixed) return;
  const isExempt = name === 'exempt';
  if (equalJson(isExempt ? { ...spec, exempt: fixed.exempt } : spec, fixed)) return;
  const except = isExempt ? " except the 'spec.exempt' field" : '';
  yield fieldErrors.invalid(path, spec, `spec of '${name}'${except} must equal the fixed value`);
}

export function* validatePriorityLevel(level: PriorityLevelConfiguration): Findings {
  const path = fieldPath('spec');
  yield* validateSpec(level.metadata.name ?? '', level.spec, path);
  yield* mustKeepMandatory(level, path);
}
