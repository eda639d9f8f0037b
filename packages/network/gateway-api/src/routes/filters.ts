import type { HeaderChanges, HttpFilter, PathChange, RoutingView } from '@trireme/http-routing';
import { type Finding, problem } from '../finding.ts';
import type {
  Cors,
  HeaderModifier,
  PathModifier,
  RequestMirror,
  RequestRedirect,
  Route,
  RouteFilter,
} from '../kinds/routes.ts';
import { backendOf, isProblem } from './backends.ts';

export interface Filters {
  readonly filters: readonly HttpFilter[];
  /** References of filters that could not be resolved. */
  readonly unresolved: readonly Finding[];
  /** True if a filter of the user cannot be applied. Requests must then fail instead of passing without it. */
  readonly blocked: boolean;
}

export function translateFilters(view: RoutingView, route: Route, filters: readonly RouteFilter[] = []): Filters {
  const unresolved: Finding[] = [];
  let blocked = false;
  const translated = filters.flatMap((filter): readonly HttpFilter[] => {
    switch (filter.type) {
      case 'RequestHeaderModifier':
        return [{ type: 'request-headers', ...headerChanges(filter.requestHeaderModifier) }];
      case 'ResponseHeaderModifier':
        return [{ type: 'response-headers', ...headerChanges(filter.responseHeaderModifier) }];
      case 'RequestRedirect':
        return [redirect(filter.requestRedirect)];
      case 'URLRewrite': {
        const { hostname, path } = filter.urlRewrite;
        return [{ type: 'rewrite', host: hostname, path: path && pathChange(path) }];
      }
      case 'RequestMirror': {
        const backend = backendOf(view, route, filter.requestMirror.backendRef);
        if (isProblem(backend)) unresolved.push(backend);
        else if (backend.tls)
          unresolved.push(problem('UnsupportedProtocol', 'a mirror cannot follow a BackendTLSPolicy'));
        else return [{ type: 'mirror', backend: backend.port, share: shareOf(filter.requestMirror) }];
        return [];
      }
      case 'CORS':
        return [cors(filter.cors)];
      case 'ExtensionRef': {
        const { kind, name } = filter.extensionRef;
        unresolved.push(problem('InvalidKind', `the filter ${kind} ${name} is not supported`));
        blocked = true;
        return [];
      }
      default: {
        // Definitions of other releases and channels have more types, such as ExternalAuth.
        const { type } = filter as { readonly type: string };
        unresolved.push(problem('InvalidKind', `filters of type ${type} are not supported`));
        blocked = true;
        return [];
      }
    }
  });
  return { filters: translated, unresolved, blocked };
}

function headerChanges({ set = [], add = [], remove = [] }: HeaderModifier): HeaderChanges {
  const lower = <T extends { readonly name: string }>(header: T): T => ({ ...header, name: header.name.toLowerCase() });
  return { set: set.map(lower), add: add.map(lower), remove: remove.map((name) => name.toLowerCase()) };
}

function redirect({ statusCode = 302, scheme, hostname, port, path }: RequestRedirect): HttpFilter {
  return { type: 'redirect', status: statusCode, scheme, host: hostname, port, path: path && pathChange(path) };
}

function cors(given: Cors): HttpFilter {
  return {
    type: 'cors',
    origins: given.allowOrigins ?? [],
    methods: given.allowMethods ?? [],
    headers: given.allowHeaders ?? [],
    exposedHeaders: given.exposeHeaders ?? [],
    allowsCredentials: given.allowCredentials ?? false,
    maxAgeSeconds: given.maxAge ?? 5,
  };
}

function pathChange(path: PathModifier): PathChange {
  return path.type === 'ReplaceFullPath'
    ? { type: 'full', path: path.replaceFullPath }
    : { type: 'prefix', path: path.replacePrefixMatch };
}

function shareOf({ percent, fraction }: RequestMirror): number {
  if (fraction) return fraction.numerator / fraction.denominator;
  return (percent ?? 100) / 100;
}
