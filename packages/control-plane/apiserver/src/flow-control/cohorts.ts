import { createPace, type Time } from '@trireme/ports';
import { nodeLeaseNamespace } from '@trireme/rules/nodes';
import type { RequestInfo } from '../request/request-info.ts';

/** Returns a promise if the request must wait for its turn. */
export type JoinCohort = (info: RequestInfo, bodyBytes: number, hasCertificate: boolean) => Promise<void> | undefined;

/** The time for new requests in one turn of the event loop. Raft's messages and health checks wait that long. */
const holdMs = 10;
const writes = new Set(['create', 'update', 'patch', 'delete']);
/** A cohort cannot be interrupted, so it is small. */
const largest = { requests: 8, bodyBytes: 64 * 1024 };
/** When more nodes renew their Leases within a period, the others wait for its end. Above `mostDue` late cohorts, other writes wait. */
const heartbeats = { atOnce: 2, periodMs: 100, holdMs: 30, mostDue: 12, bodyBytes: 4096 };

export function isHeartbeat({ verb, resource, namespace }: RequestInfo, bodyBytes: number): boolean {
  return (
    verb === 'update' && resource === 'leases' && namespace === nodeLeaseNamespace && bodyBytes <= heartbeats.bodyBytes
  );
}

interface Cohort {
  readonly started: PromiseWithResolvers<void>;
  requests: number;
  bodyBytes: number;
}

/**
 * Starts waiting writes of the same kind together. The code of one request is larger than a processor's caches. Those of a cohort
 * take turns at each `await`, so they load it once, and they share a write to the disk and to each watcher. Health checks and Leases
 * pass the queue.
 */
export function createCohorts(time: Time): JoinCohort {
  const { soon } = time;
  // Virtual time stands still while the process works.
  if (!soon) return () => undefined;
  const pace = createPace(time, holdMs);
  const heartbeatPace = createPace(time, heartbeats.holdMs);
  /** The cohorts of heartbeats whose period has ended, and that have not started. */
  const due = new Set<Promise<void>>();
  const open = new Map<string, Cohort>();
  let period = { endMs: 0, renewals: 0 };

  const join = (kind: string, bodyBytes: number, schedule: (start: () => void) => void): Promise<void> => {
    const cohort = open.get(kind) ?? { started: Promise.withResolvers<void>(), requests: 0, bodyBytes: 0 };
    if (cohort.requests++ === 0) {
      open.set(kind, cohort);
      schedule(() => {
        if (open.get(kind) === cohort) open.delete(kind);
        cohort.started.resolve();
      });
    }
    cohort.bodyBytes += bodyBytes;
    if (cohort.requests >= largest.requests || cohort.bodyBytes >= largest.bodyBytes) open.delete(kind);
    return cohort.started.promise;
  };
  const inTurn = (start: () => void): void => soon(() => void (pace()?.then(start) ?? start()));
  /** Waits once, so that a flood of heartbeats cannot stop all writes. */
  const afterHeartbeats = (start: () => void): void =>
    inTurn(() => (due.size > heartbeats.mostDue ? void Promise.all(due).then(() => inTurn(start)) : start()));
  const afterPeriod = (start: () => void): void =>
    void time.after(period.endMs - time.monotonic(), () => {
      const turn = heartbeatPace();
      if (!turn) return start();
      due.add(turn);
      void turn.then(() => due.delete(turn)).then(start);
    });
  return (info, bodyBytes, hasCertificate) => {
    const { isResource, verb, resource, subresource } = info;
    if (!isResource) return undefined;
    if (resource !== 'leases')
      return writes.has(verb) ? join(`${verb} ${resource} ${subresource}`, bodyBytes, afterHeartbeats) : pace();
    if (!hasCertificate || !isHeartbeat(info, bodyBytes)) return undefined;
    const nowMs = time.monotonic();
    if (nowMs >= period.endMs) period = { endMs: nowMs + heartbeats.periodMs, renewals: 0 };
    return ++period.renewals > heartbeats.atOnce ? join('heartbeat', bodyBytes, afterPeriod) : undefined;
  };
}
