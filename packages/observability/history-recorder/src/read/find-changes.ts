import type { Bytes } from '@trireme/base';
import type { Row } from '../files/block.ts';
import { keyOf, scopeOf } from '../keys.ts';
import { type ChangeFilter, ChangeSelector } from './change-filter.ts';
import type { SegmentView } from './segment-view.ts';

/** The place of a change in the order of all changes. It is the same on every member. */
export type ChangePosition = readonly [era: number, revision: number, key: string];

export interface PageRequest {
  readonly order: 'newest' | 'oldest';
  readonly limit: number;
  /** The last change of the previous page. */
  readonly after: ChangePosition | undefined;
  readonly withObjects: boolean;
}

export interface FoundChange {
  readonly row: Row;
  readonly position: ChangePosition;
  /** JSON. Absent if the object did not exist, was forgotten or cannot be decrypted. */
  before?: Bytes | undefined;
  after?: Bytes | undefined;
  beforeRevision?: number | undefined;
}

export interface ChangePage {
  readonly changes: readonly FoundChange[];
  readonly hasMore: boolean;
}

/** A page with objects ends early at about this size. */
const maxObjectBytes = 8 * 2 ** 20;

function compare(a: ChangePosition, b: ChangePosition): number {
  return a[0] - b[0] || a[1] - b[1] || (a[2] < b[2] ? -1 : Number(a[2] > b[2]));
}

export async function findChanges(
  views: readonly SegmentView[],
  filter: ChangeFilter,
  page: PageRequest,
): Promise<ChangePage> {
  const selector = new ChangeSelector(filter);
  const changes: FoundChange[] = [];
  const budget = { bytes: maxObjectBytes };
  for (const view of page.order === 'newest' ? views.toReversed() : views) {
    const found = await findInSegment(view, selector, page, page.limit - changes.length + 1);
    const wanted = found.slice(0, page.limit - changes.length);
    const taken = page.withObjects ? await withObjects(view, wanted, budget) : wanted;
    changes.push(...taken);
    if (taken.length < found.length) return { changes, hasMore: true };
  }
  return { changes, hasMore: false };
}

/** Stops after the block in which it has found `count` changes. */
async function findInSegment(
  view: SegmentView,
  selector: ChangeSelector,
  { order, after }: PageRequest,
  count: number,
): Promise<FoundChange[]> {
  const sign = order === 'newest' ? -1 : 1;
  const { era, fromRevision, toRevision } = view.span;
  const isPassed = (first: number, last: number): boolean =>
    after !== undefined && sign * (era - after[0] || (sign > 0 ? last : first) - after[1]) < 0;
  if (isPassed(fromRevision, toRevision)) return [];
  const blocks = [...(await selector.blocks(view)), 'pending' as const];
  const found: FoundChange[] = [];
  for (const block of sign > 0 ? blocks : blocks.toReversed()) {
    if (found.length >= count) break;
    if (block !== 'pending' && isPassed(block.firstRevision, block.toRevision)) continue;
    const own = (await selector.changes(view, block))
      .map((row): FoundChange => ({ row, position: [era, row.revision, keyOf(row)] }))
      .filter(({ position }) => !after || sign * compare(position, after) > 0)
      .sort((a, b) => sign * compare(a.position, b.position));
    found.push(...own.slice(0, count - found.length));
  }
  return found;
}

/** Returns the first changes, as far as the budget reaches, with their objects. */
async function withObjects(
  view: SegmentView,
  changes: readonly FoundChange[],
  budget: { bytes: number },
): Promise<FoundChange[]> {
  const earlier = await earlierVersions(
    view,
    changes.map(({ row }) => row),
  );
  const taken: FoundChange[] = [];
  const needed: Row[] = [];
  for (const change of changes) {
    if (budget.bytes <= 0) break;
    taken.push(change);
    for (const row of [earlier.get(change.position.join()), change.row]) {
      if (!row || row.type === 'deleted') continue;
      needed.push(row);
      budget.bytes -= 'part' in row.value ? row.value.end - row.value.start : row.value.length;
    }
  }
  const values = await view.values(needed);
  return taken.map((change) => {
    const before = earlier.get(change.position.join());
    return {
      ...change,
      before: before && values.get(before),
      beforeRevision: before?.revision,
      after: values.get(change.row),
    };
  });
}

/** The row before each of `rows`, by its joined position. A segment has it, in its snapshot or among its changes. */
async function earlierVersions(view: SegmentView, rows: readonly Row[]): Promise<Map<string, Row>> {
  const earlier = new Map<string, Row>();
  for (const [resource, own] of Map.groupBy(
    rows.filter(({ type }) => type !== 'created'),
    (row) => row.resource,
  )) {
    const latest = new Map<string, Row | undefined>(own.map(({ path }) => [path, undefined]));
    const revisions = new Set(own.map(({ revision }) => revision));
    const scopes = new Set(own.map(scopeOf));
    await view.visitRows(resource, scopes.size === 1 ? [...scopes][0] : undefined, Math.max(...revisions), (row) => {
      if (!latest.has(row.path)) return;
      const before = latest.get(row.path);
      if (before && revisions.has(row.revision)) earlier.set([view.span.era, row.revision, keyOf(row)].join(), before);
      latest.set(row.path, row);
    });
  }
  return earlier;
}
