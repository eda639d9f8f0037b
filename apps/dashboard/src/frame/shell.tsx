import { containersOf } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import { FitAddon } from '@xterm/addon-fit';
import { Terminal } from '@xterm/xterm';
import { useEffect, useRef, useState } from 'preact/hooks';
import { socketUrl } from '../api/stream.ts';
import { Debug, mayDebug } from '../dialogs/debug.tsx';
import { visibleText } from '../model/format.ts';
import { styleNonce } from '../parts/nonce.ts';
import { showDialog } from '../state/overlays.ts';
import { useLists } from '../state/use-lists.ts';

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

interface Ending {
  readonly reason: string;
  readonly lacksShell?: true;
}

/** The Status at the end of a command. */
interface Result {
  readonly status: string;
  readonly message?: string;
  readonly details?: { readonly causes?: readonly { readonly reason?: string; readonly message?: string }[] };
}

/** For a missing program, runtimes report no exit code, or 126 or 127. */
function endingOf({ status, message, details }: Result, wasUsed: boolean): Ending {
  const code = details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message;
  if (status === 'Failure' && !wasUsed && [undefined, '126', '127'].includes(code))
    return { reason: 'No shell started. If the image has none, a debug container brings its own.', lacksShell: true };
  return { reason: code ? `The shell has ended with exit code ${code}.` : (message ?? 'The shell has ended.') };
}

function connect(parent: HTMLElement, path: string, isAttached: boolean, onEnd: (ending: Ending) => void): () => void {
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
  let ending: Ending = { reason: 'The shell could not be opened. Check that the container runs.' };
  let hasInput = false;
  socket.onopen = () => {
    ending = { reason: 'The connection was lost.' };
    sendSize();
    // The shell has written its first prompt before anybody was attached.
    if (isAttached) send(channels.input, '\n');
  };
  socket.onmessage = ({ data }) => {
    const bytes = new Uint8Array(data);
    if (bytes[0] !== channels.result) return terminal.write(bytes.subarray(1));
    if (bytes.length === 1) return;
    const result: Result = JSON.parse(new TextDecoder().decode(bytes.subarray(1)));
    ending = endingOf(result, isAttached || hasInput);
    if (ending.lacksShell) terminal.writeln(visibleText(result.message ?? ''));
  };
  socket.onclose = () => onEnd(ending);
  terminal.onData((text) => {
    hasInput = true;
    send(channels.input, text);
  });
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

/** A debug container that was added for this tab runs a shell itself, and ends with that shell. */
function pathOf({ metadata }: Pod, container: string, isAdded: boolean): string {
  const query = new URLSearchParams([
    ['container', container],
    ...['stdin', 'stdout', 'tty'].map((name) => [name, 'true']),
    ...(isAdded ? [] : command).map((word) => ['command', word]),
  ]);
  return `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}/${isAdded ? 'attach' : 'exec'}?${query}`;
}

/** Why a new debug container cannot be attached to. */
function obstacleOf({ status }: Pod, container: string): string | undefined {
  const { running, waiting, terminated } =
    status?.ephemeralContainerStatuses?.find(({ name }) => name === container)?.state ?? {};
  if (terminated)
    return `The debug container has ended with exit code ${terminated.exitCode}. ${terminated.message ?? ''}`;
  return running ? undefined : `Waiting for the debug container. ${waiting?.message ?? waiting?.reason ?? ''}`;
}

/** `pod`: as it was when the tab opened. */
export function Shell({ pod, container = '' }: { readonly pod: Pod; readonly container: string | undefined }) {
  const { namespace, name } = pod.metadata;
  const ref = useRef<HTMLDivElement>(null);
  const [ended, setEnded] = useState<Ending>();
  const [attempt, setAttempt] = useState(0);
  const [row] = useLists(['pods'], { namespace, fieldSelector: `metadata.name=${name}` }).rows;
  const current = (row?.object ?? pod) as Pod;
  const isAdded = ![...containersOf(pod.spec), ...(pod.spec.ephemeralContainers ?? [])].some(
    (each) => each.name === container,
  );
  const obstacle = isAdded ? obstacleOf(current, container) : undefined;
  if (attempt === 0 && !obstacle) setAttempt(1);
  const path = pathOf(pod, container, isAdded);
  useEffect(() => {
    setEnded(undefined);
    return ref.current && attempt > 0 ? connect(ref.current, path, isAdded, setEnded) : undefined;
  }, [path, isAdded, attempt]);
  return (
    <div class="fill">
      {(ended || attempt === 0) && (
        <p class="banner waiting" role="status">
          {visibleText(obstacle ?? ended?.reason ?? '')}
          {ended?.lacksShell && mayDebug(current) && (
            <button
              type="button"
              class="button"
              onClick={() => showDialog(<Debug pod={current} container={container} />)}
            >
              Debug
            </button>
          )}
          {!obstacle && (
            <button type="button" class="button" onClick={() => setAttempt(attempt + 1)}>
              Open again
            </button>
          )}
        </p>
      )}
      <div class="shell">
        <div ref={ref} />
      </div>
    </div>
  );
}
