import { isStatus } from '@trireme/api-machinery';
import type { ApiClient } from '@trireme/client';
import { nodes } from '@trireme/schema/resources';
import { type NodeClaim, nameLapsed, nameTaken, planClaim } from '../../admission/node-claim.ts';

/**
 * Assigns a node's name to a machine, or throws 'name-taken'. The Node itself records the owner, so of two concurrent requests
 * one wins, and deleting the Node frees the name.
 */
export async function claimNode(client: ApiClient, claim: NodeClaim): Promise<void> {
  const resource = client.resource(nodes);
  for (;;) {
    const node = await resource.get({ name: claim.nodeName }).catch((error: unknown) => {
      if (isStatus(error, 'NotFound')) return undefined;
      throw error;
    });
    const plan = planClaim(node, claim);
    if (plan.type === 'refuse') throw (claim.mustOwnName ? nameLapsed : nameTaken)(claim.nodeName);
    try {
      if (plan.type === 'create') await resource.create(plan.node);
      if (plan.type === 'update') await resource.update(plan.node);
      return;
    } catch (error) {
      // Another request has created, changed or deleted the Node since it was read.
      const isRace =
        isStatus(error, 'AlreadyExists') || isStatus(error, 'Conflict') || (node && isStatus(error, 'NotFound'));
      if (!isRace) throw error;
    }
  }
}
