import { parseLabelSelector, statusErrors, timeText } from '@trireme/api-machinery';
import { type Bytes, messageOf, utf8 } from '@trireme/base';
import type { CancelSignal, HttpResponse } from '@trireme/ports';
import { namespaces, nodes, pods } from '@trireme/schema/resources';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import type { Evidence, Unread } from '@trireme/telemetry';
import type { NodeUsageItem, UsageGrid } from '@trireme/telemetry/queries';
import {
  gridOf,
  jsonLines,
  nodeEvidenceRoute,
  nodeLogsRoute,
  nodeUsageRoute,
  readLogFilter,
  readPodFilter,
  readUsageLevel,
} from '@trireme/telemetry/queries';
import type { Endpoint } from '../handlers/endpoint.ts';
import { createPause } from '../handlers/pause.ts';
import type { RequestContext } from '../request/context.ts';
import { nodeRecordsRoute, type RequestInfo } from '../request/request-info.ts';
import type { ServerCore } from '../server-core.ts';
import { objectKey } from '../store/keys.ts';
import type { NodeAnswer } from './ask-node.ts';
import { askNode } from './ask-node.ts';
import { mergedLogs } from './merged-logs.ts';

/** The nodes that work on a query at the same time. */
const nodesAhead = 32;

type Deps = Pick<ServerCore, 'dialNode' | 'feed' | 'kv' | 'store' | 'tasks' | 'time'>;

/** An answer whose request is checked. `signal` aborts when it ends. */
interface Prepared {
  readonly type: string;
  body(signal: CancelSignal): AsyncIterable<Bytes>;
}

/** Each answer holds a connection to every node. Logs take no seat, so flow control does not limit their number. */
const maxRunningPerUser = 32;

/** Finds the routes that merge the usage, the logs and the evidence of all nodes. Discovery and OpenAPI do not list them. */
export function createNodeRecordsEndpoints(core: Deps): (info: RequestInfo) => Endpoint | undefined {
  const running = new Set<RequestContext>();
  const respond = (context: RequestContext, { type, body }: Prepared): HttpResponse => {
    if ([...running].filter(({ user }) => user.name === context.user.name).length >= maxRunningPerUser)
      throw statusErrors.tooManyRequests(`You have ${maxRunningPerUser} queries of usage and logs open. End one.`, 1);
    const ending = new AbortController();
    const causes = [context.request.signal, core.tasks.signal];
    const end = (): void => {
      for (const cause of causes) cause?.removeEventListener('abort', end);
      running.delete(context);
      ending.abort();
    };
    running.add(context);
    for (const cause of causes) cause?.addEventListener('abort', end);
    if (causes.some((cause) => cause?.aborted)) end();
    const pause = createPause(core.time);
    async function* pieces(): AsyncGenerator<Bytes> {
      try {
        for await (const piece of body(ending.signal)) {
          // A client must not take the part that it has for the whole answer.
          if (ending.signal.aborted) throw new Error('the server stops, or the client has left');
          if (piece.length > 0) yield piece;
          await pause();
        }
      } finally {
        end();
      }
    }
    const headers = { 'content-type': type, 'cache-control': 'no-cache, private', 'x-content-type-options': 'nosniff' };
    return { status: 200, headers, body: pieces() };
  };
  return ({ path, group, version, resource, subresource, namespace }) => {
    const route = nodeRecordsRoute(path);
    // Other verbs keep the group of the path, and are not served.
    if (!route || path.startsWith(`/apis/${group}/`)) return undefined;
    const prepare = { usage: prepareUsage, logs: prepareLogs, evidence: prepareEvidence }[route];
    return {
      ...{ group, version, resource, subresource, gvk: { group, version, kind: '' }, namespaced: namespace !== '' },
      ...{ verbs: ['get', 'list'], tables: false, protobuf: false },
      handle: async (context) => respond(context, await prepare(core, context)),
    };
  };
}

async function prepareUsage(core: Deps, context: RequestContext): Promise<Prepared> {
  const { query, nowMs } = context;
  const [level, grid] = [readUsageLevel(query), gridOf(query, nowMs)];
  const forNodes = await podQuery(core, context, []);
  for (const [name, value] of Object.entries({ level, ...grid })) forNodes.set(name, String(value));
  const selector = parseLabelSelector(level === 'node' ? (query.get('labelSelector') ?? '') : '');
  const name = query.get('node');
  const chosen = nodesOf(core).filter(
    ({ metadata }) => (!name || metadata.name === name) && selector.matches(metadata.labels ?? {}),
  );
  if (name && !core.store.cached(nodes, undefined, name))
    throw statusErrors.badRequest(`there is no node ${JSON.stringify(name)}`);
  const path = `/${nodeUsageRoute}?${forNodes}`;
  return {
    type: 'application/json',
    body: (signal) =>
      mergedUsage(
        grid,
        chosen.map((node) => () => askNode(core, node, path, signal)),
      ),
  };
}

async function prepareLogs(core: Deps, context: RequestContext): Promise<Prepared> {
  const filter = readLogFilter(context.query);
  const forNodes = await podQuery(core, context, ['container', 'since', 'until', 'grep', 'tail', 'follow']);
  const uid = forNodes.get('namespaceUid');
  /** The right to read one namespace does not pass to its successor. */
  const isReplaced = (): boolean => {
    const now = core.store.cached(namespaces, undefined, context.info.namespace);
    return (
      now !== undefined && now.revision > Number(forNodes.get('namespaceRevision')) && now.object.metadata.uid !== uid
    );
  };
  async function* body(signal: CancelSignal): AsyncGenerator<Bytes> {
    const ask = (node: Node, since?: string) => {
      const own = new URLSearchParams(forNodes);
      if (since !== undefined) {
        own.set('since', since);
        own.delete('tail');
      }
      return askNode(core, node, `/${nodeLogsRoute}?${own}`, signal);
    };
    for await (const items of mergedLogs({ time: core.time, signal, nodes: () => nodesOf(core), ask }, filter)) {
      if (isReplaced()) return;
      yield items.length > 0 ? jsonLines(items) : new Uint8Array();
    }
  }
  return { type: 'application/x-ndjson', body };
}

/** A scan asks about each Ingress, so its requests to nodes would be the product of both numbers. */
const maxEvidenceNodes = 50;

/** Asks the node of a pod. Any node can have served an Ingress or a route. */
async function prepareEvidence(core: Deps, { query, info: { namespace, name } }: RequestContext): Promise<Prepared> {
  const kind = query.get('kind') ?? '';
  if (name === '') throw statusErrors.badRequest('give the name of the object');
  const pod = kind === pods.kind ? ((await core.store.read(pods, namespace, name))?.object as Pod) : undefined;
  if (kind === pods.kind && !pod) throw statusErrors.badRequest(`there is no pod ${JSON.stringify(name)}`);
  const chosen = nodesOf(core).filter(({ metadata }) => !pod || metadata.name === pod.spec.nodeName);
  if (chosen.length === 0) throw statusErrors.badRequest('there is no node to ask');
  const path = `/${nodeEvidenceRoute}?${new URLSearchParams({ namespace, kind, name })}`;
  async function* body(signal: CancelSignal): AsyncGenerator<Bytes> {
    const all = await Promise.all(
      chosen.slice(0, maxEvidenceNodes).map((node) => evidenceOf(askNode(core, node, path, signal))),
    );
    if (chosen.length > all.length) {
      const node = `${chosen.length - all.length} of ${chosen.length} nodes`;
      all.push({ items: [], unread: [{ node, message: `only ${maxEvidenceNodes} are asked` }] });
    }
    yield jsonLines([{ items: all.flatMap(({ items }) => items), unread: all.flatMap(({ unread }) => unread) }]);
  }
  return { type: 'application/json', body };
}

async function evidenceOf(answer: NodeAnswer): Promise<Evidence> {
  try {
    for (;;) {
      const [line] = await answer.next();
      if (line) return JSON.parse(line) as Evidence;
    }
  } catch (error) {
    return { items: [], unread: [{ node: answer.node, message: messageOf(error) }] };
  } finally {
    answer.close();
  }
}

/** The parameters for nodes. Only the server sets those of the namespace. Throws for an invalid selector. */
async function podQuery(
  core: Deps,
  { query, info }: RequestContext,
  more: readonly string[],
): Promise<URLSearchParams> {
  const forNodes = new URLSearchParams();
  for (const name of ['pod', 'labelSelector', 'jobs', ...more]) {
    const value = query.get(name);
    if (value) forNodes.set(name, value);
  }
  readPodFilter(forNodes);
  if (info.namespace === '') return forNodes;
  forNodes.set('namespace', info.namespace);
  // Without the namespace there are no RoleBindings, so the caller has the right in the whole cluster.
  const { kvs } = await core.kv.range({ key: utf8(objectKey(namespaces, undefined, info.namespace)) });
  const stored = kvs[0] && (await core.store.read(namespaces, undefined, info.namespace));
  if (kvs[0]) forNodes.set('namespaceRevision', String(kvs[0].createRevision));
  forNodes.set('namespaceUid', stored?.object.metadata.uid ?? '');
  forNodes.set('namespaceCreated', stored?.object.metadata.creationTimestamp ?? '');
  return forNodes;
}

function nodesOf({ feed }: Deps): readonly Node[] {
  const cache = feed.cache(nodes);
  return cache.list(cache.prefix).map(({ object }) => object as Node);
}

/** Writes a `Usage` as JSON. A series passes through as its node wrote it, so the server holds only a few. */
async function* mergedUsage(grid: UsageGrid, nodes: readonly (() => NodeAnswer)[]): AsyncGenerator<Bytes> {
  const unread: Unread[] = [];
  const asked = nodes.slice(0, nodesAhead).map((ask) => ask());
  let separator = '';
  yield utf8(`{"start":"${timeText(grid.startSeconds * 1000)}","stepSeconds":${grid.stepSeconds},"series":[`);
  for (const [position, answer] of asked.entries()) {
    try {
      for (let hasEnded = false; !hasEnded; ) {
        const lines = await answer.next();
        const isSeries = (line: string): boolean => line.startsWith('{"namespace"');
        for (const item of lines.filter((line) => !isSeries(line)).map((line) => JSON.parse(line) as NodeUsageItem)) {
          if ('unread' in item) unread.push({ ...item.unread, node: answer.node });
          hasEnded ||= 'end' in item;
        }
        const series = lines.filter(isSeries).join(',');
        if (series === '') continue;
        yield utf8(`${separator}${series}`);
        separator = ',';
      }
    } catch (error) {
      unread.push({ node: answer.node, message: messageOf(error) });
    } finally {
      answer.close();
    }
    const following = nodes[position + nodesAhead];
    if (following) asked.push(following());
  }
  yield utf8(`],"unread":${JSON.stringify(unread)}}\n`);
}
