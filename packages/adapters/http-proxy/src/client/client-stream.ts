import type { Socket } from 'node:net';
import type { Fields } from '@trireme/http1';
import type { ClientHandshake } from '../access/client-certificate.ts';

/** A request from a client, over any version of HTTP. */
export interface ClientRequest {
  readonly method: string;
  /** With its query. */
  readonly target: string;
  /** '' if the client names none. */
  readonly authority: string;
  /** Without headers about the connection. */
  readonly fields: Fields;
  /** 'chunked': the length of the body is unknown. */
  readonly body: 'none' | 'length' | 'chunked';
  readonly upgrade: string | undefined;
}

export interface Answer {
  readonly status: number;
  /** Without headers about the connection. */
  readonly fields: Fields;
  /** 'chunked': the length of the body is unknown. */
  readonly body: 'none' | 'length' | 'chunked';
}

/** Where the client is, for the headers X-Forwarded-*. */
export interface ClientPlace {
  readonly address: string;
  readonly scheme: 'http' | 'https';
  /** The public port that it has used. */
  readonly port: number;
  /** That of the TLS handshake, in lower case. */
  readonly serverName?: string | undefined;
  /** Undefined unless the TLS handshake has asked for a client certificate. */
  readonly handshake?: ClientHandshake | undefined;
}

/** Answers a request. */
export interface ClientStream {
  readonly request: ClientRequest;
  readonly place: ClientPlace;
  respond(answer: Answer): void;
  /** Returns false if the client takes no more now. */
  write(bytes: Buffer): boolean;
  end(trailers?: Fields): void;
  /** Tells the client that the answer is incomplete. */
  breakOff(): void;
  /** Stops the body of the request until `resume`. */
  pause(): void;
  resume(): void;
  /** Connects the client with an endpoint that has switched to another protocol. */
  switchProtocol(fields: Fields, endpoint: Socket, first: Buffer): void;
}

/** Handles a request. `onBody` and `onRoom` come repeatedly, `onBodyEnd` once if the body is complete. */
export interface ClientListener {
  onBody(bytes: Buffer): void;
  onBodyEnd(): void;
  /** The client takes more of the answer. */
  onRoom(): void;
  /** The client has left before the end of the answer. */
  onGone(): void;
}

/** Takes the requests of clients. */
export interface RequestHandler {
  /** Creates the listener of a request. Called before any part of the body is delivered. */
  onRequest(client: ClientStream): ClientListener & { start(): void };
  /** A client got this status for a head that is malformed, too large or too slow. */
  onRefusal(place: ClientPlace, status: number): void;
}
