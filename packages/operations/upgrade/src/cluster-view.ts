import type { ReplicaHealth } from '@trireme/rules/volumes';
import type { Node } from '@trireme/schema/types/core/v1';
import { type Change, type Goal, isOlder, type PartState, type Role, versionText } from '@trireme/upgrade-api';

/** A member or a node. */
export interface Part {
  /** Unique in the cluster, and the same in each view. */
  readonly id: string;
  readonly role: Role;
  readonly name: string;
  readonly address: string;
  /** Absent for releases before 0.3, and for a member that does not answer. */
  readonly version?: string | undefined;
  /** Absent if it is healthy: 'does not answer'. */
  readonly problem?: string | undefined;
  readonly isLeader?: boolean;
  readonly isVoter?: boolean;
  /** The last revision that a member has applied. */
  readonly revision?: number | undefined;
  /** It is on the driver's machine, so it takes orders whatever its release and its health. */
  readonly isLocal: boolean;
  /** Absent if it cannot be asked. */
  readonly state?: PartState | undefined;
  /** Why it cannot be asked. */
  readonly stateProblem?: string | undefined;
}

export interface ClusterView {
  readonly parts: readonly Part[];
  /** Of all kubelets. Absent if they cannot be listed. */
  readonly nodes?: readonly Node[] | undefined;
  /** The names of the nodes of other kubelets. They are no parts. */
  readonly foreignNodes?: readonly string[];
  /** The replicated volumes, or why they cannot be read. Absent on a machine with only a node, which may not read them. */
  readonly volumes?: readonly (ReplicaHealth & { readonly name: string })[] | string;
  /** The oldest release that reads the cluster's data. Absent: all do. */
  readonly format?: string | undefined;
  /** True if the members that answer use their newest format. */
  readonly isFinalized: boolean;
  /** The driver cannot give orders to other machines. */
  readonly isLocalOnly?: boolean;
}

export function labelOf({ role, name }: Part): string {
  return `${role} ${name}`;
}

export function withoutNodes<View extends ClusterView>(view: View, names: readonly string[] = []): View {
  return { ...view, parts: view.parts.filter(({ role, name }) => role !== 'node' || !names.includes(name)) };
}

/** Parts of releases before 0.3 on other machines. While there are some, an upgrade does only this machine. */
export function partsOutOfReach({ parts }: ClusterView): readonly Part[] {
  return inUpgradeOrder(parts.filter(({ isLocal, version, problem }) => !isLocal && version === undefined && !problem));
}

export function reachesOnlyThisMachine(view: ClusterView): boolean {
  return view.isLocalOnly ?? partsOutOfReach(view).length > 0;
}

/** Followers, then the leader, then nodes. A local follower is first, because its worker is this program whatever it runs. */
function inUpgradeOrder(parts: readonly Part[]): readonly Part[] {
  const rank = ({ role, isLeader, isLocal }: Part): number => (role === 'node' ? 3 : isLeader ? 2 : isLocal ? 0 : 1);
  return parts.toSorted((a, b) => rank(a) - rank(b));
}

/** A worker of 0.3 misreads a pre-release in the version of its kubelet, and would take the node back. */
function needsLocalWorker({ role, isLocal, version: running }: Part, version: string): boolean {
  return role === 'node' && !isLocal && isOlder(running, '0.4.0') && /^[\d.]+-/.test(version);
}

/** True if a restart to or from `version` has not ended, so that the part runs a program that has passed no check. */
function isUnchecked({ state }: Part, version: string): boolean {
  return state?.job?.state === 'stuck' && state.job.version === version;
}

/** The version of the Node.js that the part gets. Undefined if it keeps its own. */
export function newNodeJs({ state }: Part, { nodeJs }: Pick<Goal, 'nodeJs'>): string | undefined {
  const own = state?.nodeJs;
  return nodeJs && own?.platform === nodeJs.platform && isOlder(own.version, nodeJs.version)
    ? nodeJs.version
    : undefined;
}

/** The parts that must still restart, in order. Those that lack only the new Node.js wait until all run `version`. */
export function partsToUpgrade(view: ClusterView, goal: Goal, version: string, isLocalOnly: boolean): readonly Part[] {
  const reached = view.parts.filter((part) => (part.isLocal || !isLocalOnly) && !needsLocalWorker(part, version));
  const behind = reached.filter((part) => part.version !== version || isUnchecked(part, version));
  return inUpgradeOrder(behind.length > 0 ? behind : reached.filter((part) => newNodeJs(part, goal)));
}

/** The first part that does not run `version`. */
export function nextPartBehind({ parts }: ClusterView, version: string): Part | undefined {
  return inUpgradeOrder(parts.filter((part) => part.version !== version))[0];
}

/** Names the parts that the goal leaves behind. Each sentence begins with '. '. */
export function leftBehindText({ parts }: ClusterView, { without = [], nodeJs }: Goal): string {
  const older = parts.filter(({ state }) => nodeJs && state?.nodeJs && isOlder(state.nodeJs.version, nodeJs.version));
  const others = older.filter(({ state }) => state?.nodeJs?.platform !== nodeJs?.platform);
  const texts = [
    without.length > 0 && `Left out: ${without.join(', ')}. When such a node is back, run ./trireme upgrade again`,
    others.length > 0 &&
      `These keep an older Node.js, because ${nodeJs?.version} is for ${nodeJs?.platform}: ${others.map(labelOf).join(', ')}. Run this release's ./trireme upgrade on a machine with ${others[0]?.state?.nodeJs?.platform}`,
  ];
  return texts.map((text) => (text ? `. ${text}` : '')).join('');
}

/** The change by which the part came to `version`, or on the way to which its worker got stuck. */
export function changeTo(part: Part, version: string): Change | undefined {
  const hasArrived = part.version === version || isUnchecked(part, version);
  return hasArrived ? part.state?.changes.find(({ to }) => to === version) : undefined;
}

/** The parts that can leave `version` again, in order: members that are down, nodes, followers, the leader. */
export function partsToRevert(view: ClusterView, version: string, isLocalOnly: boolean): readonly Part[] {
  const rank = ({ role, problem, isLeader }: Part): number => (role === 'node' ? 1 : problem ? 0 : isLeader ? 3 : 2);
  const parts = view.parts.filter((part) => changeTo(part, version) && (part.isLocal || !isLocalOnly));
  return parts.toSorted((a, b) => rank(a) - rank(b));
}

/** The target of the last upgrade that reached a part. */
export function lastTarget({ parts }: ClusterView): string | undefined {
  const reached = parts.flatMap((part) => (part.state?.changes ?? []).filter(({ to }) => changeTo(part, to)));
  return reached.toSorted((a, b) => b.atMs - a.atMs)[0]?.to;
}

/** Says why no upgrade to `version` may begin now. These causes can end by themselves. */
export function healthProblem(view: ClusterView, version?: string): string | undefined {
  const sick = view.parts.filter(({ problem }) => problem);
  const ordersNodes = !reachesOnlyThisMachine(view);
  const mute = view.parts.filter(
    (part) => part.version && !part.state && (part.role === 'member' || (ordersNodes && part.version !== version)),
  );
  const stopping = sick.length > 0 ? sick : mute;
  if (stopping.length === 0) return undefined;
  const nodes = stopping.every(({ role }) => role === 'node') && !stopping.some(({ id }) => id === unlistedNodes);
  const remedy = nodes ? `. To go on without: ${stopping.map(({ name }) => `--skip-node ${name}`).join(' ')}` : '';
  return stopping.map(problemText).join(', ') + remedy;
}

/** Says which copy the next restart must wait for. A volume counts only if the view has the nodes of two copies. */
export function copiesProblem({ volumes = [], parts }: ClusterView): string | undefined {
  if (typeof volumes === 'string') return `the replicated volumes cannot be read (${volumes})`;
  const nodes = new Set(parts.flatMap(({ role, name }) => (role === 'node' ? name : [])));
  const weak = volumes.find(
    ({ state, problem, copies }) =>
      problem && state !== 'creating' && copies.filter(({ node }) => nodes.has(node)).length > 1,
  );
  return weak && `the volume ${weak.name} ${weak.problem?.text}`;
}

/** Says why no part may go to one of these versions. */
function volumesObstacle({ volumes }: ClusterView, versions: readonly (string | undefined)[]): string | undefined {
  const names = typeof volumes === 'object' ? volumes.map(({ name }) => name) : [];
  if (names.length === 0 || !versions.some((version) => isOlder(version, '0.4.0'))) return undefined;
  return `releases before 0.4 cannot run replicated volumes, and the cluster has ${names.length}, such as ${names[0]}. Delete each, or move it: ./trireme volume move NAMESPACE/NAME --class standard`;
}

/** Says why a rollback that the operator asks for must not begin. */
export function rollbackObstacle(
  view: ClusterView,
  goal: Goal,
  version: string,
  todo: readonly Part[],
): string | undefined {
  const former = todo.map((part) => changeTo(part, version)?.from);
  return revertObstacle(view, version, todo) ?? volumesObstacle(view, former) ?? downtimeObstacle(view, goal, todo);
}

/** The id of the part that stands for all nodes while they cannot be listed. */
export const unlistedNodes = 'nodes';

export function problemText(part: Part): string {
  return `${labelOf(part)} ${part.problem ?? `takes no orders${part.stateProblem ? ` (${part.stateProblem})` : ''}`}`;
}

/** Says why the data must keep its format. The nodes that are left out store nothing in it. */
export function finalizeObstacle(view: ClusterView): string | undefined {
  const problem = healthProblem({ ...view, parts: view.parts.filter(({ role }) => role === 'member') });
  if (problem) return problem;
  const version = view.parts.map((part) => part.version).find(Boolean);
  const other = view.parts.find((part) => version === undefined || part.version !== version);
  if (other) {
    const skip = other.role === 'node' && other.id !== unlistedNodes ? `, or add --skip-node ${other.name}` : '';
    const fact =
      other.id === unlistedNodes ? problemText(other) : `${labelOf(other)} runs ${versionText(other.version)}`;
    return `${fact}. First run ./trireme upgrade${skip}`;
  }
  // Its next boot could take it back.
  const busy = view.parts.find((part) => part.state?.job?.state === 'running' || isUnchecked(part, version ?? ''));
  return busy && `${labelOf(busy)} has not passed the checks of its last restart. First run ./trireme upgrade`;
}

/** Says why the parts in `todo` must not go to `version`. */
export function upgradeObstacle(
  view: ClusterView,
  goal: Goal,
  version: string,
  todo: readonly Part[],
): string | undefined {
  if (!readsFormat(view, version))
    return `the cluster's data has the format of ${view.format}, which ${version} cannot read`;
  const elsewhere = partsOutOfReach(view).find(({ role }) => role === 'member');
  const member = todo.find(({ role }) => role === 'member');
  // An old leader can hand over only with the help of a new member.
  const isTooEarly = member
    ? member.isLeader && !view.parts.some((part) => part.role === 'member' && part.version)
    : todo.length > 0;
  if (elsewhere && isTooEarly)
    return `followers come first, then the leader, then nodes. ${nextMachineText(elsewhere)}`;
  return volumesObstacle(view, [version]) ?? downtimeObstacle(view, goal, todo);
}

export function readsFormat({ format }: ClusterView, version: string | undefined): boolean {
  return format === undefined || !isOlder(version, format);
}

/** Says why the parts in `todo` cannot leave `version`. */
export function revertObstacle(view: ClusterView, version: string, todo: readonly Part[]): string | undefined {
  for (const part of todo) {
    const { from, hasWayBack = false } = changeTo(part, version) ?? {};
    if (!readsFormat(view, from))
      return `the upgrade is finalized, so ${versionText(from)} cannot read the cluster's data. Restore a backup from before it`;
    if (!hasWayBack) return `the former program of ${labelOf(part)} is gone`;
  }
  return undefined;
}

function downtimeObstacle({ parts }: ClusterView, goal: Goal, todo: readonly Part[]): string | undefined {
  const voters = parts.filter(({ isVoter }) => isVoter).length;
  if (voters >= 3 || goal.allowsDowntime || !todo.some(({ isVoter, problem }) => isVoter && !problem)) return undefined;
  return `with fewer than three members, the API stops while one restarts. Pods keep running. To accept that, add --allow-downtime`;
}

export function nextMachineText(part: Part): string {
  return `Next, run ./trireme upgrade on the machine of ${labelOf(part)} (${part.address})`;
}
