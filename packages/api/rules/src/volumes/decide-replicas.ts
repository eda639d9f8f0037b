/** The third vote of a replicated volume: who may write alone, which copy is outdated, and where a new one is built. */
import type { ReplicaReport } from './replica-protocol.ts';
import { isOutdated, nextSerial, type Replica, type Replicas } from './replicas.ts';

export interface ReplicaFacts {
  readonly nowMs: number;
  /** The node that reports, by its certificate. */
  readonly node: string;
  /** The record that the node had on its disk before it looked at its copy. */
  readonly known: Replicas | undefined;
  readonly report: ReplicaReport;
  /** The Node of the other copy. */
  readonly peerNode: 'ready' | 'not-ready' | 'gone';
  /** The result of `placeReplica` beside the reporting node. */
  readonly candidates: readonly string[];
  readonly rebuildAfterMs: number;
}

export interface ReplicaDecision {
  readonly record: Replicas;
  /** Holds only after the store has accepted `record` in place of the record that was read. */
  readonly mayWriteAlone: boolean;
}

/** A restore or recovery raises the store's revision by more than this: see `nextRevision`. */
const leap = 500_000;

/**
 * Keeps the record's revision close to that of the store, and doubts the record after a leap. Apply it before `decideReplicas`.
 * `writtenAt`: the revision of the volume, which stands in for that of a new record.
 */
export function atRevision(record: Replicas, revision: number, writtenAt = revision): Replicas {
  const distance = Math.abs(revision - (record.revision || writtenAt));
  if (distance > leap) return { ...record, revision, confirmedBy: [] };
  return distance > leap / 10 || record.revision === 0 ? { ...record, revision } : record;
}

/** The record after the report of a node. */
export function decideReplicas(stored: Replicas, facts: ReplicaFacts): ReplicaDecision {
  const { node, known, report, nowMs } = facts;
  const record = withReport(newestOf(stored, facts), facts);
  const own = record.copies.find((copy) => copy.node === node);
  if (!own || known?.serial !== record.serial) return { record, mayWriteAlone: false };
  const pair = { record, own, peer: record.copies.find((copy) => copy !== own), serial: nextSerial(record, nowMs) };
  if (record.confirmedBy) return { record: confirm(pair, facts), mayWriteAlone: false };
  const change = advance(pair, facts) ?? mark(pair, facts) ?? rebuild(pair, facts);
  const next = { ...record, ...change };
  const isOnlyGood = next.copies.every((copy) => isOutdated(copy) === (copy.node !== node));
  const mayWriteAlone = report.needsMark && isOnlyGood && (own.order === 'force' || conditionOf(own) === 'Unpaired');
  // A new serial voids all reports that are still on their way, such as one that would remove the mark.
  return { record: change || mayWriteAlone ? { ...next, serial: pair.serial } : record, mayWriteAlone };
}

interface Pair {
  readonly record: Replicas;
  readonly own: Replica;
  readonly peer: Replica | undefined;
  /** The next serial. */
  readonly serial: number;
}

type Change = Partial<Replicas> | undefined;

const conditionOf = (copy: Replica) => copy.state?.condition;

function changed({ record }: Pick<Pair, 'record'>, copy: Replica, fields: Partial<Replica>): Pick<Replicas, 'copies'> {
  return { copies: record.copies.map((each) => (each === copy ? { ...each, ...fields } : each)) };
}

/** A node saves each record before it acts on it. If it knows a newer one, the store has gone back in time. */
function newestOf(stored: Replicas, { node, known }: ReplicaFacts): Replicas {
  const mayKnow = stored.confirmedBy !== undefined || stored.copies.some((copy) => copy.node === node);
  if (!known || known.serial <= stored.serial || !mayKnow) return stored;
  return { ...known, port: stored.port, revision: stored.revision, confirmedBy: [] };
}

/** Notes the state of the node's copy, and forgets the retired copies that the node no longer has. */
function withReport(record: Replicas, { node, known, report }: ReplicaFacts): Replicas {
  if (known?.serial !== record.serial) return record;
  const { id, condition, isPrimary, syncedPercent, problem } = report;
  const diskBytes = Number.isSafeInteger(report.diskBytes) ? report.diskBytes : undefined;
  const noted = (copy: Replica): Replica => {
    if (copy.node !== node) return copy;
    if (copy.id !== id) return { ...copy, state: { condition: 'Missing', isPrimary: false, problem } };
    return { ...copy, state: { condition, isPrimary, syncedPercent, problem, diskBytes } };
  };
  const retired = record.retired.filter((copy) => copy.node !== node || copy.id === id);
  // A retired copy is never started, so only its last state says whether it is whole.
  const kept = (copy: Replica): Replica =>
    condition === 'Starting' && copy.node === node && copy.state
      ? { ...copy, state: { ...copy.state, isPrimary: false } }
      : noted(copy);
  return { ...record, copies: record.copies.map(noted), retired: retired.map(kept) };
}

/** A record counts again when the nodes of all its copies know no newer one. A node without its data has lost that knowledge too. */
function confirm({ record, own, serial }: Pair, { report }: ReplicaFacts): Replicas {
  if (report.id !== own.id && own.order !== 'create') return record;
  const confirmedBy = [...new Set([...(record.confirmedBy ?? []), own.node])];
  const isConfirmed = record.copies.every(({ node }) => confirmedBy.includes(node));
  return isConfirmed ? { ...record, serial, confirmedBy: undefined } : { ...record, confirmedBy };
}

/** Ends the orders and phases that the node has completed. */
function advance(pair: Pair, { report }: ReplicaFacts): Change {
  const { record, own } = pair;
  const condition = conditionOf(own);
  const isCreated = own.order === 'create' && condition !== 'Missing';
  const isForced = own.order === 'force' && condition === 'Unpaired' && report.standsAlone;
  if (isCreated || isForced) return changed(pair, own, { order: undefined });
  const hasData = condition === 'Paired' || condition === 'Unpaired' || condition === 'Unconfirmed';
  if (record.phase === 'blank' && hasData) return { phase: 'unformatted' };
  const isFormatted = record.phase === 'unformatted' && hasData && report.isFormatted && !isOutdated(own);
  return isFormatted ? { phase: 'ready' } : undefined;
}

/** Only a good copy sets or removes a mark, so one copy is always good. */
function mark(pair: Pair, { report, peerNode, nowMs }: ReplicaFacts): Change {
  const { record, own, peer } = pair;
  if (!peer || isOutdated(own) || record.phase === 'blank') return undefined;
  const condition = conditionOf(own);
  if (isOutdated(peer)) {
    const isEqual = condition === 'Paired' && conditionOf(peer) === 'Paired' && peer.order === undefined;
    return isEqual ? changed(pair, peer, { outdatedSinceMs: undefined }) : undefined;
  }
  if (condition === 'Failed' || condition === 'Missing') return changed(pair, own, { outdatedSinceMs: nowMs });
  // DRBD asks nobody before it writes without a failed disk. So a copy that is only 'Unconfirmed' may lack writes.
  const isPeerLost = condition === 'Unpaired' && (report.needsMark || peerNode !== 'ready');
  return isPeerLost ? changed(pair, peer, { outdatedSinceMs: nowMs, state: undefined }) : undefined;
}

/** Replaces the other copy in two steps, so that it cannot gain newer data in between. */
function rebuild(pair: Pair, facts: ReplicaFacts): Change {
  const { record, own, peer, serial } = pair;
  const { report, candidates, nowMs } = facts;
  if (record.phase === 'blank') return replaceBlank(pair, facts);
  if (isOutdated(own) || own.order !== undefined) return undefined;
  const isMoved = record.move && record.move.from === peer?.node && candidates.includes(record.move.to);
  const node = isMoved ? record.move.to : (candidates.find((name) => name !== peer?.node) ?? candidates[0]);
  const canRebuild = node !== undefined && (conditionOf(own) === 'Paired' || conditionOf(own) === 'Unpaired');
  if (peer && peer.order !== 'leave') {
    if (!canRebuild || !(isMoved ? !peer.state?.isPrimary : isGivenUp(peer, facts))) return undefined;
    return changed(pair, peer, { order: 'leave', outdatedSinceMs: peer.outdatedSinceMs ?? nowMs });
  }
  if (!canRebuild) return peer && changed(pair, peer, { order: undefined });
  if (!report.standsAlone) return undefined;
  return {
    copies: [own, { node, id: serial, order: 'create', outdatedSinceMs: nowMs }],
    retired: peer ? [...record.retired, peer] : record.retired,
    move: undefined,
  };
}

function isGivenUp(peer: Replica, { report, peerNode, nowMs, rebuildAfterMs }: ReplicaFacts): boolean {
  if (peer.outdatedSinceMs === undefined) return false;
  if (peerNode === 'gone' || (conditionOf(peer) === 'Missing' && peer.order !== 'create')) return true;
  return nowMs - peer.outdatedSinceMs >= rebuildAfterMs && report.withoutPeerMs >= rebuildAfterMs;
}

/** A volume without data waits for no node. */
function replaceBlank({ record, own, peer, serial }: Pair, { peerNode, candidates }: ReplicaFacts): Change {
  if (!peer || conditionOf(own) !== 'Incomplete') return undefined;
  const isBroken = conditionOf(peer) === 'Failed' || (conditionOf(peer) === 'Missing' && peer.order !== 'create');
  const node = candidates.find((name) => name !== peer.node) ?? candidates[0];
  if (node === undefined || (peerNode === 'ready' && !isBroken)) return undefined;
  return { copies: [own, { node, id: serial, order: 'create' }], retired: [...record.retired, peer] };
}
