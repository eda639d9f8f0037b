import { hasCode } from '@trireme/base';
import type { Logger, StoreMember, StoreMemberInfo } from '@trireme/ports';
import { nameConflict, replacedMembers, stillRuns } from '../../admission/join-requests.ts';
import type { ServerJoinAnswer, ServerJoinRequest } from '../../messages.ts';

export interface AdmittedMember extends Pick<ServerJoinAnswer, 'memberId' | 'clusterName' | 'peers'> {
  /** The ids of the members that were removed for the new one. */
  readonly replaced: readonly string[];
}

export interface AdmitMemberDeps {
  readonly member: Pick<StoreMember, 'members' | 'addMember' | 'removeMember'>;
  readonly logger: Logger;
  /** Whether this very member runs now. Another program at its address does not count. */
  answers(member: StoreMemberInfo): Promise<boolean>;
}

/**
 * Adds a server to the store as a learner, which becomes a voter when it has caught up, and removes the members that it
 * replaces, unless one of them answers. The server chooses its id, so a repeated request changes nothing.
 */
export async function admitMember(
  { member, logger, answers }: AdmitMemberDeps,
  clusterName: string,
  request: ServerJoinRequest,
): Promise<AdmittedMember> {
  const { memberId, name, peerUrl } = request;
  const id = BigInt(memberId);
  const before = await member.members();
  const isNew = !before.some((each) => each.id === id);
  const replaced = isNew ? replacedMembers(before, request) : [];
  if (isNew) {
    const conflict = nameConflict(
      before.filter((each) => !replaced.includes(each)),
      request,
    );
    if (conflict) throw conflict;
    for (const lost of replaced) if (await answers(lost)) throw stillRuns(lost, request);
    for (const lost of replaced) {
      logger.log('warn', 'a member lost its data and joins as a new one', { lost: lost.id, joins: id, peerUrl });
      await ignoreError('member-not-found', member.removeMember(lost.id));
    }
    // A concurrent request of the same member may have added it.
    const added = member.addMember({ id, name, peerUrls: [peerUrl], isLearner: true, promoteWhenReady: true });
    await ignoreError('member-exists', added);
  }
  const members = await member.members();
  // Two servers of one name may have asked at once. The new one has no data yet, so it can still be removed.
  const conflict = isNew && nameConflict(members, request);
  if (conflict) {
    await ignoreError('member-not-found', member.removeMember(id));
    throw conflict;
  }
  const peers = members.map((each) => ({ id: String(each.id), url: each.peerUrls[0] ?? '' }));
  return { memberId, clusterName, peers, replaced: replaced.map((each) => String(each.id)) };
}

async function ignoreError(code: string, done: Promise<unknown>): Promise<void> {
  try {
    await done;
  } catch (error) {
    if (!hasCode(error, code)) throw error;
  }
}
