import type { Table } from '@trireme/api-machinery';
import type { ApiObject } from '@trireme/schema';
import type { Event, Pod } from '@trireme/schema/types/core/v1';
import { type Health, healthOf, severity } from './health.ts';
import { apiVersionOf, type Kind } from './kinds.ts';

/** An object with the cells that the server prints for it. */
export interface Row {
  /** 'namespace/name' */
  readonly id: string;
  readonly name: string;
  readonly namespace: string;
  readonly object: ApiObject;
  readonly cells: readonly unknown[];
  readonly health: Health | undefined;
  /** When the object was made, or an event last happened. */
  readonly timeMs: number;
  /** When a container of a pod last ended with an error. */
  readonly crashedMs?: number | undefined;
  /** When a watch reported a change, by the browser's clock. */
  readonly changedMs?: number;
  /** Deleted, but kept in place while the pointer is over the list. */
  readonly isGone?: boolean;
}

export function rowsOf(kind: Kind, table: Pick<Table, 'rows'>): readonly Row[] {
  return (table.rows ?? []).flatMap(({ cells, object: sent }) => {
    if (!sent) return [];
    const { managedFields: _, ...metadata } = sent.metadata;
    const object = { ...sent, apiVersion: apiVersionOf(kind), kind: kind.kind, metadata };
    const { name = '', namespace = '', creationTimestamp } = metadata;
    const event = kind.key === 'events' ? (object as Event) : undefined;
    const time = event?.series?.lastObservedTime ?? event?.lastTimestamp ?? creationTimestamp;
    const timeMs = Date.parse(time ?? '');
    const crashedMs = kind.key === 'pods' ? lastCrashOf(object as Pod) : undefined;
    return { id: `${namespace}/${name}`, name, namespace, object, cells, health: healthOf(object), timeMs, crashedMs };
  });
}

function lastCrashOf({ status }: Pod): number | undefined {
  const ends = (status?.containerStatuses ?? []).flatMap(({ lastState }) =>
    lastState?.terminated?.exitCode ? Date.parse(lastState.terminated.finishedAt ?? '') : [],
  );
  return ends.length > 0 ? Math.max(...ends) : undefined;
}

/** A pod in a crash loop runs between its crashes. As in `why`, it counts as trouble for ten minutes after each. */
export function judgedAt(row: Row, nowMs: number): Row {
  const isLooping = row.health?.level === 'ok' && row.crashedMs !== undefined && nowMs - row.crashedMs < 600_000;
  return isLooping ? { ...row, health: { level: 'waiting', word: 'Restarted' } } : row;
}

export const restartsOf = ({ status }: Pod): number =>
  (status?.containerStatuses ?? []).reduce((sum, { restartCount = 0 }) => sum + restartCount, 0);

/** Each word must match: `app=web` a label, any other word a part of the name, the status or a cell. `!word` must not match. */
export function filterRows(rows: readonly Row[], filter: string): readonly Row[] {
  const words = filter
    .toLowerCase()
    .split(/[\s,]+/)
    .filter((word) => word && word !== '!');
  if (words.length === 0) return rows;
  const matches = (row: Row, word: string): boolean => {
    if (word.startsWith('!')) return !matches(row, word.slice(1));
    if (word.includes('!=')) return !matches(row, word.replace('!=', '='));
    if (!word.includes('='))
      return `${row.id} ${row.health?.word ?? ''} ${row.cells.join(' ')}`.toLowerCase().includes(word);
    return Object.entries(row.object.metadata.labels ?? {}).some((label) => label.join('=').toLowerCase() === word);
  };
  return rows.filter((row) => words.every((word) => matches(row, word)));
}

export type SortValue = string | number;

const collator = new Intl.Collator('en', { numeric: true });

/** Without `by`: problems first, then by namespace and name. */
export function sortRows(rows: readonly Row[], by?: (row: Row) => SortValue, isDescending = false): readonly Row[] {
  const key = by ?? ((row: Row) => severity[row.health?.level ?? 'ok']);
  const compare = (a: SortValue, b: SortValue): number =>
    typeof a === 'number' && typeof b === 'number' ? a - b : collator.compare(String(a), String(b));
  return rows
    .map((row) => ({ row, value: key(row) }))
    .sort((a, b) => (isDescending ? -1 : 1) * compare(a.value, b.value) || (a.row.id < b.row.id ? -1 : 1))
    .map(({ row }) => row);
}

/** The rows of `next` in the places that they have in `shown`. Deleted rows stay, and new rows come last. */
export function keepPlaces(shown: readonly Row[], next: readonly Row[]): readonly Row[] {
  const unplaced = new Map(next.map((row) => [row.id, row]));
  const placed = shown.map((row) => {
    const current = unplaced.get(row.id);
    unplaced.delete(row.id);
    return current ?? { ...row, isGone: true };
  });
  return [...placed, ...unplaced.values()];
}
