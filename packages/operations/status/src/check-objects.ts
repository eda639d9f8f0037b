import { createSystemTime } from '@trireme/adapter-system';
import { withTimeout } from '@trireme/async';
import { messageOf } from '@trireme/base';
import type { HttpTransport, Time } from '@trireme/ports';
import { scanForProblems } from '@trireme/why/host';
import type { ClusterFacts, ObjectsStatus } from './cluster-status.ts';

const mostPods = 2000;
/** Longer than `why` waits for a silent node. */
const limitMs = 8000;

/** The problems of `why -A`, if they are cheap to find. Closes the transport. */
export async function checkObjects(
  transport: HttpTransport,
  { nodes, nodesProblem, podsProblem }: Pick<ClusterFacts, 'nodes' | 'nodesProblem' | 'podsProblem'>,
  time: Time = createSystemTime(),
): Promise<ObjectsStatus> {
  const scan = async (signal: AbortSignal): Promise<ObjectsStatus> => {
    const pause = async (): Promise<void> => signal.throwIfAborted();
    // A retry after the limit would keep the command from ending.
    const request: HttpTransport['request'] = (sent) => pause().then(() => transport.request(sent));
    return { objects: await scanForProblems({ transport: { request }, time, pause }, { isBrief: true }) };
  };
  try {
    if (nodesProblem ?? podsProblem) return { objectsProblem: 'nodes or pods cannot be listed' };
    if (nodes.reduce((sum, { pods = 0 }) => sum + pods, 0) > mostPods)
      return { objectsProblem: `the cluster has more than ${mostPods} pods` };
    return await withTimeout(time, limitMs, scan, () => ({ objectsProblem: `no result within ${limitMs / 1000}s` }));
  } catch (error) {
    return { objectsProblem: messageOf(error) };
  } finally {
    await transport.close?.();
  }
}
