import { type LogItem, type LogLine, type LogsQuery, repeatsOf } from '@trireme/telemetry';
import { useEffect, useState } from 'preact/hooks';
import { readLogs } from '../api/logs.ts';
import { asRequestError, isRefusal, type RequestError } from '../api/request.ts';
import { pause } from '../api/stream.ts';
import { isLost } from './connection.ts';

export interface NumberedLine extends LogLine {
  readonly id: number;
}

interface Logs {
  readonly lines: readonly NumberedLine[];
  /** Why some lines are missing. */
  readonly gaps: readonly string[];
  readonly phase: 'loading' | 'open' | 'reconnecting' | 'ended';
  readonly error?: RequestError;
}

const mostLines = 2000;
const start: Logs = { lines: [], gaps: [], phase: 'loading' };

/** The last lines of a query, in the order of time. A followed query reconnects. A new `attempt` reads the lines again. */
export function useLogs(namespace: string, query: LogsQuery, attempt: string): Logs {
  const [logs, setLogs] = useState(start);
  const key = JSON.stringify([namespace, query, attempt]);
  useEffect(() => {
    const [namespace, query] = JSON.parse(key) as [string, LogsQuery];
    const controller = new AbortController();
    const { signal } = controller;
    const gaps = new Set<string>();
    let lines: NumberedLine[] = [];
    let count = 0;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const publish = (phase: Logs['phase'], error?: RequestError): void => {
      clearTimeout(timer);
      timer = undefined;
      lines = lines.sort((a, b) => (a.time < b.time ? -1 : a.time > b.time ? 1 : 0)).slice(-mostLines);
      if (!signal.aborted) setLogs({ lines: [...lines], gaps: [...gaps], phase, ...(error && { error }) });
    };
    let connection = new AbortController();
    // A quiet log cannot show that its connection is dead, so it starts anew when the others are lost, and when they return.
    const unsubscribe = isLost.subscribe(() => query.follow && connection.abort());
    const readOnce = async (range: LogsQuery): Promise<RequestError | undefined> => {
      connection = new AbortController();
      const isRepeat = repeatsOf(lines);
      const onItem = (item: LogItem): void => {
        if ('unread' in item) gaps.add([item.unread.node, item.unread.message].filter(Boolean).join(': '));
        else if (!isRepeat(item)) lines.push({ ...item, id: count++ });
        timer ??= setTimeout(() => publish('open'), 100);
      };
      const quiet = setTimeout(() => isLost.peek() || publish('open'), 1500);
      gaps.clear();
      try {
        await readLogs(namespace, { ...query, ...range }, { signal: connection.signal, onItem });
        connection.signal.throwIfAborted();
        return undefined;
      } catch (error) {
        return asRequestError(connection.signal.aborted ? 'The connection was lost.' : error);
      } finally {
        clearTimeout(quiet);
        connection.abort();
      }
    };
    const follow = async (): Promise<void> => {
      // Waits while the user types or drags.
      await pause(80);
      // The lines of one node can be late, so a new connection starts at the oldest line, and not at the newest.
      for (let range: LogsQuery = {}; !signal.aborted; range = { since: lines[0]?.time, tail: mostLines }) {
        const error = await readOnce(range);
        if (!error || !query.follow || isRefusal(error)) return publish('ended', error);
        publish('reconnecting', error);
        await pause(2000);
      }
    };
    void follow();
    return () => {
      unsubscribe();
      connection.abort();
      controller.abort();
    };
  }, [key]);
  return logs;
}
