import { isStatus } from '@trireme/api-machinery';
import type { ApiClient } from '@trireme/client';
import { type Logger, sleep, type Time } from '@trireme/ports';
import { type CloudNode, cloudNodeSpec, fullPodRangesRemedy, podRangeProblem } from '@trireme/rules/nodes';
import { nodes } from '@trireme/schema/resources';
import type { Taint } from '@trireme/schema/types/core/v1';

const pollMs = 200;
const fullPauseMs = 2000;

/**
 * The ranges of this node's pods, from its Node: one, or one of each IP family with a comma between them. Creates the Node if it is
 * missing, so that a controller assigns them.
 */
export async function podRangeOf(
  deps: { readonly client: ApiClient; readonly time: Time; readonly logger: Logger },
  nodeName: string,
  cloud?: CloudNode,
  taints?: readonly Taint[],
): Promise<string> {
  const resource = deps.client.resource(nodes);
  const fresh = {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: nodeName },
    spec: cloudNodeSpec(cloud, taints),
  } as const;
  let told = '';
  // Logs each reason once, because the API may be unavailable for hours.
  const tell = (why: string, error?: unknown, level: 'info' | 'warn' = 'info'): void => {
    if (why !== told) deps.logger.log(level, 'waiting for a range of pod addresses', { node: nodeName, why, error });
    told = why;
  };
  for (;;) {
    try {
      const node = await resource.get({ name: nodeName });
      if (node.spec?.podCIDR) return (node.spec.podCIDRs ?? [node.spec.podCIDR]).join();
      const full = podRangeProblem(node);
      if (full) {
        tell(`${full}. ${fullPodRangesRemedy}`, undefined, 'warn');
        await sleep(deps.time, fullPauseMs);
      } else tell('no range is assigned yet');
    } catch (error) {
      if (!isStatus(error, 'NotFound')) tell('cannot read the Node', error);
      else await resource.create(fresh).catch(() => undefined);
    }
    await sleep(deps.time, pollMs);
  }
}
