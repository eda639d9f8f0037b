import { backoffMs } from '@trireme/base';
import {
  KvError,
  type KvEvent,
  type Revision,
  sleep,
  type Time,
  type WatchRequest,
  type WatchResponse,
  type WatchStream,
} from '@trireme/ports';
import type { GrpcChannel, StreamsCall } from './grpc-channel.ts';
import {
  etcdErrors,
  eventFromMessage,
  rpcCodes,
  toKvError,
  toNumber,
  type WatchResponseMessage,
  watchToMessage,
} from './mapping/index.ts';

export interface EtcdWatchDeps {
  readonly channel: GrpcChannel;
  readonly time: Time;
  /** Called with the compact revision that the server reports. */
  readonly compacted: (revision: Revision) => void;
  readonly onEnd: () => void;
  /** Whether the watched keys are the same at both revisions. Absent: the server's progress is trusted. */
  readonly confirm?: ((from: Revision, to: Revision) => Promise<boolean>) | undefined;
}

const path = '/etcdserverpb.Watch/Watch';
const retryBackoff = { initialMs: 100, maxMs: 3_000 };

/**
 * A watch with its own stream, so that a slow reader delays only its own events. If the connection is lost, the watch resumes
 * at the next revision, possibly at another server, without a gap.
 */
export function createEtcdWatch(deps: EtcdWatchDeps, request: WatchRequest): WatchStream {
  const over = new AbortController();
  let call: StreamsCall | undefined;
  const position = createPosition(deps, request.startRevision ?? 0, () => {
    if (!over.signal.aborted) call?.send({ progressRequest: {} });
  });

  const open = (): StreamsCall => {
    call = deps.channel.streams(path);
    call.send({ createRequest: watchToMessage({ ...request, startRevision: position.next() }) });
    return call;
  };

  const finish = (): void => {
    if (over.signal.aborted) return;
    over.abort();
    call?.cancel();
    deps.onEnd();
  };

  const first = attempt(open);

  const read = async function* (): AsyncGenerator<WatchResponse, void> {
    let failures = 0;
    let opened = first;
    while (!over.signal.aborted) {
      try {
        if (opened.error) throw opened.error;
        for await (const message of opened.call as AsyncIterable<WatchResponseMessage>) {
          if (deps.confirm && (await position.isEarly(message))) continue;
          const response = position.take(message);
          failures = 0;
          if (!response) continue;
          yield response;
          if (response.type === 'compacted' || over.signal.aborted) return finish();
        }
      } catch (error) {
        if (over.signal.aborted) return;
        if (deps.channel.closed || !mayRetry(error)) {
          finish();
          throw error;
        }
      }
      await sleep(deps.time, backoffMs(++failures, retryBackoff), over.signal);
      if (!over.signal.aborted) opened = attempt(open);
    }
  };

  return {
    cancel: finish,
    requestProgress: position.requestProgress,
    [Symbol.asyncIterator]: () => cancelOnReturn(read(), finish),
  };
}

/** The state of a watch that outlasts its connections: the next revision, and whether the reader waits for a progress. */
function createPosition(deps: EtcdWatchDeps, startRevision: Revision, askForProgress: () => void) {
  let next = startRevision;
  let created = false;
  let progressWanted = false;

  /** Converts a message to a response and advances `next`. Undefined if the reader need not see the message. */
  const take = (message: WatchResponseMessage): WatchResponse | undefined => {
    const revision = toNumber(message.header?.revision);
    if (message.canceled) return cancelled(deps, message);
    if (message.created) {
      if (progressWanted) askForProgress();
      if (next === 0) next = revision + 1;
      if (created) return undefined;
      created = true;
      return { type: 'created', revision };
    }
    const received = (message.events ?? []).map(eventFromMessage);
    // Only a key that came and went can arrive after a confirmed progress. Revisions must not go back for it.
    const events = deps.confirm ? received.filter(({ kv }) => kv.modRevision >= next) : received;
    if (events.length === 0 && received.length > 0) return undefined;
    const last: KvEvent | undefined = events.at(-1);
    if (last) {
      next = last.kv.modRevision + 1;
      return { type: 'events', revision: last.kv.modRevision, events };
    }
    progressWanted = false;
    next = Math.max(next, revision + 1);
    return { type: 'progress', revision };
  };

  /** True for a progress that has overtaken events. Asks for another one. */
  const isEarly = async (message: WatchResponseMessage): Promise<boolean> => {
    if (message.created || message.canceled || message.events?.length) return false;
    if (await deps.confirm?.(next - 1, toNumber(message.header?.revision)).catch(() => false)) return false;
    if (progressWanted) askForProgress();
    return true;
  };

  const requestProgress = (): void => {
    progressWanted = true;
    if (created) askForProgress();
  };

  return { next: () => next, take, isEarly, requestProgress };
}

/** A generator handles `return` only after its pending `next`, which may wait for ever unless the watch is cancelled first. */
function cancelOnReturn(
  reading: AsyncGenerator<WatchResponse, void>,
  cancel: () => void,
): AsyncIterator<WatchResponse> {
  return {
    next: () => reading.next(),
    return() {
      cancel();
      return reading.return();
    },
  };
}

function cancelled(deps: EtcdWatchDeps, message: WatchResponseMessage): WatchResponse {
  const compactRevision = toNumber(message.compactRevision);
  if (compactRevision === 0) {
    const reason = message.cancelReason || etcdErrors.unavailable[1];
    throw toKvError(rpcCodes.unknown, reason, 'watch');
  }
  deps.compacted(compactRevision);
  return { type: 'compacted', compactRevision };
}

type Opened =
  | { readonly call: StreamsCall; readonly error?: undefined }
  | { readonly error: unknown; readonly call?: undefined };

/** Reports a failure to open the stream to the reader instead of throwing it. */
function attempt(open: () => StreamsCall): Opened {
  try {
    return { call: open() };
  } catch (error) {
    return { error };
  }
}

/** True if the server may only be unavailable for a while. A refusal is final. */
function mayRetry(error: unknown): boolean {
  if (!(error instanceof KvError)) return false;
  if (error.code === 'stopped' || error.code === 'cancelled') return true;
  return error.code === 'unavailable' && !isRefusal(error.cause);
}

/** True for refusals without a code of the port, such as a missing password or an unknown method. */
function isRefusal(cause: unknown): boolean {
  const code = cause instanceof Error && 'code' in cause ? cause.code : undefined;
  return refusals.some((refusal) => rpcCodes[refusal] === code);
}
const refusals = ['invalid-argument', 'permission-denied', 'unauthenticated', 'unimplemented'] as const;
