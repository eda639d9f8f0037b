import { CodedError, fromUtf8, hasCode, messageOf, utf8 } from '@trireme/base';
import type { DiskFile } from '@trireme/ports';
import type { Archive } from '../files/archive.ts';
import { needsRewrite, type RowEdit, rewriteSegments } from '../files/rewrite-segment.ts';
import { Segment } from '../files/segment.ts';
import { addsRevisions, compareStarts } from '../files/timeline.ts';
import { keyOf } from '../keys.ts';
import type { HistoryDeps, HistoryLimits, HistoryPeer, SegmentInfo } from '../ports.ts';
import type { Forgotten } from './forgotten.ts';
import type { Recorder } from './recorder.ts';
import { clockPatienceMs, clockToleranceMs } from './steady-clock.ts';

export interface MaintenanceDeps extends HistoryDeps {
  readonly archive: Archive;
  readonly forgotten: Forgotten;
  readonly recorder: Recorder;
  /** Called after segments were rewritten, so that caches drop their old content. */
  onRewritten(): void;
}

/** Names the orders to forget and the encryption keys that all segments follow. */
const appliedFile = 'applied';
/** After a change of keys, the last values under the old ones need this long to reach the disk. */
const settleMs = 5000;

/** The work on existing segments: removes expired ones, forgets objects, follows rotations of keys, and fills gaps. */
export class Maintenance {
  readonly #deps: MaintenanceDeps;
  readonly #limits: HistoryLimits;
  #applied: string | undefined;
  #keys = { text: '', sinceMs: 0 };
  /** The wall clock minus the monotonic one, and since when it has had that value. */
  #clock = { offsetMs: Number.NaN, sinceMs: 0 };

  constructor(deps: MaintenanceDeps, limits: HistoryLimits) {
    this.#deps = deps;
    this.#limits = limits;
  }

  /** Waits some minutes after a start and after a jump of the clock, so that a wrong clock does not remove the history. */
  async removeExpired(): Promise<void> {
    const { time, archive, recorder } = this.#deps;
    const offsetMs = time.now() - time.monotonic();
    const isSteady = Math.abs(offsetMs - this.#clock.offsetMs) < clockToleranceMs;
    this.#clock = { offsetMs, sinceMs: isSteady ? this.#clock.sinceMs : time.monotonic() };
    if (time.monotonic() - this.#clock.sinceMs >= clockPatienceMs)
      await recorder.writing.run(() => archive.removeExpired());
  }

  /** Removes forgotten objects from the files, and encrypts values with the present keys. */
  async rewriteOutdated(signal: AbortSignal): Promise<void> {
    const { disk, archive, forgotten, cipher, recorder, time } = this.#deps;
    const resources = [...new Set(archive.segments.flatMap((segment) => [...segment.resources]))].sort();
    const keys = JSON.stringify(
      resources.map((resource) => [resource, cipher?.keyOf(resource)]).filter(([, key]) => key),
    );
    if (keys !== this.#keys.text) this.#keys = { text: keys, sinceMs: time.monotonic() };
    const areKeysSettled = time.monotonic() - this.#keys.sinceMs >= settleMs;
    const last = archive.segments.at(-1)?.info;
    if (last && last.fromRevision < forgotten.snapshotRevision(last.era)) {
      await recorder.whenCurrent();
      await recorder.writer?.cut(forgotten.snapshotRevision(last.era));
    }
    this.#applied ??= await disk.readFile(appliedFile).then(fromUtf8, () => '');
    const wanted = `${forgotten.version}\n${areKeysSettled ? keys : (this.#applied.split('\n')[1] ?? '')}\n`;
    if (wanted === this.#applied) return;
    await recorder.writer?.flush();
    for (const { info } of archive.segments.toReversed()) {
      signal.throwIfAborted();
      await recorder.writing.run(() => this.#rewrite(info));
    }
    this.#deps.onRewritten();
    await disk.writeFileAtomic(appliedFile, utf8(wanted));
    this.#applied = wanted;
  }

  /** Copies the segments of other members that have changes which this member lacks, newest first. False if a member failed. */
  async fillGaps(signal: AbortSignal): Promise<boolean> {
    const { peers, logger } = this.#deps;
    let isComplete = true;
    for (const peer of (await peers?.()) ?? []) {
      try {
        for (const info of (await peer.segments()).toReversed()) {
          signal.throwIfAborted();
          if (await this.#isWanted(info)) await this.#copy(peer, info);
        }
      } catch (error) {
        logger.log('debug', 'could not read the history of another member', {
          member: peer.name,
          error: messageOf(error),
        });
        isComplete = false;
      }
    }
    return isComplete;
  }

  async #isWanted(info: SegmentInfo): Promise<boolean> {
    const { archive, time } = this.#deps;
    const own = archive.segments.map((segment) => segment.info);
    const last = own.pop();
    if (!last || compareStarts(info, last) >= 0 || info.untilMs < time.now() - this.#limits.maxAgeMs) return false;
    if (!addsRevisions([...own, { ...last, toRevision: Number.POSITIVE_INFINITY }], info)) return false;
    // With the margin, a segment that was removed for its size does not come back.
    return await archive.hasRoom(info.bytes + this.#limits.maxBytes / 16);
  }

  async #copy(peer: HistoryPeer, info: SegmentInfo): Promise<void> {
    const { archive, codec, disk, recorder, logger } = this.#deps;
    // If the process ends before the copy is rewritten, the next one checks all segments.
    await disk.remove(appliedFile);
    this.#applied = '';
    const download = async (file: DiskFile): Promise<Segment> => {
      for (let offset = 0; offset < info.bytes; ) {
        const bytes = (await peer.read(info, offset)).subarray(0, info.bytes - offset);
        if (bytes.length === 0) break;
        await file.write(offset, bytes);
        offset += bytes.length;
      }
      const segment = await Segment.open(codec, file);
      await segment.verify();
      if (compareStarts(segment.info, info) !== 0 || segment.info.toRevision < info.toRevision)
        throw new CodedError('damaged', 'the segment has changed during the copy');
      await segment.finish();
      return segment;
    };
    const copy = await archive.add(download);
    await recorder.writing.run(async () => {
      for (const other of archive.segments.slice(0, -1)) {
        const { era, fromRevision, toRevision } = other.info;
        const isWithin = era === info.era && fromRevision >= info.fromRevision && toRevision <= info.toRevision;
        if (isWithin && other !== copy) await archive.remove(other);
      }
    });
    const period = { since: new Date(info.sinceMs).toISOString(), until: new Date(info.untilMs).toISOString() };
    logger.log('info', 'copied history from another member', { member: peer.name, ...period });
  }

  async #rewrite(info: SegmentInfo): Promise<void> {
    const { archive, forgotten, cipher, logger } = this.#deps;
    const segment = archive.segments.find((each) => compareStarts(each.info, info) === 0);
    if (!segment) return;
    const edit: RowEdit = {
      concerns: ({ resource }) => forgotten.resources.has(resource) || Boolean(cipher?.keyOf(resource)),
      async apply(row) {
        if (forgotten.has(info, row)) return undefined;
        const value = cipher && row.value.length > 0 ? await cipher.encryptAgain(keyOf(row), row.value) : row.value;
        return value === row.value ? row : { ...row, value };
      },
    };
    try {
      if (await needsRewrite(this.#deps, segment, edit))
        await archive.add((file) => rewriteSegments(this.#deps, [segment], edit, file));
    } catch (error) {
      const isHopeless = hasCode(error, 'damaged') || hasCode(error, 'no-space');
      if (!isHopeless || segment === archive.segments.at(-1)) throw error;
      // It may hold a Secret that must be forgotten.
      logger.log('warn', 'removed a file of the history that could not be rewritten', { error: messageOf(error) });
      await archive.remove(segment);
    }
  }
}
