import { join } from 'node:path';
import { isRunning, readProcessTable } from '@trireme/adapter-supervisor';
import { readNodeIdentity } from '@trireme/agent';
import { probe } from '@trireme/membership/node';
import type { HttpTransport } from '@trireme/ports';
import { isNodeSimulated, networkPoliciesAnnotation } from '@trireme/rules/nodes';
import type { Node } from '@trireme/schema/types/core/v1';
import { listenersOf } from './listeners.ts';
import { timeoutMs } from './observe.ts';
import { type ClientCertificate, isOverdue, isSignedBy, readPort, statusFor } from './port-facts.ts';
import type { KubeletSettings, LocalNodeFacts, NodeFacts } from './security-facts.ts';

export interface NodeProbes {
  readonly api: HttpTransport;
  readonly nowMs: number;
  /** See `Keeper.kubeletPorts`. */
  readonly relays: ReadonlyMap<string, number> | undefined;
  /** The CAs that members trust for kubelets. Undefined on a machine without a member. */
  readonly ca: readonly string[] | undefined;
  /** A certificate of a CA that the cluster does not know. */
  readonly foreign: ClientCertificate;
  /** A certificate of the cluster for a user without rights to kubelets. */
  readonly withoutRights: ClientCertificate | undefined;
}

/** `directory`: the node's data, if it is on this machine. */
export async function readNode(
  { metadata, status }: Node,
  directory: string | undefined,
  probes: NodeProbes,
): Promise<NodeFacts> {
  const { name } = metadata;
  const host = status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;
  const kubeletPort = status?.daemonEndpoints?.kubeletEndpoint?.Port;
  const own = host && kubeletPort ? { host, port: kubeletPort } : undefined;
  const relayed = probes.relays?.get(name);
  const address = relayed ? { host: '127.0.0.1', port: relayed } : own;
  const [shown, port, isVerified, foreignClient, withoutRights] = await Promise.all([
    probe<{ readonly kubeletconfig: KubeletSettings }>(probes.api, `/api/v1/nodes/${name}/proxy/configz`, timeoutMs),
    address && readPort(address, '/pods', probes.nowMs),
    address && probes.ca && isSignedBy(address, probes.ca),
    address && statusFor(address, '/pods', probes.foreign),
    probes.withoutRights ? address && statusFor(address, '/pods', probes.withoutRights) : ('no certificate' as const),
  ]);
  return {
    name,
    isRemote: probes.ca === undefined,
    leavesPolicies: metadata.annotations?.[networkPoliciesAnnotation] === 'off',
    isSimulated: isNodeSimulated({ status }),
    configuration: shown?.kubeletconfig,
    kubeletPort,
    port,
    isVerified,
    foreignClient,
    withoutRights,
    local: directory === undefined ? undefined : readLocalNode(directory, probes.nowMs),
  };
}

function readLocalNode(directory: string, nowMs: number): LocalNodeFacts | undefined {
  const table = readProcessTable(join(directory, 'run', 'agent.json'));
  const identity = table && readNodeIdentity(directory);
  if (!table || !identity) return undefined;
  const proxy = table.processes.find(({ name }) => name === 'proxy');
  return {
    agentListeners: listenersOf(table.supervisor),
    proxyListeners: listenersOf(proxy),
    hasProxy: proxy !== undefined && isRunning(proxy),
    isClientOverdue: isOverdue(identity.kubeletClient, nowMs),
  };
}
