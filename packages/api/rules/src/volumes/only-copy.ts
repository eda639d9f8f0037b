import type { Node, PersistentVolume } from '@trireme/schema/types/core/v1';
import { nodeOfVolume } from './local-path.ts';
import { claimOfVolume, replicaHealth } from './replica-health.ts';
import { isHeldByMove } from './reserve-volume.ts';

/** Data that would leave the cluster with its node. The texts have no final period. */
export interface OnlyCopy {
  readonly isReplicated: boolean;
  /** Begins with the node's name. */
  readonly text: string;
  readonly remedy: string;
}

/** Undefined if the volume does not need the node, or is of no built-in class. */
export function onlyCopyOn(node: string, volume: PersistentVolume, nodes: readonly Node[]): OnlyCopy | undefined {
  const [claim, isBound] = [claimOfVolume(volume), volume.status?.phase === 'Bound' || isHeldByMove(volume)];
  if (isBound && nodeOfVolume(volume) === node) {
    const remedy = `Move it with 'trireme volume move ${claim} --to NODE', or give it two copies with --class replicated`;
    return { isReplicated: false, text: `${node} has the only data of the claim ${claim}`, remedy };
  }
  const { copies = [], problem } = replicaHealth(volume, nodes) ?? {};
  const own = copies.find((copy) => copy.node === node);
  if (!own?.isIrreplaceable || !problem) return undefined;
  const subject = isBound ? `the claim ${claim}` : `the volume ${volume.metadata.name}`;
  const others = copies.filter((copy) => copy !== own).map((copy) => `, and the copy on ${copy.node} is ${copy.text}`);
  const text = `${node} ${own.state === 'good' ? 'has' : 'may have'} the only good copy of ${subject}${others.join('')}`;
  return { isReplicated: true, text, remedy: problem.remedy };
}
