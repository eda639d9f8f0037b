import { messageOf } from '@trireme/base';
import { sleep, type Time } from '@trireme/ports';
import type { Decision } from '../decision.ts';

export interface Outcome {
  readonly isSuccess: boolean;
  readonly text: string;
}

/** The ports that the driver needs for any plan. */
export interface RunPorts {
  readonly time: Time;
  /** Confirms that no other driver runs. False if the cluster cannot say so now. Rejects if another has taken over. */
  holdLock(): Promise<boolean>;
  /** Why `holdLock` was last false. */
  lockProblem?(): string | undefined;
  say(text: string): void;
}

/** An upgrade, a reboot or a shutdown. */
interface Plan<Run, Step> {
  readonly name: string;
  readonly timeoutMs: number;
  readonly pollMs: number;
  /** Observes the cluster, and decides. */
  next(run: Run): Promise<Decision<Run, Step>>;
  /** `run` is the state before the step. */
  needsLock(step: Step, run: Run): boolean;
  /** `run` is the state after the step. The next decision gets a rejection as `run.error`. */
  perform(step: Step, run: Run): Promise<unknown>;
}

/** Runs a plan to its end. It may be killed at any time: each order ends safely without it. */
export async function drive<Run, Step extends { readonly type: string }>(
  ports: RunPorts,
  plan: Plan<Run, Step>,
  first: Run,
): Promise<Outcome> {
  const { time } = ports;
  let run = first;
  let lockedAtMs = time.monotonic();
  for (;;) {
    const { action, text = '', run: after } = await plan.next(run);
    if ('isSuccess' in action) return { isSuccess: action.isSuccess, text };
    const step = action.type === 'wait' ? undefined : (action as Step);
    if (step && plan.needsLock(step, run) && !(await ports.holdLock())) {
      if (time.monotonic() - lockedAtMs > plan.timeoutMs)
        return {
          isSuccess: false,
          text: `The ${plan.name} has stopped, because it cannot write its lock: ${ports.lockProblem?.() ?? 'the cluster takes no writes'}. See ./trireme status, and run the command again`,
        };
      await sleep(time, plan.pollMs);
      continue;
    }
    if (text) ports.say(text);
    const error = await (step ? plan.perform(step, after) : sleep(time, plan.pollMs)).then(() => undefined, messageOf);
    run = error === undefined ? after : { ...after, error };
    lockedAtMs = time.monotonic();
  }
}
