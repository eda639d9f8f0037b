import type { Socket } from 'node:net';
import { type HeaderChanges, type HttpBackend, type RateLimiter, servicePortKey } from '@trireme/http-routing';
import type { ResponseHead } from '@trireme/http1';
import { endToEnd, type Fields, fieldOf } from '@trireme/http1';
import type { AnswerSign } from '@trireme/telemetry';
import type { LoginResult } from './access/check-login.ts';
import type { Forward, Login, OwnAnswer } from './action.ts';
import { markOf, setAffinityCookie } from './affinity-cookie.ts';
import type { BackendFailure, BackendListener, BackendStream } from './backend/backend-stream.ts';
import type { Backends } from './backend/backends.ts';
import type { Endpoint } from './backend/endpoint.ts';
import { changeFields } from './change-fields.ts';
import type { Answer, ClientListener, ClientPlace, ClientStream } from './client/client-stream.ts';
import { bodyTooLarge, type Decision, decide } from './decide.ts';
import { limits } from './limits.ts';
import { Mirror } from './mirror.ts';
import type { BackendError, Observer } from './observe/observer.ts';
import { asksForTls, redirectSign } from './observe/recent-answers.ts';
import type { PortRouting } from './port-routing.ts';

export interface ExchangeContext {
  /** The current routing of the client's port. */
  routing(): PortRouting;
  readonly backends: Backends;
  readonly observer: Observer;
  /** `enter` returns a promise if another thread counts. */
  readonly rateLimiter: Pick<RateLimiter, 'leave'> & {
    enter(...args: Parameters<RateLimiter['enter']>): boolean | Promise<boolean>;
  };
  /** Never rejects. */
  checkLogin(login: Login, fields: Fields, place: ClientPlace): Promise<LoginResult>;
}

/** Requests with these methods have the same effect if they arrive twice (RFC 9110, 9.2.2). */
const repeatable: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS', 'TRACE', 'PUT', 'DELETE']);

const clientLeft = 499;

/** Passes a request on to an endpoint, and the answer back. After a failure, tries another endpoint if a retry is safe. */
export class Exchange implements ClientListener, BackendListener {
  readonly #context: ExchangeContext;
  readonly #client: ClientStream;
  readonly #place: ClientPlace;
  #decision: Decision | undefined;
  #stream: BackendStream | undefined;
  #endpoint: Endpoint | undefined;
  readonly #tried: Endpoint[] = [];
  /** The body so far, while it can be sent again. */
  #sent: Buffer[] | undefined = [];
  #sentBytes = 0;
  #hasWholeBody = false;
  readonly #startedMs = performance.now();
  /** Undefined until the answer begins. */
  #status: number | undefined;
  #answerBytes = 0;
  #ownText: string | undefined;
  #sign: AnswerSign | undefined;
  #isOver = false;
  /** For a rate limit or a login. The body waits in `#sent` meanwhile, and its first part pauses the client. */
  #isWaiting = false;
  /** Set while the request counts for a rate limit. */
  #limitKey: string | undefined;
  #mirrors: readonly Mirror[] = [];
  #requestTimer: NodeJS.Timeout | undefined;
  /** Limits the time until the answer of the current attempt begins. */
  #attemptTimer: NodeJS.Timeout | undefined;

  /** `place` differs from that of the connection behind a trusted proxy. */
  constructor(context: ExchangeContext, client: ClientStream, place = client.place) {
    this.#place = place;
    this.#context = context;
    this.#client = client;
  }

  /** With `given`, no rule is looked up. */
  start(given?: Forward): void {
    this.#decision = given
      ? { rule: undefined, answerChanges: [], action: given }
      : decide(this.#context.routing(), this.#client.request, this.#place, this.#context.backends);
    const { action } = this.#decision;
    if (action.type === 'answer') this.#giveUp(action);
    else this.#checkLimits(this.#decision, action);
  }

  #checkLimits(decision: Decision, forward: Forward): void {
    const matched = decision.rule;
    const { address } = this.#place;
    if (!matched?.rule.rateLimits || matched.isUnlimited?.(address)) {
      this.#admit(decision, forward);
      return;
    }
    const { rateLimiter } = this.#context;
    const key = `${matched.rule.source} ${address}`;
    const goOn = (isWithin: boolean): void => {
      this.#isWaiting = false;
      if (this.#isOver) {
        if (isWithin) rateLimiter.leave(key);
        return;
      }
      if (isWithin) {
        this.#limitKey = key;
        this.#admit(decision, forward);
      } else {
        this.#sign = 'rate-limit';
        this.#answer(matched.rule.rateLimits?.status ?? 503, 'too many requests from this address');
      }
      if (this.#sentBytes > 0 && !this.#isWaiting) this.#client.resume();
    };
    this.#isWaiting = true;
    const entered = rateLimiter.enter(key, matched.rule.rateLimits, performance.now());
    if (typeof entered === 'boolean') goOn(entered);
    else void entered.then(goOn);
  }

  #admit(decision: Decision, forward: Forward): void {
    if (forward.login) void this.#logIn(decision, forward, forward.login);
    else this.#forward(forward);
  }

  async #logIn(decision: Decision, forward: Forward, login: Login): Promise<void> {
    this.#isWaiting = true;
    const result = await this.#context.checkLogin(login, forward.fields, this.#place);
    this.#isWaiting = false;
    if (this.#isOver) return;
    const action = 'refusal' in result ? result.refusal : { ...forward, fields: result.fields };
    this.#decision = { ...decision, action };
    if (result.answerChanges) this.#changeAnswer(result.answerChanges);
    if (action.type === 'answer') this.#giveUp(action);
    else this.#forward(action);
    if (this.#sentBytes > 0) this.#client.resume();
  }

  #forward(action: Forward): void {
    const requestMs = action.timeouts?.requestMs;
    if (requestMs) this.#requestTimer = setTimeout(() => this.#late(), requestMs);
    if (action.mirrors.length > 0) this.#mirrors = this.#mirror(action);
    this.#attempt(action);
  }

  onBody(bytes: Buffer): void {
    if (this.#isOver) return;
    this.#sentBytes += bytes.length;
    if (this.#sentBytes > (this.#decision?.rule?.rule.maxBodyBytes ?? Number.POSITIVE_INFINITY)) {
      this.#giveUp(bodyTooLarge);
      return;
    }
    if (this.#isWaiting) this.#client.pause();
    else if (this.#sentBytes > limits.repeatableBytes) this.#sent = undefined;
    this.#sent?.push(bytes);
    for (const mirror of this.#mirrors) mirror.write(bytes);
    if (this.#stream && !this.#stream.write(bytes)) this.#client.pause();
  }

  onBodyEnd(): void {
    this.#hasWholeBody = true;
    for (const mirror of this.#mirrors) mirror.end();
    this.#stream?.end();
  }

  onRoom(): void {
    this.#stream?.resume();
  }

  onGone(): void {
    this.#stream?.cancel();
    this.#finish();
  }

  #mirror({ mirrors, target, fields }: Forward): readonly Mirror[] {
    const { method, body } = this.#client.request;
    const request = { method, target, fields, body, upgrade: undefined };
    return mirrors.map((port) => new Mirror(this.#context.backends.at(port), request));
  }

  #attempt(forward: Forward): void {
    const backend = this.#context.backends.at(forward.backend);
    const endpoint = this.#markedEndpoint(forward) ?? backend.choose(this.#tried);
    if (!endpoint) {
      this.#report('no-endpoint');
      const lack = backend.isRestricted ? 'its network policies let this server reach' : 'is ready';
      this.#answer(503, `the service has no endpoint that ${lack}`);
      return;
    }
    this.#tried.push(endpoint);
    this.#endpoint = endpoint;
    endpoint.openRequests++;
    const { method, body, upgrade } = this.#client.request;
    const request = {
      method,
      target: forward.target,
      fields: forward.fields,
      body,
      upgrade,
      timeouts: forward.timeouts,
    };
    const protocol: HttpBackend['protocol'] = forward.protocol ?? backend.protocol;
    this.#stream = endpoint.over(forward.tls).start(protocol, request, this.#maxIdleMs(method), this);
    for (const part of this.#sent ?? []) this.#stream.write(part);
    if (this.#hasWholeBody && body !== 'none') this.#stream.end();
    const backendRequestMs = forward.timeouts?.backendRequestMs;
    if (backendRequestMs) this.#attemptTimer = setTimeout(() => this.#late(), backendRequestMs);
  }

  #markedEndpoint({ backend, affinityCookie }: Forward): Endpoint | undefined {
    if (!affinityCookie || this.#tried.length > 0) return undefined;
    return this.#context.backends.at(backend).marked(affinityCookie.slice(affinityCookie.length / 2));
  }

  /** Gives the client a cookie for the endpoint that answers, unless it has that cookie. */
  #keepAffinity(): void {
    const { rule, action } = this.#decision ?? {};
    const affinity = rule?.rule.affinity;
    if (!affinity || action?.type !== 'forward' || !this.#endpoint) return;
    const value = markOf(servicePortKey(action.backend)) + this.#endpoint.mark;
    if (value !== action.affinityCookie)
      this.#changeAnswer(setAffinityCookie(affinity, value, this.#place.scheme === 'https'));
  }

  #changeAnswer(changes: HeaderChanges): void {
    if (this.#decision)
      this.#decision = { ...this.#decision, answerChanges: [...this.#decision.answerChanges, changes] };
  }

  /**
   * An endpoint can close an idle connection while a request is on its way. So a request that cannot be repeated takes
   * only a recently used connection, and a retry takes a new connection.
   */
  #maxIdleMs(method: string): number {
    if (this.#tried.length > 1) return 0;
    return repeatable.has(method) ? limits.idleBackendMs : limits.freshBackendMs;
  }

  onEndpointRoom(): void {
    this.#client.resume();
  }

  onAnswer({ status, fields, framing }: ResponseHead): void {
    this.#sent = undefined;
    clearTimeout(this.#attemptTimer);
    this.#sign = undefined;
    this.#keepAffinity();
    const passed = endToEnd(fields, fieldOf(fields, 'connection'));
    this.#respond(status, passed, framing.type === 'close' ? 'chunked' : framing.type);
  }

  onAnswerBody(bytes: Buffer): void {
    if (this.#status === 400 && this.#answerBytes === 0 && asksForTls(bytes)) this.#sign = 'wants-tls';
    this.#answerBytes += bytes.length;
    if (!this.#client.write(bytes)) this.#stream?.pause();
  }

  onAnswerEnd(trailers?: Fields): void {
    this.#finish();
    this.#client.end(trailers);
  }

  onUpgrade({ status, fields }: ResponseHead, socket: Socket, first: Buffer): void {
    this.#status = status;
    this.#finish();
    this.#client.switchProtocol(endToEnd(fields, undefined), socket, first);
  }

  #respond(status: number, fields: Fields, body: Answer['body']): void {
    this.#status = status;
    const changed = this.#decision?.answerChanges.reduce(changeFields, fields) ?? fields;
    if (status > 300 && status < 400)
      this.#sign = redirectSign(this.#client.request, this.#place, changed, this.#tried.at(-1)?.authority);
    this.#client.respond({ status, fields: changed, body });
  }

  onFailure({ type, message }: BackendFailure): void {
    if (this.#isOver) return;
    this.#report(type);
    if (this.#status !== undefined) {
      this.#finish();
      this.#client.breakOff();
      return;
    }
    const endpoint = this.#endpoint;
    this.#release();
    if (type === 'refused') endpoint?.avoid();
    const hasHadNoEffect = type === 'refused' || (type === 'broken' && repeatable.has(this.#client.request.method));
    const action = this.#decision?.action;
    if (hasHadNoEffect && action?.type === 'forward' && this.#sent && this.#tried.length < limits.attempts) {
      this.#attempt(action);
      return;
    }
    this.#answer(type === 'timeout' ? 504 : 502, `the endpoint failed: ${message}`);
  }

  #late(): void {
    this.#report('timeout');
    this.#giveUp({ type: 'answer', status: 504, text: 'the service did not answer in time' });
  }

  /** Cancels the attempt, and gives this answer unless that of the endpoint has begun. */
  #giveUp({ status, text, fields }: OwnAnswer): void {
    this.#stream?.cancel();
    if (this.#status === undefined) {
      this.#answer(status, text, fields);
      return;
    }
    this.#finish();
    this.#client.breakOff();
  }

  /** Answers without an endpoint. */
  #answer(status: number, text: OwnAnswer['text'], fields: Fields = []): void {
    this.#release();
    this.#ownText = typeof text === 'string' ? text : '';
    if (text === '') this.#respond(status, fields, 'none');
    else {
      const isText = typeof text === 'string';
      const body = isText ? Buffer.from(`${text}\n`) : text;
      const about: Fields = [
        ...(isText ? [['content-type', 'text/plain; charset=utf-8'] as const] : []),
        ['content-length', String(body.length)],
      ];
      this.#respond(status, [...fields, ...about], 'length');
      if (this.#client.request.method !== 'HEAD') this.onAnswerBody(body);
    }
    this.onAnswerEnd();
  }

  #report(error: BackendError): void {
    this.#sign = error;
    const action = this.#decision?.action;
    if (action?.type === 'forward') this.#context.observer.onBackendError(servicePortKey(action.backend), error);
  }

  #release(): void {
    if (this.#endpoint) this.#endpoint.openRequests--;
    this.#endpoint = undefined;
    this.#stream = undefined;
    clearTimeout(this.#attemptTimer);
  }

  #finish(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#release();
    clearTimeout(this.#requestTimer);
    if (this.#limitKey !== undefined) this.#context.rateLimiter.leave(this.#limitKey);
    for (const mirror of this.#mirrors) mirror.leave();
    this.#context.observer.onFinished({
      place: this.#place,
      request: this.#client.request,
      decision: this.#decision,
      status: this.#status ?? clientLeft,
      sentBytes: this.#answerBytes,
      durationMs: performance.now() - this.#startedMs,
      endpoint: this.#tried.at(-1)?.authority,
      ownText: this.#ownText,
      sign: this.#sign,
    });
  }
}
