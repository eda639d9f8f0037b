import { join } from 'node:path';
import { namesIfReadable, readJsonFile } from '@trireme/adapter-system';
import { isStatus } from '@trireme/api-machinery';
import type { ClientDeps } from '@trireme/client';
import type { AgentJoinAnswer } from '@trireme/membership';
import { type CancelSignal, sleep } from '@trireme/ports';
import { nodes } from '@trireme/schema/resources';

const label = 'node-role.kubernetes.io/control-plane';
const everyMs = 10_000;

interface LabelDeps extends ClientDeps {
  ownNodes(): readonly string[];
}

/** The nodes in an agent's data directory that trust this CA. A Node's status proves no machine, because its kubelet writes it. */
export function nodesIn(dataDirectory: string, caPem: string): readonly string[] {
  const directory = join(dataDirectory, 'nodes');
  return namesIfReadable(directory).filter((name) =>
    readJsonFile<AgentJoinAnswer>(join(directory, name, 'node.json'))?.caPem.includes(caPem.trim()),
  );
}

/** Keeps the label of the control plane on the node of this machine, with k3s's value. Another value, such as kubeadm's, stays. */
export async function labelOwnNode({ client, time, logger, ownNodes }: LabelDeps, signal: CancelSignal): Promise<void> {
  const resource = client.resource(nodes);
  for (; !signal.aborted; await sleep(time, everyMs, signal)) {
    try {
      for (const name of ownNodes()) {
        const node = await resource.get({ name }, { resourceVersion: '0', signal }).catch((error: unknown) => {
          if (!isStatus(error, 'NotFound')) throw error;
        });
        if (!node || node.metadata.labels?.[label] !== undefined) continue;
        await resource.patch(
          { name },
          { type: 'merge', body: { metadata: { labels: { [label]: 'true' } } } },
          { signal },
        );
      }
    } catch (error) {
      if (!signal.aborted) logger.log('warn', 'cannot label the node of this machine, retrying', { error });
    }
  }
}
