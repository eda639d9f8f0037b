import { withQuery } from '@trireme/client/paths';
import { atHeader, lackingIn, pathAt } from '@trireme/history-client/wire';
import { formatExact, parseExact } from '../model/exact-json.ts';
import type { Write } from '../model/operations.ts';

/** A refusal or a failure. `code` is the HTTP status, or 0 if no answer came. */
export class RequestError extends Error {
  readonly code: number;
  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

export const asRequestError = (error: unknown): RequestError =>
  error instanceof RequestError ? error : new RequestError(0, error instanceof Error ? error.message : String(error));

/** True if the server has answered, and would give the same answer again. */
export const isRefusal = ({ code }: RequestError): boolean => code >= 400 && code < 500 && code !== 429;

/** Is dispatched on `window` when the session has ended. */
export const signedOutEvent = 'signed-out';

export async function send(url: string, init: RequestInit): Promise<Response> {
  const response = await fetch(url, init).catch((error: Error) => {
    if (error.name === 'TimeoutError') throw new RequestError(0, 'No answer came.');
    throw new RequestError(0, 'The dashboard cannot reach its host. Check that `trireme dashboard` still runs.');
  });
  if (response.ok) return response;
  if (response.status === 401) dispatchEvent(new Event(signedOutEvent));
  const text = await response.text();
  let message = text || response.statusText;
  try {
    message = JSON.parse(text).message ?? message;
  } catch {
    // Proxies answer with plain text.
  }
  throw new RequestError(response.status, message);
}

export interface ReadOptions {
  readonly atMs?: number | undefined;
  readonly accept?: string;
  readonly signal?: AbortSignal | undefined;
  /** Default: 30 seconds. */
  readonly limitMs?: number;
  /** Gets the server's warning if a list of the past lacks namespaces. */
  readonly onLacking?: (text: string) => void;
}

/** Reads from the host; `url` is relative to the page. */
export async function readHost<T>(url: string, options: ReadOptions = {}): Promise<T> {
  const { atMs, accept, limitMs = 30_000, onLacking } = options;
  const signal = AbortSignal.any([AbortSignal.timeout(limitMs), ...(options.signal ? [options.signal] : [])]);
  const full = atMs === undefined ? url : pathAt(url, { at: new Date(atMs).toISOString() });
  const response = await send(full, { headers: { accept: accept ?? 'application/json' }, signal });
  const lacking = lackingIn(response.headers.get('warning'));
  if (lacking) onLacking?.(lacking);
  // Other servers ignore the parameter and answer with the present.
  if (atMs !== undefined && !response.headers.has(atHeader))
    throw new RequestError(410, 'This cluster has no history of these objects.');
  // Tables are long, and never written back.
  return (accept ? await response.json() : parseExact(await response.text())) as T;
}

export const read = <T>(path: string, options?: ReadOptions): Promise<T> => readHost(`./k8s${path}`, options);

export async function writeHost<T>(url: string, { method, body, contentType }: Omit<Write, 'path'>): Promise<T> {
  const headers = { accept: 'application/json', 'content-type': contentType ?? 'application/json' };
  const text = await (await send(url, { method, headers, body: formatExact(body ?? {}) })).text();
  return (text ? parseExact(text) : undefined) as T;
}

export async function write<T>(request: Write, isDryRun = false): Promise<T> {
  // A deletion with a body takes its options only from there.
  if (request.method === 'DELETE')
    return writeHost(`./k8s${request.path}`, {
      ...request,
      body: { ...(request.body as object), ...(isDryRun && { dryRun: ['All'] }) },
    });
  const [path = '', query] = request.path.split('?');
  const options = { fieldManager: 'trireme-dashboard', dryRun: isDryRun ? 'All' : undefined };
  const perform = () => writeHost<T>(`./k8s${withQuery(path, options)}${query ? `&${query}` : ''}`, request);
  // No apply sets a debug container, and its user often may not patch the pod.
  if (request.method === 'POST' || path.endsWith('/ephemeralcontainers')) return perform();
  const { checkTried, keepingManagers } = await import('./keep-managers.ts');
  return isDryRun ? checkTried(path, await perform()) : keepingManagers(path, request.former, perform);
}
