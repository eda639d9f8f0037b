import type { Block, Counts, Part, Row } from '../files/block.ts';
import { scopeOf } from '../keys.ts';
import type { SegmentView } from './segment-view.ts';

/** The creation of an object. `revision` counts in `era`; for other eras the time decides. */
export interface Beginning {
  readonly era: number | undefined;
  readonly revision: number;
  readonly timeMs: number;
}

export function isBefore(beginning: Beginning, era: number, revision: number, timeMs: number): boolean {
  return era === beginning.era ? revision < beginning.revision : timeMs < beginning.timeMs;
}

export interface ChangeFilter {
  /** After this time, up to and including `untilMs`. */
  readonly sinceMs: number;
  readonly untilMs: number;
  /** Leave out changes of status alone, unless they are marked. */
  readonly hideStatus: boolean;
  /** Asked once for each pair. `scope` is a namespace, the name of a Namespace, or empty. A `Beginning` leaves out the changes before it. */
  includes(resource: string, scope: string): Promise<boolean | Beginning>;
  readonly name?: string | undefined;
  readonly uid?: string | undefined;
  /** Selects by the author. The user is empty if unknown. */
  readonly includesUser?: ((user: string) => boolean) | undefined;
}

/** Applies a filter during one read. */
export class ChangeSelector {
  readonly #filter: ChangeFilter;
  readonly #answers = new Map<string, Map<string, boolean | Beginning>>();

  constructor(filter: ChangeFilter) {
    this.#filter = filter;
  }

  /** The blocks of changes in the filter's period. */
  async blocks(view: SegmentView): Promise<readonly Block[]> {
    const { sinceMs, untilMs } = this.#filter;
    if (view.span.untilMs < sinceMs || view.span.sinceMs > untilMs) return [];
    return (await view.blocks()).filter(
      ({ isSnapshot, rowCount, firstRevision, firstMs, lastMs }) =>
        !isSnapshot && rowCount > 0 && firstRevision <= view.span.toRevision && lastMs > sinceMs && firstMs <= untilMs,
    );
  }

  /** The counts of the included namespaces. */
  async counts({ resource, counts }: Part): Promise<readonly Counts[]> {
    const included: Counts[] = [];
    for (const each of counts) {
      const [scope, changes, statuses] = each;
      if (changes === (this.#filter.hideStatus ? statuses : 0)) continue;
      if (this.#answers.get(resource)?.get(scope) ?? (await this.#ask(resource, scope))) included.push(each);
    }
    return included;
  }

  /** False if `counts` has changes before a `Beginning`, so that only the rows give the right numbers. */
  async hasExactCounts({ span }: SegmentView, { parts, firstRevision, firstMs }: Block): Promise<boolean> {
    for (const part of parts) {
      for (const [scope] of await this.counts(part)) {
        const answer = this.#answers.get(part.resource)?.get(scope);
        if (typeof answer === 'object' && isBefore(answer, span.era, firstRevision, firstMs)) return false;
      }
    }
    return true;
  }

  /** The selected changes of a block, or of the pending ones. They are in order only within a resource. */
  async changes(view: SegmentView, block: Block | 'pending'): Promise<Row[]> {
    const lists = block === 'pending' ? [view.pending] : [];
    for (const part of block === 'pending' ? [] : block.parts) {
      if ((await this.counts(part)).length > 0) lists.push(await view.rows(part));
    }
    const selected: Row[] = [];
    for (const row of lists.flat()) {
      if (row.revision > view.span.toRevision || !this.#matches(row)) continue;
      const scope = scopeOf(row);
      const answer = this.#answers.get(row.resource)?.get(scope) ?? (await this.#ask(row.resource, scope));
      if (answer === true || (answer && !isBefore(answer, view.span.era, row.revision, row.timeMs))) selected.push(row);
    }
    return selected;
  }

  #matches({ type, timeMs, facts, path, user }: Row): boolean {
    const { sinceMs, untilMs, hideStatus, name, uid, includesUser } = this.#filter;
    if (includesUser?.(user) === false) return false;
    if (type === 'present' || timeMs <= sinceMs || timeMs > untilMs) return false;
    if (hideStatus && facts.part === 'status' && facts.mark === '') return false;
    return (
      (uid === undefined || facts.uid === uid) && (name === undefined || path.slice(path.indexOf('/') + 1) === name)
    );
  }

  async #ask(resource: string, scope: string): Promise<boolean | Beginning> {
    const answer = await this.#filter.includes(resource, scope);
    this.#answers.set(
      resource,
      (this.#answers.get(resource) ?? new Map<string, boolean | Beginning>()).set(scope, answer),
    );
    return answer;
  }
}
