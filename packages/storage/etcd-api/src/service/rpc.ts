import type { CancelSignal } from '@trireme/ports';
import { RpcError, toRpcError } from '../mapping/index.ts';

/** Resolves when more can be sent. Rejects when the call is over, which ends loops that send. */
export type Send = (message: object) => Promise<void>;

/** The caller and the metadata of a call. */
export interface RpcCaller {
  /** A value of gRPC's metadata, by its name in lower case. */
  metadata(name: string): string | undefined;
  /** The verified client certificate, if there is one. */
  readonly certificate?: CallerCertificate | undefined;
  /** The call was made with JSON. */
  readonly isJson?: boolean | undefined;
}

export interface CallerCertificate {
  readonly commonName: string;
  readonly organizations: readonly string[];
}

/**
 * A method of the API, independent of the transport: messages are decoded. An error of the handler ends the call with the
 * status that `toRpcError` returns. A method that streams only its answer has kind `streams` too, and `requests` contains one
 * request. `caller` is absent if the transport does not know it.
 */
export type RpcMethod =
  | {
      readonly kind: 'unary';
      /** '/etcdserverpb.KV/Range' */
      readonly path: string;
      handle(request: object, signal: CancelSignal, caller?: RpcCaller): Promise<object>;
    }
  | {
      readonly kind: 'streams';
      readonly path: string;
      /** The call ends when the promise settles. `signal` aborts when the caller is gone. */
      handle(requests: AsyncIterable<object>, send: Send, signal: CancelSignal, caller?: RpcCaller): Promise<void>;
    };

/** A running server for the methods. Any transport can implement it. */
export interface RpcServer {
  /** 'https://127.0.0.1:2379', one for each listen address. */
  readonly urls: readonly string[];
  /** Ends every call. */
  close(): Promise<void>;
}

// The codec decodes messages according to the path, which the type system cannot know. Only this function asserts the type.
export function unary<Request extends object>(
  path: string,
  handle: (request: Request, signal: CancelSignal, caller?: RpcCaller) => Promise<object>,
): RpcMethod {
  return { kind: 'unary', path, handle: (request, signal, caller) => handle(request as Request, signal, caller) };
}

export function streams<Request extends object>(
  path: string,
  handle: (requests: AsyncIterable<Request>, send: Send, signal: CancelSignal, caller?: RpcCaller) => Promise<void>,
): RpcMethod {
  return {
    kind: 'streams',
    path,
    handle: (requests, send, signal, caller) => handle(requests as AsyncIterable<Request>, send, signal, caller),
  };
}

/**
 * Converts an error like etcd's lock and election services. They are clients of the store themselves and pass on only the text
 * of an error, not its status.
 */
export function plainFailure(cause: unknown): RpcError {
  if (typeof cause === 'string') return new RpcError('unknown', cause);
  const { code, message } = toRpcError(cause);
  return new RpcError(code === 'cancelled' ? code : 'unknown', message, { cause });
}

/** Throws for a feature that the store lacks. `why` completes the sentence 'this store ...'. */
export function unimplemented(why: string): never {
  throw new RpcError('unimplemented', `etcdserver: this store ${why}`);
}
