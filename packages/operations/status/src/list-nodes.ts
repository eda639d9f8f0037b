import { CodedError } from '@trireme/base';
import { type Cluster, transportTo } from '@trireme/dev-cluster';
import type { Node } from '@trireme/schema/types/core/v1';
import { jsonOf, measure } from './measure.ts';

const timeoutMs = 15_000;

/** In the order of `status`. Throws 'no-answer'. */
export async function listNodes(cluster: Cluster): Promise<readonly Node[]> {
  const transport = transportTo(cluster);
  const answer = await measure(transport, '/api/v1/nodes', timeoutMs);
  await transport.close?.();
  const items = jsonOf<{ readonly items?: readonly Node[] }>(answer)?.items;
  if (items) return items;
  const why = answer.problem ?? 'the answer is no list';
  throw new CodedError('no-answer', `list the nodes of ${cluster.clusterName}: ${why}. See ./trireme status`);
}
