import { removeNode } from '@trireme/adapter-containerd';
import { undoNetworkPlan } from '@trireme/adapter-host-network';
import { messageOf } from '@trireme/base';
import type { ClusterSpec } from '../cluster-spec.ts';
import type { Home } from '../home.ts';
import { networkPlanOf, pathsOfNode } from '../node-plan.ts';

/**
 * Ends all containers of the cluster's nodes on this machine and removes their network. Continues after a failure, and returns a
 * message for each failed step.
 */
export async function removeNodes(home: Home, spec: ClusterSpec): Promise<readonly string[]> {
  const failures: string[] = [];
  const attempt = (work: Promise<void>): Promise<void> =>
    work.catch((error: unknown) => void failures.push(...messagesOf(error)));
  for (const node of spec.nodes) await attempt(removeNode(pathsOfNode(home, spec.name, node.name)));
  await attempt(undoNetworkPlan(networkPlanOf(home, spec).undo));
  return failures;
}

function messagesOf(error: unknown): readonly string[] {
  return error instanceof AggregateError ? error.errors.flatMap(messagesOf) : [messageOf(error)];
}
