import { gunzipSync } from 'node:zlib';
import { BodyEnds } from '../load/body-ends.ts';
import { now } from '../load/closed-loops.ts';
import { createEventReader, itemsOfList, type ObjectHead, revisionOfList } from './object-heads.ts';
import { type ProtobufClient, pause } from './protobuf-client.ts';

export interface WatchCounts {
  openWatches: number;
  lists: number;
  events: number;
}

interface Listener {
  onList(items: readonly ObjectHead[]): void;
  onEvent(type: string, head: ObjectHead): void;
}

interface Source {
  readonly client: Pick<ProtobufClient, 'send' | 'isClosed'>;
  /** Ends with '?' or '&'. */
  readonly path: string;
  readonly counts: WatchCounts;
  /** Absent: only revisions are read. */
  readonly listener?: Listener;
}

/** Lists and watches as a reflector of client-go does, until the client is closed. */
export async function reflect(source: Source, backOff = createBackoff()): Promise<void> {
  let revision = '0';
  while (!source.client.isClosed) {
    const listed = await list(source, revision);
    if (listed.status === 200) revision = await watch(source, listed.revision, backOff);
    else if (revision !== '' && (listed.status === 410 || listed.status === 504)) {
      // The revision is too old or too new for the server.
      revision = '';
      continue;
    }
    await backOff();
  }
}

async function list({ client, path, counts, listener }: Source, revision: string) {
  const ends = new BodyEnds();
  const { status, body } = await client.send({
    method: 'GET',
    path: `${path}resourceVersion=${revision}`,
    ...(!listener && { onPart: (part: Buffer) => ends.add(part) }),
  });
  if (status !== 200) return { status, revision };
  counts.lists += 1;
  ends.add(body);
  listener?.onList(itemsOfList(ends.isCompressed ? gunzipSync(body) : body));
  return { status, revision: revisionOfList(Buffer.from(ends.read().head, 'latin1')) };
}

/** Resumes the watch until a list is needed. Returns the last revision. */
async function watch({ client, path, counts, listener }: Source, from: string, backOff: () => Promise<void>) {
  let revision = from;
  while (!client.isClosed) {
    const [startMs, before] = [now(), revision];
    const state = { isOpen: false, hasError: false };
    const seconds = Math.round(300 * (1 + Math.random()));
    const { status } = await client.send({
      method: 'GET',
      path: `${path}allowWatchBookmarks=true&resourceVersion=${revision}&timeoutSeconds=${seconds}&watch=true`,
      onOpen() {
        state.isOpen = true;
        counts.openWatches += 1;
      },
      onPart: createEventReader((type, head) => {
        state.hasError ||= type === 'ERROR';
        if (state.hasError) return;
        revision = head.revision;
        if (type === 'BOOKMARK') return;
        counts.events += 1;
        listener?.onEvent(type, head);
      }),
    });
    if (state.isOpen) {
      counts.openWatches -= 1;
      if (state.hasError || (revision === before && now() - startMs < 1000)) break;
    } else if (status < 100 || status === 429) await backOff();
    else break;
  }
  return revision;
}

/** The pauses of a reflector: doubled from 0.8 s to 30 s, up to twice as long by chance, and reset after two minutes. */
function createBackoff(): () => Promise<void> {
  let [failures, lastMs] = [0, 0];
  return () => {
    if (now() - lastMs > 120_000) failures = 0;
    lastMs = now();
    return pause(Math.min(30_000, 800 * 2 ** failures++) * (1 + Math.random()));
  };
}
