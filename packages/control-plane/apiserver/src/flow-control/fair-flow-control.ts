import { PendingMap } from '@trireme/base';
import type { Metrics } from '@trireme/base/metrics';
import { sleep, type Time } from '@trireme/ports';
import type { FlowSchema, PriorityLevelConfiguration } from '@trireme/schema/types/flowcontrol/v1';
import type { ApiCatalogue } from '../catalogue/api-catalogue.ts';
import { derive } from '../catalogue/derive.ts';
import { type Flow, PriorityLevels } from '../fair-queuing/priority-levels.ts';
import { createTicket, type Refusal, seatsOf, type Ticket } from '../fair-queuing/queue-set.ts';
import { estimateWork, type RequestSize } from '../fair-queuing/work-estimate.ts';
import { storageRef } from '../registry/stored-form.ts';
import { isTrue } from '../request/query-values.ts';
import type { RequestInfo } from '../request/request-info.ts';
import { resourcePrefix } from '../store/keys.ts';
import type { ObjectFeed } from '../store/object-feed.ts';
import type { ResourceCache } from '../store/resource-cache.ts';
import { isHeartbeat } from './cohorts.ts';
import type { Entry, FlowControl, FlowControlOptions, SeatDecision, SeatGrant, SeatRefusal } from './flow-control.ts';
import { createFlowMetrics, type FlowSeries } from './flow-metrics.ts';
import { createUseSampler } from './sample-use.ts';
import { isOfOneNode, WatchCounts } from './watch-counts.ts';

interface SizeDeps {
  readonly catalogue: ApiCatalogue;
  readonly feed: ObjectFeed;
  readonly watches: WatchCounts;
}

export interface FairFlowControlDeps {
  readonly feed: ObjectFeed;
  readonly catalogue: ApiCatalogue;
  readonly time: Time;
  readonly metrics: Metrics;
}

/** A request that waits or runs. */
export interface ActiveRequest {
  readonly entry: Entry;
  readonly flow: Flow;
  readonly ticket: Ticket;
  readonly series: FlowSeries;
}

const usualPodsOfNode = 30;
const adjustEveryMs = 10_000;
/** The longest time in a queue, as a part of the time limit of the request. */
const waitPart = 1 / 4;
const group = 'flowcontrol.apiserver.k8s.io';
const schemasRef = { group, resource: 'flowschemas' };
const levelsRef = { group, resource: 'prioritylevelconfigurations' };

/** Priority and fairness by the FlowSchemas and PriorityLevelConfigurations in the caches. */
export class FairFlowControl implements FlowControl {
  readonly levels: PriorityLevels;
  readonly active = new PendingMap<Ticket, ActiveRequest>();
  readonly #time: Time;
  readonly #schemas: ResourceCache;
  readonly #configs: ResourceCache;
  readonly #seriesOf: (flow: Flow, verb: string) => FlowSeries;
  readonly #sampleUse: (nowMs: number) => void;
  readonly #sizeOf: (entry: Entry) => RequestSize;
  readonly #watches = new WatchCounts();
  /** Continues a request that waits. */
  readonly #waiting = new PendingMap<Ticket, () => void>();
  /** The nodes whose heartbeat runs without a seat. */
  readonly #renewing = new Set<string>();
  #seenSchemas = -1;
  #seenConfigs = -1;

  constructor(deps: FairFlowControlDeps, options: FlowControlOptions) {
    const totalSeats = options.maxRequestsInFlight + options.maxMutatingRequestsInFlight;
    this.#time = deps.time;
    this.#schemas = deps.feed.cache(schemasRef);
    this.#configs = deps.feed.cache(levelsRef);
    this.levels = new PriorityLevels(totalSeats, deps.time.monotonic());
    this.#seriesOf = createFlowMetrics(deps.metrics, this.levels);
    this.#sampleUse = createUseSampler(deps.metrics, this.levels, deps.time.monotonic());
    this.#sizeOf = createRequestSizes({ catalogue: deps.catalogue, feed: deps.feed, watches: this.#watches });
  }

  /** Lends free seats to other levels regularly, until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await sleep(this.#time, adjustEveryMs, signal);
      const nowMs = this.#time.monotonic();
      this.#sampleUse(nowMs);
      this.#start(this.levels.adjust(nowMs));
    }
  }

  enter(entry: Entry): SeatDecision | Promise<SeatDecision> {
    this.#readObjects();
    const nowMs = this.#time.monotonic();
    this.#sampleUse(nowMs);
    const flow = this.levels.classify(entry);
    const { level, schema, distinguisher } = flow;
    const series = this.#seriesOf(flow, entry.info.verb);
    const ticket = createTicket(estimateWork(this.#sizeOf(entry), level.mostSeatsOfRequest), nowMs);
    const request = { entry, flow, ticket, series };
    series.estimatedSeats.observe(seatsOf(ticket.work));
    const outcome = level.queues.arrive(ticket, `${schema.metadata.name}\n${distinguisher}`, nowMs);
    if (typeof outcome === 'string') return this.#refuse(request, outcome);
    this.active.set(ticket, request);
    this.#start(outcome);
    return ticket.startedMs === undefined ? this.#wait(request) : this.#grant(request);
  }

  /** Takes over changed objects before the next request. */
  #readObjects(): void {
    const { changeRevision: configs } = this.#configs;
    const { changeRevision: schemas } = this.#schemas;
    if (configs === this.#seenConfigs && schemas === this.#seenSchemas) return;
    this.#seenConfigs = configs;
    this.#seenSchemas = schemas;
    const started = this.levels.configure(
      this.#configs.list(resourcePrefix(levelsRef)).map(({ object }) => object as PriorityLevelConfiguration),
      this.#schemas.list(resourcePrefix(schemasRef)).map(({ object }) => object as FlowSchema),
      this.#time.monotonic(),
    );
    this.#start(started);
  }

  #start(tickets: readonly Ticket[]): void {
    for (const ticket of tickets) this.#waiting.get(ticket)?.();
  }

  #grant(request: ActiveRequest): SeatGrant {
    const { entry, flow, ticket, series } = request;
    flow.level.outcomes.dispatched++;
    series.dispatched.add(1);
    series.executing.add(1);
    series.executingSeats.add(seatsOf(ticket.work));
    if (flow.level.excess.type !== 'exempt') {
      series.waitSeconds.observe(((ticket.startedMs ?? ticket.arrivedMs) - ticket.arrivedMs) / 1000);
    }
    if (this.#isOnlyHeartbeat(entry)) return this.#grantHeartbeat(request);
    return {
      type: 'granted',
      headers: headersOf(flow),
      end: () => this.#end(request),
      ...(entry.info.verb === 'watch' && { endWatch: this.#watches.begin(entry.info) }),
    };
  }

  #isOnlyHeartbeat({ info, user, request }: Entry): boolean {
    const bodyBytes = Number(request.headers['content-length']);
    return isHeartbeat(info, bodyBytes) && user.name === `system:node:${info.name}` && !this.#renewing.has(info.name);
  }

  /**
   * One heartbeat of each node returns its seat at once. It mostly waits for the store, and the seats of nodes would allow a busy
   * server fewer heartbeats than thousands of nodes send.
   */
  #grantHeartbeat(request: ActiveRequest): SeatGrant {
    const { name } = request.entry.info;
    this.#renewing.add(name);
    // Not in this call, which would nest once for each waiting heartbeat.
    void Promise.resolve().then(() => this.#end(request));
    return { type: 'granted', headers: headersOf(request.flow), end: () => void this.#renewing.delete(name) };
  }

  #end(request: ActiveRequest): void {
    if (!this.active.delete(request.ticket)) return;
    const { flow, ticket, series } = request;
    const { queues } = flow.level;
    const nowMs = this.#time.monotonic();
    series.executing.add(-1);
    series.executionSeconds.observe((nowMs - (ticket.startedMs ?? nowMs)) / 1000);
    const release = (started: readonly Ticket[]): void => {
      series.executingSeats.add(-seatsOf(ticket.work));
      this.#start(started);
    };
    const started = queues.finish(ticket, nowMs);
    const { afterMs } = ticket.work;
    if (afterMs === 0) release(started);
    else this.#time.after(afterMs, () => release(queues.release(ticket, this.#time.monotonic())));
  }

  #refuse({ flow, ticket, series }: ActiveRequest, reason: Refusal | 'time-out'): SeatRefusal {
    const { outcomes, retryAfter } = flow.level;
    const nowMs = this.#time.monotonic();
    outcomes.rejected++;
    if (reason === 'time-out') outcomes.cancelled++;
    series.refused(reason, (nowMs - ticket.arrivedMs) / 1000);
    return { type: 'refused', headers: headersOf(flow), retryAfterSeconds: retryAfter.refuse(nowMs) };
  }

  /** Waits for a seat, the time limit of the queue, or the end of the connection. */
  #wait(request: ActiveRequest): Promise<SeatDecision> {
    const { entry, flow, ticket, series } = request;
    const { signal } = entry.request;
    const { queues } = flow.level;
    const seats = seatsOf(ticket.work);
    series.waiting.add(1);
    series.waitingSeats.add(seats);
    series.queueLength.observe(ticket.queue?.waiting.length ?? 0);
    return new Promise((resolve) => {
      const leave = (): void => {
        this.#waiting.delete(ticket);
        timer.cancel();
        signal?.removeEventListener('abort', giveUp);
        series.waiting.add(-1);
        series.waitingSeats.add(-seats);
      };
      const giveUp = (): void => {
        leave();
        this.active.delete(ticket);
        const started = queues.abandon(ticket, this.#time.monotonic());
        resolve(this.#refuse(request, 'time-out'));
        this.#start(started);
      };
      const timer = this.#time.after(entry.timeoutMs * waitPart, giveUp);
      signal?.addEventListener('abort', giveUp);
      this.#waiting.set(ticket, () => {
        leave();
        resolve(this.#grant(request));
      });
    });
  }
}

function headersOf({ schema, level }: Flow): Readonly<Record<string, string>> {
  return {
    'x-kubernetes-pf-flowschema-uid': schema.metadata.uid ?? '',
    'x-kubernetes-pf-prioritylevel-uid': level.config.metadata.uid ?? '',
  };
}

/** Returns a function that measures requests by the caches and by the open watches. */
function createRequestSizes({ catalogue, feed, watches }: SizeDeps): (entry: Entry) => RequestSize {
  const refs = derive(
    catalogue,
    () => new Map(catalogue.kinds.map((kind) => [`${kind.ref.group}/${kind.ref.resource}`, storageRef(kind)])),
  );
  /** An unknown resource has no cache: its name comes from the client. */
  const answerBytes = (info: RequestInfo, query: URLSearchParams): number => {
    const ref = refs().get(`${info.group}/${info.resource}`);
    if (!ref) return 0;
    const cache = feed.cache(ref);
    if (cache.size === 0) return 0;
    const found = info.name === '' ? cache.count(resourcePrefix(ref) + (info.namespace && `${info.namespace}/`)) : 1;
    const isIndexed =
      isOfOneNode(info) && !info.namespace && !query.has('continue') && query.get('resourceVersionMatch') !== 'Exact';
    const limit = isIndexed ? usualPodsOfNode : Number(query.get('limit') ?? 0);
    return (cache.sizeBytes / cache.size) * (limit > 0 ? Math.min(limit, found) : found);
  };
  return ({ info, query, request }) => ({
    verb: info.verb,
    bodyBytes: Number(request.headers['content-length'] ?? 0) || 0,
    answerBytes: () => (info.verb === 'watch' && !sendsObjects(query) ? 0 : answerBytes(info, query)),
    // A new token changes no object.
    watches: () => (info.subresource === 'token' ? 0 : watches.receiving(info)),
  });
}

/** True if a watch begins with the present objects. */
function sendsObjects(query: URLSearchParams): boolean {
  if (query.has('sendInitialEvents')) return isTrue(query.get('sendInitialEvents'));
  return (query.get('resourceVersion') ?? '0') === '0';
}
