import { resolveReference } from '@trireme/async';
import { RequestError } from './request.ts';

export const socketUrl = (relative: string): string =>
  `${resolveReference(relative, location.href)}`.replace(/^http/, 'ws');

interface StreamOptions {
  readonly signal: AbortSignal;
  readonly accept?: string;
  /** The stream fails if nothing arrives for this long. */
  readonly silenceMs?: number;
  /** Called for each sign of life, also for an empty line. */
  readonly onHeard?: () => void;
}

/**
 * Passes the lines of a long GET to `onLine`, and resolves at its end. It goes over a WebSocket, because browsers open only six HTTP
 * connections to a host.
 */
export function streamLines(path: string, onLine: (line: string) => void, options: StreamOptions): Promise<void> {
  const { signal, accept, silenceMs, onHeard } = options;
  return new Promise((resolve, reject) => {
    if (signal.aborted) return resolve();
    const socket = new WebSocket(socketUrl(`./stream?${new URLSearchParams({ path, ...(accept && { accept }) })}`));
    let unfinished = '';
    let timer: ReturnType<typeof setTimeout> | undefined;
    // A frozen host does not confirm the close, so nothing waits for that.
    const end = (error?: RequestError): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', abort);
      Object.assign(socket, { onmessage: null, onclose: null, onopen: () => socket.close() });
      if (error || socket.readyState === WebSocket.OPEN) socket.close();
      if (error) reject(error);
      else resolve();
    };
    const abort = (): void => end();
    const awaitSign = (): void => {
      clearTimeout(timer);
      if (silenceMs) timer = setTimeout(() => end(new RequestError(0, 'No answer came.')), silenceMs);
    };
    awaitSign();
    signal.addEventListener('abort', abort);
    socket.onopen = awaitSign;
    socket.onmessage = ({ data }) => {
      awaitSign();
      onHeard?.();
      const lines = (unfinished + data).split('\n');
      unfinished = lines.pop() ?? '';
      for (const line of lines) if (line) onLine(line);
    };
    socket.onclose = ({ code, reason }) => {
      if (unfinished && code === 1000) onLine(unfinished);
      end(
        code === 1000
          ? undefined
          : new RequestError(code > 4000 ? code - 4000 : 0, reason || 'The connection was lost.'),
      );
    };
  });
}

export const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
