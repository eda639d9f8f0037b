import type { Bytes } from '@trireme/base';
import type { ChangeFacts, Row, RowInMemory } from '../files/block.ts';
import type { Place } from '../keys.ts';
import type { Note } from './notes.ts';
import { clockToleranceMs } from './steady-clock.ts';

export interface Observed extends Place {
  readonly revision: number;
  readonly type: Row['type'];
  readonly facts: ChangeFacts;
  readonly value: Bytes;
  /** When the watch delivered it, by the wall clock and by the monotonic one. */
  readonly seenMs: number;
  readonly seenMonotonicMs: number;
}

/** A change is written without its author after this time. */
const noteWaitMs = 3000;
/** A note that is further ahead of this member's clock has a wrong time. */
const maxSkewMs = 2000;
const rowOverheadBytes = 200;

/** The changes that are not on disk yet, and their notes. */
export class PendingRows {
  bytes = 0;
  /** The least time of the next row. */
  floorMs = 0;
  #changes: Observed[] = [];
  readonly #notes = new Map<number, Note>();
  #writtenRevision = 0;

  get length(): number {
    return this.#changes.length;
  }

  reset(writtenRevision: number, floorMs: number): void {
    this.floorMs = floorMs;
    this.drop(this.length, writtenRevision);
  }

  add(change: Observed): void {
    this.#changes.push(change);
    this.bytes += change.value.length + rowOverheadBytes;
  }

  /** The note may arrive before or after its changes. */
  note(note: Note): void {
    if (note.revision > this.#writtenRevision) this.#notes.set(note.revision, note);
  }

  /** The number of first changes that need not wait for a note: whole revisions, of about `maxBytes` at most. */
  countReady(monotonicMs: number, maxBytes: number): number {
    let [bytes, previous] = [0, 0];
    for (const [i, { revision, value, seenMonotonicMs }] of this.#changes.entries()) {
      const waits = !this.#notes.has(revision) && monotonicMs - seenMonotonicMs < noteWaitMs;
      if (revision !== previous && (waits || bytes >= maxBytes)) return i;
      bytes += value.length + rowOverheadBytes;
      previous = revision;
    }
    return this.length;
  }

  /**
   * The first `count` changes as rows. A change has the time of its note, so all members agree on it. Without a note it has the time
   * at which it was seen, but at most that of the next note: a member that catches up sees old changes.
   */
  rows(count = this.length): RowInMemory[] {
    const times: number[] = new Array(count);
    let nextMs = Number.POSITIVE_INFINITY;
    for (let i = Math.min(this.length, count + 1) - 1; i >= 0; i--) {
      const { revision, seenMs } = this.#changes[i] as Observed;
      const notedMs = this.#notes.get(revision)?.timeMs;
      const isRight =
        notedMs !== undefined && notedMs <= seenMs + maxSkewMs && notedMs >= this.floorMs - clockToleranceMs;
      nextMs = isRight ? notedMs : Math.min(seenMs, nextMs);
      if (i < count) times[i] = nextMs;
    }
    let timeMs = this.floorMs;
    return times.map((ownMs, i) => {
      const { resource, path, revision, type, facts, value } = this.#changes[i] as Observed;
      const note = this.#notes.get(revision);
      timeMs = Math.max(timeMs, Math.floor(ownMs));
      return {
        resource,
        path,
        revision,
        timeMs,
        type,
        facts,
        user: note?.user ?? '',
        manager: note?.manager ?? '',
        value,
      };
    });
  }

  drop(count: number, writtenRevision: number): void {
    for (const { value } of this.#changes.splice(0, count)) this.bytes -= value.length + rowOverheadBytes;
    this.#writtenRevision = writtenRevision;
    for (const revision of this.#notes.keys()) if (revision <= writtenRevision) this.#notes.delete(revision);
  }
}
