import type { RaftOptions } from './options.ts';
import type { Progress } from './progress.ts';
import type { RaftLog } from './raft-log.ts';
import {
  type ConfigChange,
  type Configuration,
  type HardState,
  type LogIndex,
  type MemberId,
  type Message,
  type MessageContent,
  noMember,
  type RepairNeed,
  type Role,
  type SnapshotMark,
  type Term,
} from './types.ts';

export interface ReadRequest {
  readonly from: MemberId;
  readonly context: number;
  readonly askedInTerm?: Term | undefined;
}

/** The changes that take effect when a ready is on disk. */
export interface PendingPersist {
  readonly number: number;
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  /** The term in which this member's vote for itself counts from then on; 0 if there is none. */
  readonly selfVoteTerm: Term;
  /** It completes the repair of the log. */
  readonly repaired: boolean;
}

/** The whole mutable state of a member. Only the functions in this directory use it. */
export interface Node {
  readonly options: RaftOptions;
  readonly id: MemberId;
  readonly random: () => number;
  /** Monotonic time in milliseconds. Used for leases only. */
  readonly monotonic: () => number;
  readonly log: RaftLog;
  config: Configuration;
  term: Term;
  vote: MemberId;
  role: Role;
  leader: MemberId;
  electionElapsed: number;
  heartbeatElapsed: number;
  electionTimeout: number;
  /** The connection to the leader broke, as it does when a process dies. The next election then starts early. */
  leaderLost: boolean;
  /** Elections tried since then. Each waits longer, up to the normal timeout. */
  lostTries: number;
  /** With leases: the ticks for which this member votes for no other, because a leader may rely on its lease. */
  promisedTicks: number;
  /** Undefined unless this member's log is damaged. `matched`: the log equals the leader's up to this index. */
  repair: (RepairNeed & { matched: LogIndex }) | undefined;
  votes: Map<MemberId, boolean>;
  /** Leader only: the progress of all members that receive the log, this one included. */
  progress: Map<MemberId, Progress>;
  transferee: MemberId;
  transferElapsed: number;
  /** A successor was told to start an election in this term. Another member may lead at any time from then on. */
  handedOver: boolean;
  /** Counts the regular heartbeats, without those for reads. */
  beat: number;
  /** The next membership change may be proposed when this index is applied. */
  pendingConfigIndex: LogIndex;
  uncommittedBytes: number;
  /**
   * Leader only: reads that wait for the first commit of the term, for the next round, and for the answers to a round.
   */
  earlyReads: ReadRequest[];
  nextReads: ReadRequest[];
  askedReads: { readonly round: number; readonly index: LogIndex; readonly requests: readonly ReadRequest[] }[];
  readRound: number;
  readAcks: Map<MemberId, number>;
  /** With leases: the start of each unanswered round, and the end of the present lease. */
  sentRounds: { readonly round: number; readonly sentMs: number }[];
  leaseUntilMs: number;
  /** The contents of the next ready. */
  messages: Message[];
  messagesAfterPersist: Message[];
  reads: { readonly context: number; readonly index: LogIndex }[];
  snapshot: SnapshotMark | undefined;
  selfVoteTerm: Term;
  /** Membership changes that were handed out. They take effect when they are applied. */
  handedConfigs: { readonly index: LogIndex; readonly change: ConfigChange }[];
  lastHardState: HardState;
  readyNumber: number;
  persisting: PendingPersist[];
}

export function send(node: Node, to: MemberId, content: MessageContent, term = node.term): void {
  node.messages.push({ from: node.id, to, term, ...content });
}

/** For answers that promise something that must be on disk first. */
export function sendAfterPersist(node: Node, to: MemberId, content: MessageContent, term = node.term): void {
  node.messagesAfterPersist.push({ from: node.id, to, term, ...content });
}

function reset(node: Node, term: Term): void {
  if (term !== node.term) {
    node.term = term;
    node.vote = noMember;
  }
  node.leader = noMember;
  node.electionElapsed = 0;
  node.heartbeatElapsed = 0;
  node.electionTimeout = drawTimeout(node);
  node.votes = new Map();
  node.progress = new Map();
  node.transferee = noMember;
  node.transferElapsed = 0;
  node.handedOver = false;
  node.pendingConfigIndex = 0;
  node.uncommittedBytes = 0;
  node.earlyReads = [];
  node.nextReads = [];
  node.askedReads = [];
  node.readAcks = new Map();
  node.sentRounds = [];
  node.leaseUntilMs = 0;
}

/** Random, so that members do not stand for election at the same time (paper section 5.2). */
function drawTimeout(node: Node): number {
  const { electionTicks, heartbeatTicks } = node.options;
  if (!node.leaderLost) return electionTicks + Math.floor(node.random() * electionTicks);
  const window = Math.min(electionTicks, heartbeatTicks * 2 ** Math.min(node.lostTries, 10));
  return 1 + Math.floor(node.random() * window);
}

/**
 * A connection to a member broke. If that member leads, the next election starts early. If it is alive, the pre-vote
 * fails and does not disturb the leader.
 */
export function losePeer(node: Node, id: MemberId): void {
  // A lease relies on followers waiting for the whole election timeout.
  if (id !== node.leader || node.role !== 'follower' || node.options.leaseMs > 0) return;
  node.leaderLost = true;
  node.lostTries = 0;
  node.electionElapsed = 0;
  // All followers lose the connection at the same moment. Their timeouts differ, so that the first can win before the
  // next starts.
  const others = [...new Set([...node.config.voters, ...node.config.votersOutgoing])].filter((voter) => voter !== id);
  node.electionTimeout = 1 + 2 * Math.max(0, others.sort((a, b) => a - b).indexOf(node.id));
}

/** This member has voted. The candidate gets the time of a normal election. */
export function awaitElection(node: Node): void {
  node.electionElapsed = 0;
  if (!node.leaderLost) return;
  node.leaderLost = false;
  node.electionTimeout = drawTimeout(node);
}

/** A message from the leader arrived. */
export function findLeader(node: Node, leader: MemberId): void {
  node.leader = leader;
  promise(node);
  awaitElection(node);
}

/**
 * With leases, a leader that gets answers may serve reads by itself for nearly an election timeout (thesis 6.4.1). For
 * that time this member votes for no other, even in a newer term.
 */
export function promise(node: Node): void {
  if (node.options.leaseMs > 0) node.promisedTicks = node.options.electionTicks;
}

export function becomeFollower(node: Node, term: Term, leader: MemberId): void {
  reset(node, term);
  node.role = 'follower';
  node.leader = leader;
}

export function becomeCandidate(node: Node): void {
  reset(node, node.term + 1);
  node.role = 'candidate';
  node.vote = node.id;
  if (!node.leaderLost) return;
  // Votes wait for disks, which may be slow, so repeat a vote less quickly than a pre-vote.
  const half = Math.ceil(node.options.electionTicks / 2);
  node.electionTimeout = half + Math.floor(node.random() * half * Math.max(1, node.lostTries - 1));
}

/**
 * A vote was refused because another member stands too. If the leader is dead, the remaining voters may be split
 * evenly, and the missing vote will never come: try again soon.
 */
export function tryAgainSoon(node: Node): void {
  if (node.role !== 'candidate' || !node.leaderLost) return;
  node.electionTimeout = Math.min(node.electionTimeout, node.electionElapsed + drawTimeout(node));
}

export function becomePreCandidate(node: Node): void {
  // A pre-vote starts no new term and casts no vote, so a member that cannot win does not disturb the leader (thesis 9.6).
  node.role = 'pre-candidate';
  node.votes = new Map();
  node.leader = noMember;
  node.electionElapsed = 0;
  if (node.leaderLost) node.lostTries += 1;
  node.electionTimeout = drawTimeout(node);
}

export function resetForLeadership(node: Node): void {
  node.leaderLost = false;
  reset(node, node.term);
  node.role = 'leader';
  node.leader = node.id;
}
