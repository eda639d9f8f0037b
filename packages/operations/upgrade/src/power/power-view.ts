import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { type Machine, type PowerOrder, versionText } from '@trireme/upgrade-api';
import type { ClusterView, Part } from '../cluster-view.ts';

export interface PowerView extends ClusterView {
  /** Of the namespaces that the present machine has or had pods of. Absent if they were not asked for, or cannot be read. */
  readonly pods?: readonly Pod[] | undefined;
}

export type PowerStep =
  | { readonly type: 'cordon' | 'uncordon'; readonly node: Node }
  /** Evicts `pods`, but only if the API would allow the eviction of each of `asked`. */
  | { readonly type: 'evict'; readonly asked: readonly Pod[]; readonly pods: readonly Pod[] }
  | { readonly type: 'hand-over' }
  | {
      readonly type: 'order';
      readonly orders: readonly { readonly part: Pick<Part, 'id' | 'name'>; readonly order: PowerOrder }[];
    }
  /** Ends the record in the cluster, and with it the lock, while the store still takes writes. */
  | { readonly type: 'release'; readonly outcome: { readonly isSuccess: boolean; readonly text: string } };

export const namesOf = (machines: readonly Machine[]): string => machines.map(({ name }) => name).join(', ');

export function partsOf({ parts }: ClusterView, { member, node }: Machine): readonly Part[] {
  return parts.filter(({ id }) => id === member || id === node);
}

export function nodeOf({ nodes }: ClusterView, { name, node }: Machine): Node | undefined {
  return node === undefined ? undefined : nodes?.find(({ metadata }) => metadata.name === name);
}

/** Why the part cannot take an order now. Continues its label. */
export function orderProblem({ state, version, problem, stateProblem }: Part): string | undefined {
  if (!state && (problem || stateProblem)) return problem ?? `takes no orders (${stateProblem})`;
  if (!state?.machine) return `runs ${versionText(version)}, which takes no such orders (./trireme upgrade)`;
  if (state.job?.state === 'running') return 'is being upgraded';
  return state.machine.isStopping ? 'is shutting down' : state.machine.obstacle;
}

/** Gives a problem to each part that is not fit for a reboot of any machine. Members must have reached `revision`. */
export function withRebootProblems<View extends ClusterView>(view: View, revision = 0): View {
  const boots = new Map(view.nodes?.map(({ metadata, status }) => [metadata.name, status?.nodeInfo?.bootID]));
  const lag = (part: Part): string | undefined => {
    if (part.role === 'member') return (part.revision ?? 0) < revision ? 'has not caught up' : undefined;
    // After a quick boot, a Node can still be Ready from the boot before.
    return boots.get(part.name) === part.state?.machine?.bootId ? undefined : 'has not reported since its boot';
  };
  return {
    ...view,
    parts: view.parts.map((part) => ({ ...part, problem: part.problem ?? orderProblem(part) ?? lag(part) })),
  };
}
