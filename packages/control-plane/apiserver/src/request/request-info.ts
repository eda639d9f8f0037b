import { parseFieldSelector } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { recordsRoot } from '@trireme/history-client/wire';
import { evidenceRights } from '@trireme/telemetry';
import { isTrue } from './query-values.ts';

/** The meaning of a request for routing and authorization, read from its method, path and query alone. */
export interface RequestInfo {
  /** True if the path names a resource of the API. False for /healthz and similar paths. */
  readonly isResource: boolean;
  readonly path: string;
  /** get, list, watch, create, update, patch, delete, deletecollection; for other paths the method in lower case. */
  readonly verb: string;
  readonly group: string;
  readonly version: string;
  /** '' if there is none. For namespaces/<name> it is the name. */
  readonly namespace: string;
  readonly resource: string;
  readonly subresource: string;
  readonly name: string;
  /** The path after the subresource, for proxy requests. */
  readonly rest: string;
  /**
   * The field selector of a list, watch or deletecollection, as sent. '' if there is none. Authorization reads it,
   * because a node may list only its own pods.
   */
  readonly fieldSelector: string;
  /** The same for labels. Only authorization webhooks read it. */
  readonly labelSelector: string;
}

/** Subresources that connect to a container or a server behind the API. The first byte of an answer can take any time. */
export const connectingSubresources: ReadonlySet<string> = new Set(['log', 'exec', 'attach', 'portforward', 'proxy']);

/** True for requests that may stay open: watches and connections. */
export function isLongRunning({ verb, subresource }: RequestInfo): boolean {
  return verb === 'watch' || connectingSubresources.has(subresource);
}

const verbOfMethod: Readonly<Record<string, string>> = {
  POST: 'create',
  GET: 'get',
  HEAD: 'get',
  PUT: 'update',
  PATCH: 'patch',
  DELETE: 'delete',
};

const verbsOfMany = new Set(['list', 'watch', 'deletecollection']);
const subresourcesOfNamespaces = new Set(['status', 'finalize']);

/** Reads '/apis/apps/v1/namespaces/default/deployments/web/scale' and its like. */
export function parseRequestInfo(method: string, path: string, query: URLSearchParams): RequestInfo {
  const parts = path.split('/').filter((part) => part !== '');
  const prefix = parts[0];
  const isCore = prefix === 'api';
  if (!isCore && prefix !== 'apis') return nonResourceInfo(method, path);
  const skipped = isCore ? 2 : 3;
  if (parts.length <= skipped) return nonResourceInfo(method, path);
  const group = isCore ? '' : (parts[1] as string);
  const version = parts[skipped - 1] as string;
  const place = placeOf(parts.slice(skipped).map(decodePart), isCore);
  const verb = verbOf(method, place.name, place.isWatchPath, query);
  const { namespace, resource, subresource, name, rest } = place;
  const info = {
    isResource: true,
    path,
    verb,
    group,
    version,
    namespace,
    resource,
    subresource,
    name,
    rest,
    fieldSelector: '',
    labelSelector: '',
  };
  const ofNodes = nodeRecordsInfo(info, query);
  if (ofNodes) return ofNodes;
  // Authorization ignores selectors for paths below /watch/ and for requests of a single object.
  if (place.isWatchPath || place.name !== '' || !verbsOfMany.has(verb)) return info;
  const fieldSelector = query.get('fieldSelector') ?? '';
  const labelSelector = query.get('labelSelector') ?? '';
  return { ...info, fieldSelector, labelSelector, name: verb === 'deletecollection' ? '' : nameFrom(fieldSelector) };
}

function nonResourceInfo(method: string, path: string): RequestInfo {
  return {
    isResource: false,
    path,
    verb: method.toLowerCase(),
    group: '',
    version: '',
    namespace: '',
    resource: '',
    subresource: '',
    name: '',
    rest: '',
    fieldSelector: '',
    labelSelector: '',
  };
}

/** The route, if a request reads the usage, the logs or the evidence that nodes keep. */
export function nodeRecordsRoute(path: string): 'usage' | 'logs' | 'evidence' | undefined {
  if (!path.startsWith(recordsRoot)) return undefined;
  const rest = path.slice(recordsRoot.length);
  if (/^\/namespaces\/[^/]+\/evidence$/.test(rest)) return 'evidence';
  return rest === '/usage' ? 'usage' : /^\/namespaces\/[^/]+\/logs$/.test(rest) ? 'logs' : undefined;
}

/** Past usage counts as a read of metrics.k8s.io, and merged logs as one of pods/log: for rights, audit and flow control. */
function nodeRecordsInfo(info: RequestInfo, query: URLSearchParams): RequestInfo | undefined {
  const route = info.verb === 'list' ? nodeRecordsRoute(info.path) : undefined;
  if (!route) return undefined;
  const given = (name: string): string => query.get(name) ?? '';
  if (route === 'evidence') {
    const right = getOwn(evidenceRights, given('kind'));
    return right && { ...info, ...right, verb: 'get', version: 'v1', name: given('name') };
  }
  if (route === 'logs')
    return { ...info, verb: 'get', group: '', version: 'v1', resource: 'pods', subresource: 'log', name: given('pod') };
  const target =
    given('level') === 'node'
      ? { resource: 'nodes', name: given('node') }
      : { resource: 'pods', name: given('pod'), namespace: given('namespace') };
  return { ...info, ...target, verb: target.name ? 'get' : 'list', group: 'metrics.k8s.io', version: 'v1beta1' };
}

interface Place {
  readonly namespace: string;
  readonly resource: string;
  readonly subresource: string;
  readonly name: string;
  readonly rest: string;
  readonly isWatchPath: boolean;
}

function placeOf(given: readonly string[], isCore: boolean): Place {
  const isWatchPath = given[0] === 'watch' && given.length > 1;
  let parts = isWatchPath ? given.slice(1) : given;
  let namespace = '';
  if (parts[0] === 'namespaces' && parts.length > 1) {
    namespace = parts[1] as string;
    // namespaces/<name> and namespaces/<name>/status refer to the namespace itself. Longer paths refer to its content.
    // In other groups, 'why' can be the name of a custom resource.
    const isOwn = subresourcesOfNamespaces.has(parts[2] ?? '') || (isCore && parts[2] === 'why');
    if (parts.length > 2 && !isOwn) parts = parts.slice(2);
  }
  const [resource = '', name = '', subresource = '', ...rest] = parts;
  return { namespace, resource, name, subresource, rest: rest.join('/'), isWatchPath };
}

function verbOf(method: string, name: string, isWatchPath: boolean, query: URLSearchParams): string {
  if (isWatchPath && method === 'GET') return 'watch';
  const verb = getOwn(verbOfMethod, method) ?? '';
  if (verb === 'get' && name === '') return isTrue(query.get('watch')) ? 'watch' : 'list';
  if (verb === 'delete' && name === '') return 'deletecollection';
  return verb;
}

/** Authorization treats a list or watch with a selected name as a request for that object. */
function nameFrom(fieldSelector: string): string {
  if (fieldSelector === '') return '';
  try {
    return parseFieldSelector(fieldSelector).requiredValue('metadata.name') ?? '';
  } catch {
    // The handler reports the error.
    return '';
  }
}

function decodePart(part: string): string {
  if (!part.includes('%')) return part;
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
