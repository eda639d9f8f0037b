import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { type GrpcCodec, grpcCodes } from '@trireme/adapter-grpc';
import { messageOf } from '@trireme/base';
import { encodeHeaders, type Http2Request, type RequestListener, serveSocket } from '@trireme/http2';
import type { SocketService } from '@trireme/ports';

/** Gets the decoded request. The caller gets the message of an error, with the code Unknown. */
type Method = (request: never) => object | Promise<object>;

const maxRequestBytes = 64 * 1024;
const limits = {
  connectionWindowBytes: 1024 * 1024,
  streamWindowBytes: maxRequestBytes,
  maxHeaderListBytes: 16 * 1024,
  maxConcurrentStreams: 100,
  maxHeldBytes: 16 * 1024 * 1024,
};
/** A flag for compression and the length precede each message. */
const prefixBytes = 5;
const ignore = (): void => undefined;

/**
 * Serves the unary methods of one gRPC service on a unix socket. Programs with older gRPC libraries for Go send the path of the
 * socket as `:authority`. `node:http2`, and so grpc-js, resets such calls.
 */
export async function serveUnaryCalls(
  path: string,
  codec: GrpcCodec,
  service: string,
  methods: Readonly<Record<string, Method>>,
): Promise<SocketService> {
  const routes = new Map<string, Route>();
  for (const [name, method] of Object.entries(methods)) {
    const { path, request, response } = codec.method(service, name);
    routes.set(path, async (bytes) => codec.encode(response, await method(codec.decode(request, bytes) as never)));
  }
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    serveSocket(socket, limits, {
      onRequest: (request) => answer(request, routes.get(request.head.path)),
      onSettings: ignore,
      onPing: ignore,
      onPong: ignore,
      onClose: () => void sockets.delete(socket),
    });
  });
  await rm(path, { force: true });
  await once(server.listen(path), 'listening');
  return {
    stop() {
      for (const socket of sockets) socket.destroy();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}

type Route = (request: Buffer) => Promise<Buffer>;

function answer(request: Http2Request, route: Route | undefined): RequestListener {
  const parts: Buffer[] = [];
  let sizeBytes = 0;
  const end = (code: number, message: string, body?: Buffer): void => {
    const head = encodeHeaders([
      [':status', '200'],
      ['content-type', 'application/grpc'],
    ]);
    const trailers = encodeHeaders([
      ['grpc-status', String(code)],
      ['grpc-message', encodeURI(message.toWellFormed())],
    ]);
    request.respond(head);
    request.end(body, trailers);
  };
  return {
    onBody(bytes) {
      sizeBytes += bytes.length;
      if (sizeBytes <= maxRequestBytes) parts.push(bytes);
    },
    onBodyEnd() {
      const body = Buffer.concat(parts);
      if (!route) return end(grpcCodes.unimplemented, `unknown method ${request.head.path}`);
      if (sizeBytes > maxRequestBytes) return end(grpcCodes.resourceExhausted, 'the request is too large');
      if (body[0] !== 0) return end(grpcCodes.unimplemented, 'send one message without compression');
      route(body.subarray(prefixBytes)).then(
        (response) => end(0, '', withPrefix(response)),
        (error: unknown) => end(grpcCodes.unknown, messageOf(error)),
      );
    },
    onRoom: ignore,
    onClose: ignore,
  };
}

function withPrefix(message: Buffer): Buffer {
  const prefix = Buffer.alloc(prefixBytes);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}
