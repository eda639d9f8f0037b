import type { ApiObject } from '@trireme/schema';
import { FitAddon } from '@xterm/addon-fit';
import { Terminal } from '@xterm/xterm';
import { useEffect, useRef, useState } from 'preact/hooks';
import { socketUrl } from '../api/stream.ts';
import { styleNonce } from '../parts/nonce.ts';

/** The channels of the exec protocol: the first byte of each message. */
const channels = { input: 0, result: 3, size: 4 } as const;
const command = [
  'sh',
  '-c',
  'export TERM=xterm-256color; if command -v bash >/dev/null; then exec bash; else exec sh; fi',
];

/**
 * xterm.js knows no nonce, and colours its spans by the attribute `style`. The page's policy forbids both, and allows these
 * equivalents. The terminal makes all its style elements while it opens.
 */
function openWithinPolicy(terminal: Terminal, parent: HTMLElement): void {
  HTMLSpanElement.prototype.setAttribute = function (name, value) {
    if (name === 'style') this.style.cssText = value;
    else Element.prototype.setAttribute.call(this, name, value);
  };
  const create = document.createElement.bind(document);
  Object.assign(document, {
    createElement: (tag: string) => Object.assign(create(tag), tag === 'style' ? { nonce: styleNonce() } : {}),
  });
  try {
    terminal.open(parent);
  } finally {
    Reflect.deleteProperty(document, 'createElement');
  }
}

function connect(parent: HTMLElement, path: string, onEnd: (reason: string) => void): () => void {
  const { fontFamily, backgroundColor: background, color: foreground } = getComputedStyle(parent);
  const terminal = new Terminal({
    fontFamily,
    fontSize: 12,
    lineHeight: 1.25,
    theme: { background, foreground },
  });
  const fit = new FitAddon();
  terminal.loadAddon(fit);
  openWithinPolicy(terminal, parent);
  // The shell takes Tab and Escape, so the keyboard needs another way out.
  terminal.attachCustomKeyEventHandler(({ key, shiftKey }) => {
    if (key !== 'Escape' || !shiftKey) return true;
    document.querySelector<HTMLElement>('.dock [aria-current]')?.focus();
    return false;
  });
  const socket = new WebSocket(socketUrl(`./k8s${path}`), ['v5.channel.k8s.io', 'v4.channel.k8s.io']);
  socket.binaryType = 'arraybuffer';
  const send = (channel: number, text: string): void => {
    if (socket.readyState === WebSocket.OPEN) socket.send(new Uint8Array([channel, ...new TextEncoder().encode(text)]));
  };
  const sendSize = (): void => send(channels.size, JSON.stringify({ Width: terminal.cols, Height: terminal.rows }));
  const withoutCommand = (message = 'The shell has ended.'): string =>
    message.replace(/^command terminated .*(exit code:? \d+)$/s, 'The shell has ended with $1.');
  let reason = 'The shell could not be opened. Check that the container runs.';
  socket.onopen = () => {
    reason = 'The connection was lost.';
    sendSize();
  };
  socket.onmessage = ({ data }) => {
    const bytes = new Uint8Array(data);
    if (bytes[0] !== channels.result) terminal.write(bytes.subarray(1));
    else if (bytes.length > 1) reason = withoutCommand(JSON.parse(new TextDecoder().decode(bytes.subarray(1))).message);
  };
  socket.onclose = () => onEnd(reason);
  terminal.onData((text) => send(channels.input, text));
  terminal.onResize(sendSize);
  const observer = new ResizeObserver(() => parent.clientHeight > 0 && fit.fit());
  observer.observe(parent);
  terminal.focus();
  return () => {
    observer.disconnect();
    socket.onclose = null;
    socket.close();
    terminal.dispose();
  };
}

export function Shell({ pod, container = '' }: { readonly pod: ApiObject; readonly container: string | undefined }) {
  const ref = useRef<HTMLDivElement>(null);
  const [ended, setEnded] = useState<string>();
  const [attempt, setAttempt] = useState(0);
  const query = new URLSearchParams([
    ['container', container],
    ...['stdin', 'stdout', 'tty'].map((name) => [name, 'true']),
    ...command.map((word) => ['command', word]),
  ]);
  const path = `/api/v1/namespaces/${pod.metadata.namespace}/pods/${pod.metadata.name}/exec?${query}`;
  useEffect(() => {
    setEnded(undefined);
    return ref.current && attempt >= 0 ? connect(ref.current, path, setEnded) : undefined;
  }, [path, attempt]);
  return (
    <div class="fill">
      {ended && (
        <p class="banner waiting" role="status">
          {ended}
          <button type="button" class="button" onClick={() => setAttempt(attempt + 1)}>
            Open again
          </button>
        </p>
      )}
      <div class="shell">
        <div ref={ref} />
      </div>
    </div>
  );
}
