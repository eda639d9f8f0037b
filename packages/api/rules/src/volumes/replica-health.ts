/** The record of a replicated volume in plain words, for all that shows volumes or guards their last copy. */
import type { Node, PersistentVolume } from '@trireme/schema/types/core/v1';
import { isNodeReady } from '../nodes/node-state.ts';
import { placementProblem, placeReplica, replicaOfferOf } from './replica-placement.ts';
import { isOutdated, isReplicated, type Replica, type Replicas, replicasAnnotation, replicasOf } from './replicas.ts';

export interface CopyHealth {
  readonly node: string;
  /** Only a 'good' copy is known to have every write, and to get the next one. */
  readonly state:
    | 'good'
    | 'unknown'
    | 'new'
    | 'starting'
    | 'unconfirmed'
    | 'disconnected'
    | 'syncing'
    | 'outdated'
    | 'failed'
    | 'missing';
  /** Continues "the copy is", such as "good, in use" or "catching up, 40%". */
  readonly text: string;
  /** It may have every write, and no other copy is known to be good. */
  readonly isIrreplaceable: boolean;
}

export interface ReplicaHealth {
  /** 'creating' and 'deleting': there is no data to lose. 'degraded': one good copy. 'unavailable': none is known. */
  readonly state: 'healthy' | 'creating' | 'deleting' | 'degraded' | 'unavailable';
  readonly copies: readonly CopyHealth[];
  readonly goodCopies: number;
  /** `text` continues "the volume", and `remedy` is sentences. Neither has a final period. */
  readonly problem?: { readonly text: string; readonly remedy: string };
}

/** Undefined if the volume is not replicated. `nodes` are all nodes of the cluster. */
export function replicaHealth(volume: PersistentVolume, nodes: readonly Node[]): ReplicaHealth | undefined {
  if (!isReplicated(volume)) return undefined;
  const record = replicasOf(volume);
  const lost = (text: string, remedy: string): ReplicaHealth => ({
    state: 'unavailable',
    copies: [],
    goodCopies: 0,
    problem: { text, remedy },
  });
  if (!record)
    return lost(
      'has a damaged record of its copies',
      `Set its annotation ${replicasAnnotation} to assignment.record of the file replicas/${volume.metadata.name}/copy.json on a node with a copy`,
    );
  if (record.copies.length === 0 && volume.status?.phase === 'Bound')
    return lost(
      'has no copies: they were deleted with an earlier claim',
      'Create the claim again, and restore it from a backup',
    );
  const copies = copiesOf(record, nodes);
  const good = copies.filter(({ state }) => state === 'good');
  const counts = { copies, goodCopies: good.length };
  if (copies.length === 0) return { state: 'deleting', ...counts };
  if (good.length > 1) return { state: 'healthy', ...counts };
  const facts = { volume, record, nodes, copies };
  const details = copies.map(({ node, text }) => `the copy on ${node} is ${text}`).join('; ');
  const result = (state: ReplicaHealth['state'], text: string, remedy: string): ReplicaHealth => ({
    state,
    ...counts,
    problem: { text: `${text}: ${details}`, remedy },
  });
  if (record.phase === 'blank' && !record.confirmedBy) return result('creating', 'is being created', checkLink(record));
  if (good[0]) return result('degraded', 'has one good copy', remedyForOne(good[0].node, facts));
  return result('unavailable', 'has no copy that is known to be good', remedyForNone(facts));
}

type Verdict = Pick<CopyHealth, 'state' | 'text'>;

function copiesOf(record: Replicas, nodes: readonly Node[]): readonly CopyHealth[] {
  const judged = record.copies.map((copy) => ({ copy, ...judge(copy, record, silenceOf(copy, nodes)) }));
  const whole = judged.filter(({ state }) => state === 'good');
  // Disconnected copies are equal only until the next write.
  const isSplit = whole.some(({ copy }) => copy.state?.condition !== 'Paired');
  const good = isSplit ? [whole.find(({ copy }) => copy.state?.isPrimary) ?? whole[0]] : whole;
  return judged.map((each) => {
    const { copy, ...verdict } = each;
    const mayHaveAll = record.confirmedBy !== undefined || (record.phase !== 'blank' && !isOutdated(copy));
    const isCutOff = whole.includes(each) && !good.includes(each);
    return {
      node: copy.node,
      ...(isCutOff ? { state: 'disconnected', text: 'disconnected' } : verdict),
      isIrreplaceable: mayHaveAll && good.every((other) => other === each),
    };
  });
}

/** Why the last report of the copy no longer counts. */
function silenceOf(copy: Replica, nodes: readonly Node[]): string | undefined {
  const node = nodes.find(({ metadata }) => metadata.name === copy.node);
  if (!node) return 'its node was removed';
  if (!isNodeReady(node)) return 'its node is not ready';
  const offer = replicaOfferOf(node);
  return typeof offer === 'string' ? offer : undefined;
}

function judge(copy: Replica, record: Replicas, silence: string | undefined): Verdict {
  if (silence !== undefined) {
    const state = isOutdated(copy) && !record.confirmedBy ? 'outdated' : 'unknown';
    return { state, text: `${state} (${silence})` };
  }
  if (record.confirmedBy) {
    const waitsFor = record.confirmedBy.includes(copy.node) ? 'the other node' : 'its node';
    return { state: 'unknown', text: `unknown (${waitsFor} has not confirmed the restored record)` };
  }
  const { state, text } = reported(copy, record);
  return { state, text: copy.state?.problem ? `${text} (${copy.state.problem})` : text };
}

function reported(copy: Replica, { phase }: Replicas): Verdict {
  const { condition, isPrimary, syncedPercent } = copy.state ?? {};
  if (condition === 'Failed') return { state: 'failed', text: 'on a failed disk' };
  if (condition === 'Missing' && copy.order !== 'create') return { state: 'missing', text: 'missing' };
  if (copy.order === 'create' || phase === 'blank') return { state: 'new', text: 'new' };
  if (syncedPercent !== undefined) return { state: 'syncing', text: `catching up, ${syncedPercent}%` };
  if (condition === 'Incomplete') return { state: 'outdated', text: 'incomplete' };
  if (isOutdated(copy)) return { state: 'outdated', text: 'outdated' };
  if (condition === 'Starting') return { state: 'starting', text: 'starting' };
  if (condition === 'Unconfirmed')
    return { state: 'unconfirmed', text: 'unconfirmed (it has not met the other copy since it started)' };
  if (condition === 'Paired' || condition === 'Unpaired')
    return { state: 'good', text: isPrimary ? 'good, in use' : 'good' };
  return { state: 'unknown', text: 'unknown (its node has not reported it)' };
}

interface Facts {
  readonly volume: PersistentVolume;
  readonly record: Replicas;
  readonly nodes: readonly Node[];
  readonly copies: readonly CopyHealth[];
}

const checkLink = ({ copies, port }: Replicas): string =>
  `If this lasts, check that ${copies.map(({ node }) => node).join(' and ')} reach each other at TCP port ${port}`;

/** NAMESPACE/NAME, as the commands take it. Without a claim, these very words. */
export const claimOfVolume = ({ spec: { claimRef } }: PersistentVolume): string =>
  `${claimRef?.namespace ?? 'NAMESPACE'}/${claimRef?.name ?? 'NAME'}`;

function remedyForOne(goodNode: string, { volume, record, nodes, copies }: Facts): string {
  const other = record.copies.find(({ node }) => node !== goodNode);
  const state = copies.find(({ node }) => node !== goodNode)?.state;
  if (state === 'syncing') return "Wait until it has caught up; 'trireme volume list' shows the progress";
  const isSilent = other !== undefined && silenceOf(other, nodes) !== undefined;
  const isBroken = state === 'failed' || (!isSilent && other?.state?.problem !== undefined);
  if (other && !isSilent && !isBroken && state !== 'missing') return checkLink(record);
  const placement = placeReplica(volume, goodNode, { nodes, volumes: [], pods: [] });
  if (!other || state === 'missing' || !nodes.some(({ metadata }) => metadata.name === other.node))
    return placement.candidates.length > 0
      ? 'Wait while the cluster builds a second copy'
      : `Add or prepare a node: ${placementProblem(placement)}`;
  const repair = `${isSilent ? 'Start or repair' : 'Repair or free the disk of'} ${other.node}`;
  const target = placement.candidates.find((node) => node !== other.node);
  if (target === undefined) return `${repair}, or add a node: ${placementProblem(placement)}`;
  return `${repair}, or wait until the cluster rebuilds the copy. To begin now: trireme volume move ${claimOfVolume(volume)} --from ${other.node} --to ${target}`;
}

/** A restore needs a volume that works. */
const startAgain = 'delete the claim, create it again, and restore it from a backup';

function remedyForNone({ volume, record, nodes, copies }: Facts): string {
  const isDown = (copy: Replica): boolean =>
    silenceOf(copy, nodes) !== undefined || copy.state?.condition === 'Failed' || copy.state?.condition === 'Missing';
  if (record.copies.some(({ order, state }) => order === 'force' && state?.condition === 'Incomplete'))
    return `The forced copy cannot serve. Start the node of another copy, and run 'trireme volume force ${claimOfVolume(volume)} --node NODE'. Otherwise ${startAgain}`;
  const down = record.copies.filter(isDown);
  if (down.length === 0)
    return record.confirmedBy || copies.length === 1
      ? "If this lasts, read the agent's log on the nodes of the copies"
      : checkLink(record);
  const needed = down.filter((copy) => record.confirmedBy || !isOutdated(copy));
  const names = (needed.length > 0 ? needed : down).map(({ node }) => node).join(' and ');
  const whole = [...record.copies, ...record.retired.toReversed()].find(
    (copy) => !isDown(copy) && copy.order !== 'create' && copy.state?.condition !== 'Incomplete',
  );
  const lastResort = whole
    ? `accept the loss of its newer writes: trireme volume force ${claimOfVolume(volume)} --node ${whole.node}`
    : startAgain;
  return `Start or repair ${names}. If the data there is lost for good, ${lastResort}`;
}
