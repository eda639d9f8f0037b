import { isStatus } from '@trireme/api-machinery';
import type { ApiClient } from '@trireme/client';
import type { HttpRequest, HttpResponse, StoreMember } from '@trireme/ports';
import { nodes } from '@trireme/schema/resources';
import { machineMark, nodeKeyAnnotation } from '../../admission/node-claim.ts';
import { type ListedMember, membersPath, nodesPath, snapshotPath } from '../../messages.ts';
import type { RemovedMachines } from '../machines/removed-machines.ts';
import { json, text } from './member-route.ts';

export interface MachineDeps {
  readonly client: ApiClient;
  readonly store: Pick<StoreMember, 'id' | 'members' | 'removeMember' | 'snapshot'>;
  readonly removed: RemovedMachines;
}

/** Removes nodes and members, and copies the store, for administrators. */
export async function answerMachineRequest(
  deps: MachineDeps,
  { method, path, signal }: HttpRequest,
): Promise<HttpResponse> {
  if (method === 'POST' && path === snapshotPath) {
    const { sizeBytes, pieces } = await deps.store.snapshot(signal && { signal });
    return {
      status: 200,
      headers: { 'content-type': 'application/octet-stream', 'content-length': String(sizeBytes) },
      body: pieces,
    };
  }
  if (method === 'GET' && path === membersPath) return json(await listMembers(deps));
  const name = decodeURIComponent(path.slice(path.lastIndexOf('/') + 1));
  if (method === 'DELETE' && path.startsWith(`${nodesPath}/`)) return removeNode(deps, name);
  if (method === 'DELETE' && path.startsWith(`${membersPath}/`)) return removeMember(deps, name);
  return text(404, `no ${method} ${path}`);
}

async function listMembers({ store }: MachineDeps): Promise<readonly ListedMember[]> {
  return (await store.members()).map(({ id, name, peerUrls, isLearner }) => ({
    id: String(id),
    name,
    peerUrl: peerUrls[0] ?? '',
    isLearner,
  }));
}

/** Refuses the machine first: a running kubelet would create its Node again. */
async function removeNode({ client, removed }: MachineDeps, name: string): Promise<HttpResponse> {
  const resource = client.resource(nodes);
  try {
    const { metadata } = await resource.get({ name });
    const key = metadata.annotations?.[nodeKeyAnnotation];
    // The certificates of another kubelet name no machine, so they are refused by the node's name.
    await removed.add(key === undefined ? `node:${name}` : machineMark(key), name);
    await resource.delete({ name });
  } catch (error) {
    if (isStatus(error, 'NotFound')) return text(404, `there is no node ${name}`);
    throw error;
  }
  return json({});
}

async function removeMember({ store }: MachineDeps, name: string): Promise<HttpResponse> {
  const members = await store.members();
  const named = members.filter((member) => member.name === name || String(member.id) === name);
  const [found] = named;
  if (!found) return text(404, `there is no member ${name}. Members: ${members.map((each) => each.name).join(', ')}`);
  if (named.length > 1)
    return text(409, `several members are called ${name}. Use an id: ${named.map(({ id }) => id).join(', ')}`);
  if (members.length === 1) return text(409, `${name} is the only member, and has the data of the cluster`);
  // A member that removes itself could stop before it has answered.
  if (found.id === store.id) return text(409, `${name} cannot remove itself. Run this command on another member`);
  await store.removeMember(found.id);
  return json({});
}
