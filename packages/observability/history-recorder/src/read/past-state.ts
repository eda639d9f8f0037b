import type { Bytes } from '@trireme/base';
import type { Row } from '../files/block.ts';
import { spanAtTime } from '../files/timeline.ts';
import type { SegmentView } from './segment-view.ts';

export type PastMoment = { readonly timeMs: number } | { readonly revision: number };

/** All objects at one moment. */
export interface PastState {
  /** The last revision with a recorded change, or that of a snapshot. */
  readonly revision: number;
  readonly timeMs: number;
  /** Within one era, a key and a revision name one value. */
  readonly era: number;
  /** The namespaces whose objects are not known at this moment. */
  readonly lacking: readonly string[];
  /** The objects whose paths begin with `prefix`, sorted by path. */
  list(resource: string, prefix: string): Promise<readonly Row[]>;
  /** The JSON of rows from `list`. Undefined if it cannot be decrypted. */
  values(rows: readonly Row[]): Promise<Map<Row, Bytes | undefined>>;
}

/** Undefined if the history does not have the moment. */
export async function stateAt(views: readonly SegmentView[], moment: PastMoment): Promise<PastState | undefined> {
  const view =
    'timeMs' in moment
      ? views[
          spanAtTime(
            views.map(({ span }) => span),
            moment.timeMs,
          )
        ]
      : views.findLast(({ span }) => span.fromRevision <= moment.revision && moment.revision <= span.toRevision);
  if (!view) return undefined;
  const last = await lastChange(view, moment);
  const revision = last?.revision ?? view.span.fromRevision;
  return {
    revision,
    timeMs: 'timeMs' in moment ? moment.timeMs : (last?.timeMs ?? view.span.sinceMs),
    era: view.span.era,
    lacking: view.span.lacking ?? [],
    async list(resource, prefix) {
      const latest = new Map<string, Row>();
      const scope = prefix.includes('/') ? prefix.slice(0, prefix.indexOf('/')) : undefined;
      await view.visitRows(resource, scope, revision, (row) => {
        if (row.type === 'deleted') latest.delete(row.path);
        else if (row.path.startsWith(prefix)) latest.set(row.path, row);
      });
      return [...latest.values()].sort((a, b) => (a.path < b.path ? -1 : 1));
    },
    values: (rows) => view.values(rows),
  };
}

type Stamp = Pick<Row, 'revision' | 'timeMs'>;

async function lastChange(view: SegmentView, moment: PastMoment): Promise<Stamp | undefined> {
  const isReached = ({ revision, timeMs }: Stamp): boolean =>
    'timeMs' in moment ? timeMs <= moment.timeMs : revision <= moment.revision;
  const pending = view.pending.findLast(isReached);
  if (pending) return pending;
  const block = (await view.blocks()).findLast(
    ({ isSnapshot, rowCount, firstRevision, firstMs }) =>
      !isSnapshot && rowCount > 0 && isReached({ revision: firstRevision, timeMs: firstMs }),
  );
  if (!block) return undefined;
  let last: Stamp = { revision: block.firstRevision, timeMs: block.firstMs };
  for (const part of block.parts) {
    const row = (await view.rows(part)).findLast(isReached);
    if (row && row.revision > last.revision) last = row;
  }
  return last;
}
