import { timeText } from '@trireme/api-machinery';
import { withTimeout } from '@trireme/async';
import { messageOf } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import { type SuspendedNode, suspendPods } from '@trireme/kubelet/host';
import type { Logger, Time } from '@trireme/ports';
import { isPodReady } from '@trireme/rules/pods';
import { nodes, pods } from '@trireme/schema/resources';
import { stoppedAnnotation } from '@trireme/upgrade-api';

interface SuspendDeps {
  readonly time: Time;
  readonly logger: Logger;
  readonly client: ApiClient;
}

/** The cluster may have lost its majority already, if all machines shut down. */
const reportMs = 3000;
/** A cancelled kubelet starts nothing more, but it waits for its requests. Without a majority, they can outlast the whole shutdown. */
const kubeletEndMs = 3000;

/**
 * Stops the pods before the machine is switched off, at the latest at the monotonic time `dueMs`. The kubelet must be cancelled, and
 * `kubeletEnd` resolves when it has ended.
 */
export async function suspendNode(
  deps: SuspendDeps,
  node: SuspendedNode,
  kubeletEnd: Promise<unknown>,
  dueMs: number,
): Promise<void> {
  const { time, logger } = deps;
  await withTimeout(time, kubeletEndMs, kubeletEnd, () => undefined);
  const report = (signal: AbortSignal): Promise<void> => reportShutdown(deps, node.name, signal);
  await withTimeout(time, reportMs, report, () => Promise.reject(new Error('no server answers'))).catch((error) =>
    logger.log('warn', 'cannot tell the cluster that this node shuts down', { error: messageOf(error) }),
  );
  const limitMs = Math.max(1000, Math.round(dueMs - time.monotonic()));
  logger.log('info', 'stopping pods, because the machine shuts down', { limitMs });
  const { pods, killed, problems } = await suspendPods(time, [node], { limitMs });
  for (const problem of problems) logger.log('warn', 'a pod did not stop in order', { problem });
  if (killed.length > 0) logger.log('warn', 'containers did not exit in time', { containers: killed.join(', ') });
  logger.log('info', 'stopped the pods; they run again after the boot', { pods });
}

/** The servers of a cluster that shuts down wait for this. */
export async function reportStop({ time, logger, client }: SuspendDeps, name: string, orderId: string): Promise<void> {
  const body = { metadata: { annotations: { [stoppedAnnotation]: orderId } } };
  const report = (signal: AbortSignal) => client.resource(nodes).patch({ name }, { type: 'merge', body }, { signal });
  await withTimeout(time, 3 * reportMs, report, () => Promise.reject(new Error('no server answers'))).catch((error) =>
    logger.log('warn', 'cannot tell the cluster that this node has stopped', { error: messageOf(error) }),
  );
}

/** Keeps new pods and the traffic of Services away. The next kubelet reports the true conditions. */
async function reportShutdown({ client, time }: SuspendDeps, name: string, signal: AbortSignal): Promise<void> {
  const notReady = (reason: string) => {
    const lastTransitionTime = timeText(time.now());
    const ready = { type: 'Ready', status: 'False', reason, message: 'node is shutting down', lastTransitionTime };
    return { type: 'strategic', body: { status: { conditions: [ready] } } } as const;
  };
  const options = { subresource: 'status', signal };
  await client.resource(nodes).patch({ name }, notReady('KubeletNotReady'), options);
  const { items } = await client.resource(pods).list({ fieldSelector: `spec.nodeName=${name}`, signal });
  await Promise.all(
    items
      .filter(isPodReady)
      .map(({ metadata }) => client.resource(pods).patch(metadata, notReady('NodeShutdown'), options)),
  );
}
