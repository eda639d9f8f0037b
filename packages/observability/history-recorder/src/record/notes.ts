import { type Bytes, fromUtf8, utf8 } from '@trireme/base';
import type { Kv, Time, Timer } from '@trireme/ports';
import { notesKey } from '../keys.ts';

/** The facts about a write that the store's watch does not have. Only the member that served the write knows them. */
export interface Note {
  readonly revision: number;
  readonly timeMs: number;
  readonly user: string;
  readonly manager: string;
}

/** `steps` has three numbers for each note: the differences of revision and time to the previous note, and an index of `authors`. */
interface Batch {
  readonly authors: [user: string, manager: string][];
  readonly steps: number[];
}

/** A member adds at most one write to the store in this time. */
const publishEveryMs = 1000;
const gatherMs = 20;
/** About 100 kB. */
const maxNotes = 10_000;

/** Publishes notes in batches through the store, so that every member's watch gets them, also after a restart. */
export class NotePublisher {
  readonly #kv: Kv;
  readonly #time: Time;
  #waiting: Note[] = [];
  #timer: Timer | undefined;
  #publishedMs = Number.NEGATIVE_INFINITY;
  #isStopped = false;

  constructor({ kv, time }: { readonly kv: Kv; readonly time: Time }) {
    this.#kv = kv;
    this.#time = time;
  }

  add(note: Note): void {
    if (this.#isStopped) return;
    if (this.#waiting.push(note) >= maxNotes) return void this.#publish();
    if (!this.#timer) this.#schedule();
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#publish();
  }

  #schedule(): void {
    const delayMs = Math.max(gatherMs, this.#publishedMs + publishEveryMs - this.#time.monotonic());
    this.#timer = this.#time.after(delayMs, () => void this.#publish());
  }

  async #publish(): Promise<void> {
    const notes = this.#waiting;
    this.#waiting = [];
    this.#timer?.cancel();
    this.#timer = undefined;
    if (notes.length === 0) return;
    this.#publishedMs = this.#time.monotonic();
    const request = { key: utf8(notesKey), value: encodeNotes(notes) };
    try {
      await this.#kv.txn({ success: [{ type: 'put', request }] });
    } catch {
      // Without their notes, the changes have no author.
      if (this.#isStopped || notes.length + this.#waiting.length >= maxNotes) return;
      this.#waiting = [...notes, ...this.#waiting];
      if (!this.#timer) this.#schedule();
    }
  }
}

function encodeNotes(notes: readonly Note[]): Bytes {
  const batch: Batch = { authors: [], steps: [] };
  const indexes = new Map<string, number>();
  let previous: Note | undefined;
  let index = 0;
  for (const note of notes) {
    const { revision, timeMs, user, manager } = note;
    if (user !== previous?.user || manager !== previous.manager) {
      const id = `${user}\n${manager}`;
      index = indexes.get(id) ?? batch.authors.push([user, manager]) - 1;
      indexes.set(id, index);
    }
    batch.steps.push(revision - (previous?.revision ?? 0), timeMs - (previous?.timeMs ?? 0), index);
    previous = note;
  }
  return utf8(JSON.stringify(batch));
}

/** A value that is not a batch has no notes. */
export function decodeNotes(value: Bytes): Note[] {
  const notes: Note[] = [];
  try {
    const { authors, steps }: Batch = JSON.parse(fromUtf8(value));
    let [revision, timeMs] = [0, 0];
    for (let i = 0; i < steps.length; i += 3) {
      revision += steps[i] as number;
      timeMs += steps[i + 1] as number;
      const [user, manager] = authors[steps[i + 2] as number] as Batch['authors'][number];
      notes.push({ revision, timeMs, user, manager });
    }
    return notes;
  } catch {
    return [];
  }
}
