import { goQuote, microTimeText } from '@trireme/api-machinery';
import { withTimeout } from '@trireme/async';
import type { Bytes } from '@trireme/base';
import type { Metrics } from '@trireme/base/metrics';
import type { HttpResponse, Time } from '@trireme/ports';
import type { TypeTable } from '@trireme/schema';
import type { UserInfo } from '../auth/user-info.ts';
import { requestTimeoutMs } from '../flow-control/passage.ts';
import type { AuditEvent, AuditSink } from './audit-event.ts';
import { type AuditPolicy, findAuditRule } from './audit-policy.ts';
import { type AuditRecord, type ReceivedRequest, startRecord } from './audit-record.ts';

/** The events of one request on their way to a sink that blocks. */
interface BlockingWrites {
  write(event: AuditEvent): void;
  /** Resolves with false if the event of the stage 'RequestReceived' is lost. The sink then gets no further events. */
  received(): Promise<boolean>;
  /** Resolves when the events so far are written or lost, and at the latest at the time limit of the request. */
  written(): Promise<void>;
}

/** Which requests a server records, and where. */
export interface Audit {
  readonly policy: AuditPolicy;
  readonly sink: AuditSink;
  /** The settings as flags of kube-apiserver, for /flagz. */
  readonly flags?: Readonly<Record<string, string>> | undefined;
}

/** The record of a request from its arrival on. */
export interface AuditedRequest extends AuditRecord {
  /**
   * Decides by the policy whether the request is recorded. `user` is absent if the credentials were refused. Returns a
   * promise if an authenticated request must wait for its first event. It rejects with an `AuditRefusal` if the request
   * must fail.
   */
  authenticated(user: UserInfo | undefined): Promise<void> | undefined;
  /** Returns the answer to send. A promise if it must wait for the events of the request. */
  holds(response: HttpResponse): HttpResponse | Promise<HttpResponse>;
}

/** The arrival of a request could not be recorded, so it must not run. The message is upstream's answer. */
export class AuditRefusal extends Error {
  override readonly name = 'AuditRefusal';
}

export interface Auditor {
  receive(request: ReceivedRequest): AuditedRequest;
}

export interface AuditorDeps {
  readonly time: Time;
  readonly types: TypeTable;
  readonly metrics: Metrics;
}

export function createAuditor({ time, types, metrics }: AuditorDeps, { policy, sink }: Audit): Auditor {
  const events = metrics.counter('apiserver_audit_event_total', 'Audit events sent to the log or webhook.').of();
  const levels = metrics.counter('apiserver_audit_level_total', 'Requests by the level of their audit events.', [
    'level',
  ]);
  const refusals = metrics
    .counter('apiserver_audit_requests_rejected_total', 'Requests refused because their audit event was lost.')
    .of();
  const timestamp = createTimestamps();
  const counted: AuditSink = {
    write(event) {
      events.add(1);
      return sink.write(event);
    },
  };
  const start = (received: ReceivedRequest, user: UserInfo | undefined, writes: AuditSink): AuditRecord | undefined => {
    const rule = findAuditRule(policy, received.info, user);
    const level = rule?.level ?? 'None';
    levels.of(level).add(1);
    if (!rule || level === 'None') return undefined;
    const omitStages = [...(policy.omitStages ?? []), ...(rule.omitStages ?? [])];
    const omitManagedFields = rule.omitManagedFields ?? policy.omitManagedFields ?? false;
    return startRecord(
      { time, timestamp, types, sink: writes },
      { level, omitStages, omitManagedFields },
      received,
      user,
    );
  };
  const demandRecord = async (writes: BlockingWrites, { request }: ReceivedRequest): Promise<void> => {
    if (await writes.received()) return;
    refusals.add(1);
    throw new AuditRefusal(`Internal Server Error: ${goQuote(request.path)}: failed to store audit event`);
  };
  return {
    receive(received) {
      let record: AuditRecord | undefined;
      let isAnswered = false;
      const blocking = sink.blocks ? createBlockingWrites(time, counted) : undefined;
      return {
        authenticated(user) {
          record = start(received, user, blocking ?? counted);
          if (!user || !record || !blocking) return undefined;
          return demandRecord(blocking, received).then(() => {
            // The client has heard of the timeout, and the record has ended.
            if (isAnswered) throw new AuditRefusal('the request timed out');
          });
        },
        holds(response) {
          isAnswered = true;
          return record && blocking ? holdAnswer(response, blocking.written) : response;
        },
        impersonates: (user) => record?.impersonates(user),
        reads: (request) => record?.reads(request) ?? request,
        concerns: (metadata) => record?.concerns(metadata),
        fails: (error) => record?.fails(error),
        answers: (response) => record?.answers(response) ?? response,
        end: () => record?.end(),
      };
    },
  };
}

const unrecorded: AuditedRequest = {
  authenticated: () => undefined,
  holds: (response) => response,
  impersonates: () => undefined,
  reads: (request) => request,
  concerns: () => undefined,
  fails: () => undefined,
  answers: (response) => response,
  end: () => undefined,
};

/** Records nothing. */
export const silentAuditor: Auditor = { receive: () => unrecorded };

/** Formats times as MicroTime. Formats each second once, because this is a large part of the work for an event. */
function createTimestamps(): (ms: number) => string {
  let lastSecond = Number.NaN;
  let prefix = '';
  return (ms) => {
    const second = Math.floor(ms / 1000);
    if (second !== lastSecond) {
      lastSecond = second;
      prefix = microTimeText(second * 1000).slice(0, 20);
    }
    return `${prefix}${String(Math.floor((ms - second * 1000) * 1000)).padStart(6, '0')}Z`;
  };
}

/** Delays the beginning of an answer, and the end of a streamed one, until the events up to then are `written`. */
async function holdAnswer(response: HttpResponse, written: () => Promise<void>): Promise<HttpResponse> {
  await written();
  const { body } = response;
  if (body instanceof Uint8Array) return response;
  // Not a generator, whose `return` would wait for the next piece of an idle watch.
  const held = (): AsyncIterator<Bytes> => {
    const source = body[Symbol.asyncIterator]();
    return {
      async next() {
        const next = await source.next();
        if (next.done) await written();
        return next;
      },
      return: async () => (await source.return?.()) ?? { done: true, value: undefined },
    };
  };
  return { ...response, body: { [Symbol.asyncIterator]: held } };
}

function createBlockingWrites(time: Time, sink: AuditSink): BlockingWrites {
  const dueMs = time.monotonic() + requestTimeoutMs;
  let pending: Promise<unknown> = Promise.resolve();
  let isRefused = false;
  return {
    write(event) {
      if (isRefused) return;
      const writing = Promise.resolve(sink.write(event)).catch(() => {
        isRefused ||= event.stage === 'RequestReceived';
      });
      pending = Promise.all([pending, writing]);
    },
    received: () => pending.then(() => !isRefused),
    async written() {
      await withTimeout(time, Math.max(0, dueMs - time.monotonic()), pending, () => undefined);
    },
  };
}
