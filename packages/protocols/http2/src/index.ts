/**
 * An HTTP/2 server (RFC 9113, RFC 7541) for many small calls. All frames of one turn of the event loop are sent in one write,
 * headers that all answers share are encoded once, and each call allocates only what it needs. A call with `node:http2` costs
 * four to eight times as much.
 *
 * The server supports what gRPC needs: no push, no priorities (deprecated by RFC 9113), and no informational responses.
 *
 * @example
 * const head = encodeHeaders([[':status', '200'], ['content-type', 'text/plain']]);
 * const connection = serveSocket(socket, options, {
 *   onRequest(request) {
 *     request.respond(head);
 *     request.end(Buffer.from(`you asked for ${request.head.path}`));
 *     return { onBody() {}, onBodyEnd() {}, onRoom() {}, onClose() {} };
 *   },
 *   onSettings() {}, onPing() {}, onPong() {}, onClose() {},
 * });
 */
export { closeGently } from './close-gently.ts';
export { errorCodes } from './errors.ts';
export { encodeHeaders, type HeaderBlock } from './hpack/header-encoder.ts';
export { connectionHeaders, type RequestHead } from './request-head.ts';
export { serveSocket } from './serve-socket.ts';
export type { ServerConnection } from './server-connection.ts';
export type { Http2Request, RequestListener } from './server-stream.ts';
