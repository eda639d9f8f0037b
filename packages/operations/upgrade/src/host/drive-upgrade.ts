import type { Goal, Order } from '@trireme/upgrade-api';
import type { ClusterView, Part } from '../cluster-view.ts';
import { decide, firstRun, type Run, type Step } from '../decide.ts';
import { drive, type Outcome, type RunPorts } from './drive.ts';

/** The cluster, as the driver of an upgrade uses it. */
export interface DriverPorts extends RunPorts {
  /** Never rejects: a part that does not answer has a problem. */
  observe(): Promise<ClusterView>;
  backUp(): Promise<void>;
  handOver(leader: Part): Promise<void>;
  /** Resolves when the part's machine has begun the order. It ends the order by itself. */
  give(part: Part, order: Order): Promise<void>;
}

/** If it is killed, the next run continues. */
export function driveUpgrade(ports: DriverPorts, goal: Goal): Promise<Outcome> {
  const next = async (run: Run) => decide(goal, run, await ports.observe(), ports.time.monotonic());
  const perform = (step: Step): Promise<void> => {
    if (step.type === 'order') return ports.give(step.part, step.order);
    return step.type === 'hand-over' ? ports.handOver(step.part) : ports.backUp();
  };
  return drive<Run, Step>(
    ports,
    { name: 'upgrade', timeoutMs: goal.timeoutMs, pollMs: 500, next, needsLock, perform },
    firstRun,
  );
}

/** A member that is down goes back without the lock, since the cluster may have no majority without it. */
function needsLock(step: Step): boolean {
  return !(step.type === 'order' && step.order.type === 'revert' && step.part.role === 'member' && step.part.problem);
}
