import { withAnnotations } from '@trireme/api-machinery';
import type { ApiClient } from '@trireme/client';
import { adoptionAnnotation } from '@trireme/rules/nodes';
import { nodes, persistentvolumes, pods } from '@trireme/schema/resources';
import { adoptedNodeAt, adoptionPath } from '../../admission/adopted-node.ts';
import { BadRequest } from '../../messages.ts';
import { json, type MemberRoute, readJson } from './member-route.ts';

/** For `adopt` on a machine that has no certificate yet. */
export function adoptionRoute(client: ApiClient, podCidr: string): MemberRoute {
  const answer: MemberRoute['answer'] = async (request) => {
    const { addresses, isStopped } = await readJson<{ addresses?: unknown; isStopped?: unknown }>(request);
    const share = adoptedNodeAt(Array.isArray(addresses) ? addresses : [], {
      nodes: (await client.resource(nodes).listAll()).items,
      pods: (await client.resource(pods).listAll()).items,
      volumes: (await client.resource(persistentvolumes).listAll()).items,
    });
    if (!share)
      throw new BadRequest(
        'no node with an address of this machine waits for its move. A node that went back can move again only after the server went back too',
      );
    request.note({ node: share.node.metadata.name });
    if (isStopped === true)
      await client.resource(nodes).update(withAnnotations(share.node, { [adoptionAnnotation]: 'stopped' }));
    return json({ ...share, podCidr });
  };
  return { method: 'POST', path: adoptionPath, access: 'agent', answer };
}
