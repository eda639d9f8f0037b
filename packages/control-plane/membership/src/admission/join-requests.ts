import { CodedError, parseIp } from '@trireme/base';
import type { StoreMemberInfo } from '@trireme/ports';
import { type AgentJoinRequest, BadRequest, type ServerJoinRequest } from '../messages.ts';

/**
 * The members that a joining server replaces: a member with its peer URL, and the member that it names as its former self.
 * Such a member has lost its data, votes and acknowledged entries included, so it must never vote again.
 */
export function replacedMembers(
  members: readonly StoreMemberInfo[],
  { name, peerUrl, replaces }: ServerJoinRequest,
): readonly StoreMemberInfo[] {
  return members.filter(
    (each) => each.peerUrls.includes(peerUrl) || (String(each.id) === replaces && each.name === name),
  );
}

/** The refusal of a server that would replace a member that answers. Both have the same address, or one has a copy of the other's files. */
export function stillRuns(other: StoreMemberInfo, { peerUrl }: ServerJoinRequest): CodedError {
  const own = other.peerUrls.includes(peerUrl)
    ? `has the address ${peerUrl} too. Join with an address that only this machine has: --advertise-address ADDRESS`
    : 'has this name. Join with another --name';
  return new CodedError(
    'name-taken',
    `the member ${other.name || other.id} runs, and ${own}. If this machine replaces that member, stop it first, or run on another member: ./trireme member remove ${other.id}`,
  );
}

/**
 * The refusal of a server whose name another member has. Undefined if there is none. That member is not replaced, because it may
 * be a running machine with the same host name.
 */
export function nameConflict(
  members: readonly StoreMemberInfo[],
  { memberId, name }: ServerJoinRequest,
): CodedError | undefined {
  const other = members.find((each) => each.name === name && String(each.id) !== memberId);
  if (!other) return undefined;
  return new CodedError(
    'name-taken',
    `the member at ${other.peerUrls.join(', ')} is called ${name} too. If this machine replaces it, run on a member: ./trireme member remove ${other.id}. Otherwise join with another --name`,
  );
}

export function checkServerRequest({ memberId, name, peerUrl, readsEncryptedSecrets }: ServerJoinRequest): void {
  if (!readsEncryptedSecrets)
    throw new BadRequest(
      'join: this cluster encrypts its Secrets, and the version of trireme on this machine cannot read them. ' +
        'Install the version of the other servers (./trireme version), then join again',
    );
  if (!/^[1-9]\d{0,15}$/.test(memberId) || Number(memberId) > Number.MAX_SAFE_INTEGER)
    throw new BadRequest(`join: "${memberId}" is not a member id: a number from 1 to 2^53 - 1 is required`);
  if (typeof name !== 'string' || !/^https?:\/\/[^\s/]+/.test(peerUrl))
    throw new BadRequest('join: a member needs a name, and a URL at which the other members reach it');
}

export function checkSameStore(
  joining: Pick<ServerJoinRequest, 'usesEtcd'>,
  cluster: Pick<ServerJoinRequest, 'usesEtcd'>,
): void {
  if (!joining.usesEtcd === !cluster.usesEtcd) return;
  throw new BadRequest(
    cluster.usesEtcd
      ? 'this cluster keeps its data in an etcd. Give --etcd-servers and the other flags for etcd as on its servers'
      : "this cluster keeps its data in Trireme's own store. Leave out --etcd-servers",
  );
}

export function checkAgentRequest({ nodeName, addresses }: AgentJoinRequest): void {
  if (!/^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/.test(nodeName)) {
    throw new BadRequest(
      `join: "${nodeName}" is not a valid node name: use lower case letters, digits, dashes and dots`,
    );
  }
  const wrong = addresses.find((address) => !parseIp(String(address)));
  if (wrong !== undefined)
    throw new BadRequest(`join: "${wrong}" is not a valid node address: an IP address is required`);
}
