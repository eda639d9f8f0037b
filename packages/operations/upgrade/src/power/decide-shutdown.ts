import { type Machine, type PowerGoal, stoppedAnnotation } from '@trireme/upgrade-api';
import type { ClusterView } from '../cluster-view.ts';
import { type Decision, finish, mostLostOrders, wait } from '../decision.ts';
import { namesOf, nodeOf, type PowerStep } from './power-view.ts';

export interface ShutdownRun {
  /** 'last': the driver's own machine. */
  readonly stage: 'nodes' | 'servers' | 'last';
  /** The time of the first order. */
  readonly sinceMs?: number;
  /** Orders in this stage. */
  readonly orders: number;
  /** The error of the last order, which the driver adds. */
  readonly error?: string | undefined;
}

export const firstShutdownRun: ShutdownRun = { stage: 'nodes', orders: 0 };

type Next = Decision<ShutdownRun, PowerStep>;

/**
 * All nodes stop at once, so that no pod moves, and while the store still takes their last reports. Nothing is cordoned or evicted, so
 * the next boot has nothing to undo. A node that fails does not keep the others on: the power may be about to end.
 */
export function stopNodes(goal: PowerGoal, run: ShutdownRun, view: ClusterView, nowMs: number): Next {
  const { sinceMs = nowMs, error } = run;
  const running = goal.machines.filter(
    (each) => each.node && nodeOf(view, each)?.metadata.annotations?.[stoppedAnnotation] !== goal.id,
  );
  if (running.length > 0 && nowMs - sinceMs < goal.timeoutMs) {
    if (run.orders === 0)
      return { ...give(goal, { ...run, sinceMs }, running), text: `Stopping the pods of ${namesOf(running)}` };
    const unaware = running.filter(
      ({ node }) => view.parts.find(({ id }) => id === node)?.state?.machine?.isStopping === false,
    );
    return unaware.length > 0 ? give(goal, run, unaware) : { run, action: wait };
  }
  const isSuccess = running.length === 0;
  const state = isSuccess
    ? 'The nodes have stopped'
    : `These nodes have not reported their stop, and may still run: ${namesOf(running)}${error ? ` (${error})` : ''}`;
  const text = `${state}. The servers power off now. To start the cluster, switch its machines on in any order`;
  return { run: { stage: 'servers', orders: 0 }, action: { type: 'release', outcome: { isSuccess, text } } };
}

/** Takes no view, because the cluster loses its majority here. */
export function stopServers(goal: PowerGoal, run: ShutdownRun): Next {
  const servers = goal.machines.filter(({ member }) => member);
  const [others, own] = [servers.slice(0, -1), servers.slice(-1)];
  if (run.orders === 0 || (run.error && run.orders <= mostLostOrders))
    return give(goal, run, run.stage === 'last' ? own : others);
  if (run.stage === 'last') return finish(run, !run.error, run.error ?? 'This machine powers off');
  return { ...give(goal, { stage: 'last', orders: 0 }, own), text: run.error };
}

function give({ id }: PowerGoal, run: ShutdownRun, machines: readonly Machine[]): Next {
  const isForNodes = run.stage === 'nodes';
  const orders = machines.map(({ name, bootId, member = '', node = '' }) => ({
    part: { name, id: isForNodes ? node : member },
    order: { id, bootId, type: isForNodes && member ? 'stop' : 'poweroff' } as const,
  }));
  return { run: { ...run, orders: run.orders + 1, error: undefined }, action: { type: 'order', orders } };
}
