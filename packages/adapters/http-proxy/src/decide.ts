import {
  challengeAnswer,
  chooseDestination,
  climbsUp,
  cookieOf,
  type Destination,
  type HeaderChanges,
  type RequestFacts,
  type ServicePort,
  withQuery,
} from '@trireme/http-routing';
import { fieldOf } from '@trireme/http1';
import type { Forward, OwnAnswer } from './action.ts';
import { markedDestination } from './affinity-cookie.ts';
import { answerChangesOf, applyFilters, type Filtered, type Matched, variablesOf } from './apply-filters.ts';
import type { ClientPlace, ClientRequest } from './client/client-stream.ts';
import { changeRequestFields, forwardedFields } from './forwarded-fields.ts';
import type { HostRule, PortRouting } from './port-routing.ts';
import { hostOf, parseRequestTarget } from './request-target.ts';

export interface Decision {
  /** Undefined if no rule matches. */
  readonly rule: HostRule | undefined;
  /** Applied to every answer, whether an endpoint or the data path itself gives it. */
  readonly answerChanges: readonly HeaderChanges[];
  readonly action: OwnAnswer | Forward;
}

const noRule: Decision = {
  rule: undefined,
  answerChanges: [],
  action: { type: 'answer', status: 404, text: 'no rule for this host and path' },
};
/** Browsers send the request again on a new connection (RFC 9110, 15.5.20). */
const misdirected: Decision = {
  ...noRule,
  action: { type: 'answer', status: 421, text: 'the TLS handshake has named a host of another listener' },
};
const noDestination = 'the rule for this host and path has no destination';
const unprotected = 'the rule for this host and path needs protection that this server cannot provide';
const nearProtected = 'some servers would read this path as a protected one';
const ambiguousPath: OwnAnswer = { type: 'answer', status: 400, text: 'the path has a hidden segment ".."' };

export const bodyTooLarge: OwnAnswer = { type: 'answer', status: 413, text: 'the body of the request is too large' };

export function decide(
  routing: PortRouting,
  request: ClientRequest,
  place: ClientPlace,
  backends: { hasEndpoints(backend: ServicePort): boolean },
): Decision {
  const { path, query } = parseRequestTarget(request.target);
  const host = hostOf(request.authority);
  const proof = routing.challenges && challengeAnswer(routing.challenges, host, path);
  if (proof) return { ...noRule, action: { type: 'answer', status: 200, text: proof } };
  const { serverName } = place;
  if (serverName && serverName !== host && routing.isMisdirected(serverName, host)) return misdirected;
  const facts: RequestFacts = { method: request.method, path, query, header: (name) => fieldOf(request.fields, name) };
  const rule = routing.findRule(host, facts);
  if (!rule) return noRule;
  const matched = { rule, request, place, facts, host };
  const { filters: ofRule = [] } = rule.rule;
  const [main, canary] = rule.rule.destinations;
  const isCanaryDown = rule.rule.canary && !(canary && 'backend' in canary && backends.hasEndpoints(canary.backend));
  const destination = (isCanaryDown ? main : destinationOf(matched)) ?? { weight: 1, status: 500 };
  const filters = 'backend' in destination && destination.filters ? [...ofRule, ...destination.filters] : ofRule;
  const filtered = applyFilters(filters, matched);
  // Without TLS, the redirect leads the client to the handshake.
  const needsCertificate = rule.access && !(filtered.type === 'answer' && place.scheme === 'http');
  const refusal = needsCertificate ? rule.access.checkCertificate(place, variablesOf(matched)) : undefined;
  const action = refusal ?? (filtered.type === 'answer' ? filtered : actionFor(destination, filtered, matched));
  return { rule, answerChanges: answerChangesOf(filters, matched), action };
}

function destinationOf({ rule: { rule, wantsCanary }, facts }: Matched<HostRule>): Destination | undefined {
  const { destinations, affinity } = rule;
  const wish = wantsCanary?.(facts);
  if (wish !== undefined) return destinations[Number(wish)];
  const cookie = affinity && destinations.length > 1 ? cookieOf(facts, affinity.name) : undefined;
  return (
    (cookie ? markedDestination(destinations, cookie) : undefined) ?? chooseDestination(destinations, Math.random())
  );
}

function actionFor(destination: Destination, filtered: Filtered, matched: Matched<HostRule>): Decision['action'] {
  const { rule, request, place, facts } = matched;
  const { timeouts, maxBodyBytes, affinity, isRefusal } = rule.rule;
  const check = rule.access?.checkAddress(variablesOf(matched));
  if (check?.type === 'answer') return check;
  if (!('backend' in destination)) {
    const text = destination.status === 400 ? nearProtected : isRefusal ? unprotected : noDestination;
    return { type: 'answer', status: destination.status, text };
  }
  if (maxBodyBytes && Number(facts.header('content-length')) > maxBodyBytes) return bodyTooLarge;
  const forwarded = forwardedFields(request, place);
  const { path, changes, atLogin, mirrors } = filtered;
  const login = check && { ...check, ...atLogin };
  const due = login || !atLogin ? changes : [...changes, ...atLogin.laterChanges];
  const fields = due.reduce(changeRequestFields, rule.access?.withCertificate(forwarded, place) ?? forwarded);
  if (climbsUp(facts.path) || (path !== facts.path && climbsUp(path.replace(/\?.*/, '')))) return ambiguousPath;
  const target = withQuery(path, facts.query);
  const { backend, protocol, tls } = destination;
  const affinityCookie = affinity && cookieOf(facts, affinity.name);
  return { type: 'forward', backend, protocol, tls, target, fields, mirrors, timeouts, login, affinityCookie };
}
