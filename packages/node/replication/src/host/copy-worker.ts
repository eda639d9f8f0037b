import { type NextRun, RetryLoop, withTimeout } from '@trireme/async';
import { backoffMs, CodedError, messageOf } from '@trireme/base';
import type { Logger, Time } from '@trireme/ports';
import type { ReplicaAssignment } from '@trireme/rules/volumes';
import { type CopyFacts, isPaired, type LocalCopy } from '../copy-facts.ts';
import { nextStep, type Step } from '../next-step.ts';
import { firstReport, reportOf } from '../report.ts';
import type { Arbiter, CopyDevices } from './ports.ts';

export interface WorkerDeps {
  readonly time: Time;
  readonly logger: Logger;
  readonly arbiter: Arbiter;
  readonly devices: CopyDevices;
  readonly node: string;
  readonly offer: CopyFacts['offer'];
}

const lookMs = 1000;
const askMs = 5000;
/** A server decides only when a node reports, and also by facts that no assignment shows, such as a new node. */
const repeatMs = 60_000;
const stepRetry = { initialMs: 1000, maxMs: 10_000 };
const problemLength = 500;
const never = Number.NEGATIVE_INFINITY;

export function askInTime<T>(time: Time, ask: (signal: AbortSignal) => Promise<T>, signal: AbortSignal): Promise<T> {
  const fail = (): never => {
    throw new CodedError('not-ready', 'no server answers');
  };
  return withTimeout(time, askMs, ask, fail, signal);
}

/** Keeps one copy: looks at it, reports, and performs one step, always in this order. */
export class CopyWorker {
  /** The paths at which pods wait for the volume. */
  readonly wanted = new Set<string>();
  readonly #deps: WorkerDeps;
  readonly #volume: string;
  readonly #loop: RetryLoop;
  #assignment: ReplicaAssignment | undefined;
  #isStray = false;
  /** The last report that a server has answered, with the version that it was made for. */
  #reported: { readonly text: string; readonly atMs: number } | undefined;
  #hasAsked = false;
  #last: { readonly type: Step['type']; readonly count: number; readonly atMs: number } | undefined;
  #problem: string | undefined;
  #peerPrimaryAtMs: number;
  #wasPeerPrimary = false;
  #pairedAtMs: number | undefined;
  #formatting: Promise<unknown> | undefined;
  #peerAtMs: number;
  #failedAtMs = never;

  constructor(deps: WorkerDeps, volume: string, saved: ReplicaAssignment | undefined) {
    this.#deps = deps;
    this.#volume = volume;
    this.#assignment = saved;
    this.#peerAtMs = deps.time.monotonic();
    // An earlier agent may have lost a primary peer a moment ago, also before a boot. Only a mount proves that it has waited.
    this.#peerPrimaryAtMs = deps.devices.observe(volume).mounts.length > 0 ? never : this.#peerAtMs;
    this.#loop = new RetryLoop(deps.time, {
      run: (signal) => this.#run(signal),
      onFailure: (error) => this.#noteProblem(messageOf(error)),
      retry: stepRetry,
    });
  }

  /** The node has nothing of this volume, and gets nothing. */
  get isDone(): boolean {
    return this.#isStray && this.wanted.size === 0 && this.#deps.devices.observe(this.#volume).id === undefined;
  }

  /** Undefined until the node has an assignment. */
  facts(): CopyFacts | undefined {
    const { devices, time, node, offer } = this.#deps;
    if (!this.#assignment) return undefined;
    const local = devices.observe(this.#volume);
    const [{ device }, nowMs] = [local, time.monotonic()];
    this.#notePeerRole(local, nowMs);
    this.#pairedAtMs = isPaired(local) ? (this.#pairedAtMs ?? nowMs) : undefined;
    if (device?.connection === 'connected' && device.peerDisk !== 'Diskless') this.#peerAtMs = nowMs;
    return {
      ...local,
      node,
      offer,
      assignment: this.#assignment,
      isStray: this.#isStray,
      isWanted: this.wanted.size > 0,
      sincePeerPrimaryMs: nowMs - this.#peerPrimaryAtMs,
      pairedMs: nowMs - (this.#pairedAtMs ?? nowMs),
      withoutPeerMs: nowMs - this.#peerAtMs,
      sinceFailureMs: nowMs - this.#failedAtMs,
      problem: this.#problem,
    };
  }

  /** Only the former primary can end the wait of a takeover, and that may be a retired copy. The last look can be long ago. */
  #notePeerRole({ id, device }: LocalCopy, nowMs: number): void {
    const isPrimary = device?.isPeerPrimary ?? false;
    const isFormer = this.#wasPeerPrimary || this.#assignment?.record.retired.length === 0;
    if (device?.connection === 'connected' && !isPrimary && isFormer) this.#peerPrimaryAtMs = never;
    else if (isPrimary || this.#wasPeerPrimary || id === undefined) this.#peerPrimaryAtMs = nowMs;
    this.#wasPeerPrimary = isPrimary;
  }

  /** Tells the version that a server has listed for this volume. */
  listed(version: string | undefined): void {
    if (version === (this.#isStray ? undefined : this.#assignment?.version) && this.#hasAsked) return;
    this.#reported = undefined;
    this.wake();
  }

  wake(): void {
    this.#loop.wake();
  }

  stop(): Promise<void> {
    return this.#loop.stop();
  }

  async #run(signal: AbortSignal): Promise<NextRun> {
    const facts = this.facts();
    const mayWriteAlone = await this.#report(facts, signal);
    const assignment = this.#assignment;
    // The saved assignment can be months old.
    if (!assignment || !this.#hasAsked || signal.aborted) return { afterMs: lookMs };
    if (!facts) return 'now';
    const isWanted = this.wanted.size > 0;
    const { mounts } = this.#deps.devices.observe(this.#volume);
    const step = nextStep({ ...facts, assignment, isStray: this.#isStray, isWanted, mounts }, mayWriteAlone);
    if (step?.type === 'format') return this.#format(step, facts);
    if (step) return this.#perform(step, facts);
    if (facts.device) this.#problem = undefined;
    return assignment.record.serial === facts.assignment.record.serial || mayWriteAlone ? { afterMs: lookMs } : 'now';
  }

  /** Resolves to whether this copy may write alone. Without a server, the copy goes on with its last assignment. */
  async #report(facts: CopyFacts | undefined, signal: AbortSignal): Promise<boolean> {
    const { arbiter, devices, time, logger } = this.#deps;
    const [volume, former] = [this.#volume, this.#assignment];
    const report = facts ? reportOf(facts) : firstReport;
    const text = JSON.stringify([former?.version, report]);
    const isKnown = this.#reported?.text === text && time.monotonic() - this.#reported.atMs < repeatMs;
    if (isKnown && !report.needsMark) return false;
    const known = former && { record: former.record, secret: former.secret };
    this.#reported = undefined;
    const answer = await askInTime(time, (limit) => arbiter.report({ volume, known, report }, limit), signal).catch(
      (error) => logger.log('debug', 'reporting a copy failed', { volume, error: messageOf(error) }),
    );
    if (!answer) return false;
    const { assignment } = answer;
    const isValid = assignment !== undefined && assignment.record.serial >= (former?.record.serial ?? 0);
    if (isValid && assignment.version !== former?.version) {
      // A restored store learns from this file what it has forgotten.
      devices.save(volume, assignment);
      this.#assignment = assignment;
    }
    this.#isStray = !isValid;
    this.#hasAsked = true;
    this.#reported = { text, atMs: time.monotonic() };
    return isValid && answer.mayWriteAlone === true;
  }

  /** The device can freeze under this step, and only another step thaws it. */
  #format(step: Step, facts: CopyFacts): NextRun {
    this.#formatting ??= this.#perform(step, facts).then((next) => {
      this.#formatting = undefined;
      if (next === 'now') this.wake();
    });
    return { afterMs: lookMs };
  }

  /** A step that is needed again has failed or had no effect, so it waits. Other steps do not wait for it. */
  async #perform(step: Step, { device }: CopyFacts): Promise<NextRun> {
    const { devices, time, logger } = this.#deps;
    const sinceMs = time.monotonic() - (this.#last?.atMs ?? never);
    const count = this.#last?.type === step.type && sinceMs < repeatMs ? this.#last.count : 0;
    if (count > 0 && sinceMs < backoffMs(count, stepRetry)) return { afterMs: lookMs };
    if (count === 0)
      logger.log('info', 'changing a copy of a replicated volume', { volume: this.#volume, step: step.type });
    // After an abort, the disk was only detached.
    if (step.type === 'down' && device?.disk === 'Diskless' && this.#last?.type !== 'abort')
      this.#failedAtMs = time.monotonic();
    try {
      await devices.perform(this.#volume, step);
      this.#problem = undefined;
    } catch (error) {
      if (step.type === 'attach') this.#failedAtMs = time.monotonic();
      this.#noteProblem(messageOf(error));
    }
    this.#last = { type: step.type, count: count + 1, atMs: time.monotonic() };
    return 'now';
  }

  #noteProblem(message: string): void {
    const problem = message.slice(0, problemLength);
    if (problem !== this.#problem)
      this.#deps.logger.log('warn', 'keeping a copy of a replicated volume failed', {
        volume: this.#volume,
        error: message,
      });
    this.#problem = problem;
  }
}
