import type { PathChoice } from '@trireme/adapter-containerd';
import { CodedError } from '@trireme/base';

export interface PathFacts {
  readonly node: string;
  /** `--node-paths`. */
  readonly asked?: PathChoice | undefined;
  /** Absent for a new node. */
  readonly recorded?: PathChoice | undefined;
  readonly hasContainers: boolean;
  /** Why the node cannot have the standard paths. */
  readonly obstacle?: string | undefined;
}

/** A node keeps its paths while it has containers, because their volumes are mounted there. Throws 'paths-taken'. */
export function choosePaths(facts: PathFacts): { readonly choice: PathChoice; readonly warning?: string } {
  const { node, asked, recorded, hasContainers, obstacle } = facts;
  const wanted = (hasContainers ? recorded : undefined) ?? asked ?? recorded;
  if (wanted === 'standard' && obstacle)
    throw new CodedError(
      'paths-taken',
      `give ${node} the standard paths: ${obstacle}. Remove that, or use --node-paths own`,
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
