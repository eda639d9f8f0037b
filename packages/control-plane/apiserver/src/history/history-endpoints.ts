import { statusErrors } from '@trireme/api-machinery';
import { type History, isBefore } from '@trireme/history-recorder';
import type { HttpResponse } from '@trireme/ports';
import { mastersGroup } from '../auth/user-info.ts';
import { attributesOf, demand, forbidden, noOpinion } from '../authz/authorizer.ts';
import type { Endpoint } from '../handlers/endpoint.ts';
import type { RequestContext } from '../request/context.ts';
import { wholeNumber } from '../request/query-values.ts';
import type { RequestInfo } from '../request/request-info.ts';
import { headersFor, respondJson } from '../request/respond.ts';
import type { ServerCore } from '../server-core.ts';
import { historyStatusOf, statusOfHistoryError } from './history-query.ts';
import { namespaceBeginning } from './namespace-beginning.ts';
import { segmentsName } from './open-history.ts';
import { countChanges, listChanges } from './serve-changes.ts';

type HistoryDeps = Pick<ServerCore, 'authorizer' | 'catalogue' | 'kv' | 'time'> & { readonly history: History };

const [group, version] = ['trireme.dev', 'v1alpha1'];
/** Of the names of a namespace and a Secret together. */
const maxPathLength = 63 + 253;

/** Finds the routes of the history. Discovery and OpenAPI do not list them, so they stay equal to upstream's. */
export function createHistoryEndpoints({ history, ...core }: ServerCore): (info: RequestInfo) => Endpoint | undefined {
  return (info) => {
    const { resource } = info;
    if (info.group !== group || info.version !== version || !['history', 'changes', 'activity'].includes(resource))
      return undefined;
    return {
      group,
      version,
      resource,
      subresource: '',
      gvk: { group, version, kind: 'Status' },
      namespaced: false,
      verbs: ['get', 'list', 'delete'],
      tables: false,
      protobuf: false,
      checksPermissions: true,
      async handle(context) {
        // As another Kubernetes answers, whatever the caller's permissions.
        if (!history) throw statusErrors.unknownResource();
        return await route({ ...core, history }, context).catch((error: unknown) => {
          throw statusOfHistoryError(error);
        });
      },
    };
  };
}

async function route(core: HistoryDeps, context: RequestContext): Promise<HttpResponse> {
  const { verb, resource, name, subresource, rest, path } = context.info;
  const [, secret] = /^secrets\/([^/]+)$/.exec(rest) ?? [];
  if (resource === 'history' && name === 'namespaces' && secret && verb === 'delete')
    return await forget(core, context, subresource, secret);
  if (resource === 'history' && name === segmentsName && verb === 'get') return await serveSegments(core, context);
  if (name !== '' && !path.endsWith(resource)) throw statusErrors.unknownResource();
  if (verb !== 'list') throw statusErrors.methodNotSupported({ group, resource }, verb);
  if (resource === 'changes') return withWarnings(context, respondJson(await listChanges(core, context)));
  if (resource === 'activity') return respondJson(await countChanges(core, context));
  await core.history.whenCurrent();
  return respondJson(historyStatusOf(core.history, core.time.now()));
}

function withWarnings(context: RequestContext, response: HttpResponse): HttpResponse {
  return { ...response, headers: { ...headersFor(context), ...response.headers } };
}

/** True if an earlier namespace of this name had the Secret. */
async function isInEarlierNamespace(core: HistoryDeps, namespace: string, name: string): Promise<boolean> {
  const beginning = await namespaceBeginning(core, namespace);
  if (!beginning) return false;
  const includes = async (resource: string, scope: string) => resource === 'core/secrets' && scope === namespace;
  const { changes } = await core.history.changes(
    { sinceMs: 0, untilMs: Number.POSITIVE_INFINITY, hideStatus: false, name, includes },
    { order: 'oldest', limit: 1, after: undefined, withObjects: false },
  );
  return changes.some(({ position: [era], row }) => isBefore(beginning, era, row.revision, row.timeMs));
}

async function forget(
  core: HistoryDeps,
  { user, query }: RequestContext,
  namespace: string,
  name: string,
): Promise<HttpResponse> {
  if (namespace.includes('/')) throw statusErrors.unknownResource();
  const { authorizer, history } = core;
  const secret = { group: '', resource: 'secrets', subresource: '', namespace, name };
  await demand(authorizer, { user, verb: 'delete', resource: secret });
  if (namespace.length + name.length > maxPathLength) throw statusErrors.badRequest('no Secret has such a long name');
  // A permission within a namespace does not reach its predecessor.
  if (await isInEarlierNamespace(core, namespace, name))
    await demand(authorizer, { user, verb: 'delete', resource: { ...secret, namespace: '' } });
  if (!query.has('dryRun')) await history.forget({ resource: 'core/secrets', path: `${namespace}/${name}` });
  return respondJson({
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Success',
    details: { name, kind: 'secrets' },
  });
}

/** The files hold all objects, so only administrators and other members may read them. */
async function serveSegments({ history }: HistoryDeps, { user, info, query }: RequestContext): Promise<HttpResponse> {
  if (!user.groups.includes(mastersGroup)) throw forbidden(attributesOf(info, user), noOpinion);
  if (!query.has('era')) return respondJson(await history.segments());
  const number = (name: string): number => Math.max(0, wholeNumber(query.get(name) ?? ''));
  const body = await history.readSegment(
    { era: number('era'), fromRevision: number('fromRevision') },
    number('offset'),
  );
  if (!body) throw statusErrors.unknownResource();
  return { status: 200, headers: { 'content-type': 'application/octet-stream' }, body };
}
