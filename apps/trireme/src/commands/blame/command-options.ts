import type { ClusterChoice } from '@trireme/dev-cluster';

export interface BlameOptions extends ClusterChoice {
  readonly namespace?: string;
  /** The revision of the write that the user has agreed to revert. */
  readonly revert?: number;
  readonly output: 'text' | 'json';
}
