import { messageOf } from '@trireme/base';
import { sleep, type Time } from '@trireme/ports';
import type { Goal, Order } from '@trireme/upgrade-api';
import type { ClusterView, Part } from '../cluster-view.ts';
import { type Action, decide, firstRun } from '../decide.ts';

/** The cluster, as the driver of an upgrade uses it. */
export interface DriverPorts {
  readonly time: Time;
  /** Never rejects: a part that does not answer has a problem. */
  observe(): Promise<ClusterView>;
  /** Confirms that no other upgrade runs. False if the cluster cannot say so now. Rejects if another has taken over. */
  holdLock(): Promise<boolean>;
  /** Why `holdLock` was last false. */
  lockProblem?(): string | undefined;
  backUp(): Promise<void>;
  handOver(leader: Part): Promise<void>;
  /** Resolves when the part's machine has begun the order. It ends the order by itself. */
  give(part: Part, order: Order): Promise<void>;
  say(text: string): void;
}

export interface Outcome {
  readonly isSuccess: boolean;
  readonly text: string;
}

const pollMs = 500;

/** Runs the plan to its end. It may be killed at any time: each order ends safely without it, and the next run continues. */
export async function driveUpgrade(ports: DriverPorts, goal: Goal): Promise<Outcome> {
  const { time } = ports;
  let run = firstRun;
  let lockedAtMs = time.monotonic();
  for (;;) {
    const decision = decide(goal, run, await ports.observe(), time.monotonic());
    const { action, text = '' } = decision;
    if (action.type === 'finish') return { isSuccess: action.isSuccess, text };
    if (needsLock(action) && !(await ports.holdLock())) {
      if (time.monotonic() - lockedAtMs > goal.timeoutMs)
        return {
          isSuccess: false,
          text: `The upgrade has stopped, because it cannot write its lock: ${ports.lockProblem?.() ?? 'the cluster takes no writes'}. See ./trireme status, and run the command again`,
        };
      await sleep(time, pollMs);
      continue;
    }
    if (text) ports.say(text);
    const error = await perform(ports, action).then(() => undefined, messageOf);
    run = error === undefined ? decision.run : { ...decision.run, error };
    lockedAtMs = time.monotonic();
  }
}

/** A member that is down goes back without the lock, since the cluster may have no majority without it. */
function needsLock(action: Action): boolean {
  if (action.type !== 'order') return action.type !== 'wait';
  return !(action.order.type === 'revert' && action.part.role === 'member' && action.part.problem);
}

function perform(ports: DriverPorts, action: Action): Promise<unknown> {
  if (action.type === 'order') return ports.give(action.part, action.order);
  if (action.type === 'hand-over') return ports.handOver(action.part);
  return action.type === 'back-up' ? ports.backUp() : sleep(ports.time, pollMs);
}
