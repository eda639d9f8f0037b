import type { Machine, RebootNeed } from '@trireme/upgrade-api';
import { type ClusterView, copiesProblem, healthProblem, labelOf, type Part, withoutNodes } from '../cluster-view.ts';
import { isOnlyNode } from './drain.ts';
import { namesOf, orderProblem, withRebootProblems } from './power-view.ts';

export interface PowerWish {
  /** Of machines. Empty: all. */
  readonly names?: readonly string[];
  readonly skipNode?: readonly string[] | undefined;
  readonly allowDowntime?: boolean;
  /** A shutdown leaves out the parts that take no orders. */
  readonly force?: boolean;
}

export interface PowerPlan {
  readonly machines: readonly Machine[];
  /** Sentences about the machines that are left out. */
  readonly notes: readonly string[];
  /** Why the plan cannot begin. */
  readonly obstacle: string | undefined;
}

/** A machine stays on if one of its parts would not return. */
function partsTakingOrders({ parts }: ClusterView): readonly Part[] {
  const barred = parts.flatMap(({ state }) => (state?.machine?.obstacle ? state.machine.bootId : []));
  return parts.filter((part) => !orderProblem(part) && !barred.includes(part.state?.machine?.bootId ?? ''));
}

/** The member that drives. Its machine is the last, so the operator's terminal lasts, or else the leader changes only once. */
export function driverOf(view: ClusterView): Part | undefined {
  const members = partsTakingOrders(view).filter(({ role, problem }) => role === 'member' && !problem);
  return members.find(({ isLocal }) => isLocal) ?? members.find(({ isLeader }) => isLeader) ?? members[0];
}

function partsByBoot(view: ClusterView) {
  return [...Map.groupBy(partsTakingOrders(view), ({ state }) => state?.machine?.bootId ?? '')];
}

/** The machines that take orders: those without a member, followers, the leader, and that of the driver. */
export function machinesOf(view: ClusterView): readonly Machine[] {
  const driver = driverOf(view);
  const ranked = partsByBoot(view).map(([bootId, parts]) => {
    const [member, node] = ['member', 'node'].map((wanted) => parts.find(({ role }) => role === wanted));
    const machine = { name: (node ?? member)?.name ?? '', bootId, member: member?.id, node: node?.id };
    return { machine, rank: !member ? 0 : member === driver ? 3 : member.isLeader ? 2 : 1 };
  });
  return ranked.toSorted((a, b) => a.rank - b.rank).map(({ machine }) => machine);
}

/** A machine has one service of each role, so these parts are in containers that share a kernel. */
function sharedBootObstacle(view: ClusterView): string | undefined {
  const [, parts] = partsByBoot(view).find(([, own]) => new Set(own.map(({ role }) => role)).size < own.length) ?? [];
  return parts && `${parts.map(labelOf).join(', ')} have one boot id, so their machines cannot be told apart`;
}

function foreignNotes({ foreignNodes = [] }: ClusterView): readonly string[] {
  return foreignNodes.length > 0 ? [`Left out, because other kubelets take no orders: ${foreignNodes.join(', ')}`] : [];
}

/** `needs`: by boot id. Absent: each machine reboots. */
export function planReboot(
  whole: ClusterView,
  wish: PowerWish,
  needs?: ReadonlyMap<string, RebootNeed['isNeeded']>,
): PowerPlan {
  const { names = [], skipNode = [] } = wish;
  const view = withRebootProblems(withoutNodes(whole, skipNode));
  const all = machinesOf(view);
  const unknown = names.find((name) => !all.some((machine) => machine.name === name));
  const wanted = all.filter(
    ({ name, bootId }) => (names.length === 0 || names.includes(name)) && (!needs || needs.get(bootId) === true),
  );
  // Such a node would be neither drained nor checked.
  const shared = wanted.filter(
    ({ node, bootId }) => !node && view.nodes?.some(({ status }) => status?.nodeInfo?.bootID === bootId),
  );
  const machines = wanted.filter((machine) => !shared.includes(machine));
  return {
    machines,
    notes: [
      ...foreignNotes(view),
      ...(skipNode.length > 0 ? [`Left out: ${skipNode.join(', ')}`] : []),
      ...(shared.length > 0 ? [`Left out, because their nodes are: the servers ${namesOf(shared)}`] : []),
    ],
    obstacle:
      healthProblem(view) ??
      sharedBootObstacle(view) ??
      (unknown === undefined ? undefined : `no machine "${unknown}" takes orders. These do: ${namesOf(all)}`) ??
      (wish.allowDowntime ? undefined : downtimeObstacle(view, machines)) ??
      (machines[0] && copiesProblem(view)),
  };
}

function downtimeObstacle({ parts, nodes = [] }: ClusterView, machines: readonly Machine[]): string | undefined {
  const only = machines.find(({ name, node }) => node && isOnlyNode(nodes, name));
  const losses = [
    machines.some(({ member }) => member) &&
      parts.filter(({ isVoter }) => isVoter).length < 3 &&
      'with fewer than three members, the API stops while one reboots',
    only && `no other node can take the pods of ${only.name}`,
  ].filter(Boolean);
  return losses.length > 0 ? `${losses.join(', and ')}. To accept that, add --allow-downtime` : undefined;
}

export function planShutdown(view: ClusterView, { force }: PowerWish): PowerPlan {
  const mute = view.parts
    .flatMap((part) => (orderProblem(part) ? `${labelOf(part)} ${orderProblem(part)}` : []))
    .join(', ');
  const findObstacle = (): string | undefined => {
    if (!view.nodes)
      return 'the cluster cannot list its nodes. Run systemctl poweroff on each machine, on the servers last';
    if (!driverOf(view)) return mute || 'no member is ready';
    return mute && !force ? `${mute}. To shut down the others, add --force` : sharedBootObstacle(view);
  };
  const notes = [...foreignNotes(view), ...(mute && force ? [`Left out: ${mute}`] : [])];
  return { machines: machinesOf(view), notes, obstacle: findObstacle() };
}
