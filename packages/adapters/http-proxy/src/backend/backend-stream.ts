import type { Socket } from 'node:net';
import type { HttpTimeouts } from '@trireme/http-routing';
import type { Fields, ResponseHead } from '@trireme/http1';

export interface BackendRequest {
  readonly method: string;
  readonly target: string;
  /** With `host`. */
  readonly fields: Fields;
  /** 'chunked': the length of the body is unknown. */
  readonly body: 'none' | 'length' | 'chunked';
  readonly upgrade: string | undefined;
  readonly timeouts?: HttpTimeouts | undefined;
}

/** One request to an endpoint. */
export interface BackendStream {
  /** Returns false if the endpoint accepts no more now. Wait for `onEndpointRoom`. */
  write(bytes: Buffer): boolean;
  end(): void;
  /** Stops the answer until `resume`. */
  pause(): void;
  resume(): void;
  /** Gives up. There are no more calls to the listener. */
  cancel(): void;
}

/** Calls come in this order: `onAnswer`, `onAnswerBody` repeatedly, and `onAnswerEnd`; or `onFailure` at any time, as the last call. */
export interface BackendListener {
  onEndpointRoom(): void;
  onAnswer(head: ResponseHead): void;
  onAnswerBody(bytes: Buffer): void;
  onAnswerEnd(trailers?: Fields): void;
  /** The endpoint has switched to the protocol of `BackendRequest.upgrade`. The listener owns the socket now. */
  onUpgrade(head: ResponseHead, socket: Socket, first: Buffer): void;
  onFailure(failure: BackendFailure): void;
}

export interface BackendFailure {
  /** 'refused': the endpoint has received nothing. */
  readonly type: 'refused' | 'broken' | 'malformed' | 'timeout';
  readonly message: string;
}

/**
 * The stream of a request that cannot be sent, such as a CONNECT with a path over HTTP/2. It reports its failure
 * asynchronously.
 */
export function unsent(message: string, listener: BackendListener): BackendStream {
  const failure = setImmediate(() => listener.onFailure({ type: 'malformed', message }));
  const ignore = (): void => undefined;
  return { write: () => true, end: ignore, pause: ignore, resume: ignore, cancel: () => clearImmediate(failure) };
}
