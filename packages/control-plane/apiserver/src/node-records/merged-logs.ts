import { messageOf } from '@trireme/base';
import { type CancelSignal, sleep, type Time } from '@trireme/ports';
import type { Node } from '@trireme/schema/types/core/v1';
import type { LogItem, LogLine } from '@trireme/telemetry';
import {
  byTime,
  createLastLines,
  type LogFilter,
  logTimeAt,
  mergeLogs,
  type NodeLogItem,
} from '@trireme/telemetry/queries';
import type { NodeAnswer } from './ask-node.ts';

export interface MergedLogsDeps {
  readonly time: Time;
  /** Aborts when the answer ends. */
  readonly signal: CancelSignal;
  nodes(): readonly Node[];
  /** With `since`, it asks for all lines from that time, in place of the query's `since` and `tail`. */
  ask(node: Node, since?: string): NodeAnswer;
}

/** The lines of all nodes, oldest first. Yields empty batches while it waits. */
export async function* mergedLogs(deps: MergedLogsDeps, filter: LogFilter): AsyncGenerator<readonly LogItem[]> {
  const now = logTimeAt(deps.time.now());
  // When an unreachable node comes back, it sends its lines from this time on.
  const since = [filter.since, now].sort()[1] as string;
  const notices: LogItem[] = [];
  const readers = deps.nodes().map((node) => new NodeReader(deps.ask(node), since, notices));
  const merged = mergeLogs(readers.map((reader) => ({ since: '', open: () => reader.pastLines() })));
  const last = filter.tail === undefined ? undefined : createLastLines(filter.tail);
  for await (const lines of merged) {
    last?.add(lines);
    yield [...notices.splice(0), ...(last ? [] : lines)];
  }
  if (last?.shortfall) notices.push({ unread: { node: '', message: last.shortfall } });
  yield notices.splice(0);
  if (last) yield* last.batches();
  if (filter.follow) yield* newLines(deps, readers, since, notices);
}

/** Reads the answer of one node, and reports its failure once. */
class NodeReader {
  #answer: NodeAnswer | undefined;
  readonly #notices: LogItem[];
  readonly node: string;
  /** The time of the last line, or else of the request. */
  since: string;
  /** A new answer repeats the lines of this time. */
  #repeated = '';
  #hasLines = false;
  #isReported = false;
  /** Lines that came in one piece with the end of the past. */
  #early: readonly LogLine[] = [];

  constructor(answer: NodeAnswer, since: string, notices: LogItem[]) {
    this.#answer = answer;
    this.node = answer.node;
    this.since = since;
    this.#notices = notices;
  }

  get isOpen(): boolean {
    return this.#answer !== undefined;
  }

  resume(answer: NodeAnswer): void {
    this.#answer = answer;
    this.#repeated = this.#hasLines ? this.since : '';
  }

  async *pastLines(): AsyncGenerator<readonly LogLine[]> {
    while (this.isOpen) {
      const items = await this.#read();
      const end = items.findIndex((item) => 'end' in item);
      yield this.#lines(end < 0 ? items : items.slice(0, end));
      if (end < 0) continue;
      this.#early = this.#lines(items.slice(end));
      return;
    }
  }

  async newLines(): Promise<readonly LogLine[]> {
    const early = this.#early;
    this.#early = [];
    return early.length > 0 ? early : this.#lines(await this.#read());
  }

  async #read(): Promise<readonly NodeLogItem[]> {
    try {
      const lines = (await this.#answer?.next()) ?? [];
      this.#isReported = false;
      return lines.map((line) => JSON.parse(line) as NodeLogItem);
    } catch (error) {
      if (!this.#isReported) this.#notices.push({ unread: { node: this.node, message: messageOf(error) } });
      this.#isReported = true;
      this.#answer?.close();
      this.#answer = undefined;
      return [];
    }
  }

  #lines(items: readonly NodeLogItem[]): readonly LogLine[] {
    const lines: LogLine[] = [];
    for (const item of items) {
      if ('unread' in item) this.#notices.push({ unread: { ...item.unread, node: this.node } });
      if (!('time' in item) || item.time === this.#repeated) continue;
      lines.push({ ...item, node: this.node });
      if (item.time >= this.since) [this.since, this.#hasLines] = [item.time, true];
    }
    return lines;
  }
}

/** Longer than the time between two polls of a node, so that the lines of different nodes come in order. */
const reorderMs = 400;
const tickMs = 100;
const reconnectMs = 2000;
/** Above this many characters, the nodes wait for the client. */
const maxHeld = 4 * 2 ** 20;

async function* newLines(
  deps: MergedLogsDeps,
  first: readonly NodeReader[],
  since: string,
  notices: LogItem[],
): AsyncGenerator<readonly LogItem[]> {
  const { time, signal } = deps;
  const readers = new Map(first.map((reader) => [reader.node, reader]));
  let held: { readonly line: LogLine; readonly dueMs: number }[] = [];
  let heldSize = 0;
  const sizeOf = (lines: readonly LogLine[]): number => lines.reduce((sum, { text }) => sum + text.length + 200, 0);
  const collect = async (reader: NodeReader): Promise<void> => {
    while (reader.isOpen && !signal.aborted) {
      const lines = await reader.newLines();
      const dueMs = time.monotonic() + reorderMs;
      for (const line of lines) held.push({ line, dueMs });
      heldSize += sizeOf(lines);
      while (heldSize > maxHeld && !signal.aborted) await sleep(time, tickMs, signal);
    }
  };
  const reconnect = (): void => {
    for (const node of deps.nodes()) {
      const known = readers.get(node.metadata.name);
      if (known?.isOpen) continue;
      const answer = deps.ask(node, known?.since ?? since);
      const reader = known ?? new NodeReader(answer, since, notices);
      known?.resume(answer);
      readers.set(reader.node, reader);
      // `collect` does not reject, and ends with `signal`.
      void collect(reader);
    }
  };
  for (const reader of first) void collect(reader);
  for (let tick = 1; !signal.aborted; tick++) {
    await sleep(time, tickMs, signal);
    if (tick % (reconnectMs / tickMs) === 0) reconnect();
    held.sort((a, b) => byTime(a.line, b.line));
    const nowMs = time.monotonic();
    const count = heldSize > maxHeld ? held.length : held.findLastIndex(({ dueMs }) => dueMs <= nowMs) + 1;
    const due = held.slice(0, count).map(({ line }) => line);
    held = held.slice(count);
    heldSize -= sizeOf(due);
    yield notices.splice(0);
    for (let at = 0; at < due.length; at += 500) yield due.slice(at, at + 500);
  }
}
