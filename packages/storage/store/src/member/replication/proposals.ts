import { createDeferred, type Deferred, PendingMap } from '@trireme/base';
import { type CancelSignal, KvError, type KvErrorCode } from '@trireme/ports';
import type { CommandOutcome } from '../../mvcc/index.ts';
import type { Core } from '../core.ts';
import { type LogCommand, type Request, smallCommandBytes } from '../replica/index.ts';
import { onCancel, timeoutError } from '../runtime/index.ts';
import type { RequestForwarding } from './request-forwarding.ts';

interface Waiting {
  readonly sequence: number;
  readonly command: LogCommand;
  readonly bytes: number;
  readonly dueMs: number;
  readonly outcome: Deferred<CommandOutcome>;
  /** When it was forwarded; 0: not sent; Infinity: in this member's own log as the leader. */
  sentMs: number;
  batch: Batch | undefined;
  /** It was sent, or written to this member's log, at least once. */
  wasSent: boolean;
}

/** Requests that were forwarded together. They are applied together, so the first answer ends the batch. */
interface Batch {
  isOut: boolean;
}

const maxBatchBytes = 1 << 20;
const maxBatchRequests = 1024;

/** This member's requests without an answer. Each is sent until it is applied, refused or late, and applied once. */
export class Proposals {
  /** Requests since the start that timed out, were refused or ended with the member. */
  failed = 0;
  readonly #core: Core;
  readonly #forwarding: RequestForwarding;
  /** In the order of their sequences. */
  readonly #waiting = new PendingMap<number, Waiting>();
  #lastSequence = 0;
  #unsent = 0;
  #batches = 0;

  constructor(core: Core, forwarding: RequestForwarding) {
    this.#core = core;
    this.#forwarding = forwarding;
    core.replica.answered.on(({ sequence }, outcome) => {
      const entry = this.#waiting.get(sequence);
      // A request that arrived twice is answered when it is applied, not when the repetition is skipped.
      if (!entry || outcome === 'repeated') return;
      this.#forget(entry);
      if (outcome.error) entry.outcome.reject(outcome.error);
      else entry.outcome.resolve(outcome);
    });
    core.peers.on('refuse', (_, { sequences, code }) => {
      for (const sequence of sequences) {
        const entry = this.#waiting.get(sequence);
        if (entry) this.#fail(entry, remoteRefusal(code as KvErrorCode));
      }
    });
    core.leadership.newLeader.on(() => {
      for (const entry of this.#waiting.values()) this.#markUnsent(entry);
      this.#unsent = this.#waiting.size;
      if (this.#unsent > 0) core.loop.wake();
    });
    core.lifecycle.stopping.on((error) => {
      for (const entry of [...this.#waiting.values()]) this.#fail(entry, error);
    });
  }

  get size(): number {
    return this.#waiting.size;
  }

  /** `bytes`: of keys and values. Resolves when the command was applied here. */
  submit(command: LogCommand, bytes = smallCommandBytes, signal?: CancelSignal): Promise<CommandOutcome> {
    const { time, options, loop } = this.#core;
    const entry: Waiting = {
      sequence: ++this.#lastSequence,
      command,
      bytes: bytes + 64,
      dueMs: time.monotonic() + options.requestTimeoutMs,
      outcome: createDeferred(),
      sentMs: 0,
      batch: undefined,
      wasSent: false,
    };
    this.#waiting.set(entry.sequence, entry);
    this.#unsent += 1;
    loop.wake();
    return onCancel(signal, entry.outcome, () => this.#forget(entry));
  }

  /** Sends the waiting requests in as few batches as fit. `pendingLogWrites`: this member's log writes in progress. */
  flush(pendingLogWrites: number): void {
    const { id: origin, incarnation } = this.#core;
    while (this.#unsent > 0) {
      const batch = this.#takeBatch();
      // Sequences below the oldest waiting one are never sent again.
      const floor = (this.#waiting.keys().next().value as number) - 1;
      const requests = batch.map(
        ({ sequence, command }): Request => ({ origin, incarnation, sequence, floor, command }),
      );
      const outcome = this.#forwarding.send(requests, { writes: pendingLogWrites, batches: this.#batches });
      if (outcome === 'later') return;
      if (typeof outcome === 'object') {
        const { refused } = outcome;
        for (const entry of batch) this.#fail(entry, entry.wasSent ? remoteRefusal(refused) : refusal(refused));
      } else this.#markSent(batch, outcome === 'forwarded');
    }
  }

  tick(): void {
    const { time, log, raft, loop } = this.#core;
    const { requestTimeoutMs, heartbeatMs, electionTimeoutMs } = this.#core.options;
    // A forwarded batch may be lost on the way; its requests are then sent again.
    const resendMs = 10 * heartbeatMs;
    // A leader that cannot write hands over. If it still leads after this time, no member with free space could take over.
    const stuckMs = Math.min(2 * electionTimeoutMs, requestTimeoutMs);
    const now = time.monotonic();
    const isStuck = log.isFull && raft.status().role === 'leader';
    const latestMs = isStuck ? now + requestTimeoutMs - stuckMs : now;
    for (const entry of [...this.#waiting.values()]) {
      if (entry.dueMs <= latestMs) this.#fail(entry, timeoutError(log));
      else if (entry.sentMs !== 0 && now - entry.sentMs >= resendMs) this.#markUnsent(entry);
    }
    if (this.#unsent > 0) loop.wake();
  }

  #takeBatch(): Waiting[] {
    const batch: Waiting[] = [];
    let bytes = 0;
    for (const entry of this.#waiting.values()) {
      if (entry.sentMs !== 0) continue;
      bytes += entry.bytes;
      if (batch.length > 0 && (bytes > maxBatchBytes || batch.length === maxBatchRequests)) break;
      batch.push(entry);
    }
    return batch;
  }

  #markSent(batch: readonly Waiting[], isForwarded: boolean): void {
    this.#unsent -= batch.length;
    const sentMs = isForwarded ? Math.max(this.#core.time.monotonic(), 1) : Number.POSITIVE_INFINITY;
    const together: Batch | undefined = isForwarded ? { isOut: true } : undefined;
    if (together) this.#batches += 1;
    for (const entry of batch) {
      entry.sentMs = sentMs;
      entry.wasSent = true;
      entry.batch = together;
    }
  }

  #markUnsent(entry: Waiting): void {
    entry.sentMs = 0;
    this.#closeBatch(entry);
    this.#unsent += 1;
  }

  #closeBatch(entry: Waiting): void {
    if (entry.batch?.isOut) this.#batches -= 1;
    if (entry.batch) entry.batch.isOut = false;
    entry.batch = undefined;
  }

  #forget(entry: Waiting): void {
    if (!this.#waiting.delete(entry.sequence)) return;
    this.#closeBatch(entry);
    if (entry.sentMs === 0) this.#unsent -= 1;
  }

  #fail(entry: Waiting, error: KvError): void {
    this.failed += 1;
    this.#forget(entry);
    entry.outcome.reject(error);
  }
}

/** The requests may have reached that leader twice, or another leader too, so their outcome is unknown. */
function remoteRefusal(code: KvErrorCode): KvError {
  return new KvError('unavailable', `${refusal(code).message} A write may still take effect.`);
}

function refusal(code: KvErrorCode): KvError {
  if (code === 'no-space')
    return new KvError(code, "The leader's disk is full, so it refuses writes. Free space on it, then try again.");
  return new KvError(code, 'The leader is overloaded. Try again in a moment.');
}
