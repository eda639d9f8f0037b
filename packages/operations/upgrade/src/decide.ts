import { type Goal, type Order, versionText } from '@trireme/upgrade-api';
import {
  type ClusterView,
  changeTo,
  copiesProblem,
  healthProblem,
  labelOf,
  lastTarget,
  leftBehindText,
  newNodeJs,
  nextMachineText,
  nextPartBehind,
  type Part,
  partsOutOfReach,
  partsToRevert,
  partsToUpgrade,
  problemText,
  reachesOnlyThisMachine,
  readsFormat,
  revertObstacle,
  rollbackObstacle,
  upgradeObstacle,
  withoutNodes,
} from './cluster-view.ts';
import { finish, mostLostOrders, type Decision as PlanDecision, wait } from './decision.ts';

/** The memory of one run. A run that starts anew finds the rest in the cluster. */
export interface Run {
  /** Decided once, when the cluster first is healthy. */
  readonly isLocalOnly?: boolean;
  /** Set when the run goes back: the version that it leaves. */
  readonly leaves?: string;
  /** Why it goes back, unless the operator asked for that. */
  readonly failure?: string;
  readonly prepared: readonly string[];
  /** The parts that have restarted for a new Node.js. */
  readonly withNodeJs?: readonly string[];
  readonly hasBackup?: boolean;
  readonly hasSwitched?: boolean;
  /** The leader that was last asked to hand over. */
  readonly askedLeader?: string | undefined;
  readonly pending?: { readonly partId: string; readonly order: Order } | undefined;
  readonly orders: number;
  /** Orders in a row that did not arrive. */
  readonly lostOrders: number;
  /** The error of the last action, which the driver adds. */
  readonly error?: string | undefined;
  readonly waitingSinceMs?: number | undefined;
  /** The state of the volume that the run waits for, and since when it waits. */
  readonly awaited?: { readonly problem: string; readonly sinceMs: number } | undefined;
}

export const firstRun: Run = { prepared: [], orders: 0, lostOrders: 0 };

export type Step =
  | { readonly type: 'back-up' }
  | { readonly type: 'hand-over'; readonly part: Part }
  | { readonly type: 'order'; readonly part: Part; readonly order: Order };

type Decision = PlanDecision<Run, Step>;
export type Action = Decision['action'];

interface Moment {
  readonly goal: Goal;
  readonly run: Run;
  readonly view: ClusterView;
  readonly nowMs: number;
}

/** Before the first restart, a short wait is enough to outlast an election. */
const firstPatienceMs = 10_000;

/** Decides the next action from a fresh view. `nowMs` is monotonic. */
export function decide(goal: Goal, run: Run, whole: ClusterView, nowMs: number): Decision {
  const view = withoutNodes(whole, goal.without);
  const moment = { goal, run, view, nowMs };
  if (run.pending) return followOrder(moment, run.pending);
  const busy = view.parts.find(({ state }) => state?.job?.state === 'running');
  if (busy)
    return waitUpTo(moment, jobLimitMs(goal)) ?? stop(run, `${labelOf(busy)} is still busy with an earlier step`);
  if (run.leaves !== undefined) return goBack(moment, run.leaves);
  return goal.version === undefined ? beginRollback(moment) : goForward(moment, goal.version);
}

function goForward(moment: Moment, version: string): Decision {
  const { goal, view } = moment;
  const problem = healthProblem(view, version);
  // After an interrupted run, machines may still be booting.
  const patienceMs = moment.run.orders > 0 || goal.replaces ? goal.timeoutMs : firstPatienceMs;
  if (problem) return waitUpTo(moment, patienceMs) ?? fail(moment.run, version, problem);
  const isLocalOnly = moment.run.isLocalOnly ?? reachesOnlyThisMachine(view);
  const run: Run = { ...moment.run, isLocalOnly, waitingSinceMs: undefined, awaited: undefined };
  const todo = partsToUpgrade(view, goal, version, isLocalOnly);
  const [next] = todo;
  if (!next) return finish(run, true, doneText(view, goal, version));
  const obstacle = run.orders === 0 && upgradeObstacle(view, goal, version, todo);
  if (obstacle) return fail(run, version, obstacle);
  // The backup has failed. This comes before any order, because an order clears the error.
  if (run.hasBackup && !run.hasSwitched && run.error) return fail(run, version, run.error);
  if (newNodeJs(next, goal) && run.withNodeJs?.includes(next.id))
    return finish(run, false, keptNodeJsText(version, `${labelOf(next)} has restarted with its former Node.js`));
  const copies = copiesProblem(view);
  if (copies) return waitForCopies(moment, run, copies);
  // A part that only repeats its checks has its program, and must keep the recorded way back.
  const unprepared = todo.find(
    (part) => !run.prepared.includes(part.id) && (part.version !== version || newNodeJs(part, goal)),
  );
  if (unprepared) return giveOrder({ ...moment, run }, unprepared, 'prepare', version);
  // Releases before 0.3 cannot save a backup, so their worker copies the data.
  if (!run.hasBackup && next.role === 'member' && next.version !== undefined)
    return { run: { ...run, hasBackup: true, error: undefined }, action: { type: 'back-up' }, text: 'Saving a backup' };
  return (
    handOver(run, view, next) ?? giveOrder({ ...moment, run: { ...run, hasSwitched: true } }, next, 'switch', version)
  );
}

/** Does not go back when the time is over, because that would restart the nodes of the copies too. */
function waitForCopies({ goal, run: { awaited }, nowMs }: Moment, run: Run, problem: string): Decision {
  const sinceMs = awaited?.sinceMs ?? nowMs;
  if (nowMs - sinceMs < goal.timeoutMs)
    return {
      run: { ...run, awaited: { problem, sinceMs } },
      action: wait,
      ...(awaited?.problem !== problem && { text: `Waiting: ${problem}` }),
    };
  const state = run.hasSwitched ? 'The upgrade has paused' : 'Nothing was restarted';
  const remedy =
    'See ./trireme status, and run the command again: later, with a longer --timeout, or with --skip-node for the node of a copy';
  return finish(run, false, `${state}: ${problem}. ${remedy}`);
}

function beginRollback(moment: Moment): Decision {
  const { goal, run, view } = moment;
  const leaves = lastTarget(view);
  // A member that does not answer may be in the last step of an earlier run.
  const isMemberDown = view.parts.some(({ role, problem }) => role === 'member' && problem);
  const waiting = leaves === undefined && isMemberDown ? waitUpTo(moment, goal.timeoutMs) : undefined;
  if (waiting) return waiting;
  if (leaves === undefined)
    return finish(
      run,
      false,
      'Nothing was changed: no member or node that answers has an earlier version to go back to',
    );
  const todo = partsToRevert(view, leaves, false);
  const obstacle = rollbackObstacle(view, goal, leaves, todo);
  return obstacle
    ? finish(run, false, `Nothing was changed: ${obstacle}`)
    : goBack({ ...moment, run: { ...run, leaves, isLocalOnly: view.isLocalOnly ?? false } }, leaves);
}

function goBack(moment: Moment, version: string): Decision {
  const { goal, run, view } = moment;
  const todo = partsToRevert(view, version, run.isLocalOnly ?? false);
  const [next] = todo;
  // A node that was left out has failed later. Its worker has taken it back.
  if (run.failure !== undefined && todo.some((part) => !readsFormat(view, changeTo(part, version)?.from)))
    return finish(run, false, `The upgrade failed: ${run.failure}. The others keep ${version}, which is finalized`);
  const sick = view.parts.find(({ role, problem, id }) => role === 'member' && problem && id !== next?.id);
  // A member that is down can only gain from a restart. A part that cannot be asked may have to go back too.
  const mute = next
    ? undefined
    : view.parts.find((part) => part.version === version && !part.state && !run.isLocalOnly);
  const blocker = next?.role === 'member' && next.problem ? undefined : (sick ?? mute);
  if (blocker) {
    const remedy = blocker.role === 'node' ? `, and --skip-node ${blocker.name} leaves it out` : '';
    return waitUpTo(moment, goal.timeoutMs) ?? stop(run, problemText(blocker) + remedy);
  }
  if (!next) return finish(run, run.failure === undefined, wentBackText(run, view, version));
  const obstacle = revertObstacle(view, version, [next]);
  if (obstacle) return stop(run, obstacle);
  return handOver(run, view, next) ?? giveOrder(moment, next, 'revert', version);
}

/** Asks once: a leader that restarts without handing over costs only an election. */
function handOver(run: Run, { parts }: ClusterView, part: Part): Decision | undefined {
  if (!part.isLeader || run.askedLeader === part.id || parts.filter(({ isVoter }) => isVoter).length < 2)
    return undefined;
  const text = `${labelOf(part)}: handing over the leadership`;
  return { run: { ...run, askedLeader: part.id, hasSwitched: true }, action: { type: 'hand-over', part }, text };
}

function giveOrder({ goal, run }: Moment, part: Part, type: Order['type'], version: string): Decision {
  const { timeoutMs, allowsNoRollback } = goal;
  const nodeJs = type === 'revert' ? undefined : newNodeJs(part, goal);
  const id = `${goal.id}-${run.orders}`;
  const order = { id, type, version, running: part.version, nodeJs, timeoutMs, allowsNoRollback };
  const program = nodeJs ? `${version} on Node.js ${nodeJs}` : version;
  const texts = {
    prepare: `installing ${program}`,
    switch: `restarting with ${program}`,
    revert: `going back to ${versionText(changeTo(part, version)?.from)}`,
  };
  return {
    run: {
      ...run,
      pending: { partId: part.id, order },
      orders: run.orders + 1,
      error: undefined,
      waitingSinceMs: undefined,
    },
    action: { type: 'order', part, order },
    ...(run.lostOrders === 0 && { text: `${labelOf(part)}: ${texts[type]}` }),
  };
}

function followOrder(moment: Moment, { partId, order }: NonNullable<Run['pending']>): Decision {
  const { goal, run, view } = moment;
  const part = view.parts.find(({ id }) => id === partId);
  const after: Run = { ...run, pending: undefined, lostOrders: 0, waitingSinceMs: undefined, error: undefined };
  const failed = (problem: string): Decision => {
    const text = `${part ? labelOf(part) : partId}: ${problem}`;
    if (order.type === 'revert') return stop(after, text);
    const isOnlyNodeJs = order.nodeJs !== undefined && order.running === order.version;
    return isOnlyNodeJs ? finish(after, false, keptNodeJsText(order.version, text)) : fail(after, order.version, text);
  };
  const job = part?.state?.job;
  if (part?.state && job?.id !== order.id) {
    // The order is given again only after the checks that came before it.
    if (run.lostOrders < mostLostOrders) return { run: { ...after, lostOrders: run.lostOrders + 1 }, action: wait };
    return failed(run.error ?? 'the order does not arrive');
  }
  // Releases before 0.3 report no jobs.
  const isOldAgain = order.type === 'revert' && part && !part.state && !part.problem && part.version === undefined;
  if (job?.state === 'done' || isOldAgain) return { run: afterOrder(after, partId, order), action: wait };
  if (job && job.state !== 'running') return failed(job.problem ?? job.state);
  return waitUpTo(moment, jobLimitMs(goal)) ?? failed(run.error ?? 'it does not report the end of its step');
}

function afterOrder(run: Run, partId: string, { type, nodeJs }: Order): Run {
  if (type === 'prepare') return { ...run, prepared: [...run.prepared, partId] };
  if (type === 'revert') return run;
  // A part of 0.3 is prepared and restarted a second time, for Node.js.
  const withNodeJs = [...(run.withNodeJs ?? []), ...(nodeJs ? [partId] : [])];
  return { ...run, prepared: run.prepared.filter((id) => id !== partId), withNodeJs, askedLeader: undefined };
}

/** A worker can wait for both versions, and copy data. */
function jobLimitMs({ timeoutMs }: Goal): number {
  return 2 * timeoutMs + 300_000;
}

/** Undefined when the time is over. */
function waitUpTo({ run, nowMs }: Moment, limitMs: number): Decision | undefined {
  const { waitingSinceMs = nowMs } = run;
  return nowMs - waitingSinceMs < limitMs ? { run: { ...run, waitingSinceMs }, action: wait } : undefined;
}

/** Goes back, unless this run has restarted nothing. */
function fail(run: Run, version: string, failure: string): Decision {
  if (!run.hasSwitched) return finish(run, false, `Nothing was restarted: ${failure}`);
  return {
    run: { ...run, leaves: version, failure, waitingSinceMs: undefined },
    action: wait,
    text: `FAILED: ${failure}`,
  };
}

function stop(run: Run, problem: string): Decision {
  const remedy =
    'See ./trireme status. Then run ./trireme upgrade --rollback, on its own machine if a member or node is down';
  return finish(run, false, `The upgrade has stopped halfway: ${problem}. ${remedy}`);
}

function keptNodeJsText(version: string, problem: string): string {
  return `The cluster runs ${version}, but not everywhere on the new Node.js: ${problem}. Run the command again, or add --keep-nodejs`;
}

function doneText(view: ClusterView, goal: Goal, version: string): string {
  const next = partsOutOfReach(view)[0] ?? nextPartBehind(view, version);
  if (next) return `This machine runs ${version}. ${nextMachineText(next)}`;
  const finalize =
    '. They can still go back. To use the new data formats, which ends that, run ./trireme upgrade --finalize';
  return `All ${goal.without?.length ? 'other ' : ''}members and nodes run ${version}${view.isFinalized ? '' : finalize}${leftBehindText(view, goal)}`;
}

function wentBackText({ failure }: Run, { parts }: ClusterView, version: string): string {
  const left = parts.filter((part) => part.version === version).map(labelOf);
  const state =
    left.length === 0 ? `No member or node runs ${version} any more` : `These still run ${version}: ${left.join(', ')}`;
  return failure === undefined ? state : `The upgrade failed and went back. ${state}`;
}
