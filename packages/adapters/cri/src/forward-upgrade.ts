import { request as httpRequest, type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import { byteStreamOf } from '@trireme/adapter-system';
import { messageOf, setOwn, utf8 } from '@trireme/base';
import { type Headers, type HttpRequest, type HttpResponse, RuntimeError, readBody } from '@trireme/ports';
import { joinStreams } from '@trireme/streaming';

const refusalLimitBytes = 64 * 1024;

/** The client's headers for the streaming server. Credentials are not among them. */
const forwarded = /^(connection|upgrade|sec-websocket-.*|x-stream-protocol-version|user-agent|origin)$/;

function headersFor(headers: Headers): OutgoingHttpHeaders {
  const kept: OutgoingHttpHeaders = {};
  for (const [name, value] of Object.entries(headers)) {
    // Some SPDY servers read only one version from each header line.
    if (name === 'x-stream-protocol-version') kept[name] = value.split(/,\s*/);
    else if (forwarded.test(name)) setOwn(kept, name, value);
  }
  return kept;
}

function plainHeaders(message: IncomingMessage): Headers {
  const headers: Record<string, string> = {};
  for (const [name, value] of Object.entries(message.headers)) {
    if (value !== undefined) setOwn(headers, name, Array.isArray(value) ? value.join(', ') : value);
  }
  return headers;
}

/**
 * Sends the client's upgrade request to the streaming server. Returns a 101 with the stream and an `onUpgrade` that connects
 * the client to it. Returns any other response unchanged.
 */
export function forwardUpgrade(url: string, upgrade: HttpRequest): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    const request = httpRequest(url, { method: upgrade.method, headers: headersFor(upgrade.headers), agent: false });
    const abort = (): void => void request.destroy();
    upgrade.signal?.addEventListener('abort', abort);
    const settled = (): void => upgrade.signal?.removeEventListener('abort', abort);
    request.on('upgrade', (message, socket, head) => {
      settled();
      const stream = byteStreamOf(socket, head);
      resolve({
        status: 101,
        headers: plainHeaders(message),
        body: new Uint8Array(0),
        stream,
        onUpgrade: (client) => joinStreams(client, stream),
      });
    });
    request.on('response', (message) => {
      settled();
      readBody(message, refusalLimitBytes)
        .then((body) => resolve(refusal(message, body ?? new Uint8Array(0), upgrade)))
        .catch(reject);
    });
    request.on('error', (error) => {
      settled();
      reject(new RuntimeError('unavailable', `reach the streaming server: ${messageOf(error)}`, { cause: error }));
    });
    request.end();
  });
}

function refusal(message: IncomingMessage, body: Uint8Array, upgrade: HttpRequest): HttpResponse {
  const { statusCode = 502 } = message;
  const protocols = upgrade.headers['sec-websocket-protocol'];
  if (statusCode === 403 && body.length === 0 && protocols !== undefined) {
    // This is how containerd 1.x answers unknown channel protocols, such as v5. With a 403 clients would give up, and
    // with a 400 they try an older protocol.
    return plainRefusal(400, utf8(`the container runtime does not speak the WebSocket protocol ${protocols}\n`));
  }
  // A response without an upgrade is a failure. With a 2xx the client would wait for a stream.
  return plainRefusal(statusCode < 300 ? 502 : statusCode, body, message.headers['content-type']);
}

function plainRefusal(status: number, body: Uint8Array, contentType = 'text/plain; charset=utf-8'): HttpResponse {
  return { status, headers: { 'content-type': contentType, 'content-length': String(body.length) }, body };
}
