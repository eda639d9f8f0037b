import { timeText } from '@trireme/api-machinery';
import { counted } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import { services } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import type { RouteAnswer } from '@trireme/telemetry';
import { lastWriteMs } from '../events.ts';
import { asDoubt, distinct, type Finding, failing, waiting, withDetails } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { podsOf } from '../network/endpoints.ts';
import { collect, get, type Reading, routeEvidence } from '../reads.ts';
import { present } from '../wording.ts';
import { meaningOf, protocolHint } from './answer-meanings.ts';
import { judgeCertificates } from './certificates.ts';
import { isCurrent } from './pod-limits.ts';
import { runningTrouble } from './running-pods.ts';

const maxShown = 4;
/** Fewer errors can be chance. */
const leastErrors = 3;

type Backend = NonNullable<RouteAnswer['backend']>;

const isSuccess = ({ status, sign }: RouteAnswer): boolean => status < 400 && !sign?.startsWith('redirect-');

/** Adds to the finding about an Ingress or a route what the nodes have answered for it, and which certificates they serve. */
export function* withRouteEvidence(
  object: ApiObject,
  finding: Finding,
  backends: readonly Backend[],
  inquiry: Inquiry,
): Reading<Finding> {
  const evidence = yield* routeEvidence(object);
  const certificates = yield* judgeCertificates(
    object,
    evidence.flatMap((each) => each.certificates),
    inquiry.nowMs,
  );
  // An answer from before the last change says nothing about the present rules.
  const answers = merged(
    evidence
      .flatMap((each) => each.answers)
      .filter((each) => isCurrent(each, inquiry) && each.lastMs >= lastWriteMs(object)),
  );
  const isOpen = finding.state === 'ok';
  const failures = isOpen ? answers.filter((each) => !isSuccess(each)).slice(0, maxShown) : [];
  const judged = yield* collect(failures, (answer) => judgeAnswer(object, answer, answers, inquiry));
  const isUntried = isOpen && !inquiry.isScan && !answers.some(({ ownText }) => ownText === undefined);
  const hints = yield* collect(
    isUntried && judged.length === 0 ? backends.slice(0, maxShown) : [],
    function* (backend) {
      const service = yield* serviceOf(backend);
      const hint = service && protocolHint(object, service, backend.port);
      return (hint ? [hint] : (yield* troubleBehind(service, inquiry)).causes).map(asDoubt);
    },
  );
  const details = present(
    ...certificates.details,
    ...answers.slice(0, maxShown).map(lineOf),
    isOpen &&
      evidence.length > 0 &&
      answers.length === 0 &&
      'not checked: its answers, because no request has matched it lately. Send one, and ask again',
  );
  const found = distinct([...certificates.causes, ...judged, ...hints]);
  const faults = found.filter(({ state }) => state !== 'ok');
  if (faults.length === 0)
    return withDetails(isOpen && found.length > 0 ? { ...finding, causes: found } : finding, details);
  const causes = [...(finding.causes ?? []), ...faults];
  const [reason, message] = isOpen
    ? ['RequestsFail', `${finding.message}, but requests fail`]
    : [finding.reason, finding.message];
  return withDetails({ ...finding, ...waiting(object, reason, message, { causes }) }, details);
}

/** Adds up the nodes. Failures come first, the latest at the top. */
function merged(answers: readonly RouteAnswer[]): readonly RouteAnswer[] {
  const sorted = answers.toSorted((a, b) => Number(isSuccess(a)) - Number(isSuccess(b)) || b.lastMs - a.lastMs);
  return [...Map.groupBy(sorted, ({ rule, status }) => `${status} ${rule}`).values()].flatMap((group) =>
    group.slice(0, 1).map((latest) => ({ ...latest, count: group.reduce((sum, { count }) => sum + count, 0) })),
  );
}

function lineOf({ rule, status, count, lastMs, request, ownText, backend }: RouteAnswer): string {
  const origin =
    ownText === undefined ? backend && `from service/${backend.service}` : present('from the node', ownText).join(': ');
  return present(
    `${rule || 'any host'}: ${status} for ${counted(count, 'request')}`,
    `the last at ${timeText(lastMs)}`,
    request,
    origin,
  ).join(', ');
}

function* serviceOf(backend: Backend | undefined): Reading<Service | undefined> {
  const service = backend && (yield* get(services, backend.service, backend.namespace));
  return typeof service === 'object' ? service : undefined;
}

function* troubleBehind(service: Service | undefined, inquiry: Inquiry) {
  return yield* runningTrouble((service && (yield* podsOf(service))) ?? [], inquiry);
}

/** Any client can provoke an error, so only a failure of the server's side, with no later success of its rule, is a fault. */
function* judgeAnswer(
  object: ApiObject,
  answer: RouteAnswer,
  all: readonly RouteAnswer[],
  inquiry: Inquiry,
): Reading<readonly Finding[]> {
  const { rule, status, sign, count, lastMs, backend, ownText } = answer;
  const successes = all.filter((each) => each.rule === rule && isSuccess(each) && each.ownText === undefined);
  const isOver = successes.some((each) => each.lastMs > lastMs);
  const isClientsOwn = status >= 400 && status < 500 && (ownText === undefined || status === 401);
  // The objects show that the Service has endpoints by now.
  if (sign === 'no-endpoint' || (isClientsOwn && isOver) || (isOver && sign === 'refused')) return [];
  const service = yield* serviceOf(backend);
  const mayBeProtocol = successes.length === 0 && (status === 400 || sign === 'broken' || sign === 'malformed');
  const hint =
    mayBeProtocol && sign !== 'wants-tls' && service && backend
      ? protocolHint(object, service, backend.port)
      : undefined;
  if (hint) return [hint];
  const { reason, message, next, isSetting, isGuess } = meaningOf(object, answer);
  const behind = isSetting ? undefined : yield* troubleBehind(service, inquiry);
  // A page that is not found leaves an error in the log, which is a result and no cause.
  const explains = (cause: Finding): boolean =>
    cause.reason !== 'LogsErrors' &&
    cause.reason !== 'DataNotPersisted' &&
    !(status === 404 && reason !== 'BackendAnswersError');
  const causes = behind?.causes
    .filter(explains)
    .map((cause): Finding => (cause.state === 'ok' ? { ...cause, state: 'waiting' } : cause));
  const finding = failing(object, reason, message, { isGuess, next, details: behind?.details, causes });
  const isFault =
    !isOver &&
    (reason === 'BackendProtocolWrong' ||
      (count >= leastErrors && sign !== 'rate-limit' && (status >= 500 || sign === 'redirect-loop')));
  return [isFault ? finding : { ...asDoubt(finding), isGuess }];
}
