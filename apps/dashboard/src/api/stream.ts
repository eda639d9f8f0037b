import { resolveReference } from '@trireme/async';
import { RequestError } from './request.ts';

export const socketUrl = (relative: string): string =>
  `${resolveReference(relative, location.href)}`.replace(/^http/, 'ws');

interface StreamOptions {
  readonly signal: AbortSignal;
  readonly accept?: string;
}

/**
 * Passes the lines of a long GET to `onLine`, and resolves at its end. It goes over a WebSocket, because browsers open only six HTTP
 * connections to a host.
 */
export function streamLines(path: string, onLine: (line: string) => void, options: StreamOptions): Promise<void> {
  const { signal, accept } = options;
  return new Promise((resolve, reject) => {
    if (signal.aborted) return resolve();
    const socket = new WebSocket(socketUrl(`./stream?${new URLSearchParams({ path, ...(accept && { accept }) })}`));
    const close = (): void => {
      if (socket.readyState === WebSocket.OPEN) socket.close();
    };
    let unfinished = '';
    signal.addEventListener('abort', close);
    socket.onopen = () => signal.aborted && close();
    socket.onmessage = ({ data }) => {
      const lines = (unfinished + data).split('\n');
      unfinished = lines.pop() ?? '';
      if (!signal.aborted) for (const line of lines) if (line) onLine(line);
    };
    socket.onclose = ({ code, reason }) => {
      signal.removeEventListener('abort', close);
      if (unfinished && code === 1000 && !signal.aborted) onLine(unfinished);
      if (code === 1000 || signal.aborted) resolve();
      else reject(new RequestError(code > 4000 ? code - 4000 : 0, reason || 'The connection was lost.'));
    };
  });
}

export const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
