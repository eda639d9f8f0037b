import type { Socket } from 'node:net';
import { createDeferred } from '@trireme/base';
import type { ForwardAuth } from '@trireme/http-routing';
import type { Fields } from '@trireme/http1';
import type { Forward } from '../action.ts';
import type { Answer, ClientPlace, ClientRequest, ClientStream } from '../client/client-stream.ts';
import { limits } from '../limits.ts';
import { askOutside, type MayReach } from './ask-outside.ts';
import type { AuthAnswer, AuthRequest } from './auth-request.ts';

/** The client of a request that the data path sends through its own rules or backends. */
class InnerClient implements ClientStream {
  readonly request: ClientRequest;
  readonly place: ClientPlace;
  readonly respond: (answer: Answer) => void;
  readonly #cancel: () => void;
  readonly #body = createDeferred<Buffer | undefined>();
  readonly #parts: Buffer[] = [];
  #bodyBytes = 0;

  constructor(request: ClientRequest, place: ClientPlace, onAnswer: (answer: AuthAnswer) => void, cancel: () => void) {
    this.#cancel = cancel;
    this.request = request;
    this.place = place;
    this.respond = (answer) => onAnswer({ ...answer, body: this.#body.promise });
  }

  write(part: Buffer): boolean {
    this.#bodyBytes += part.length;
    if (this.#bodyBytes > limits.authBodyBytes) this.breakOff();
    else this.#parts.push(Buffer.from(part));
    return true;
  }

  end(): void {
    this.#body.resolve(Buffer.concat(this.#parts));
  }

  breakOff(): void {
    this.#body.resolve(undefined);
    this.#cancel();
  }

  pause(): void {}

  resume(): void {}

  switchProtocol(_fields: Fields, endpoint: Socket): void {
    endpoint.destroy();
  }
}

export interface AuthServerDeps {
  /** Undefined while egress is off. */
  readonly mayReach: MayReach | undefined;
  /** Serves a request as `forward` says, or by the rules of the client's port. Returns a function that cancels it. */
  serve(client: ClientStream, forward?: Forward): () => void;
}

/** `place` is that of the client whose login is checked. */
export async function askAuthServer(
  { mayReach, serve }: AuthServerDeps,
  { server }: ForwardAuth,
  request: AuthRequest,
  place: ClientPlace,
): Promise<AuthAnswer> {
  if (server.type === 'outside') {
    if (!mayReach) throw new Error('its server is outside the cluster, and egress is off');
    return await askOutside(server, request, mayReach);
  }
  const { method, target, authority, fields, usesTls, signal } = request;
  const forward: Forward | undefined =
    server.type === 'service'
      ? {
          type: 'forward',
          backend: server.backend,
          protocol: undefined,
          tls: usesTls ? { name: server.host, sendsName: true } : undefined,
          target,
          fields: [['host', authority], ...fields],
          mirrors: [],
          timeouts: undefined,
        }
      : undefined;
  return await new Promise((resolve, reject) => {
    const inner = { method, target, authority, fields, body: 'none', upgrade: undefined } as const;
    const innerPlace = {
      ...place,
      serverName: undefined,
      scheme: usesTls ? 'https' : 'http',
      port: usesTls ? 443 : 80,
    } as const;
    const client = new InnerClient(inner, innerPlace, resolve, () => queueMicrotask(() => cancel()));
    const cancel: () => void = serve(client, forward);
    signal.addEventListener('abort', () => {
      client.breakOff();
      reject(new Error('its server did not answer in time'));
    });
  });
}
