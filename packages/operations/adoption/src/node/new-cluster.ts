import { createSystemTime } from '@trireme/adapter-system';
import { nodeTransport, readNodeIdentity } from '@trireme/agent';
import { withTimeout } from '@trireme/async';
import { type ApiClient, createApiClient, requestJson } from '@trireme/client';
import type { HttpTransport } from '@trireme/ports';
import { adoptionAnnotation } from '@trireme/rules/nodes';
import { nodes } from '@trireme/schema/resources';
import { connect, serverTarget } from '@trireme/target';
import { pathsOf } from './old-runtime.ts';
import { type AdoptionRecord, refusal } from './record.ts';
import { until } from './until.ts';

/** Asks Trireme: on the server as an administrator, and elsewhere as the node. */
export async function askNewCluster<T>(
  record: AdoptionRecord,
  work: (client: ApiClient, transport: HttpTransport) => Promise<T>,
): Promise<T> {
  const identity = record.from ? undefined : readNodeIdentity(pathsOf(record).root);
  const transport = identity ? nodeTransport(() => identity) : connect(serverTarget(record.serverDir));
  const time = createSystemTime();
  const giveUp = (): never => {
    throw refusal('Trireme does not answer. See ./trireme status');
  };
  try {
    // The server may be busy, or starting after a boot.
    await until(30_000, () => requestJson(transport, { path: '/version', signal: AbortSignal.timeout(30_000) }));
    return await withTimeout(time, 120_000, () => work(createApiClient(transport, { time }), transport), giveUp);
  } finally {
    await transport.close?.();
  }
}

export async function markNode(client: ApiClient, name: string, state: 'moved' | 'returned' | null): Promise<void> {
  const body = { metadata: { annotations: { [adoptionAnnotation]: state } } };
  await client.resource(nodes).patch({ name }, { type: 'merge', body });
}
