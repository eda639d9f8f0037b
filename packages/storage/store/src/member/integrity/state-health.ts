import { KvError } from '@trireme/ports';
import { membersOf } from '../../raft/index.ts';
import type { Core } from '../core.ts';
import type { WatchService } from '../reads/index.ts';
import { createSignal } from '../runtime/index.ts';
import { type RepairHistory, repairWindowMs } from '../storage/index.ts';
import type { StateTrust } from '../transfer/index.ts';

/** The damage of a member's key space. */
export interface Problem {
  readonly reason: string;
  readonly sinceMs: number;
  /** This member found the damage itself; else the others found that it differs. */
  isOwn: boolean;
  /** `transfer`: another member's state must replace this one. `verify`: it has, and must be compared with the others. */
  step: 'transfer' | 'verify';
  hasGivenUp: boolean;
  /** When the repair continues. */
  nextMs: number;
}

/** More repairs than this in an hour mean that the disk itself is failing. */
const maxRepairs = 3;

/**
 * Whether this member's key space may be served. It goes out of service when a stored value is damaged, or when the other
 * members find that it differs, and returns when a repair is verified.
 */
export class StateHealth implements WatchService, StateTrust {
  readonly outOfService = createSignal<[KvError]>();
  problem: Problem | undefined;
  readonly #core: Core;
  readonly #repairs: RepairHistory;
  readonly #ownId: bigint;

  constructor(core: Core, repairs: RepairHistory) {
    this.#core = core;
    this.#repairs = repairs;
    this.#ownId = BigInt(core.id);
    core.applied.on(() => this.update());
  }

  get isOutOfService(): boolean {
    return this.problem !== undefined;
  }

  get repairedAtMs(): number | undefined {
    return this.#repairs.lastMs;
  }

  get watchRefusal(): KvError | undefined {
    return this.problem && watchError();
  }

  get needsTransfer(): boolean {
    return this.problem?.step === 'transfer' && this.mayRepair(this.problem);
  }

  /** The only member keeps serving: the values that are whole are better than nothing, and no other member has the rest. */
  get isAlone(): boolean {
    return membersOf(this.#core.raft.status().config).length < 2;
  }

  /** Throws if this member has stopped or is out of service. */
  checkServing(): void {
    this.#core.lifecycle.checkRunning();
    if (this.problem) throw damagedError();
  }

  /** Compares with the replicated alarms. */
  update(): void {
    const { alarms, isHalted } = this.#core.replica;
    if (this.isAlone && !isHalted) {
      this.resolve('it is the only member, and no other has a better state');
      return;
    }
    const alarm = alarms.find('corrupt', this.#ownId);
    if (isHalted && !this.problem) this.begin('its stored state cannot be read', true);
    else if (alarm && !this.problem) this.begin("its key space differs from the others'", false);
    else if (!alarm && this.problem && !this.problem.isOwn) this.resolve('the alarm was disarmed');
  }

  begin(reason: string, isOwn: boolean): void {
    const { time, logger } = this.#core;
    this.problem = { reason, sinceMs: time.monotonic(), isOwn, step: 'transfer', hasGivenUp: false, nextMs: 0 };
    logger.log('error', 'out of service until repaired', { reason });
    // Not in this turn: a watch that is reading now may have found the damage.
    void Promise.resolve().then(() => this.outOfService.emit(watchError()));
  }

  resolve(outcome: string): void {
    const { problem } = this;
    if (!problem) return;
    this.problem = undefined;
    const { time, logger } = this.#core;
    const tookMs = Math.round(time.monotonic() - problem.sinceMs);
    logger.log('info', 'back in service', { reason: problem.reason, outcome, tookMs });
  }

  replaced(): void {
    if (!this.problem) return;
    this.problem.step = 'verify';
    this.#repairs.add();
    this.problem.nextMs = 0;
  }

  /** False if no majority shows which member is right, or if this member was repaired too often lately. */
  mayRepair(problem: Problem): boolean {
    const { replica, logger } = this.#core;
    if (!problem.isOwn && !replica.alarms.find('corrupt', this.#ownId)?.isRepairable) return false;
    const repairs = this.#repairs.recent;
    if (problem.step === 'verify' || repairs < maxRepairs) return true;
    if (!problem.hasGivenUp)
      logger.log('error', 'gave up repairing this member after repeated damage: replace its disk or the machine', {
        repairs,
        withinMs: repairWindowMs,
      });
    problem.hasGivenUp = true;
    return false;
  }
}

function damagedError(): KvError {
  return new KvError('corrupt', "This member's key space is damaged, and it is being repaired. Ask another member.");
}

/** `unavailable`, so that clients open the watch again, through another member. */
function watchError(): KvError {
  return new KvError('unavailable', "This member's key space is being repaired. Watch through another member.");
}
