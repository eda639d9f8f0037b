/**
 * The HTTP data path of a node: it answers clients over HTTP/1.1 and HTTP/2, with and without TLS, and passes their requests to the
 * endpoints of Services. Routing and endpoints can change at any time without a lost request.
 *
 * @example
 * import { createHttpProxy } from '@trireme/adapter-http-proxy';
 *
 * const proxy = createHttpProxy({ logger }, { host: '10.0.0.2' });
 * proxy.setBackends([['default/web:80', { protocol: 'http', endpoints: [{ address: '10.244.0.5', port: 8080 }] }]]);
 * const ports = await proxy.route(routing);
 * await proxy.stop();
 */
export { createHttpProxy, type HttpProxy } from './create-http-proxy.ts';
export { createThreadedHttpProxy, serveInWorker } from './threads/threaded-http-proxy.ts';
