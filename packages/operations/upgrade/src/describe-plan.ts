import { type Goal, isOlder, versionText } from '@trireme/upgrade-api';
import {
  type ClusterView,
  changeTo,
  copiesProblem,
  healthProblem,
  labelOf,
  lastTarget,
  newNodeJs,
  nextMachineText,
  partsOutOfReach,
  partsToRevert,
  partsToUpgrade,
  reachesOnlyThisMachine,
  rollbackObstacle,
  upgradeObstacle,
  withoutNodes,
} from './cluster-view.ts';

export interface PlanDescription {
  readonly steps: readonly string[];
  /** Why the plan cannot run now. */
  readonly obstacle: string | undefined;
}

/** The steps that `decide` takes if nothing fails. */
export function describePlan(goal: Goal, whole: ClusterView): PlanDescription {
  const view = withoutNodes(whole, goal.without);
  const { version } = goal;
  if (version === undefined) return describeRollback(goal, view);
  const [elsewhere] = partsOutOfReach(view);
  const todo = partsToUpgrade(view, goal, version, reachesOnlyThisMachine(view));
  const [first] = todo;
  const backup = first?.version === undefined ? 'Copy the data of each member while it is stopped' : 'Save a backup';
  const steps = [
    ...(first ? [`Install ${version} on each machine, and check its disk space and that the program starts`] : []),
    ...(first?.role === 'member' ? [backup] : []),
    ...todo.map(
      (part) =>
        `Restart and check ${labelOf(part)}: ${versionText(part.version)} -> ${version}${newNodeJs(part, goal) ? ` on Node.js ${newNodeJs(part, goal)}` : ''}${part.isLeader ? ', after it has handed over the leadership' : ''}`,
    ),
    ...(goal.nodeJs && todo.some(({ isLocal, state }) => !isLocal && !state?.nodeJs)
      ? [`Restart those once more whose Node.js is older than ${goal.nodeJs.version}`]
      : []),
    ...(elsewhere ? [nextMachineText(elsewhere)] : []),
  ];
  return {
    steps,
    obstacle:
      healthProblem(view, version) ?? upgradeObstacle(view, goal, version, todo) ?? (first && copiesProblem(view)),
  };
}

/** What the release that a rollback returns to does differently without saying so. */
export function rollbackCaution(view: ClusterView): string | undefined {
  const version = lastTarget(view) ?? '';
  const reverted = partsToRevert(view, version, false);
  const unchecked =
    typeof view.volumes === 'object'
      ? ''
      : '. It cannot run replicated volumes, and this command could not check whether there are any';
  return !isOlder(version, '0.4.0') && reverted.some((part) => isOlder(changeTo(part, version)?.from, '0.4.0'))
    ? `Warning: 0.3 makes copies only if each server has the flag --backup-repository, and not after backup rotate-key. Check afterwards: ./trireme backup list${unchecked}`
    : undefined;
}

function describeRollback(goal: Goal, view: ClusterView): PlanDescription {
  const version = lastTarget(view) ?? '';
  const todo = partsToRevert(view, version, false);
  const steps = todo.map(
    (part) => `Restart and check ${labelOf(part)}: ${version} -> ${versionText(changeTo(part, version)?.from)}`,
  );
  return { steps, obstacle: rollbackObstacle(view, goal, version, todo) };
}
