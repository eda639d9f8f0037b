import {
  type CompiledRule,
  corsChanges,
  editPath,
  editUrl,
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
import type { OwnAnswer } from './action.ts';
import type { ClientPlace, ClientRequest } from './client/client-stream.ts';

/** A request with the rule that it has matched. */
export interface Matched<Rule = CompiledRule> {
  readonly rule: Rule;
  readonly request: ClientRequest;
  readonly place: ClientPlace;
  readonly facts: RequestFacts;
  readonly host: string;
}

/** A request that has passed its filters. */
export interface Filtered {
  readonly type: 'filtered';
  readonly path: string;
  /** Of the request's headers, up to the login. */
  readonly changes: readonly HeaderChanges[];
  /** Set if the filters name the place of the login. */
  readonly atLogin: { readonly target: string; readonly laterChanges: readonly HeaderChanges[] } | undefined;
  readonly mirrors: readonly ServicePort[];
}

const tooLong: OwnAnswer = { type: 'answer', status: 414, text: 'the URL is too long to be rewritten' };

export function applyFilters(filters: readonly HttpFilter[], matched: Matched): Filtered | OwnAnswer {
  const { rule, facts } = matched;
  // Browsers follow no redirect of a preflight request.
  if (filters.some(({ type }) => type === 'cors') && isPreflight(facts))
    return { type: 'answer', status: 204, text: '' };
  let { path } = facts;
  let atLogin: Filtered['atLogin'];
  const first: HeaderChanges[] = [];
  let changes = first;
  const mirrors: ServicePort[] = [];
  for (const filter of filters) {
    switch (filter.type) {
      case 'login':
        if (atLogin) break;
        changes = [];
        atLogin = { target: withQuery(path, facts.query), laterChanges: changes };
        break;
      case 'request-headers':
        changes.push(expanded(filter, matched));
        break;
      case 'mirror':
        if (Math.random() < (filter.share ?? 1)) mirrors.push(filter.backend);
        break;
      case 'rewrite':
        if (filter.path) path = rule.changePath(path, filter.path);
        if (filter.host) changes.push({ set: [{ name: 'host', value: filter.host }] });
        break;
      case 'rewrite-to':
        path = withVariables(filter.target, variablesOf(matched)).replace(/^\/?/, '/');
        break;
      case 'edit-path': {
        const edited = editPath(path, filter.edit);
        if (edited === 'too-long') return tooLong;
        path = edited.path;
        if (edited.header) changes.push({ add: [edited.header] });
        break;
      }
      default: {
        const answer = redirectOf(filter, path, matched);
        if (answer) return answer;
      }
    }
  }
  return { type: 'filtered', path, changes: first, atLogin, mirrors };
}

function redirectOf(filter: HttpFilter, path: string, matched: Matched): OwnAnswer | undefined {
  const { rule, request, place, facts, host } = matched;
  const { method, query } = facts;
  const keepingMethod = (status: number): number => (method === 'GET' ? status : status === 301 ? 308 : 307);
  if (filter.type === 'redirect-to') {
    const url = withVariables(filter.url, variablesOf(matched));
    return moved(filter.status, filter.keepsQuery ? withQuery(url, query) : url);
  }
  if (filter.type === 'redirect-regex') {
    const url = editUrl(`${place.scheme}://${request.authority}`, path, query, filter);
    return url === 'too-long' ? tooLong : url && moved(keepingMethod(filter.status), url.text);
  }
  if (filter.type !== 'redirect' || (filter.onlyOtherScheme && filter.scheme === place.scheme)) return undefined;
  const location = redirectLocation(filter, { ...place, path: facts.path, query, host }, rule);
  return moved(filter.keepsMethod ? keepingMethod(filter.status) : filter.status, location);
}

function moved(status: number, location: string): OwnAnswer {
  return { type: 'answer', status, text: `moved to ${location}`, fields: [['location', location]] };
}

export function answerChangesOf(filters: readonly HttpFilter[], matched: Matched): readonly HeaderChanges[] {
  const changes: HeaderChanges[] = [];
  for (const filter of filters) {
    if (filter.type === 'response-headers') changes.push(expanded(filter, matched));
    else if (filter.type === 'cors') changes.push(corsChanges(filter, matched.facts));
  }
  return changes;
}

function expanded(changes: HeaderChanges, matched: Matched): HeaderChanges {
  if (!changes.hasVariables) return changes;
  const variables = variablesOf(matched);
  const expand = (headers: HeaderChanges['set'] = []) =>
    headers.map(({ name, value }) => {
      const text = withVariables(value, variables, 'header');
      // A group or a header of the client can have any character.
      return { name, value: name === 'host' && !/^[\w.:[\]-]+$/.test(text) ? variables.authority : text };
    });
  return { ...changes, set: expand(changes.set), add: expand(changes.add) };
}

export function variablesOf({ rule, request, place, facts, host }: Matched): RequestVariables {
  const { method, authority } = request;
  const { scheme, port, address } = place;
  const { path, query, header } = facts;
  const groups = () => rule.groupsOf(path);
  const target = withQuery(path, query);
  return { method, scheme, port, authority, host, address, target, header, groups, ofRule: rule.rule.variables };
}
