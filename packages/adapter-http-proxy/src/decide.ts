import {
  type CompiledRule,
  chooseDestination,
  type HeaderChanges,
  type HttpFilter,
  type HttpTimeouts,
  redirectLocation,
  type ServicePort,
} from '@trireme/http-routing';
import { changeFields } from './change-fields.ts';
import type { ClientPlace, ClientRequest } from './client/client-stream.ts';
import { forwardedFields } from './forwarded-fields.ts';
import { type Fields, fieldOf } from './http1/fields.ts';
import type { PortRouting } from './port-routing.ts';
import { hostOf, parseRequestTarget, type RequestTarget } from './request-target.ts';

/** The data path answers the request itself, or passes it on. */
export type Decision =
  | { readonly type: 'answer'; readonly status: number; readonly text: string; readonly location?: string }
  | {
      readonly type: 'forward';
      readonly backend: ServicePort;
      readonly protocol: 'h2c' | undefined;
      readonly target: string;
      readonly fields: Fields;
      readonly answerChanges: readonly HeaderChanges[];
      readonly mirrors: readonly ServicePort[];
      readonly timeouts: HttpTimeouts | undefined;
    };

const noRule: Decision = { type: 'answer', status: 404, text: 'no rule for this host and path' };
const noDestination = 'the rule for this host and path has no destination';

export function decide(routing: PortRouting, request: ClientRequest, place: ClientPlace): Decision {
  const target = parseRequestTarget(request.target);
  const host = hostOf(request.authority);
  const rule = routing.findRule(host, {
    method: request.method,
    path: target.path,
    query: target.query,
    header: (name) => fieldOf(request.fields, name),
  });
  if (!rule) return noRule;
  const { destinations, filters = [], timeouts } = rule.rule;
  const redirect = filters.find((filter) => filter.type === 'redirect');
  if (redirect) {
    const location = redirectLocation(redirect, { ...place, ...target, host }, rule);
    return { type: 'answer', status: redirect.status, text: `moved to ${location}`, location };
  }
  const destination = chooseDestination(destinations, Math.random());
  if (!destination) return { type: 'answer', status: 500, text: noDestination };
  if (!('backend' in destination)) return { type: 'answer', status: destination.status, text: noDestination };
  const all = destination.filters ? [...filters, ...destination.filters] : filters;
  const {
    target: newTarget,
    fields,
    answerChanges,
    mirrors,
  } = applyFilters(all, rule, { target, fields: forwardedFields(request, place) });
  const { backend, protocol } = destination;
  return { type: 'forward', backend, protocol, target: newTarget, fields, answerChanges, mirrors, timeouts };
}

function applyFilters(
  filters: readonly HttpFilter[],
  rule: CompiledRule,
  start: { readonly target: RequestTarget; readonly fields: Fields },
) {
  let { fields } = start;
  let { path } = start.target;
  const answerChanges: HeaderChanges[] = [];
  const mirrors: ServicePort[] = [];
  for (const filter of filters) {
    if (filter.type === 'request-headers') fields = changeFields(fields, filter);
    else if (filter.type === 'response-headers') answerChanges.push(filter);
    else if (filter.type === 'mirror') {
      if (Math.random() < (filter.share ?? 1)) mirrors.push(filter.backend);
    } else if (filter.type === 'rewrite') {
      if (filter.path) path = rule.changePath(path, filter.path);
      if (filter.host) fields = changeFields(fields, { set: [{ name: 'host', value: filter.host }] });
    }
  }
  const { query } = start.target;
  return { target: query === '' ? path : `${path}?${query}`, fields, answerChanges, mirrors };
}
