import type { Socket } from 'node:net';
import type { Fields } from '@trireme/http1';
import type { Answer, ClientPlace, ClientRequest, ClientStream } from '../client/client-stream.ts';
import { limits } from '../limits.ts';

/** The client of a request that the data path sends through its own rules or backends. It takes only the head of the answer. */
export class InnerClient implements ClientStream {
  readonly request: ClientRequest;
  readonly place: ClientPlace;
  readonly respond: (answer: Answer) => void;
  readonly #cancel: () => void;
  #bodyBytes = 0;

  constructor(request: ClientRequest, place: ClientPlace, onAnswer: (answer: Answer) => void, cancel: () => void) {
    this.#cancel = cancel;
    this.request = request;
    this.place = place;
    this.respond = onAnswer;
  }

  write({ length }: Buffer): boolean {
    this.#bodyBytes += length;
    if (this.#bodyBytes > limits.authBodyBytes) this.#cancel();
    return true;
  }

  end(): void {}

  breakOff(): void {}

  pause(): void {}

  resume(): void {}

  switchProtocol(_fields: Fields, endpoint: Socket): void {
    endpoint.destroy();
  }
}
