/**
 * HTTP over real sockets: a server for HTTP/1.1 and HTTP/2 with TLS on one port, and a client that fails over between
 * equivalent servers.
 *
 * @example
 * import { createHttpsServer, createHttpsTransport } from '@trireme/adapter-http';
 * import { silentLogger } from '@trireme/ports';
 *
 * const server = await createHttpsServer({
 *   handler: async (request) => ({ status: 200, headers: {}, body: new TextEncoder().encode(request.path) }),
 *   listen: [{ host: '127.0.0.1', port: 0 }],
 *   tls: { cert, key, clientCa: ca },
 *   logger: silentLogger,
 * });
 * const transport = createHttpsTransport({ endpoints: [`https://127.0.0.1:${server.addresses[0].port}`], tls: { ca } });
 * const response = await transport.request({ method: 'GET', path: '/hello', headers: {} });
 */

export { connectThrough } from './connect-through.ts';
export {
  createHttpServer,
  createHttpsServer,
  type HttpsServer,
  type HttpsServerOptions,
  type ServerTls,
} from './https-server.ts';
export { type ClientTls, createHttpsTransport, type HttpsTransportOptions } from './https-transport.ts';
export { proxyFor } from './proxy-environment.ts';
export { createRemoteConnector } from './remote-connector.ts';
export { startTls } from './start-tls.ts';
