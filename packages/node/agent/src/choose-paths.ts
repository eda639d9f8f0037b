import type { PathChoice } from '@trireme/adapter-containerd';
import { CodedError } from '@trireme/base';

export interface PathFacts {
  readonly node: string;
  /** `--node-paths`. */
  readonly asked?: PathChoice | undefined;
  /** Absent for a new node. */
  readonly recorded?: PathChoice | undefined;
  /** A flag that works only with the standard paths. */
  readonly neededBy?: string | undefined;
  readonly hasContainers: boolean;
  /** Why the node cannot have the standard paths. */
  readonly obstacle?: string | undefined;
}

/** A node keeps its paths while it has containers, because their volumes are mounted there. Throws 'paths-taken'. */
export function choosePaths(facts: PathFacts): { readonly choice: PathChoice; readonly warning?: string } {
  const { node, neededBy, asked = neededBy ? 'standard' : undefined, recorded, hasContainers, obstacle } = facts;
  const wanted = (hasContainers ? recorded : undefined) ?? asked ?? recorded;
  if (neededBy && wanted === 'own') {
    const remedy =
      asked === 'own'
        ? 'Remove --node-paths own'
        : 'The node gets them when it starts without containers, as after a reboot';
    throw new CodedError('paths-taken', `start ${node}: ${neededBy} needs the standard paths. ${remedy}`);
  }
  if (wanted === 'standard' && obstacle)
    throw new CodedError(
      'paths-taken',
      `give ${node} the standard paths: ${obstacle}. Remove that${neededBy ? '' : ', or use --node-paths own'}`,
    );
  if (asked && wanted && wanted !== asked)
    return {
      choice: wanted,
      warning: `--node-paths ${asked} takes effect when the node starts without containers, as after a reboot`,
    };
  if (wanted || !obstacle) return { choice: wanted ?? 'standard' };
  return {
    choice: 'own',
    warning: `this node uses its own paths, which storage drivers and network plugins do not expect: ${obstacle}. Remove that, and use --node-paths standard`,
  };
}
