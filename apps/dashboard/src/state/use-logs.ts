import type { LogItem, LogLine, LogsQuery } from '@trireme/telemetry';
import { useEffect, useState } from 'preact/hooks';
import { readLogs } from '../api/logs.ts';
import { asRequestError, type RequestError } from '../api/request.ts';

export interface NumberedLine extends LogLine {
  readonly id: number;
}

interface Logs {
  readonly lines: readonly NumberedLine[];
  /** Why some lines are missing. */
  readonly gaps: readonly string[];
  readonly phase: 'loading' | 'open' | 'ended';
  readonly error?: RequestError;
}

const mostLines = 2000;
const start: Logs = { lines: [], gaps: [], phase: 'loading' };

/** The last lines of a query, in the order of time. A new `attempt` reads them again. */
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
    const onItem = (item: LogItem): void => {
      if ('unread' in item) gaps.add([item.unread.node, item.unread.message].filter(Boolean).join(': '));
      else lines.push({ ...item, id: count++ });
      timer ??= setTimeout(() => publish('open'), 100);
    };
    // Waits while the user types or drags.
    const delay = setTimeout(() => {
      readLogs(namespace, query, { signal, onItem }).then(
        () => publish('ended'),
        (error: unknown) => publish('ended', asRequestError(error)),
      );
    }, 80);
    const silence = setTimeout(
      () =>
        count === 0 &&
        setLogs((old) => (old.phase === 'ended' && old.lines.length === 0 ? old : { ...start, phase: 'open' })),
      1500,
    );
    return () => {
      for (const each of [delay, silence]) clearTimeout(each);
      controller.abort();
    };
  }, [key]);
  return logs;
}
