import { finished } from 'node:stream/promises';
import { promisify } from 'node:util';
import { constants, createGzip, gzip } from 'node:zlib';
import type { Headers, HttpResponse } from '@trireme/ports';

/** As upstream: compressing a smaller body costs more than sending it. */
const minimumSizeBytes = 128 * 1024;
const zlibOptions = { level: constants.Z_BEST_SPEED, chunkSize: 64 * 1024 };

/** False for most responses, which then need no call of `compressFor`. */
export function mayCompress({ compressible = false, body }: HttpResponse): boolean {
  return compressible && !(body instanceof Uint8Array && body.length < minimumSizeBytes);
}

/** Compresses a response if the handler allows it, the client accepts it, and the body is large enough. */
export async function compressFor(acceptEncoding: string | undefined, response: HttpResponse): Promise<HttpResponse> {
  if (!mayCompress(response) || !acceptsGzip(acceptEncoding) || response.headers['content-encoding']) return response;
  const body = response.body instanceof Uint8Array ? response.body : await readAhead(response.body);
  if (body instanceof Uint8Array && body.length < minimumSizeBytes) return { ...response, body };
  const { 'content-length': _length, ...headers } = response.headers;
  const compressed: Headers = { ...headers, 'content-encoding': 'gzip', vary: 'Accept-Encoding' };
  return {
    ...response,
    headers: compressed,
    body: body instanceof Uint8Array ? await compressWhole(body) : compressRest(body),
  };
}

function acceptsGzip(acceptEncoding: string | undefined): boolean {
  if (!acceptEncoding) return false;
  return acceptEncoding.split(',').some((part) => {
    const [coding, ...parameters] = part.split(';').map((text) => text.trim());
    return coding === 'gzip' && !parameters.includes('q=0');
  });
}

/** A stream whose first pieces were read. */
interface Begun {
  readonly first: readonly Uint8Array[];
  readonly source: AsyncIterator<Uint8Array>;
}

/** Returns the whole body if it ends before it is worth compressing. */
async function readAhead(body: AsyncIterable<Uint8Array>): Promise<Uint8Array | Begun> {
  const source = body[Symbol.asyncIterator]();
  const first: Uint8Array[] = [];
  for (let sizeBytes = 0; sizeBytes < minimumSizeBytes; ) {
    const next = await source.next();
    if (next.done) return first.length === 1 ? (first[0] as Uint8Array) : Buffer.concat(first);
    first.push(next.value);
    sizeBytes += next.value.length;
  }
  return { first, source };
}

function compressWhole(body: Uint8Array): Promise<Uint8Array> {
  return promisify(gzip)(body, zlibOptions);
}

/** Returns each piece to its source, which writes the next one over it. New buffers would cost more than the compression. */
async function* compressRest({ first, source }: Begun): AsyncGenerator<Uint8Array> {
  const gzipper = createGzip(zlibOptions);
  const output: Uint8Array[] = [];
  gzipper.on('data', (part: Uint8Array) => output.push(part));
  // Writes report errors to their callers.
  gzipper.on('error', () => undefined);
  const write = promisify<Uint8Array, void>(gzipper.write.bind(gzipper));
  try {
    for (const piece of first) await write(piece);
    for (let next = await source.next(first.at(-1)); !next.done; next = await source.next(next.value)) {
      await write(next.value);
      yield* output.splice(0);
    }
    await finished(gzipper.end());
    yield* output;
  } finally {
    gzipper.destroy();
    await source.return?.();
  }
}
