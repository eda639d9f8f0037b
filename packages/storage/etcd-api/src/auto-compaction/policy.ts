import { hourMs, parseDurationMs } from '@trireme/base';
import type { Revision } from '@trireme/ports';

/** The values of etcd's --auto-compaction-mode and --auto-compaction-retention. */
export type AutoCompaction =
  | { readonly mode: 'periodic'; readonly retentionMs: number }
  | { readonly mode: 'revision'; readonly retention: number };

/** Decides which history to compact. It gets the current revision every `everyMs`. */
export interface CompactionPolicy {
  readonly everyMs: number;
  /** Records the current revision. Every member calls it, so that a new leader knows the past revisions. */
  note(revision: Revision): void;
  /** The revision to compact to now; undefined for none. The leader calls it `everyMs` after `note`. */
  due(nowMs: number, revision: Revision): Revision | undefined;
  /** Records a successful compaction to this revision. */
  done(nowMs: number, revision: Revision): void;
}

const revisionEveryMs = 300_000;

export function createCompactionPolicy(options: AutoCompaction, nowMs: number): CompactionPolicy {
  return options.mode === 'periodic' ? periodic(options.retentionMs, nowMs) : byRevision(options.retention);
}

/**
 * Keeps revisions younger than `retentionMs`. The interval is the retention, but at most an hour. The policy records
 * the revision ten times in each interval, and compacts to the oldest record once in each. The first compaction waits
 * for the whole retention.
 */
function periodic(retentionMs: number, startMs: number): CompactionPolicy {
  const intervalMs = Math.min(retentionMs, hourMs);
  const everyMs = Math.floor(intervalMs / 10);
  const notesKept = Math.floor(retentionMs / everyMs) + 1;
  const notes: Revision[] = [];
  let lastMs = startMs;
  let waitMs = retentionMs;
  return {
    everyMs,
    note(revision) {
      notes.push(revision);
      if (notes.length > notesKept) notes.shift();
    },
    due(nowMs) {
      if (nowMs - lastMs < waitMs) return undefined;
      waitMs = intervalMs;
      return notes[0];
    },
    done(nowMs) {
      lastMs = nowMs;
    },
  };
}

/** Keeps this number of revisions, and checks every five minutes. */
function byRevision(retention: number): CompactionPolicy {
  let last: Revision = 0;
  return {
    everyMs: revisionEveryMs,
    note: () => undefined,
    due(_, present) {
      const revision = present - retention;
      return revision > 0 && revision !== last ? revision : undefined;
    },
    done(_, revision) {
      last = revision;
    },
  };
}

/** Parses etcd's two flags. Undefined means no automatic compaction. Throws for invalid values. */
export function parseAutoCompaction(mode: string, retention: string): AutoCompaction | undefined {
  if (mode === 'revision') {
    if (!/^\d+$/.test(retention)) throw badRetention(retention, 'a number of revisions');
    return Number(retention) === 0 ? undefined : { mode, retention: Number(retention) };
  }
  if (mode !== 'periodic')
    throw new Error(`read --auto-compaction-mode: there is no mode '${mode}'. Use periodic or revision.`);
  const retentionMs = /^\d+$/.test(retention) ? Number(retention) * hourMs : durationMs(retention);
  if (retentionMs === undefined) throw badRetention(retention, 'hours, or a duration like 30m');
  return retentionMs === 0 ? undefined : { mode, retentionMs };
}

function badRetention(retention: string, wanted: string): Error {
  return new Error(`read --auto-compaction-retention: '${retention}' is not ${wanted}.`);
}

/** The whole milliseconds of a flag such as '1h30m'; undefined if it is invalid or negative. */
export function durationMs(text: string): number | undefined {
  const ms = parseDurationMs(text);
  return ms === undefined || ms < 0 ? undefined : Math.round(ms);
}
