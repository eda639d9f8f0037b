import { decodeContinue, encodeContinue, StatusError, statusErrors } from '@trireme/api-machinery';
import { hasCode } from '@trireme/base';
import { atHeader } from '@trireme/history-client/wire';
import {
  type Beginning,
  type History,
  isBefore,
  isRecorded,
  type PastMoment,
  type PastState,
  type Row,
} from '@trireme/history-recorder';
import type { Kind } from '@trireme/kinds';
import type { HttpResponse, Timer } from '@trireme/ports';
import { attributesOf } from '../authz/authorizer.ts';
import type { Endpoint } from '../handlers/endpoint.ts';
import { createPause } from '../handlers/pause.ts';
import { selectionOf } from '../handlers/selection.ts';
import { namespaceOf, rendererOf, respondStored } from '../handlers/served.ts';
import { storageRef } from '../registry/stored-form.ts';
import type { RequestContext } from '../request/context.ts';
import { wholeNumber } from '../request/query-values.ts';
import { headersFor, respondStatus } from '../request/respond.ts';
import type { ServerCore } from '../server-core.ts';
import { resourcePrefix } from '../store/keys.ts';
import { StoredObject } from '../store/stored-object.ts';
import {
  historyStatusOf,
  lackingText,
  resourceIdOfKind,
  statusOfHistoryError,
  timeParameter,
  timeTextOf,
} from './history-query.ts';
import { namespaceBeginning } from './namespace-beginning.ts';

type PastDeps = Pick<ServerCore, 'authorizer' | 'catalogue' | 'feed' | 'history' | 'kv' | 'time' | 'types'>;

/** A client's clock may be this far ahead. It then gets the present. */
const maxAheadMs = 60_000;

/** True for `at` and `atRevision`. The query of a proxy request belongs to the server behind it. */
export function asksForPast({ query, info }: RequestContext): boolean {
  return (query.has('at') || query.has('atRevision')) && info.subresource !== 'proxy';
}

/** Answers a get, a list or `why` with the objects of a past moment. The caller has today's permission for the request. */
export function createPastReader(
  core: PastDeps,
): (endpoint: Endpoint, context: RequestContext) => Promise<HttpResponse> {
  const objects = new PastObjects(core);
  return async (endpoint, context) => {
    const { history, time } = core;
    const kind = kindToRead(core, context);
    if (!history) throw statusErrors.badRequest('this server keeps no history; start it with --history-max-size');
    const moment = momentOf(context.query, time.now());
    const isWhy = context.info.subresource === 'why';
    const answerAt = (atMs: number, answer: (context: RequestContext) => Promise<HttpResponse>) =>
      withTime(core, { ...context, atMs }, answer);
    try {
      // The reads of an explanation are requests of their own, so it must not hold the history open.
      if (isWhy) return await answerAt(await history.at(moment, async ({ timeMs }) => timeMs), endpoint.handle);
      const answer = context.info.verb === 'get' ? getAt : listAt;
      const beginning = await beginningFor(core, context);
      return await history.at(moment, (whole) => {
        requireNamespace(kind, context, whole);
        const isHidden = beginning && isBefore(beginning, whole.era, whole.revision, whole.timeMs);
        const past = isHidden ? { ...whole, list: async () => [] } : whole;
        return answerAt(past.timeMs, (dated) => answer({ core, kind, past, objects }, dated));
      });
    } catch (error) {
      throw hasCode(error, 'unknown-moment') ? outside(history, moment, time.now()) : statusOfHistoryError(error);
    }
  };
}

/** Refuses a read in a namespace that the history lacks at this moment, and warns for a list of all namespaces. */
function requireNamespace({ ref }: Kind, { info, warnings }: RequestContext, { lacking, timeMs }: PastState): void {
  if (lacking.includes(info.namespace))
    throw statusErrors.gone(lackingText([info.namespace], `at ${timeTextOf(timeMs)}`));
  if (lacking.length > 0 && info.namespace === '' && (ref.namespaced || ref.resource === 'namespaces'))
    warnings.push(lackingText(lacking, `at ${timeTextOf(timeMs)}`));
}

/** Undefined if the caller may make this request in all namespaces. */
async function beginningFor(core: PastDeps, { info, user }: RequestContext): Promise<Beginning | undefined> {
  if (info.namespace === '') return undefined;
  const { allowed } = await core.authorizer.authorize(attributesOf({ ...info, namespace: '' }, user));
  return allowed ? undefined : await namespaceBeginning(core, info.namespace);
}

function kindToRead({ catalogue }: PastDeps, { info }: RequestContext): Kind {
  if (info.verb !== 'get' && info.verb !== 'list')
    throw statusErrors.badRequest(`the past can only be read: "at" and "atRevision" do not work with ${info.verb}`);
  const kind = catalogue.find(info);
  const name = [info.resource, info.subresource].filter(Boolean).join('/');
  if (!kind || !['', 'status', 'why'].includes(info.subresource))
    throw statusErrors.badRequest(`the history has no ${name}`);
  if (!isRecorded(resourceIdOfKind(kind))) throw statusErrors.gone(`the history has no ${name}`);
  return kind;
}

function momentOf(query: URLSearchParams, nowMs: number): PastMoment {
  if (query.has('at') && query.has('atRevision')) throw statusErrors.badRequest('give either "at" or "atRevision"');
  if (!['', '0'].includes(query.get('resourceVersion') ?? ''))
    throw statusErrors.badRequest('"resourceVersion" does not work with "at" or "atRevision"');
  const timeMs = timeParameter(query, 'at');
  if (timeMs === undefined) return { revision: wholeNumber(query.get('atRevision') ?? '') };
  return { timeMs: timeMs <= nowMs + maxAheadMs ? Math.min(timeMs, Math.floor(nowMs)) : timeMs };
}

function outside(history: History, moment: PastMoment, nowMs: number): StatusError {
  const { oldest, newest, gaps, problem } = historyStatusOf(history, nowMs);
  const asked = 'timeMs' in moment ? timeTextOf(moment.timeMs) : `revision ${moment.revision}`;
  const gap = 'timeMs' in moment && gaps.find(({ since, until }) => since < asked && asked < until);
  const range = `it reaches from ${oldest} to ${newest}${gap ? `, with a gap from ${gap.since} to ${gap.until}` : ''}`;
  return statusErrors.gone(
    `the history does not have ${asked}: ${range}${problem ? `. It does not record: ${problem}` : ''}`,
  );
}

/** Adds the header with the moment, also to the answer that an object did not exist then. */
async function withTime(
  { types }: PastDeps,
  context: RequestContext & { readonly atMs: number },
  answer: (context: RequestContext) => Promise<HttpResponse>,
): Promise<HttpResponse> {
  const response = await answer(context).catch((error: unknown) => {
    if (!(error instanceof StatusError) || error.status.code !== 404) throw error;
    return respondStatus({ types, output: { ...context.output, as: 'object' } }, error.status);
  });
  return { ...response, headers: { ...response.headers, [atHeader]: timeTextOf(context.atMs) } };
}

interface Reading {
  readonly core: PastDeps;
  readonly kind: Kind;
  readonly past: PastState;
  readonly objects: PastObjects;
}

async function getAt({ core, kind, past, objects }: Reading, context: RequestContext): Promise<HttpResponse> {
  const { namespace, name } = context.info;
  const path = [namespaceOf(kind, namespace), name].filter(Boolean).join('/');
  const row = (await past.list(resourceIdOfKind(kind), path)).find((each) => each.path === path);
  if (!row) throw statusErrors.notFound(kind.ref, name);
  const [stored] = await objects.load(kind, past, [row]);
  if (!stored) throw statusErrors.gone(`${kind.ref.resource} "${name}" ${undecryptable}`);
  return await respondStored(core, kind, context, 200, stored);
}

const undecryptable = 'cannot be decrypted at this moment: the key is no longer there';

async function listAt({ core, kind, past, objects }: Reading, context: RequestContext): Promise<HttpResponse> {
  const { query, info, warnings } = context;
  const selection = selectionOf(kind, info.namespace, query);
  const prefix = resourcePrefix(storageRef(kind));
  const limit = Math.max(0, wholeNumber(query.get('limit') || '0')) || Number.POSITIVE_INFINITY;
  const token = query.get('continue');
  const from = token ? decodeContinue(token).startKey : '';
  const rows = (await past.list(resourceIdOfKind(kind), selection.prefix.slice(prefix.length))).filter(
    ({ path }) => path >= from,
  );
  const needed = selection.everything ? rows.slice(0, limit + 1) : rows;
  const all = await objects.load(kind, past, needed);
  if (all.length < needed.length) warnings.push(`${needed.length - all.length} ${kind.ref.resource} ${undecryptable}`);
  await selection.load(all);
  const pause = createPause(core.time);
  const items: StoredObject[] = [];
  let next = rows[needed.length]?.path;
  for (const [i, stored] of all.entries()) {
    if (i % 256 === 255) await pause();
    // Before the limit, because the token names the next object, and the caller may be allowed to see only the selected ones.
    if (!selection.everything && !selection.matches(stored)) continue;
    if (items.length === limit) {
      next = stored.key.slice(prefix.length);
      break;
    }
    items.push(stored);
  }
  const { revision } = past;
  const meta = {
    resourceVersion: String(revision),
    ...(next !== undefined && { continue: encodeContinue({ revision, startKey: next }) }),
  };
  const renderer = rendererOf(core, kind, context);
  await renderer.load(items);
  return { status: 200, headers: headersFor(context), body: renderer.list(items, meta), compressible: true };
}

const idleMs = 30_000;
const maxKeptBytes = 64 * 2 ** 20;

/**
 * Decodes rows of history into objects. It reuses decoded objects from the watch cache and from earlier reads, because most objects
 * do not change between two moments. Its own cache is cleared after an idle period.
 */
class PastObjects {
  readonly #core: PastDeps;
  readonly #kept = new Map<string, StoredObject>();
  #keptBytes = 0;
  #era = 0;
  #timer: Timer | undefined;

  constructor(core: PastDeps) {
    this.#core = core;
  }

  /** Leaves out the objects that cannot be decrypted. */
  async load(kind: Kind, past: PastState, rows: readonly Row[]): Promise<StoredObject[]> {
    const { feed, history } = this.#core;
    const cache = feed.cache(storageRef(kind));
    const isPresentEra = past.era === history?.era;
    const known = rows.map(({ path, revision }) => {
      const key = cache.prefix + path;
      const present = isPresentEra ? cache.get(key) : undefined;
      if (present?.revision === revision && present.isReadable) return present;
      const kept = past.era === this.#era ? this.#kept.get(key) : undefined;
      return kept?.revision === revision ? kept : undefined;
    });
    const values = await past.values(rows.filter((_, i) => !known[i]));
    if (past.era !== this.#era || this.#keptBytes > maxKeptBytes) this.#clear();
    this.#era = past.era;
    if (values.size > 0) this.#clearWhenIdle();
    return rows.flatMap((row, i) => {
      const value = values.get(row);
      return (
        known[i] ?? (value ? this.#keep(kind, new StoredObject(cache.prefix + row.path, row.revision, value)) : [])
      );
    });
  }

  #keep({ ref }: Kind, stored: StoredObject): StoredObject {
    // A forgotten Secret must not stay in memory.
    if (ref.resource === 'secrets') return stored;
    this.#keptBytes += stored.raw.length - (this.#kept.get(stored.key)?.raw.length ?? 0);
    this.#kept.set(stored.key, stored);
    return stored;
  }

  #clearWhenIdle(): void {
    this.#timer?.cancel();
    this.#timer = this.#core.time.after(idleMs, () => this.#clear());
  }

  #clear(): void {
    this.#kept.clear();
    this.#keptBytes = 0;
  }
}
