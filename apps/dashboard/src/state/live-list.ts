import { effect, type ReadonlySignal, signal, untracked } from '@preact/signals';
import type { Table } from '@trireme/api-machinery';
import { resourcePath, withQuery } from '@trireme/client/paths';
import { type ChangeList, changesPath } from '@trireme/history-client/wire';
import { asRequestError, isRefusal, RequestError, read } from '../api/request.ts';
import { pause, streamLines } from '../api/stream.ts';
import type { Kind } from '../model/kinds.ts';
import { isoTime } from '../model/route.ts';
import { judgedAt, type Row, rowsOf } from '../model/rows.ts';
import { historyStatus, kinds, serverNowMs } from './cluster.ts';
import { reportLoss } from './connection.ts';
import { atMs, route } from './location.ts';

export interface ListQuery {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
}

export interface ListState {
  readonly rows: readonly Row[];
  readonly definitions: Table['columnDefinitions'];
  /** The rows are incomplete, or still those of the moment before. */
  readonly isLoading: boolean;
  readonly error?: RequestError | undefined;
  /** When a lost connection was last heard, by the browser's clock. The rows are those of that time. */
  readonly lostMs?: number | undefined;
  /** Says which namespaces the history lacks at the moment shown. */
  readonly lacking?: string | undefined;
}

export interface LiveList {
  readonly state: ReadonlySignal<ListState>;
  stop(): void;
}

export const loading: ListState = { rows: [], definitions: [], isLoading: true };

const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io';
/** Their content is large or secret, and no list shows it. */
const withoutContent = ['secrets', 'configmaps', 'customresourcedefinitions.apiextensions.k8s.io'];
/** The host sends a sign of life for each watch every five seconds. */
const silenceMs = 8500;
const pageSize = 500;
const mostSingleReads = 24;
/** At a new moment, the other lists wait this long, so that their requests do not delay the open list. */
const headStartMs = 100;

/** The rows of a kind at the moment shown. In the present, a watch keeps them current. */
export function createLiveList(kind: Kind, { namespace, ...selectors }: ListQuery): LiveList {
  const state = signal(loading);
  const includeObject = withoutContent.includes(kind.key) ? 'Metadata' : 'Object';
  const pathWith = (query: Record<string, string | number | boolean | undefined>): string =>
    withQuery(resourcePath(kind, namespace), { ...selectors, includeObject, ...query });
  let rows = new Map<string, Row>();
  /** The moment of `rows` if they are complete; Infinity for the present. */
  let heldMs: number | undefined;
  let heardMs = Date.now();
  const onHeard = (): void => {
    heardMs = Date.now();
  };
  const publish = (change: Partial<ListState> = {}): void => {
    const nowMs = atMs.peek() ?? serverNowMs();
    state.value = { ...state.peek(), rows: Array.from(rows.values(), (row) => judgedAt(row, nowMs)), ...change };
  };
  const current = { isLoading: false, error: undefined, lostMs: undefined };

  async function list(at: number | undefined, signal: AbortSignal): Promise<string | undefined> {
    const next = new Map<string, Row>();
    const showsPages = rows.size === 0;
    let lacking: string | undefined;
    const onLacking = (text: string): void => {
      lacking = text;
    };
    for (let token: string | undefined; ; ) {
      const table = await read<Table>(pathWith({ limit: pageSize, continue: token }), {
        atMs: at,
        accept,
        signal,
        onLacking,
      });
      signal.throwIfAborted();
      onHeard();
      for (const row of rowsOf(kind, table)) next.set(row.id, row);
      token = table.metadata.continue;
      if (token && !showsPages) continue;
      rows = next;
      heldMs = token ? undefined : (at ?? Number.POSITIVE_INFINITY);
      publish({ ...current, lacking, isLoading: Boolean(token), definitions: table.columnDefinitions });
      if (!token) return table.metadata.resourceVersion;
    }
  }

  /** Moves a long list to a near moment by reading only the objects that changed in between. False if that cannot be done. */
  async function step(at: number, signal: AbortSignal): Promise<boolean> {
    if (heldMs === undefined || rows.size <= pageSize || selectors.labelSelector || selectors.fieldSelector)
      return false;
    const [sinceMs, untilMs] = [Math.min(at, heldMs), Math.max(at, heldMs)];
    const { oldest = '', gaps = [] } = historyStatus.peek() ?? {};
    const crossesGap = gaps.some(({ since, until }) => Date.parse(since) <= untilMs && Date.parse(until) >= sinceMs);
    if (crossesGap || !(Date.parse(oldest) <= sinceMs) || kind.resource === 'leases') return false;
    const range = { since: isoTime(sinceMs), until: Number.isFinite(untilMs) ? isoTime(untilMs) : undefined };
    const query = {
      ...range,
      group: kind.group,
      resource: kind.resource,
      namespace: namespace || undefined,
      limit: 200,
    };
    const changes = await read<ChangeList>(changesPath(query), { signal });
    const changed = new Map(changes.items.map((change) => [`${change.namespace}/${change.name}`, change]));
    if (changes.continue || changes.warning || changed.size > mostSingleReads) return false;
    const tables = await Promise.all(
      [...changed.values()].map((change) =>
        read<Table>(withQuery(resourcePath(kind, change.namespace, change.name), { includeObject }), {
          atMs: at,
          accept,
          signal,
        }).catch((error: unknown) => (asRequestError(error).code === 404 ? { rows: [] } : Promise.reject(error))),
      ),
    );
    signal.throwIfAborted();
    for (const id of changed.keys()) rows.delete(id);
    for (const row of tables.flatMap((table) => rowsOf(kind, table)))
      rows.set(row.id, { ...row, changedMs: Date.now() });
    heldMs = at;
    publish(current);
    return true;
  }

  /** Resolves when the list must be read again. */
  async function watch(listed: string | undefined, signal: AbortSignal): Promise<void> {
    let resourceVersion = listed;
    let isDue = false;
    const onLine = (line: string): void => {
      const { type, object } = JSON.parse(line) as { type: string; object: Table };
      resourceVersion = type === 'ERROR' ? undefined : (object.metadata.resourceVersion ?? resourceVersion);
      if (type === 'ERROR' || type === 'BOOKMARK') return;
      for (const row of rowsOf(kind, object)) {
        resourceVersion = row.object.metadata.resourceVersion;
        if (type === 'DELETED') rows.delete(row.id);
        else rows.set(row.id, { ...row, changedMs: Date.now() });
      }
      if (isDue) return;
      isDue = true;
      setTimeout(
        () => {
          isDue = false;
          publish();
        },
        rows.size > pageSize ? 500 : 80,
      );
    };
    while (resourceVersion && !signal.aborted) {
      await streamLines(pathWith({ watch: true, allowWatchBookmarks: true, resourceVersion }), onLine, {
        signal,
        accept,
        silenceMs,
        onHeard,
      });
      await pause(250);
    }
  }

  async function follow(at: number | undefined, signal: AbortSignal): Promise<void> {
    state.value = { ...state.peek(), isLoading: true };
    const { view, open } = route.peek();
    if (heldMs !== undefined && !open && view !== kind.key && kinds.peek().has(view)) await pause(headStartMs);
    for (let failures = 0; !signal.aborted; ) {
      try {
        if (at !== undefined && (await step(at, signal))) return;
        const resourceVersion = await list(at, signal);
        if (at !== undefined) return;
        failures = 0;
        await (kind.verbs.includes('watch') ? watch(resourceVersion, signal).catch(withoutWatch) : pause(10_000));
      } catch (thrown) {
        if (signal.aborted) return;
        const error = asRequestError(thrown);
        const keepsRows = !isRefusal(error) && at === undefined && heldMs === Number.POSITIVE_INFINITY;
        if (!keepsRows) [rows, heldMs] = [new Map(), undefined];
        publish({ isLoading: false, error, lostMs: keepsRows ? heardMs : undefined });
        await pause(isRefusal(error) ? 30_000 : Math.min(5000, 500 * 2 ** failures++));
      }
    }
  }

  const stop = effect(() => {
    const controller = new AbortController();
    const at = atMs.value;
    untracked(() => void follow(at, controller.signal));
    const stopReports = state.subscribe(({ lostMs }) => reportLoss(state, lostMs));
    const rejudge = setInterval(
      () => state.peek().rows.some(({ health }) => health?.word === 'Restarted') && publish(),
      30_000,
    );
    return () => {
      clearInterval(rejudge);
      controller.abort();
      stopReports();
      reportLoss(state);
    };
  });
  return { state, stop };
}

/** A user who may list but not watch gets a new list every ten seconds. */
function withoutWatch(error: unknown): Promise<void> {
  const code = error instanceof RequestError ? error.code : 0;
  return code === 403 ? pause(10_000) : code === 410 ? pause(250) : Promise.reject(error);
}
