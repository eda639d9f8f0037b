import { messageOf } from '@trireme/base';
import { KvError, type Logger } from '@trireme/ports';
import type { MethodCodec } from '../codec.ts';
import { RpcError, toRpcError } from '../mapping/index.ts';
import type { RpcMethod } from '../service/index.ts';
import type { CallMetrics, CountedMethod } from './call-metrics.ts';
import { frameFor, frameOf, prefixBytes } from './message-reader.ts';

/** A method with its codec and limits. */
export interface ServedMethod<Method extends RpcMethod = RpcMethod> {
  readonly method: Method;
  readonly decode: (bytes: Buffer) => object;
  /** Encodes a message with its prefix. */
  readonly frame: (message: object) => Buffer;
  /** The maximum size of a request with one message. This is etcd's own limit, below that of its transport. */
  readonly maxRequestBytes: number;
  readonly maxMessageBytes: number;
  /** True if the caller sends exactly one message. */
  readonly single: boolean;
  readonly logger: Logger;
  readonly metrics: CallMetrics;
}

export type UnaryMethod = Extract<RpcMethod, { kind: 'unary' }>;
export type StreamsMethod = Extract<RpcMethod, { kind: 'streams' }>;

/** The difference between the limits of the transport and of requests, as in etcd. */
const overheadBytes = 512 * 1024;

export function serveMethod(
  method: RpcMethod,
  codec: MethodCodec,
  {
    maxRequestBytes,
    logger,
    metricsOf,
  }: {
    readonly maxRequestBytes: number;
    readonly logger: Logger;
    readonly metricsOf: (method: CountedMethod) => CallMetrics;
  },
): ServedMethod {
  const { requestStream, responseStream } = codec;
  const metrics = metricsOf({ path: method.path, requestStream, responseStream });
  const encode = framer(codec);
  const decode = decoder(codec.decodeRequest);
  return {
    method,
    metrics,
    decode(bytes) {
      metrics.received(bytes.length);
      return decode(bytes);
    },
    frame(message) {
      const frame = encode(message);
      metrics.sent(frame.length);
      return frame;
    },
    maxRequestBytes,
    maxMessageBytes: maxRequestBytes + overheadBytes,
    single: !codec.requestStream,
    logger,
  };
}

function framer({ responseWriter, encodeResponse }: MethodCodec): (message: object) => Buffer {
  if (!responseWriter) return (message) => frameOf(encodeResponse(message));
  return (message) => {
    const frame = frameFor(responseWriter.sizeOf(message));
    responseWriter.write(message, frame, prefixBytes);
    return frame;
  };
}

function decoder(decode: (bytes: Buffer) => object): (bytes: Buffer) => object {
  return (bytes) => {
    try {
      return decode(bytes);
    } catch (error) {
      // Any other error comes from the codec: the bytes are no valid message.
      if (error instanceof KvError || error instanceof RpcError) throw error;
      throw new RpcError('internal', `grpc: error unmarshalling request: ${messageOf(error)}`, { cause: error });
    }
  };
}

/** Converts an error to the status for the caller. Unexpected errors are also logged. */
export function failureOf(error: unknown, { method, logger }: ServedMethod): RpcError {
  const failure = toRpcError(error);
  if (failure.code === 'unknown' && failure !== error)
    logger.log('error', 'a call failed', { path: method.path, error: messageOf(error) });
  return failure;
}
