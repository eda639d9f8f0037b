import {
  type CompiledRule,
  chooseDestination,
  climbsUp,
  cookieOf,
  corsChanges,
  type Destination,
  type HeaderChanges,
  type HttpFilter,
  isPreflight,
  type RequestFacts,
  type RequestVariables,
  redirectLocation,
  type ServicePort,
  withQuery,
  withVariables,
} from '@trireme/http-routing';
import { type Fields, fieldOf } from '@trireme/http1';
import type { Forward, OwnAnswer } from './action.ts';
import { markedDestination } from './affinity-cookie.ts';
import { changeFields } from './change-fields.ts';
import type { ClientPlace, ClientRequest } from './client/client-stream.ts';
import { forwardedFields, withoutLookAlikes } from './forwarded-fields.ts';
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

/** A request with the rule that it has matched. */
interface Matched {
  readonly rule: HostRule;
  readonly request: ClientRequest;
  readonly place: ClientPlace;
  readonly facts: RequestFacts;
  readonly host: string;
}

export function decide(routing: PortRouting, request: ClientRequest, place: ClientPlace): Decision {
  const { path, query } = parseRequestTarget(request.target);
  const host = hostOf(request.authority);
  const { serverName } = place;
  if (serverName && serverName !== host && routing.isMisdirected(serverName, host)) return misdirected;
  const facts: RequestFacts = { method: request.method, path, query, header: (name) => fieldOf(request.fields, name) };
  const rule = routing.findRule(host, facts);
  if (!rule) return noRule;
  const matched = { rule, request, place, facts, host };
  const { filters: ofRule = [] } = rule.rule;
  const destination = destinationOf(matched) ?? { weight: 1, status: 500 };
  const filters = 'backend' in destination && destination.filters ? [...ofRule, ...destination.filters] : ofRule;
  const early = filters.length > 0 ? answerOfFilters(filters, matched) : undefined;
  // Without TLS, the redirect leads the client to the handshake.
  const needsCertificate = rule.access && !(early && place.scheme === 'http');
  const refusal = needsCertificate ? rule.access.checkCertificate(place, variablesOf(matched)) : undefined;
  const action = refusal ?? early ?? actionFor(destination, filters, matched);
  return { rule, answerChanges: answerChangesOf(filters, facts), action };
}

function destinationOf({ rule: { rule, wantsCanary }, facts }: Matched): Destination | undefined {
  const { destinations, affinity } = rule;
  const wish = wantsCanary?.(facts);
  if (wish !== undefined) return destinations[Number(wish)];
  const cookie = affinity && destinations.length > 1 ? cookieOf(facts, affinity.name) : undefined;
  return (
    (cookie ? markedDestination(destinations, cookie) : undefined) ?? chooseDestination(destinations, Math.random())
  );
}

function answerOfFilters(filters: readonly HttpFilter[], matched: Matched): OwnAnswer | undefined {
  const { rule, place, facts, host } = matched;
  // Browsers follow no redirect of a preflight request.
  if (filters.some(({ type }) => type === 'cors') && isPreflight(facts))
    return { type: 'answer', status: 204, text: '' };
  for (const filter of filters) {
    if (filter.type === 'redirect')
      return moved(
        filter.status,
        redirectLocation(filter, { ...place, path: facts.path, query: facts.query, host }, rule),
      );
    if (filter.type === 'redirect-to' && (filter.onlyPath ?? facts.path) === facts.path)
      return moved(filter.status, withVariables(filter.url, variablesOf(matched)));
  }
  return undefined;
}

function moved(status: number, location: string): OwnAnswer {
  return { type: 'answer', status, text: `moved to ${location}`, fields: [['location', location]] };
}

function actionFor(destination: Destination, filters: readonly HttpFilter[], matched: Matched): Decision['action'] {
  const { rule, request, place, facts } = matched;
  const { timeouts, maxBodyBytes, affinity, isRefusal } = rule.rule;
  const login = rule.access?.checkAddress(variablesOf(matched));
  if (login?.type === 'answer') return login;
  if (!('backend' in destination)) {
    const text = destination.status === 400 ? nearProtected : isRefusal ? unprotected : noDestination;
    return { type: 'answer', status: destination.status, text };
  }
  if (maxBodyBytes && Number(facts.header('content-length')) > maxBodyBytes) return bodyTooLarge;
  const forwarded = forwardedFields(request, place);
  const { target, fields, mirrors } = changeRequest(
    filters,
    rule,
    facts,
    rule.access?.withCertificate(forwarded, place) ?? forwarded,
  );
  if (climbsUp(facts.path) || (filters.length > 0 && climbsUp(target.replace(/\?.*/, '')))) return ambiguousPath;
  const { backend, protocol, tls } = destination;
  const affinityCookie = affinity && cookieOf(facts, affinity.name);
  return { type: 'forward', backend, protocol, tls, target, fields, mirrors, timeouts, login, affinityCookie };
}

function variablesOf({
  request: { method, authority },
  place: { scheme, address },
  facts,
  host,
}: Matched): RequestVariables {
  return { method, scheme, authority, host, address, target: withQuery(facts.path, facts.query) };
}

function changeRequest(
  filters: readonly HttpFilter[],
  rule: CompiledRule,
  facts: RequestFacts,
  forwarded: Fields,
): Pick<Forward, 'target' | 'fields' | 'mirrors'> {
  let fields = forwarded;
  let { path } = facts;
  const mirrors: ServicePort[] = [];
  for (const filter of filters) {
    if (filter.type === 'request-headers') fields = changeFields(withoutLookAlikes(fields, filter), filter);
    else if (filter.type === 'mirror') {
      if (Math.random() < (filter.share ?? 1)) mirrors.push(filter.backend);
    } else if (filter.type === 'rewrite') {
      if (filter.path) path = rule.changePath(path, filter.path);
      if (filter.host) fields = changeFields(fields, { set: [{ name: 'host', value: filter.host }] });
    }
  }
  return { target: withQuery(path, facts.query), fields, mirrors };
}

function answerChangesOf(filters: readonly HttpFilter[], facts: RequestFacts): readonly HeaderChanges[] {
  const changes: HeaderChanges[] = [];
  for (const filter of filters) {
    if (filter.type === 'response-headers') changes.push(filter);
    else if (filter.type === 'cors') changes.push(corsChanges(filter, facts));
  }
  return changes;
}
