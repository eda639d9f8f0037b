import { isStatus, microTimeText } from '@trireme/api-machinery';
import { untilAborted, withTimeout } from '@trireme/async';
import { messageOf } from '@trireme/base';
import { type CancelSignal, sleep } from '@trireme/ports';
import { leases } from '@trireme/schema/resources';
import type { Lease, LeaseSpec } from '@trireme/schema/types/coordination/v1';
import type { ClientDeps, ResourceClient } from './api-client.ts';

/**
 * Elects one leader among the processes that use the same Lease. The clocks of other processes are not trusted: a Lease counts
 * as expired once this process has seen it unchanged for the lease duration on its own monotonic clock. A leader stops after
 * `renewDeadlineMs` without a renewal, which is before another process may take over.
 */
export interface LeaderElector {
  /** Acquires the lease, leads, and starts over when the lease is lost. Resolves after `signal` aborts and `lead` has ended. */
  run(signal: CancelSignal): Promise<void>;
  readonly isLeader: boolean;
  /** The identity that holds the Lease, as last seen; '' if none does. */
  readonly leader: string;
}

export interface LeaderElectorOptions {
  readonly name: string;
  readonly namespace: string;
  /** Must be unique among the processes that use the Lease. */
  readonly identity: string;
  /** Default 15 000. */
  readonly leaseDurationMs?: number;
  /** Default 10 000. */
  readonly renewDeadlineMs?: number;
  /** Default 2 000. */
  readonly retryPeriodMs?: number;
  /** The leader's work, until `signal` aborts. The lease is not acquired again before it settles; settling early gives it up. */
  lead(signal: CancelSignal): Promise<void>;
}

const jitterFactor = 1.2;

export function createLeaderElector(deps: ClientDeps, options: LeaderElectorOptions): LeaderElector {
  const { time, random, logger } = deps;
  const { identity, leaseDurationMs = 15_000, renewDeadlineMs = 10_000, retryPeriodMs = 2000 } = options;
  if (!(leaseDurationMs > renewDeadlineMs && renewDeadlineMs > retryPeriodMs * jitterFactor)) {
    throw new RangeError(
      'leaseDurationMs must exceed renewDeadlineMs, and renewDeadlineMs must exceed 1.2 * retryPeriodMs. Adjust them.',
    );
  }
  const lock = new LeaseLock(deps, options, leaseDurationMs);
  let leading = false;

  /** An attempt that hangs fails at the limit, or when `signal` aborts. */
  const tryWithin = (limitMs: number, signal: CancelSignal): Promise<boolean> => {
    const attempt = (call: CancelSignal) =>
      Promise.race([lock.tryAcquireOrRenew(call), untilAborted(call).then(() => false)]);
    return withTimeout(time, limitMs, attempt, () => false, signal);
  };

  const acquire = async (signal: CancelSignal): Promise<boolean> => {
    while (!signal.aborted) {
      if (await tryWithin(renewDeadlineMs, signal)) return !signal.aborted;
      await sleep(time, retryPeriodMs * (1 + jitterFactor * random.float()), signal);
    }
    return false;
  };

  /** Returns when no renewal has succeeded for `renewDeadlineMs`, when another process holds the lease, or when cancelled. */
  const renewUntilLost = async (signal: CancelSignal): Promise<void> => {
    const leftMs = (): number => lock.renewedAtMs + renewDeadlineMs - time.monotonic();
    while (!signal.aborted) {
      await sleep(time, retryPeriodMs, signal);
      for (;;) {
        if (signal.aborted || leftMs() <= 0) return;
        if (await tryWithin(leftMs(), signal)) break;
        if (lock.isHeldByOther()) return;
        await sleep(time, Math.min(retryPeriodMs, leftMs()), signal);
      }
    }
  };

  const leadOneTerm = async (signal: CancelSignal): Promise<void> => {
    const term = new AbortController();
    const renewing = new AbortController();
    const stopRenewing = (): void => renewing.abort();
    signal.addEventListener('abort', stopRenewing);
    leading = true;
    logger.log('info', 'became leader', { lease: options.name, identity });
    // If the work ends early, another process must be able to take it over.
    const work = options
      .lead(term.signal)
      .catch((error: unknown) => logger.log('error', 'the work of the leader failed', { error: messageOf(error) }))
      .finally(stopRenewing);
    await renewUntilLost(renewing.signal);
    signal.removeEventListener('abort', stopRenewing);
    leading = false;
    term.abort();
    logger.log('info', 'stopped leading', { lease: options.name, identity });
    const gaveUp = renewing.signal.aborted;
    await work;
    // The next leader can then start at once.
    if (gaveUp) await lock.release();
    await sleep(time, retryPeriodMs, signal);
  };

  return {
    async run(signal) {
      while (await acquire(signal)) await leadOneTerm(signal);
    },
    get isLeader() {
      return leading;
    },
    get leader() {
      return lock.holder;
    },
  };
}

/** One process's view of the Lease, and its writes. */
class LeaseLock {
  holder = '';
  renewedAtMs = 0;
  readonly #deps: ClientDeps;
  readonly #options: LeaderElectorOptions;
  readonly #durationMs: number;
  readonly #leases: ResourceClient<Lease>;
  #observed: Lease | undefined;
  #observedAtMs = 0;

  constructor(deps: ClientDeps, options: LeaderElectorOptions, durationMs: number) {
    this.#deps = deps;
    this.#options = options;
    this.#durationMs = durationMs;
    this.#leases = deps.client.resource(leases);
  }

  isHeldByOther(): boolean {
    if (this.holder === '' || this.holder === this.#options.identity) return false;
    const durationMs = (this.#observed?.spec.leaseDurationSeconds ?? this.#durationMs / 1000) * 1000;
    return this.#deps.time.monotonic() - this.#observedAtMs < durationMs;
  }

  async tryAcquireOrRenew(signal: CancelSignal): Promise<boolean> {
    const { time, logger } = this.#deps;
    const sentMs = time.monotonic();
    try {
      if (!(await this.#renew(signal)) && !(await this.#acquire(signal))) return false;
      // Other processes see this write after it was sent, so their wait ends later than counted here.
      this.#observedAtMs = sentMs;
      this.renewedAtMs = sentMs;
      return true;
    } catch (error) {
      if (!isStatus(error, 'Conflict') && !isStatus(error, 'AlreadyExists')) {
        logger.log('warn', 'reading or writing the leader election lease failed', { error: messageOf(error) });
      }
      return false;
    }
  }

  /** The holder writes without a read, since it knows the Lease. False if this process is not the holder, or the Lease has changed. */
  async #renew(signal: CancelSignal): Promise<boolean> {
    const { identity } = this.#options;
    if (!this.#observed || this.holder !== identity) return false;
    try {
      await this.#update(
        this.#observed,
        recordFor(identity, this.#durationMs, this.#deps.time.now(), this.#observed),
        signal,
      );
      return true;
    } catch (error) {
      if (isStatus(error, 'Conflict') || isStatus(error, 'NotFound')) return false;
      throw error;
    }
  }

  async #acquire(signal: CancelSignal): Promise<boolean> {
    const { name, namespace, identity } = this.#options;
    // A process that waits can read from the server's cache: its write would fail if the Lease has changed since.
    const resourceVersion = this.isHeldByOther() ? this.#observed?.metadata.resourceVersion : undefined;
    const current = await this.#leases.get({ name, namespace }, { signal, resourceVersion }).catch((error: unknown) => {
      if (!isStatus(error, 'NotFound')) throw error;
    });
    const spec = recordFor(identity, this.#durationMs, this.#deps.time.now(), current ?? undefined);
    if (!current) {
      const lease: Lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name, namespace }, spec };
      this.#observe(await this.#leases.create(lease, { signal }));
      return true;
    }
    this.#observe(current);
    if (this.isHeldByOther()) return false;
    await this.#update(current, spec, signal);
    return true;
  }

  async release(): Promise<void> {
    const { time, logger } = this.#deps;
    if (!this.#observed || this.holder !== this.#options.identity) return;
    const now = microTimeText(time.now());
    const spec = { holderIdentity: '', leaseDurationSeconds: 1, renewTime: now, acquireTime: now };
    await this.#update(this.#observed, spec).catch((error: unknown) =>
      logger.log('info', 'releasing the leader election lease failed; it will expire', { error: messageOf(error) }),
    );
  }

  async #update(lease: Lease, spec: LeaseSpec, signal?: CancelSignal): Promise<void> {
    this.#observe(await this.#leases.update({ ...lease, spec: { ...lease.spec, ...spec } }, { signal }));
  }

  #observe(lease: Lease): void {
    // Only a change of the Lease moves the observed time. The times inside it come from other clocks.
    const isChanged = this.#observed?.metadata.resourceVersion !== lease.metadata.resourceVersion;
    if (isChanged) this.#observedAtMs = this.#deps.time.monotonic();
    this.#observed = lease;
    this.holder = lease.spec.holderIdentity ?? '';
  }
}

function recordFor(identity: string, leaseDurationMs: number, nowMs: number, old: Lease | undefined): LeaseSpec {
  const mine = old?.spec.holderIdentity === identity;
  const transitions = old?.spec.leaseTransitions ?? 0;
  return {
    holderIdentity: identity,
    leaseDurationSeconds: Math.max(1, Math.round(leaseDurationMs / 1000)),
    renewTime: microTimeText(nowMs),
    acquireTime: mine ? old.spec.acquireTime : microTimeText(nowMs),
    leaseTransitions: old === undefined || mine ? transitions : transitions + 1,
  };
}
