import { isStatus } from '@trireme/api-machinery';
import type { ApiClient } from '@trireme/client';
import { isNodeReady } from '@trireme/rules/nodes';
import { isUsableOn, nodeOfVolume, replicaHealth, storageClassName, volumeReportOf } from '@trireme/rules/volumes';
import type { Node, PersistentVolume } from '@trireme/schema/types/core/v1';
import { commandOf, hasClaim, readMoves } from './move/move-record.ts';
import { named, readClaims } from './read-claims.ts';

export interface ListedClaim {
  readonly namespace: string;
  readonly name: string;
  readonly class: string | undefined;
  readonly size: string | undefined;
  readonly volume: string | undefined;
  /** 'moving', a state of `ReplicaHealth`, or the claim's phase in lower case. */
  readonly state: string;
  /** With a copy, or for other storage those to which the volume is limited. */
  readonly nodes: readonly string[];
  /** Only the built-in classes report them. */
  readonly copies: readonly { readonly node: string; readonly state: string; readonly text: string }[];
  /** Sentences with the remedy. */
  readonly problem?: string | undefined;
}

export async function listClaims(client: ApiClient, only: string | undefined): Promise<readonly ListedClaim[]> {
  const { claims, volumes, nodes } = await readClaims(client, only);
  const moves = await readMoves(client).catch((error) => (isStatus(error, 'Forbidden') ? [] : Promise.reject(error)));
  // A move to another class can have stopped before it has created its claim again.
  const absent = moves
    .filter((move) => move.namespace === (only ?? move.namespace))
    .flatMap(({ parts }) => parts.map(({ claim }) => claim))
    .filter(({ metadata: a }) => !claims.some(({ metadata: b }) => a.name === b.name && a.namespace === b.namespace));
  return [...claims, ...absent].map((claim) => {
    const { namespace = '', name } = claim.metadata;
    const volume = named(volumes, claim.spec.volumeName);
    const move = moves.find((each) => hasClaim(each, namespace, name));
    return {
      namespace,
      name,
      class: storageClassName(claim),
      size: claim.status?.capacity?.storage ?? claim.spec.resources?.requests?.storage,
      volume: claim.spec.volumeName,
      state: (claim.status?.phase ?? 'Pending').toLowerCase(),
      ...(volume ? describeVolume(volume, nodes) : { nodes: [], copies: [] }),
      ...(move && { state: 'moving', problem: `If the command of its move has ended, repeat it: ${commandOf(move)}` }),
    };
  });
}

function describeVolume(volume: PersistentVolume, nodes: readonly Node[]) {
  const health = replicaHealth(volume, nodes);
  if (health) {
    const copies = health.copies.map(({ node, state, text }) => ({ node, state, text }));
    const problem = health.problem && `The volume ${health.problem.text}. ${health.problem.remedy}`;
    return { state: health.state, nodes: copies.map(({ node }) => node), copies, problem };
  }
  const name = nodeOfVolume(volume);
  if (name === undefined) {
    const usable = volume.spec.nodeAffinity ? nodes.filter((node) => isUsableOn(volume, node)) : [];
    return { nodes: usable.map(({ metadata }) => metadata.name), copies: [] };
  }
  const [node, report] = [named(nodes, name), volumeReportOf(volume)];
  const isHeard = node !== undefined && isNodeReady(node);
  const state = isHeard ? (report?.reason.toLowerCase() ?? 'good') : 'unknown';
  const text = isHeard ? state : `unknown (its node ${node ? 'is not ready' : 'was removed'})`;
  const problem = report && `${report.message} ${report.remedy}`;
  return { nodes: [name], copies: [{ node: name, state, text }], problem };
}
