import { readKubeconfig } from '@trireme/adapter-credentials';
import { createHttpsTransport } from '@trireme/adapter-http';
import { isRunning } from '@trireme/adapter-supervisor';
import { readNodeIdentity } from '@trireme/agent';
import { messageOf } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { type MemberReport, statusPath } from '@trireme/membership';
import { memberKubeconfig, readMemberRecord } from '@trireme/membership/node';
import type { HttpTransport } from '@trireme/ports';
import { isNodeReady } from '@trireme/rules/nodes';
import type { ApiObject } from '@trireme/schema';
import type { Lease } from '@trireme/schema/types/coordination/v1';
import type { Node } from '@trireme/schema/types/core/v1';
import { type PartPlace, versionOfKubelet, versionText } from '@trireme/upgrade-api';
import { connectAsNode, timed } from '../api-requests.ts';
import { tableOf } from './running-process.ts';

export const configMaps = '/api/v1/namespaces/kube-system/configmaps';
/** The object with which a member's writes are checked. */
export const probe = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'trireme-upgrade-check-' } };

/** Returns the first check that a member or node fails, as the rest of a sentence. It must have started at `sinceMs` or later. */
export async function checkPart(
  place: PartPlace,
  version: string | undefined,
  sinceMs: number,
): Promise<string | undefined> {
  const transport = place.role === 'member' ? connectToMember(place) : connectAsNode(place.directory, 'kubeletClient');
  try {
    const problem = await (place.role === 'member'
      ? checkMember(transport, version)
      : checkNode(transport, place, version, sinceMs));
    return problem ?? checkProcesses(place, sinceMs);
  } catch (error) {
    return `fails a request: ${messageOf(error)}`;
  } finally {
    await transport.close?.();
  }
}

function connectToMember({ directory, url }: PartPlace): HttpTransport {
  const { server, ...tls } = readKubeconfig(memberKubeconfig(directory), readMemberRecord(directory)?.clusterName);
  return createHttpsTransport({ endpoints: [url ?? server], tls });
}

async function checkMember(transport: HttpTransport, version: string | undefined): Promise<string | undefined> {
  const report = await requestJson<MemberReport>(transport, timed('GET', statusPath));
  if (report.version !== version) return `did not start: ${versionText(report.version)} answers`;
  if (!report.ready) return 'is not ready';
  if (report.leaderId === '0') return 'knows no leader';
  const { metadata } = await requestJson<ApiObject>(transport, timed('POST', configMaps, probe));
  const path = `${configMaps}/${metadata.name}`;
  await requestJson(transport, timed('GET', path)).finally(() => requestJson(transport, timed('DELETE', path)));
  // Only a member that can decrypt Secrets lists them.
  await requestJson(transport, timed('GET', '/api/v1/secrets?limit=1'));
  const { revision } = await requestJson<MemberReport>(transport, timed('GET', statusPath));
  return revision >= Number(metadata.resourceVersion) ? undefined : 'has not caught up';
}

async function checkNode(
  transport: HttpTransport,
  { directory }: PartPlace,
  version: string | undefined,
  sinceMs: number,
): Promise<string | undefined> {
  const name = readNodeIdentity(directory)?.nodeName;
  const node = await requestJson<Node>(transport, timed('GET', `/api/v1/nodes/${name}`));
  const reported = versionOfKubelet(node.status?.nodeInfo?.kubeletVersion);
  if (reported !== version) return `did not start: the Node shows ${versionText(reported)}`;
  if (!isNodeReady(node)) return 'is not Ready';
  const lease = await requestJson<Lease>(
    transport,
    timed('GET', `/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${name}`),
  );
  return Date.parse(lease.spec?.renewTime ?? '') >= sinceMs ? undefined : 'sends no heartbeat';
}

/** Controllers, containerd and the proxy. A simulated node has none, and so writes no table. */
function checkProcesses(place: PartPlace, sinceMs: number): string | undefined {
  const table = tableOf(place);
  if (!table) return undefined;
  if (!isRunning(table.supervisor) || table.supervisor.startedAtMs < sinceMs) return 'has not started its processes';
  // A process that keeps ending runs for moments too.
  const isSteady = ({ quickDeaths, startedAtMs = 0 }: (typeof table.processes)[number]) =>
    quickDeaths < 2 || Date.now() - startedAtMs > 10_000;
  const failing = table.processes.find((each) => !isRunning(each) || !isSteady(each));
  return failing && `cannot keep its process "${failing.name}" running`;
}
