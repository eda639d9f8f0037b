import { type Bytes, createDeferred, emptyBytes, getOwn, messageOf, setOwn } from '@trireme/base';
import { BodyReader, HeadReader, parseLooseHead, plainBytes, type ResponseHead } from '@trireme/http1';
import type { ByteStream, Headers, HttpRequest, HttpResponse } from '@trireme/ports';
import { bodyHeaders, encodeChunk, encodeRequestHead, HttpMessageError, lastChunk } from './encode-request.ts';

/**
 * Sends one HTTP/1.1 request over a connection that it does not share. Both bodies are streams. The connection closes after
 * the last byte of the response, when its reader stops, or when the signal of the request aborts. After a 101 the connection
 * belongs to the caller. Rejects if no response arrives.
 */
export async function exchangeHttp1(connection: ByteStream, request: HttpRequest): Promise<HttpResponse> {
  const { signal, method } = request;
  const cancelled = createDeferred<never>();
  cancelled.promise.catch(() => undefined);
  const cancel = (): void => {
    connection.destroy();
    cancelled.reject(new HttpMessageError(`${method} ${request.path}: cancelled by the caller`));
  };
  signal?.addEventListener('abort', cancel);
  if (signal?.aborted) cancel();
  const close = (): void => {
    signal?.removeEventListener('abort', cancel);
    connection.destroy();
  };
  const incoming = connection.incoming[Symbol.asyncIterator]();
  try {
    void sendRequest(connection, requestHead(request), request);
    const { head, rest } = await Promise.race([readHead(incoming, method), cancelled.promise]);
    const { status } = head;
    const headers = toHeaders(head);
    if (status === 101) {
      signal?.removeEventListener('abort', cancel);
      return { status, headers, body: emptyBytes, stream: { ...connection, incoming: startingWith(rest, incoming) } };
    }
    // An empty body may never be read, so it must not keep the connection open.
    if (head.framing.type === 'none') close();
    return { status, headers, body: readBody(head, rest, incoming, close) };
  } catch (error) {
    close();
    throw error;
  }
}

function requestHead({ method, path, body, headers }: HttpRequest): Bytes {
  const { 'transfer-encoding': _coding, 'content-length': _length, ...own } = headers;
  // An upgraded connection continues after the response.
  const ending = headers.upgrade === undefined ? { connection: 'close' } : {};
  return encodeRequestHead(method, path, { ...own, ...bodyHeaders(body, headers), ...ending });
}

/** Resolves when everything is sent or the server reads no more: it can respond and close before the end of the body. */
async function sendRequest(connection: ByteStream, head: Bytes, { body, headers }: HttpRequest): Promise<void> {
  const send = (bytes: Bytes): Promise<boolean> =>
    connection.write(bytes).then(
      () => true,
      () => false,
    );
  if (!(await send(head)) || body === undefined) return;
  if (body instanceof Uint8Array) {
    await send(body);
    return;
  }
  const chunked = headers['content-length'] === undefined;
  try {
    for await (const part of body) {
      if (part.length > 0 && !(await send(chunked ? encodeChunk(part) : part))) return;
    }
    if (chunked) await send(lastChunk);
  } catch {
    // The source of the body failed. The server must not take the part for the whole body.
    connection.destroy();
  }
}

async function readHead(incoming: AsyncIterator<Bytes>, method: string): Promise<{ head: ResponseHead; rest: Bytes }> {
  // Servers that are shell scripts often end their lines without CR.
  const reader = new HeadReader(plainBytes, { maxBytes: 1024 * 1024, allowsBareLf: true });
  for (let rest = emptyBytes; ; ) {
    const next = rest.length > 0 ? { done: false, value: rest } : await incoming.next();
    if (next.done) throw new HttpMessageError('EOF: the connection was closed before an answer came');
    const found = reader.read(next.value);
    rest = found?.rest ?? emptyBytes;
    if (!found) continue;
    try {
      const head = parseLooseHead(found.text, method, 'go');
      // The final response follows 100 Continue and 103 Early Hints.
      if (head.status >= 200 || head.status === 101) return { head, rest };
    } catch (error) {
      const start = JSON.stringify(found.text.slice(0, 100));
      throw new HttpMessageError(`malformed HTTP response ${start}: ${messageOf(error)}`);
    }
  }
}

/** Headers whose values must not be joined by commas. They are joined by newlines, and written as separate lines again. */
const separate = new Set(['set-cookie', 'warning', 'www-authenticate']);

function toHeaders({ fields }: ResponseHead): Headers {
  const headers: Record<string, string> = {};
  for (const [name, value] of fields) {
    const before = getOwn(headers, name);
    setOwn(headers, name, before === undefined ? value : `${before}${separate.has(name) ? '\n' : ', '}${value}`);
  }
  return headers;
}

async function* readBody(
  { framing }: ResponseHead,
  rest: Bytes,
  incoming: AsyncIterator<Bytes>,
  close: () => void,
): AsyncGenerator<Bytes> {
  if (framing.type === 'none') return;
  const parts: Bytes[] = [];
  const reader = new BodyReader(plainBytes, framing, (bytes) => parts.push(bytes));
  try {
    for (let next: IteratorResult<Bytes> = { value: rest }; !next.done; next = await incoming.next()) {
      const isComplete = reader.read(next.value) !== undefined;
      yield* parts.splice(0);
      if (isComplete) return;
    }
    if (framing.type !== 'close') throw new HttpMessageError('unexpected EOF: the body is incomplete');
  } finally {
    close();
  }
}

function startingWith(first: Bytes, rest: AsyncIterator<Bytes>): AsyncIterable<Bytes> {
  let pending: Bytes | undefined = first.length > 0 ? first : undefined;
  return {
    [Symbol.asyncIterator]: () => ({
      next() {
        if (!pending) return rest.next();
        const value = pending;
        pending = undefined;
        return Promise.resolve({ done: false, value });
      },
      async return() {
        return (await rest.return?.()) ?? { done: true, value: undefined };
      },
    }),
  };
}
