import { invariant } from '@trireme/base';
import { commitMark, learnCommit } from './commit.ts';
import { campaign, handleVote, handleVoteResponse, hasLiveLeader } from './election.ts';
import { proposeAsLeader } from './leader.ts';
import { becomeFollower, findLeader, type Node, send } from './node.ts';
import { addRead, recordReadAck } from './read-index.ts';
import {
  handleAppend,
  handleAppendResponse,
  handleHeartbeat,
  handleHeartbeatResponse,
  handleSnapshot,
} from './replication.ts';
import { bestSuccessor, transferLeadership } from './transfer.ts';
import { type MemberId, type Message, noMember } from './types.ts';

export function handOver(node: Node, target: MemberId, except?: ReadonlySet<MemberId>): boolean {
  if (node.role === 'leader') {
    transferLeadership(node, target === noMember ? bestSuccessor(node, except) : target);
    return node.transferee !== noMember;
  }
  if (node.leader === noMember) return false;
  send(node, node.leader, { type: 'transfer', target }, 0);
  return true;
}

export function step(node: Node, message: Message): void {
  if (message.term === 0) stepTermless(node, message);
  else if (message.term < node.term) answerOldTerm(node, message);
  else if (message.term === node.term || enterTerm(node, message)) stepInTerm(node, message);
}

function stepTermless(node: Node, message: Message): void {
  if (message.type === 'read-index-response') node.reads.push({ context: message.context, index: message.index });
  // A member that no longer leads does not answer: the sender's host asks again.
  if (node.role !== 'leader') return;
  if (message.type === 'propose') proposeAsLeader(node, message.entries);
  else if (message.type === 'read-index') addRead(node, message);
  else if (message.type === 'transfer') handOver(node, message.target);
}

/** Enters a newer term. Returns false if the message must be ignored. */
function enterTerm(node: Node, message: Message): boolean {
  if (message.type === 'vote') {
    if (!message.transfer && hasLiveLeader(node)) return false;
    if (message.pre) return true;
  }
  // A granted pre-vote has the requested term, which no member has entered.
  if (message.type === 'vote-response' && message.pre && message.granted) return true;
  becomeFollower(node, message.term, isFromLeader(message) ? message.from : noMember);
  return true;
}

function answerOldTerm(node: Node, message: Message): void {
  // This answer tells a leader of an older term to step down. It would hear of the newer term in no other way.
  if (isFromLeader(message)) send(node, message.from, { type: 'append-response', index: 0 });
  else if (message.type === 'vote' && message.pre)
    send(node, message.from, { type: 'vote-response', pre: true, granted: false, commit: commitMark(node) });
}

function stepInTerm(node: Node, message: Message): void {
  switch (message.type) {
    case 'vote':
      handleVote(node, message);
      break;
    case 'vote-response':
      handleVoteResponse(node, message);
      break;
    case 'append':
    case 'commit':
    case 'heartbeat':
    case 'snapshot':
      stepFromLeader(node, message);
      break;
    case 'append-response':
      if (node.role === 'leader') handleAppendResponse(node, message);
      break;
    case 'heartbeat-response':
      if (node.role !== 'leader') break;
      handleHeartbeatResponse(node, message);
      recordReadAck(node, message.from, message.readRound);
      break;
    case 'timeout-now':
      // The leader asked this member to take over, so a pre-vote is not needed.
      campaign(node, 'transfer');
      break;
  }
}

type FromLeader = Message & { readonly type: 'append' | 'commit' | 'heartbeat' | 'snapshot' };

function isFromLeader(message: Message): message is FromLeader {
  const { type } = message;
  return type === 'append' || type === 'commit' || type === 'heartbeat' || type === 'snapshot';
}

function stepFromLeader(node: Node, message: FromLeader): void {
  invariant(node.role !== 'leader', `two leaders in term ${node.term}: ${node.id} and ${message.from}`);
  if (node.role !== 'follower') becomeFollower(node, node.term, message.from);
  findLeader(node, message.from);
  if (message.type === 'append') handleAppend(node, message);
  else if (message.type === 'commit') learnCommit(node, message.commit);
  else if (message.type === 'heartbeat') handleHeartbeat(node, message);
  else handleSnapshot(node, message);
}
