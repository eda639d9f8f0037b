import { existsSync } from 'node:fs';
import { readKubeconfig } from '@trireme/adapter-credentials';
import { createHttpsTransport } from '@trireme/adapter-http';
import { httpsUrl } from '@trireme/adapter-system';
import { nodeTransport, readNodeIdentity } from '@trireme/agent';
import { getCondition } from '@trireme/api-machinery';
import type { MemberReport } from '@trireme/membership';
import { memberKubeconfig, probe, readMemberRecord } from '@trireme/membership/node';
import type { HttpTransport } from '@trireme/ports';
import { awaitsNetworkPlugin, fullPodRangesRemedy, podRangeProblem } from '@trireme/rules/nodes';
import type { Node } from '@trireme/schema/types/core/v1';
import { advertisedAddress, type ServerOptions } from '@trireme/server';

const answerTimeoutMs = 3000;

/** Uses a connection, and closes it. */
export async function using<T>(transport: HttpTransport, work: (transport: HttpTransport) => Promise<T>): Promise<T> {
  try {
    return await work(transport);
  } finally {
    await transport.close?.();
  }
}

/**
 * An administrator's connection to this machine's member, never to the virtual address. `choose` can name
 * other members. Undefined before the member's first start.
 */
export function memberTransport(
  options: ServerOptions,
  choose = (own: string): readonly string[] => [own],
): HttpTransport | undefined {
  const record = readMemberRecord(options.dataDir);
  const kubeconfig = memberKubeconfig(options.dataDir);
  if (!record || !existsSync(kubeconfig)) return undefined;
  const { server: _, ...tls } = readKubeconfig(kubeconfig, record.clusterName);
  return createHttpsTransport({ endpoints: choose(httpsUrl(advertisedAddress(options))), tls });
}

/** Why the member is not ready; undefined if it is. */
export async function memberProblem(options: ServerOptions): Promise<string | undefined> {
  const transport = memberTransport(options);
  if (!transport) return options.join.length > 0 ? 'it has not joined yet' : 'it starts';
  const report = await using(transport, (each) => probe<MemberReport>(each, '/trireme/v1/status', answerTimeoutMs));
  if (!report) return 'it does not answer yet';
  return report.ready ? undefined : 'it waits for the other members';
}

/** Why the node is not Ready; undefined if it is. A report from before `sinceMs` does not count. With `hasPlugin`, a missing
 * network is no problem: the user installs the plugin afterwards. */
export async function nodeProblem(
  nodeDirectory: string,
  sinceMs: number,
  hasPlugin = false,
): Promise<string | undefined> {
  const identity = readNodeIdentity(nodeDirectory);
  if (!identity) return 'it has not joined yet';
  const node = await using(
    nodeTransport(() => identity),
    (each) => getNode(each, identity.nodeName),
  );
  const full = podRangeProblem(node);
  if (full) return `${full}. ${fullPodRangesRemedy}`;
  const ready = getCondition(node?.status?.conditions, 'Ready');
  // The API's times are whole seconds.
  if (!ready || Date.parse(ready.lastHeartbeatTime ?? '') < Math.floor(sinceMs / 1000) * 1000)
    return 'it has not reported yet';
  return ready.status === 'True' || (hasPlugin && awaitsNetworkPlugin(node))
    ? undefined
    : (ready.message ?? 'it is not Ready');
}

export function getNode(transport: HttpTransport, name: string): Promise<Node | undefined> {
  return probe<Node>(transport, `/api/v1/nodes/${name}`, answerTimeoutMs);
}
