import type { CurrentTls } from '@trireme/adapter-system';
import type { Metrics } from '@trireme/base/metrics';
import type { Logger } from '@trireme/ports';
import type { EtcdCodec } from '../codec.ts';
import type { JsonMethods } from '../json/index.ts';
import { RpcError } from '../mapping/index.ts';
import type { RpcMethod, RpcServer } from '../service/index.ts';
import { createCallMetrics } from './call-metrics.ts';
import { isGrpcContentType, trailersOf } from './grpc-headers.ts';
import type { AcceptCall, AcceptPlainCall } from './http-call.ts';
import { type ConnectionLimits, defaultLimits } from './http2/http2-connection.ts';
import { type EtcdServerTls, type ListenAddress, type Listener, openListener } from './http2/listener.ts';
import type { JsonCalls } from './json/json-calls.ts';
import { createJsonCalls } from './json/json-calls.ts';
import { createMethodCalls, type MethodCalls, serviceOf } from './method-calls.ts';
import type { Pages } from './pages.ts';
import { notFound, pageFailed } from './pages.ts';
import { deaf, refuse } from './refusals.ts';
import { serveMethod } from './served-method.ts';

/** 'Unsupported media type'. */
const unsupported = 415;

export interface GrpcServerOptions {
  readonly methods: readonly RpcMethod[];
  readonly codec: EtcdCodec;
  readonly listen: readonly ListenAddress[];
  readonly tls?: CurrentTls<EtcdServerTls> | undefined;
  readonly maxRequestBytes: number;
  /** The pages for HTTP GET. */
  readonly pages?: Pages | undefined;
  /** The methods that can be called with JSON. */
  readonly json?: JsonMethods | undefined;
  readonly limits?: Partial<ConnectionLimits> | undefined;
  /** The time limit for running calls when the server closes. */
  readonly graceMs?: number | undefined;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Also measures the duration of calls. */
  readonly detailedMetrics?: boolean | undefined;
}

/** Serves the methods by gRPC, and the pages and JSON methods by HTTP. */
export async function serveGrpc(options: GrpcServerOptions): Promise<RpcServer> {
  const { methods, codec, tls, maxRequestBytes, logger, json, pages = () => undefined, graceMs = 1_000 } = options;
  const metricsOf = createCallMetrics(options.metrics, options.detailedMetrics ?? false);
  const served = methods.map((method) =>
    serveMethod(method, codec(method.path), { maxRequestBytes, logger, metricsOf }),
  );
  const calls = createMethodCalls(served);
  const acceptPlain = createPlainAcceptor(json ? createJsonCalls(calls, json) : () => undefined, pages);
  const accept = createGrpcAcceptor(calls, acceptPlain);
  const limits = { ...defaultLimits, ...options.limits };
  const listeners: Listener[] = [];
  const close = async (): Promise<void> => {
    const closing = listeners.map((listener) => listener.close(graceMs));
    calls.endStreams(new RpcError('unavailable', 'etcdserver: server stopped'));
    await Promise.all(closing);
  };
  try {
    for (const address of options.listen)
      listeners.push(await openListener(address, { accept, acceptPlain, tls, limits }));
  } catch (error) {
    await close();
    throw error;
  }
  const urls = listeners.map(({ url }) => url);
  logger.log('info', 'serving the etcd v3 API', { urls });
  return { urls, close };
}

/** Answers requests that are not gRPC: method calls with JSON, and pages. */
function createPlainAcceptor(json: JsonCalls, pages: Pages): AcceptPlainCall {
  return (http, otherwise) => {
    const call = json(http);
    if (call) return call;
    if (http.method !== 'GET' && http.method !== 'HEAD') return refuse(http, otherwise);
    const page = pages(http.path) ?? Promise.resolve(notFound);
    page.catch(pageFailed).then((found) => http.answer(found), gone);
    return deaf;
  };
}

/** Ignores errors of an answer whose client has disconnected. */
function gone(): void {}

/** Converts gRPC requests to calls of methods, and passes other requests to `acceptPlain`. */
function createGrpcAcceptor(calls: MethodCalls, acceptPlain: AcceptPlainCall): AcceptCall {
  return (http) => {
    const contentType = http.header('content-type');
    if (!isGrpcContentType(contentType)) {
      const body = `invalid gRPC request content-type ${JSON.stringify(contentType ?? '')}`;
      return acceptPlain(http, { status: unsupported, body });
    }
    if (http.method !== 'POST') return refuse(http, { status: 405, headers: { allow: 'POST' }, body: '' });
    const method = calls.find(http.path);
    if (method) return calls.begin(http, method);
    http.end(undefined, trailersOf(unknownMethod(http.path, calls)));
    return deaf;
  };
}

/** With the text of Go's gRPC. */
function unknownMethod(path: string, { services }: MethodCalls): RpcError {
  if (!path.startsWith('/') || path.lastIndexOf('/') < 1)
    return new RpcError('unimplemented', `malformed method name: ${JSON.stringify(path)}`);
  const service = serviceOf(path);
  if (!services.has(service)) return new RpcError('unimplemented', `unknown service ${service}`);
  const name = path.slice(path.lastIndexOf('/') + 1);
  return new RpcError('unimplemented', `unknown method ${name} for service ${service}`);
}
