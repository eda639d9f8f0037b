import { type Kv, type Revision, StoreAuthError, type WatchResponse, type WatchStream } from '@trireme/ports';
import {
  fragmentsOf,
  headerToMessage,
  toNumber,
  type WatchCreateMessage,
  type WatchRequestMessage,
  watchFromMessage,
  watchRefusalOf,
  watchRefusals,
  watchResponseToMessage,
} from '../mapping/index.ts';
import { createProgressRound } from './progress-round.ts';
import type { Send } from './rpc.ts';
import { headerOf } from './service-deps.ts';

/** The watch id for responses about the whole stream and about refused watches. */
const noWatch = -1;

interface Watching {
  readonly id: number;
  readonly stream: WatchStream;
  readonly fragment: boolean;
  /** The revision of the last events or progress that the client was sent. */
  sent: Revision;
  /** The last progress that the store reported; 0 before the first. */
  reported: Revision;
}

/** The watches of one stream. */
export interface WatchSession {
  /** The caller awaits each request before the next. */
  take(message: WatchRequestMessage): Promise<void>;
  close(): void;
}

/**
 * Reads a watch only after its previous response was sent, so a slow client causes at most one buffered response for each
 * watch. Calls `onFailure` if the store fails a watch.
 */
export function createWatchSession(
  kv: Kv,
  maxResponseBytes: number,
  send: Send,
  onFailure: (error: unknown) => void,
): WatchSession {
  const watches = new Map<number, Watching>();
  let nextId = 0;
  let closed = false;

  const progress = createProgressRound<Watching>({
    ask: (watching) => watching.stream.requestProgress(),
    answer: async (revision) => {
      const header = await headerOf(kv);
      // The client applies the answer to each watch. During the round, one may have moved on or have been created.
      const open = [...watches.values()];
      if (open.some(({ sent, reported }) => sent > revision || reported < revision)) progress.start(open);
      else await send({ header: headerToMessage({ ...header, revision }), watchId: noWatch });
    },
  });

  const drop = async (watching: Watching): Promise<void> => {
    if (watches.get(watching.id) === watching) watches.delete(watching.id);
    await progress.leave(watching);
  };

  const tell = async (watching: Watching, response: WatchResponse): Promise<void> => {
    const message = watchResponseToMessage(response, await headerOf(kv), watching.id);
    for (const part of watching.fragment ? fragmentsOf(message, maxResponseBytes) : [message]) {
      if (watches.get(watching.id) !== watching) return;
      await send(part);
    }
  };

  const pump = async (watching: Watching): Promise<void> => {
    for await (const response of watching.stream) {
      if (watches.get(watching.id) !== watching) return;
      if (response.type === 'progress') {
        watching.reported = response.revision;
        if (await progress.heard(watching, response.revision)) continue;
      }
      if (response.type === 'progress' || response.type === 'events') watching.sent = response.revision;
      await tell(watching, response);
    }
    await drop(watching);
  };

  const create = async (message: WatchCreateMessage): Promise<void> => {
    const request = watchFromMessage(message);
    if (typeof request === 'string') return refuse(kv, send, request);
    const wanted = toNumber(message.watchId);
    if (wanted !== 0 && watches.has(wanted)) return refuse(kv, send, watchRefusals.duplicateId);
    while (wanted === 0 && watches.has(nextId)) nextId += 1;
    const id = wanted === 0 ? nextId++ : wanted;
    const watching = { id, stream: kv.watch(request), fragment: message.fragment ?? false, sent: 0, reported: 0 };
    watches.set(id, watching);
    pump(watching)
      .catch((error: unknown) => {
        if (!(error instanceof StoreAuthError)) throw error;
        return drop(watching).then(() => refuse(kv, send, watchRefusalOf(error)));
      })
      .catch((error: unknown) => {
        if (!closed) onFailure(error);
      });
  };

  const cancel = async (id: number): Promise<void> => {
    const watching = watches.get(id);
    if (!watching) return;
    watching.stream.cancel();
    await drop(watching);
    await send({ header: headerToMessage(await headerOf(kv)), watchId: id, canceled: true });
  };

  return {
    async take({ createRequest, cancelRequest, progressRequest }) {
      if (createRequest) await create(createRequest);
      else if (cancelRequest) await cancel(toNumber(cancelRequest.watchId));
      else if (progressRequest) progress.start([...watches.values()]);
    },
    close() {
      closed = true;
      for (const { stream } of watches.values()) stream.cancel();
      watches.clear();
    },
  };
}

async function refuse(kv: Kv, send: Send, cancelReason: string): Promise<void> {
  const header = headerToMessage(await headerOf(kv));
  await send({ header, watchId: noWatch, created: true, canceled: true, cancelReason });
}
