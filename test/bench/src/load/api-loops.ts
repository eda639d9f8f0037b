import { type ApiLoopWorkload, benchNamespace } from './api-jobs.ts';
import {
  type ApiOperation,
  type ApiRequest,
  apiNamePrefix,
  apiRequest,
  clientHeaders,
  listHeaders,
  originOf,
} from './api-requests.ts';
import { BodyEnds } from './body-ends.ts';
import type { Call, Connection, Endpoint } from './connection.ts';
import { writeDigits } from './etcd-requests.ts';
import { Histogram } from './histogram.ts';
import { createNumbers } from './numbers.ts';
import { createRequestTemplate, type Template } from './template.ts';
import type { Counts } from './window.ts';

/** Which objects the requests of a run name: random ones, or each number once. */
export type Choice =
  | { readonly below: number }
  | { readonly from: number; readonly to?: number; readonly prefix?: string };

const mostErrors = 100;

/** State that all clients of a run share. */
export class RequestRun implements Counts {
  readonly latency = new Histogram();
  errors = 0;
  counting = false;
  stopping = false;
  failure: Error | undefined;
  firstError = '';
  readonly prefix: string;
  /** Resolves when each number was taken. */
  readonly exhausted: Promise<void>;
  readonly #choice: Choice;
  readonly #numbers = createNumbers(0x5eed);
  #next: number;
  #ticks = 0;
  #onExhausted: () => void = () => undefined;

  constructor(choice: Choice) {
    this.#choice = choice;
    this.#next = 'from' in choice ? choice.from : 0;
    this.prefix = ('from' in choice && choice.prefix) || apiNamePrefix;
    this.exhausted = new Promise((resolve) => {
      this.#onExhausted = resolve;
    });
  }

  /** The first number that no request has taken. */
  get nextNumber(): number {
    return this.#next;
  }

  /** Undefined when the load is over. */
  takeNumber(): number | undefined {
    if (this.stopping) return undefined;
    if ('below' in this.#choice) return this.#numbers.below(this.#choice.below);
    if (this.#next < (this.#choice.to ?? Number.POSITIVE_INFINITY)) return this.#next++;
    this.#onExhausted();
    return undefined;
  }

  takeTick(): number {
    return ++this.#ticks;
  }

  answered(problem: string | undefined, ms: number): void {
    if (problem === undefined) {
      if (this.counting) this.latency.record(ms);
      return;
    }
    this.errors += 1;
    this.firstError ||= problem;
    if (this.errors < mostErrors) return;
    this.failure ??= new Error(`${mostErrors} requests failed, the first with ${this.firstError}`);
    this.stopping = true;
  }
}

/** Reads or writes one object after the other. */
export class PodClient implements Call {
  readonly isPlain = true;
  readonly #run: RequestRun;
  readonly #connection: Connection;
  readonly #request: ApiRequest;
  #number = 0;
  #sentMs = 0;
  #bytes = 0;
  #text = '';

  constructor(run: RequestRun, connection: Connection, endpoint: Endpoint, operation: ApiOperation) {
    this.#run = run;
    this.#connection = connection;
    this.#request = apiRequest(operation, endpoint, run.prefix);
  }

  get template(): Template {
    return this.#request.template;
  }

  next(): void {
    const number = this.#run.takeNumber();
    if (number === undefined) return;
    this.#number = number;
    this.#bytes = 0;
    this.#connection.start(this);
  }

  fill(out: Buffer, messageAt: number, nowMs: number): void {
    this.#sentMs = nowMs;
    const { numbersAt, ticksAt } = this.#request;
    for (const at of numbersAt) writeDigits(out, messageAt + at, this.#number);
    if (ticksAt.length === 0) return;
    const tick = this.#run.takeTick();
    for (const at of ticksAt) writeDigits(out, messageAt + at, tick);
  }

  onMessage(bytes: Buffer, start: number, end: number): void {
    if (this.#bytes === 0) this.#text = bytes.toString('latin1', start, Math.min(end, start + 300));
    this.#bytes += end - start;
  }

  onEnd(status: number, message: string, nowMs: number): void {
    const isGood = (status === 200 || status === 201) && this.#bytes > 0;
    this.#run.answered(isGood ? undefined : `status ${status}: ${message || this.#text}`, nowMs - this.#sentMs);
    this.next();
  }
}

const pageSize = 500;

/** Lists all pods again and again. An operation is a whole list, or a page if the list is paged. */
export class ListClient implements Call {
  readonly isPlain = true;
  template: Template;
  readonly #run: RequestRun;
  readonly #connection: Connection;
  readonly #endpoint: Endpoint;
  readonly #work: keyof typeof listHeaders;
  #body = new BodyEnds();
  #largest = 0;
  #sentMs = 0;

  constructor(run: RequestRun, connection: Connection, endpoint: Endpoint, work: ApiLoopWorkload & `list-${string}`) {
    this.#run = run;
    this.#connection = connection;
    this.#endpoint = endpoint;
    this.#work = work;
    this.template = this.#page('');
  }

  next(): void {
    if (this.#run.stopping) return;
    this.#body = new BodyEnds();
    this.#connection.start(this);
  }

  fill(_out: Buffer, _messageAt: number, nowMs: number): void {
    this.#sentMs = nowMs;
  }

  onMessage(bytes: Buffer, start: number, end: number): void {
    this.#body.add(bytes.subarray(start, end));
  }

  onEnd(status: number, message: string, nowMs: number): void {
    const isPaged = this.#work === 'list-paged';
    const { head, sizeBytes } = this.#body.read();
    // Nothing changes the pods meanwhile, so each list is as long as the one before.
    const isShort = !isPaged && sizeBytes * 1.01 < this.#largest;
    this.#largest = Math.max(this.#largest, sizeBytes);
    const problem =
      status !== 200 ? `status ${status}: ${message || head}` : isShort ? 'a list was cut off' : undefined;
    this.#run.answered(problem, nowMs - this.#sentMs);
    if (isPaged) this.template = this.#page(/"continue":"([^"]+)"/.exec(head)?.[1] ?? '');
    this.next();
  }

  #page(token: string): Template {
    const query =
      this.#work === 'list-paged' ? `?limit=${pageSize}${token && `&continue=${encodeURIComponent(token)}`}` : '';
    return createRequestTemplate({
      ...originOf(this.#endpoint),
      method: 'GET',
      path: `/api/v1/namespaces/${benchNamespace}/pods${query}`,
      headers: { accept: listHeaders[this.#work], ...clientHeaders },
    });
  }
}
