import { goQuote, statusErrors } from '@trireme/api-machinery';
import { type Bytes, fromUtf8, isJsonObject, type JsonObject } from '@trireme/base';
import type { Activity, Change, ChangeList } from '@trireme/history-client/wire';
import type { Beginning, ChangeFilter, FoundChange, History } from '@trireme/history-recorder';
import { parseExactJson } from '@trireme/schema';
import { type Attributes, demand } from '../authz/authorizer.ts';
import { createPause } from '../handlers/pause.ts';
import type { RequestContext } from '../request/context.ts';
import { isTrue } from '../request/query-values.ts';
import type { ServerCore } from '../server-core.ts';
import {
  countParameter,
  lackingText,
  refOfResourceId,
  resourceIdOf,
  resourceIdOfKind,
  timeParameter,
  timeTextOf,
} from './history-query.ts';
import { namespaceBeginning } from './namespace-beginning.ts';

/** kubectl and other tools keep a copy of the applied object in an annotation. */
const copyOfValues = /"(data|stringData)"\s*:/;

type ChangesDeps = Pick<ServerCore, 'authorizer' | 'catalogue' | 'kv' | 'time'> & { readonly history: History };

const componentUser = /^system:(apiserver$|kube-|node:|serviceaccount:kube-system:)/;

export async function listChanges(core: ChangesDeps, context: RequestContext): Promise<ChangeList> {
  const { query } = context;
  const order = query.get('order') || 'newest';
  if (order !== 'newest' && order !== 'oldest')
    throw statusErrors.badRequest(`order=${goQuote(order)} must be "newest" or "oldest"`);
  const name = query.get('name') || undefined;
  const includesUser = isTrue(query.get('hideComponents')) ? (user: string) => !componentUser.test(user) : undefined;
  const filter = { ...(await filterOf(core, context, name)), name, uid: query.get('uid') || undefined, includesUser };
  const namespace = query.get('namespace') ?? '';
  const lacksUntilMs = core.history.lacksUntilMs(namespace);
  // Any user may ask for all namespaces, so that answer names none.
  const warning =
    lacksUntilMs !== undefined &&
    lacksUntilMs > filter.sinceMs &&
    lackingText(namespace ? [namespace] : [], `until ${timeTextOf(lacksUntilMs)}`);
  if (warning) context.warnings.push(warning);
  const { changes, hasMore } = await core.history.changes(filter, {
    order,
    limit: countParameter(query, 'limit'),
    after: positionOf(query.get('continue')),
    withObjects: isTrue(query.get('objects')),
  });
  const pause = createPause(core.time);
  const items: Change[] = [];
  for (const found of changes) {
    items.push(changeOf(found));
    if (found.before ?? found.after) await pause();
  }
  const last = changes.at(-1);
  return { items, ...(warning && { warning }), ...(hasMore && last && { continue: last.position.join('_') }) };
}

export async function countChanges(core: ChangesDeps, context: RequestContext): Promise<Activity> {
  const { history, time } = core;
  const given = await filterOf(core, context, undefined);
  const untilMs = Number.isFinite(given.untilMs) ? given.untilMs : Math.floor(time.now());
  const oldestMs = Math.min(history.state().periods[0]?.sinceMs ?? untilMs, untilMs) - 1;
  const sinceMs = Number.isFinite(given.sinceMs) ? given.sinceMs : oldestMs;
  const buckets = await history.activity({ ...given, sinceMs, untilMs }, countParameter(context.query, 'buckets'));
  return { since: timeTextOf(sinceMs), until: timeTextOf(untilMs), buckets };
}

function positionOf(token: string | null): FoundChange['position'] | undefined {
  if (!token) return undefined;
  const [, era, revision, key] = /^(\d+)_(\d+)_(.+)$/.exec(token) ?? [];
  if (!key) throw statusErrors.badRequest(`continue=${goQuote(token)} is not from a list of changes`);
  return [Number(era), Number(revision), key];
}

/** Selects by the query, and by the caller's permissions. Throws 403 if the query names objects of which the caller may read none. */
async function filterOf(
  core: ChangesDeps,
  { query, user }: RequestContext,
  name: string | undefined,
): Promise<ChangeFilter> {
  const sinceMs = timeParameter(query, 'since') ?? Number.NEGATIVE_INFINITY;
  const untilMs = timeParameter(query, 'until') ?? Number.POSITIVE_INFINITY;
  if (sinceMs > untilMs) throw statusErrors.badRequest('"since" must not be after "until"');
  const [group, resource, namespace] = ['group', 'resource', 'namespace'].map((each) => query.get(each) || undefined);
  const kind = core.catalogue.kinds.find(({ ref }) => ref.group === (group ?? '') && ref.resource === resource);
  // The resource of a deleted definition has no kind.
  const wanted = resource && (kind ? resourceIdOfKind(kind) : resourceIdOf({ group: group ?? '', resource }));
  const attributes = (verb: string, id: string, scope: string, named = ''): Attributes => ({
    user,
    verb,
    resource: {
      ...(id === wanted && kind ? kind.ref : refOfResourceId(id)),
      subresource: '',
      namespace: scope,
      name: named,
    },
  });
  const may = async (asked: Attributes): Promise<boolean> => (await core.authorizer.authorize(asked)).allowed;
  const everywhere = new Map<string, boolean>();
  const mayRead = async (id: string, scope: string): Promise<boolean> => {
    if (!everywhere.has(id)) everywhere.set(id, await may(attributes('list', id, '')));
    if (everywhere.get(id)) return true;
    if (id === 'core/namespaces') return await may(attributes('get', id, scope, scope));
    if (scope !== '' && (await may(attributes('list', id, scope)))) return true;
    return name !== undefined && (await may(attributes('get', id, scope, name)));
  };
  const place = kind?.ref.namespaced === false && wanted !== 'core/namespaces' ? '' : namespace;
  if (wanted && place !== undefined && !(await mayRead(wanted, place)))
    await demand(core.authorizer, attributes(name ? 'get' : 'list', wanted, place, name));
  const isAsked = (id: string): boolean =>
    wanted ? id === wanted : id !== 'core/events' && (group === undefined || refOfResourceId(id).group === group);
  const beginnings = new Map<string, Beginning | undefined>();
  const includes: ChangeFilter['includes'] = async (id, scope) => {
    if (!isAsked(id) || (place ?? scope) !== scope || !(await mayRead(id, scope))) return false;
    if (scope === '' || everywhere.get(id)) return true;
    if (!beginnings.has(scope)) beginnings.set(scope, await namespaceBeginning(core, scope));
    return beginnings.get(scope) ?? true;
  };
  return {
    sinceMs,
    untilMs,
    hideStatus: isTrue(query.get('hideStatus')),
    includes,
  };
}

function changeOf({ row, before, beforeRevision, after }: FoundChange): Change {
  const { revision, timeMs, type, path, user, manager, facts } = row;
  const slash = path.indexOf('/');
  const versions = [objectOf(before, beforeRevision), objectOf(after, revision)] as const;
  const [old, now] = row.resource === 'core/secrets' ? maskSecret(...versions) : versions;
  return {
    revision,
    time: timeTextOf(timeMs),
    type: type as Change['type'],
    ...refOfResourceId(row.resource),
    version: facts.apiVersion.slice(facts.apiVersion.indexOf('/') + 1),
    kind: facts.kind,
    namespace: path.slice(0, Math.max(0, slash)),
    name: path.slice(slash + 1),
    uid: facts.uid,
    ...(facts.ownerUid !== '' && { ownerUid: facts.ownerUid }),
    ...(user !== '' && { author: { user, ...(manager !== '' && { manager }) } }),
    part: facts.part,
    ...(facts.mark !== '' && { mark: facts.mark }),
    ...(old && { before: old }),
    ...(now && { after: now }),
  };
}

function objectOf(json: Bytes | undefined, revision: number | undefined): JsonObject | undefined {
  if (!json) return undefined;
  const object = parseExactJson(fromUtf8(json)) as JsonObject;
  return { ...object, metadata: { ...(object.metadata as JsonObject), resourceVersion: String(revision) } };
}

/** Replaces the values of two versions of a Secret as `kubectl diff` does: the masks differ where the values do. */
function maskSecret(
  before: JsonObject | undefined,
  after: JsonObject | undefined,
): [JsonObject | undefined, JsonObject | undefined] {
  return [before && masked(before, after, 'before'), after && masked(after, before, 'after')];
}

function masked(secret: JsonObject, other: JsonObject | undefined, side: string): JsonObject {
  const mask = (values: JsonObject, others: JsonObject, isSecret: (value: unknown) => boolean): JsonObject =>
    Object.fromEntries(
      Object.entries(values).map(([name, value]) => {
        const differs = Object.hasOwn(others, name) && others[name] !== value;
        return [name, isSecret(value) ? (differs ? `*** (${side})` : '***') : value];
      }),
    );
  const metadata = objectAt(secret, 'metadata');
  const annotations = mask(
    objectAt(metadata, 'annotations'),
    objectAt(objectAt(other, 'metadata'), 'annotations'),
    (value) => copyOfValues.test(String(value)),
  );
  return {
    ...secret,
    metadata: { ...metadata, ...(metadata.annotations !== undefined && { annotations }) },
    ...(secret.data !== undefined && { data: mask(objectAt(secret, 'data'), objectAt(other, 'data'), () => true) }),
  };
}

function objectAt(parent: JsonObject | undefined, name: string): JsonObject {
  const value = parent?.[name];
  return isJsonObject(value) ? value : {};
}
