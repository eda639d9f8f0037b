import { counted } from '@trireme/base';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { Machine, PowerGoal } from '@trireme/upgrade-api';
import { copiesProblem, type Part, problemText, withoutNodes } from '../cluster-view.ts';
import { type Decision, finish, mostLostOrders, wait } from '../decision.ts';
import {
  awaitedPods,
  disruptedPods,
  hasOwnCordon,
  isOnlyNode,
  isUnschedulable,
  leavingPods,
  namespacesOf,
  nextEvictions,
  podLabel,
  type ReadyCounts,
  readyCounts,
} from './drain.ts';
import { namesOf, nodeOf, type PowerStep, type PowerView, partsOf, withRebootProblems } from './power-view.ts';

/** The memory of a reboot. It is JSON, because the driver keeps it across the boot of its own machine. */
export interface RebootRun {
  /** The index of the machine in the goal. */
  readonly at: number;
  readonly stage: keyof typeof stages;
  /** The start of the stage. */
  readonly sinceMs?: number | undefined;
  /** The highest of the view before. A member that has reached it has caught up. */
  readonly revision?: number;
  /** The workloads of the machine before its drain. */
  readonly ready?: ReadyCounts | undefined;
  /** Of these workloads. Later views must have their pods. */
  readonly namespaces?: readonly string[];
  /** The uids of the pods to evict. Later pods stay, because they ignore the cordon and would come again. */
  readonly leaving?: readonly (string | undefined)[];
  /** The last step has asked the budgets of the pods that stay. */
  readonly hasAsked?: boolean;
  readonly hasHandedOver?: boolean;
  readonly orders?: number;
  /** The last cause of waiting that the operator was told. */
  readonly told?: { readonly problem: string; readonly atMs: number } | undefined;
  readonly failure?: string;
  /** The error of the last step, which the driver adds. */
  readonly error?: string | undefined;
}

export const firstRebootRun: RebootRun = { at: 0, stage: 'begin' };

type Next = Decision<RebootRun, PowerStep>;

interface Moment {
  readonly goal: PowerGoal;
  readonly run: RebootRun;
  readonly view: PowerView;
  readonly nowMs: number;
  readonly error: string | undefined;
}

const stages = { begin, drain, order, boot, check };
const tellMs = 20_000;
const unreadPods = 'the pods cannot be read';

/** Decides the next step from a fresh view. `nowMs` is monotonic. */
export function decideReboot(goal: PowerGoal, { error, ...former }: RebootRun, whole: PowerView, nowMs: number): Next {
  const view = withRebootProblems(withoutNodes(whole, goal.without), former.revision);
  const revision = Math.max(0, ...view.parts.map((part) => part.revision ?? 0));
  const run = { ...former, revision, sinceMs: former.sinceMs ?? nowMs };
  const moment = { goal, run, view, nowMs, error };
  const machine = goal.machines[run.at];
  if (!machine || run.failure !== undefined) return end(moment);
  if (run.stage !== 'boot' && run.stage !== 'check' && hasBooted(view, machine))
    return enter(run, 'boot', `${machine.name}: has booted since the command began`);
  return stages[run.stage](moment, machine);
}

function begin(moment: Moment, machine: Machine): Next {
  const { goal, run, view } = moment;
  const { pods, nodes = [] } = view;
  const problem = clusterProblem(view, machine);
  if (problem || !pods) return persist(moment, problem ?? unreadPods);
  const ready = machine.node ? readyCounts(pods, machine.name) : undefined;
  const drains = goal.drains && machine.node && !isOnlyNode(nodes, machine.name);
  // An interrupted run may have left a cordon.
  return uncordon(moment) ?? enter({ ...run, ready, namespaces: namespacesOf(pods) }, drains ? 'drain' : 'order');
}

function drain(moment: Moment, machine: Machine): Next {
  const { run, view, error } = moment;
  const { pods } = view;
  const node = nodeOf(view, machine);
  const unasked = { ...moment, run: { ...run, hasAsked: false } };
  const problem = partsProblem(view.parts);
  if (problem || !node || !pods) return persist(unasked, problem ?? unreadPods);
  if (!node.spec?.unschedulable) return persist(unasked, error ?? 'the node is not cordoned', { type: 'cordon', node });
  if (!run.leaving) {
    const leaving = leavingPods(pods, node).map(({ metadata }) => metadata.uid);
    return {
      run: { ...run, leaving },
      action: wait,
      text: `${machine.name}: evicting ${counted(leaving.length, 'pod')}`,
    };
  }
  const asked = disruptedPods(pods, machine.name);
  const left = asked.filter(({ metadata }) => run.leaving?.includes(metadata.uid));
  const evict = { type: 'evict', asked, pods: nextEvictions(left) } as const;
  if (left[0]) return persist(unasked, error ?? `${podLabel(left[0])} has not ended`, evict.pods[0] && evict);
  const starting = awaitedPods(pods, run.ready).find((pod) => !isUnschedulable(pod));
  if (starting) return persist(unasked, unreadyText(starting));
  if (asked.length === 0 || (run.hasAsked && !error)) return enter(run, 'order');
  return persist({ ...moment, run: { ...run, hasAsked: true } }, error ?? 'the budgets are not checked yet', evict);
}

function order(moment: Moment, machine: Machine): Next {
  const { goal, run, view } = moment;
  const { name, bootId } = machine;
  const parts = partsOf(view, machine);
  const problem = clusterProblem(view, machine);
  if (problem) return persist(moment, problem);
  // Once: a leader that stops without handing over costs only an election.
  if (
    !run.hasHandedOver &&
    parts.some(({ isLeader }) => isLeader) &&
    view.parts.filter(({ isVoter }) => isVoter).length > 1
  )
    return {
      run: { ...run, hasHandedOver: true },
      action: { type: 'hand-over' },
      text: `${name}: handing over the leadership`,
    };
  const orders = parts.slice(0, 1).map((part) => ({ part, order: { id: goal.id, type: 'reboot', bootId } as const }));
  const text = run.orders ? undefined : `${name}: rebooting`;
  return { ...enter({ ...run, orders: (run.orders ?? 0) + 1 }, 'boot', text), action: { type: 'order', orders } };
}

function boot(moment: Moment, machine: Machine): Next {
  const { run, view, error } = moment;
  const problem = machineProblem(view, machine);
  if (hasBooted(view, machine)) return problem ? persist(moment, problem) : enter(run, 'check');
  if (problem) return persist(moment, `${machine.name} has not come back: ${problem}`);
  // The order has not arrived. It is given again only after the checks that came before it.
  return (run.orders ?? 0) > mostLostOrders ? fail(run, error ?? 'the order has no effect') : enter(run, 'order');
}

function check(moment: Moment, machine: Machine): Next {
  const { run, view } = moment;
  const [unready] = awaitedPods(view.pods ?? [], run.ready);
  const problem =
    machineProblem(view, machine) ?? copiesProblem(view) ?? (view.pods ? unready && unreadyText(unready) : unreadPods);
  const next = { ...firstRebootRun, at: run.at + 1 };
  return uncordon(moment) ?? (problem ? persist(moment, problem) : enter(next, 'begin', `${machine.name}: is back`));
}

/** Also uncordons a machine that has not come back, so that its pods need no command if it comes late. */
function end(moment: Moment): Next {
  const { goal, run, view } = moment;
  const cleaning = view.nodes ? uncordon(moment) : persist(moment, 'the nodes cannot be read');
  if (cleaning && !isLate(moment)) return cleaning;
  const cordon = cleaning ? '. A node may still be cordoned: see kubectl get nodes' : '';
  const machine = goal.machines[run.at];
  if (!machine) return finish(run, !cleaning, `Rebooted: ${namesOf(goal.machines) || 'no machine'}${cordon}`);
  const isGone = run.stage === 'check' || (run.stage === 'boot' && machineProblem(view, machine));
  const rest = goal.machines.slice(run.at + (isGone ? 1 : 0)).filter((each) => !hasBooted(view, each));
  const remedy =
    run.stage === 'drain' ? 'Repair that, or add --no-drain, which ignores budgets' : 'See ./trireme status';
  const again = rest.length > 0 ? `. To go on: ./trireme reboot ${rest.map(({ name }) => name).join(' ')}` : '';
  return finish(run, false, `The reboot has stopped at ${machine.name}: ${run.failure}${cordon}. ${remedy}${again}`);
}

function uncordon(moment: Moment): Next | undefined {
  const node = moment.view.nodes?.find(hasOwnCordon);
  return node && persist(moment, moment.error ?? `node ${node.metadata.name} is cordoned`, { type: 'uncordon', node });
}

function hasBooted(view: PowerView, machine: Machine): boolean {
  return partsOf(view, machine).some(({ state }) => state?.machine && state.machine.bootId !== machine.bootId);
}

function partsProblem(parts: readonly Part[]): string | undefined {
  const sick = parts.find(({ problem }) => problem);
  return sick && problemText(sick);
}

function machineProblem(view: PowerView, machine: Machine): string | undefined {
  const parts = partsOf(view, machine);
  const isWhole = parts.length === [machine.member, machine.node].filter(Boolean).length;
  return partsProblem(parts) ?? (isWhole ? undefined : `the cluster does not list the member or node ${machine.name}`);
}

function clusterProblem(view: PowerView, machine: Machine): string | undefined {
  return partsProblem(view.parts) ?? machineProblem(view, machine) ?? copiesProblem(view);
}

const unreadyText = (pod: Pod): string => `${podLabel(pod)} is not ready`;

const isLate = ({ goal, run, nowMs }: Moment): boolean => nowMs - (run.sinceMs ?? nowMs) >= goal.timeoutMs;

/** Waits or repeats a step, until the time of the stage is over. */
function persist(moment: Moment, problem: string, action: Next['action'] = wait): Next {
  const { run, nowMs } = moment;
  if (isLate(moment)) return fail(run, problem);
  if (run.told?.problem === problem || nowMs - (run.told?.atMs ?? run.sinceMs ?? nowMs) < tellMs)
    return { run, action };
  return { run: { ...run, told: { problem, atMs: nowMs } }, action, text: `Waiting: ${problem}` };
}

function enter(run: RebootRun, stage: RebootRun['stage'], text?: string): Next {
  return { run: { ...run, stage, sinceMs: undefined, told: undefined }, action: wait, text };
}

function fail(run: RebootRun, failure: string): Next {
  return enter({ ...run, failure }, run.stage);
}
