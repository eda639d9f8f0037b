import type { NodeInfo } from './node-info.ts';
import type { Snapshot } from './snapshot.ts';

/** The answers of filters or of a score for one pod. */
export interface NodeAnswers<T> {
  readonly compute: (node: NodeInfo) => T;
  /** By position in the snapshot: the last answer to a pod with the same key, and the node that it is about. */
  readonly known: { readonly nodes: NodeInfo[]; readonly answers: T[] } | undefined;
}

/** Without a key, each answer is computed. */
export function nodeAnswers<T>(
  { indexes, nodes: { length } }: Snapshot,
  owner: object,
  key: string | undefined,
  compute: (node: NodeInfo) => T,
): NodeAnswers<T> {
  const create = () => ({ nodes: new Array<NodeInfo>(length), answers: new Array<T>(length) });
  return { compute, known: key === undefined ? undefined : indexes.get(owner, key, create) };
}

/** A node that has changed is another object, so its answer is computed again. A wrong position costs only time. */
export function answerFor<T>({ compute, known }: NodeAnswers<T>, node: NodeInfo, position: number): T {
  if (!known) return compute(node);
  // For `!==`, V8 would load each node from memory to check its type.
  if (!Object.is(known.nodes[position], node)) {
    known.answers[position] = compute(node);
    known.nodes[position] = node;
  }
  return known.answers[position] as T;
}
